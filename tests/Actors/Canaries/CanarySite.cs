using System.Text;
using HaActors.Actors.Canaries;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends.Balance;
using HaActors.Proxy.Backends.Canaries;
using HaActors.Proxy.Backends.Failover;

namespace HaActors.Actors.Tests.Canaries;

/// <summary>
/// A generated site in virtual time, with the proxy's real split, counters and failover policy, and the real judge. It varies the nodes,
/// the servers, the rate, the share of writes, sticky clients, scanners, a URL that is broken everywhere, and a cold start.
/// </summary>
internal sealed class CanarySite
{
    private const int PollMilliseconds = 250;

    private readonly Random _random;
    private readonly Node[] _nodes;
    private readonly double _rate;
    private readonly double _writeShare;
    private readonly double _errorRate;
    private readonly double _scannerShare;
    private readonly double _brokenShare;
    private readonly int _brokenStatus;
    private readonly int _coldMilliseconds;
    private readonly bool _isSticky;
    private readonly bool _hasFailover;
    private readonly Dictionary<int, int> _cookies = [];
    private double _now = 1_000_000;
    private long _requests;

    /// <param name="hasNoise">True for scanners and a broken URL, with which the other servers fail more than 1%.</param>
    public CanarySite(int seed, bool hasNoise)
    {
        _random = new Random(seed);
        var servers = Choose(2, 2, 3, 5);
        _nodes = [.. Enumerable.Range(0, Choose(1, 2, 3)).Select(_ => new Node(servers, (long)_now))];
        _rate = Choose(10, 30, 100, 400);
        _writeShare = Choose(0.02, 0.15, 0.5);
        _errorRate = Choose(0, 0.001, 0.01);
        _scannerShare = hasNoise ? Choose(0, 0.02, 0.3) : 0;
        _brokenShare = hasNoise ? Choose(0, 0.02, 0.3) : 0;
        _brokenStatus = Choose(500, 503);
        _coldMilliseconds = Choose(0, 3000, 10_000);
        _isSticky = _random.Next(3) == 0;
        _hasFailover = _random.Next(4) > 0;
    }

    /// <summary>The share of the canary's requests that fail, besides those that fail on every server.</summary>
    public double ReadFailures { get; init; }

    public double WriteFailures { get; init; }

    /// <summary>The factor by which the canary is slower.</summary>
    public double Slowdown { get; init; } = 1;

    public long CanaryRequests { get; private set; }

    public long CanaryWrites { get; private set; }

    /// <summary>True if the first step can expect few more requests than it needs, or hardly any writes.</summary>
    public bool IsQuiet => _rate <= 10;

    public override string ToString() =>
        $"{_nodes.Length} nodes, {_rate} requests/s, writes {_writeShare}, errors {_errorRate}, sticky {_isSticky}";

    public CanaryVerdict Run()
    {
        var limits = new CanaryLimits(TimeSpan.FromSeconds(30), MinRequests: 100, TimeSpan.FromSeconds(330), MaxSlowdown: 1.5);
        var begin = _now;
        foreach (var percent in new[] { 5, 25 })
        {
            Array.ForEach(_nodes, node => node.Begin(percent, _random));
            var judge = new CanaryJudge(limits, percent);
            var verdict = CanaryVerdict.Undecided;
            for (var (start, poll) = (_now, _now + PollMilliseconds); verdict == CanaryVerdict.Undecided; poll += PollMilliseconds)
            {
                while (_now < poll)
                {
                    _now -= Math.Log(1 - _random.NextDouble()) * 1000 / _rate;
                    Send(_nodes[_random.Next(_nodes.Length)], isCold: _now - begin < _coldMilliseconds);
                }

                Array.ForEach(_nodes, node => node.Policy.OnSecond(100, (long)_now));
                verdict = judge.Judge(_nodes.Select(node => node.Counter.Read()), TimeSpan.FromMilliseconds(poll - start));
            }

            if (verdict != CanaryVerdict.Passed)
                return verdict;
        }

        return CanaryVerdict.Passed;
    }

    private T Choose<T>(params T[] values) => values[_random.Next(values.Length)];

    private bool Happens(double chance) => _random.NextDouble() < chance;

    private Request CreateRequest()
    {
        // A visitor makes about ten requests. The scanner and the client of the broken URL keep their cookies for a thousand.
        var generation = (int)(++_requests / 1000);
        if (Happens(_scannerShare))
        {
            var name = string.Concat(Enumerable.Range(0, 6).Select(_ => (char)('a' + _random.Next(26))));
            return new Request(-2 * generation - 1, $"/{name}.php", Happens(0.2), Happens(0.3) ? 500 : 404);
        }

        if (Happens(_brokenShare))
            return new Request(-2 * generation - 2, "/report", Happens(0.5), _brokenStatus);
        var visitor = (int)(_requests / 10) + _random.Next(20);
        return Happens(_writeShare)
            ? new Request(visitor, Choose("/orders", "/login"), IsWrite: true, 200)
            : new Request(visitor, Choose("/", "/style.css", "/search", $"/orders/{_requests}"), IsWrite: false, 200);
    }

    private void Send(Node node, bool isCold)
    {
        var request = CreateRequest();
        var now = (long)_now;
        var path = Encoding.ASCII.GetBytes(request.Path);
        var requestClass = RequestClasses.Classify(request.IsWrite ? 2 : 1, path, []);
        var isBound = _isSticky && _cookies.ContainsKey(request.Client);
        var server = isBound ? node.Servers[_cookies[request.Client]] : node.Select(request.IsWrite, now);
        _cookies[request.Client] = server.Index;

        var status = Respond(server, request);
        var slowdown = server.IsCanary ? Slowdown * (isCold ? 10 : 1) : 1;
        var milliseconds = (long)(20 * Math.Exp(_random.NextDouble() + _random.NextDouble()) * slowdown);
        var counted = new CountedRequest(requestClass, request.IsWrite, isBound);
        node.Counter.Count(counted, path, server.IsCanary, CanaryAttempt.ResultOf(status), milliseconds);
        if (!_hasFailover)
            return;

        var first = new Attempt(server.Record, requestClass, now, request.IsWrite);
        node.Policy.OnResponse(first, status, now);
        if (status != 503 || request.IsWrite || isBound || !node.Policy.TryBeginRepeat(first, now))
            return;
        var second = (Server)node.Split.Pick(0, [server])!;
        status = Respond(second, request);
        node.Policy.OnResponse(first with { Server = second.Record }, status, now);
        node.Policy.OnRepeatEnded(first, second.Record, !FailoverPolicy.IsFailure(status), now);
    }

    private int Respond(Server server, Request request)
    {
        if (server.IsCanary)
        {
            CanaryRequests++;
            CanaryWrites += request.IsWrite ? 1 : 0;
        }

        var fails = Happens(_errorRate) || (server.IsCanary && Happens(request.IsWrite ? WriteFailures : ReadFailures));
        return fails ? _brokenStatus : request.Status;
    }

    /// <param name="Status">The response of a good server.</param>
    private sealed record Request(int Client, string Path, bool IsWrite, int Status);

    private sealed class Server : BalancedServer
    {
        public Server(int index)
        {
            Index = index;
            Weight = 100;
        }

        public int Index { get; }

        public bool IsCanary => Index == 0;

        public ServerRecord Record { get; } = new();

        public override long OpenSessions => 0;

        public override bool HasFreeSlot => true;
    }

    private sealed class Node
    {
        public Node(int servers, long now)
        {
            Servers = [.. Enumerable.Range(0, servers).Select(index => new Server(index))];
            Policy.SetServers([.. Servers.Select(server => server.Record)], now);
        }

        public Server[] Servers { get; }

        public FailoverPolicy Policy { get; } = new();

        public CanaryCounter Counter { get; private set; } = null!;

        public CanarySplit Split { get; private set; } = null!;

        public void Begin(int percent, Random random)
        {
            Counter = new CanaryCounter("app", new CanaryShare("run", percent)) { Canaries = [Servers[0].Record] };
            var position = (ulong)random.NextInt64() * 2;
            Split = new CanarySplit(new RoundRobin(Servers[1..]), new RoundRobin(Servers[..1]), Counter, hashes: false, position);
        }

        /// <summary>A suspect leaves its turn to another server, unless its trial is due.</summary>
        public Server Select(bool isWrite, long now)
        {
            var use = isWrite ? TrialUse.Write : TrialUse.Safe;
            var server = (Server)Split.Pick(0, [])!;
            if (Policy.RankOf(server.Record, use, now) != ServerRank.Preferred
                && Split.Pick(0, [server]) is Server { Record.Fault: ServerFault.None } substitute)
            {
                server = substitute;
            }

            Policy.OnSelected(server.Record, use, now);
            return server;
        }
    }
}
