using HaActors.Actors.Health;
using HaActors.Net.Health;
using HaActors.Net.Health.Databases;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>
/// A pair behind two nodes loses no acknowledged write, except in the last 2 s and one check before a server stops, or if a lone node
/// cannot compare the servers. It serves again once everything runs. The real probes query <see cref="ModelMysqlServer"/>. HA_TEST_SEED
/// sets the first seed, and HA_PAIR_SEEDS their number.
/// </summary>
/// <remarks>
/// A step is a number of milliseconds to wait, or a word and the number of a server or node. <c>crash</c>, <c>server</c>, <c>node</c> and
/// <c>drain</c> switch it off or on, <c>rack</c> does so for both, and <c>idle</c> for the clients.
/// </remarks>
[Trait("Tier", "Full")]
public sealed class PairPromiseTests : GaleraTest
{
    private const int Step = 100, CheckInterval = 500, LossLimit = 2000 + CheckInterval, JoinDelay = 1500, LockTime = 8000;

    private static readonly string[] Actions = ["crash", "server", "server", "node", "rack", "rack", "lock", "drain", "restart", "idle"];

    private readonly Machine[] _nodes = [new("h1"), new("h2")];
    private readonly int[] _excused = new int[2];
    private ModelMysqlServer[] _servers = [];
    private long _now;
    private int? _drained;
    private bool _isIdle;
    private bool _isCold;
    private bool _cannotCompare;
    private string? _loss;

    public PairPromiseTests()
    {
        ServerCount = 2;
        Interval = TimeSpan.FromMilliseconds(CheckInterval);
    }

    public static TheoryData<int> Seeds => [.. Enumerable.Range(Read("HA_TEST_SEED", 0), Read("HA_PAIR_SEEDS", 24))];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Generated_outages_lose_no_write(int seed)
    {
        var random = new Random(seed);
        int[] pauses = [300, 1000, 3000, 3000, 6000];
        var steps = Enumerable.Range(0, 12)
            .Select(_ => $"{random.GetItems(Actions, 1)[0]}{random.Next(1, 3)} {random.GetItems(pauses, 1)[0]}");

        Run((PairKind)(seed % 4), string.Join(' ', steps));
    }

    [Theory]
    [InlineData(PairKind.Mariadb, "lock2 1000 crash1 9000")]
    [InlineData(PairKind.Mariadb, "restart1 12000 server1 5000")]
    [InlineData(PairKind.Mariadb, "rack1 8000 rack2 1000 server1 2000 server2 2000 node1 12000")]
    [InlineData(PairKind.Mysql, "lock2 1000 server1 9000")]
    [InlineData(PairKind.Mariadb, "restart1 300 drain1 6000")]
    public void Known_situation_loses_no_write(PairKind kind, string steps) => Run(kind, steps);

    private static int Read(string variable, int fallback) =>
        int.TryParse(Environment.GetEnvironmentVariable(variable), out var value) ? value : fallback;

    private void Run(PairKind kind, string steps)
    {
        _servers = [new(1, kind), new(2, kind)];
        _servers[0].Source = _servers[1];
        _servers[1].Source = _servers[0];
        foreach (var step in $"node1 node2 5000 {steps}".Split(' '))
            Execute(step);
        Assert.True(_loss is null, $"{_loss}, with {kind}: {steps}");

        Heal();
        Wait(5000);
        var before = _servers.Sum(server => server.Writes.Count);
        Wait(Step);
        Assert.True(_loss is null, $"{_loss} after the repair, with {kind}: {steps}");
        Assert.True(_servers.Sum(server => server.Writes.Count) > before, $"no writes after the repair, with {kind}: {steps}");
        Assert.Equal(_nodes[0].Process!.Writer, _nodes[1].Process!.Writer);
    }

    private void Execute(string step)
    {
        if (int.TryParse(step, out var pause))
        {
            Wait(pause);
            return;
        }

        var index = step[^1] - '1';
        var (server, node) = (_servers[index], _nodes[index]);
        switch (step[..^1])
        {
            case "crash" or "server" when !server.IsRunning:
                server.Start();
                break;
            case "crash" or "server":
                server.Stop(_now, isCrash: step[0] == 'c');
                break;
            case "restart" when server.IsRunning:
                server.Stop(_now, isCrash: false);
                Wait(700);
                server.Start();
                break;
            case "node":
                Switch(node);
                break;
            case "rack":
                if (server.IsRunning == node.Process is not null)
                    Switch(node);
                Execute($"crash{index + 1}");
                break;
            case "lock":
                server.LockedUntil = _now + LockTime;
                break;
            case "drain":
                var drained = _drained ?? index;
                _drained = _drained is null ? index : null;
                foreach (var process in _nodes.Select(each => each.Process).OfType<Node>())
                    SetState(process, $"s{drained + 1}", _drained is null ? "ready" : "drain");
                break;
            case "idle":
                _isIdle = !_isIdle;
                break;
        }
    }

    private void Heal()
    {
        foreach (var server in _servers.Where(server => !server.IsRunning))
            server.Start();
        Array.ForEach(_servers, server => server.Repair());
        foreach (var node in _nodes.Where(node => node.Process is null))
            Switch(node);
        if (_drained is not null)
            Execute("drain1");
        _isIdle = false;
    }

    private void Switch(Machine node)
    {
        if (node.Process is { } running)
        {
            Sys.Stop(running.Actor);
            node.Process = null;
            _isCold |= Array.TrueForAll(_nodes, each => each.Process is null || !each.HasJoined);
            return;
        }

        var states = new HealthStateStore();
        foreach (var stored in node.States.StalePrimaries)
            states.Restore(stored);
        node.States = states;
        node.Process = Launch(node.Name, states);
        node.StartedAt = _now;
        node.HasJoined = false;
        node.Counters = [HealthCounter.Initial, HealthCounter.Initial];
        node.Roles = [.. Backend.Servers.Select(server => new RoleCheck("app", server.Name, Backend.Check!, new(Clock), Clock))];
        if (_drained is { } drained)
            SetState(node.Process, $"s{drained + 1}", "drain");
    }

    private void Wait(int milliseconds)
    {
        for (var end = _now + milliseconds; _now < end && _loss is null; _now += Step)
        {
            Advance(TimeSpan.FromMilliseconds(Step));
            Array.ForEach(_servers, server => server.Replicate(_now));
            var running = Array.FindAll(_nodes, node => node.Process is not null);
            foreach (var node in running)
            {
                // The checks of the nodes and of the servers have different phases.
                foreach (var index in Enumerable.Range(0, 2).Where(index => (_now - node.StartedAt) % CheckInterval == 2 * Step * index))
                    Check(node, index);
            }

            if (_now % (3 * Step) == 0)
                Gossip(running);
            _cannotCompare |= _isCold && running.Length > 0 && !Array.TrueForAll(_servers, server => server.IsRunning);
            // The node that has run longest has the VIP. A client that has waited reaches any server of its pool.
            if (!_isIdle && running.MinBy(node => node.StartedAt)?.Process!.Writer is ['s', var number])
                Write(number - '1');
        }
    }

    private void Gossip(Machine[] running)
    {
        var members = Array.FindAll(running, node => _now - node.StartedAt >= JoinDelay);
        if (members.Length == 2)
            Array.ForEach(members, node => node.HasJoined = true);
        ExchangeReports([.. members.Where(node => node.HasJoined).Select(node => node.Process!)]);
    }

    private void Check(Machine node, int index)
    {
        var result = new ProbeResult(ProbeCode.L4CON, "", default) { IsPortClosed = true };
        if (_servers[index] is { IsRunning: true } server)
        {
            var progress = new ProbeProgress();
            var state = new MysqlReplication(server, server.Version).QueryStateAsync(node.Roles[index], progress, default).Result;
            var (code, detail) = node.Roles[index].Evaluate(state, progress);
            result = new ProbeResult(code, detail, default) { Primary = progress.Primary, Pair = progress.Pair };
        }

        node.Counters[index] = node.Counters[index].After(result, Backend.Check!);
        Report(node.Process!, index, node.Counters[index].State, result);
    }

    private void Write(int index)
    {
        var (server, other) = (_servers[index], _servers[1 - index]);
        if (!server.IsRunning)
            return;
        var missing = Math.Max(server.Applied, _excused[index]);
        if (missing < other.Writes.Count && !_cannotCompare)
        {
            var writtenAt = other.Writes[missing];
            if (missing < server.Received)
                _loss = $"s{index + 1} took a write at {_now} ms before it had applied its relay log";
            else if (!other.Stops.Exists(stop => stop >= writtenAt && stop - writtenAt <= LossLimit + Step))
                _loss = $"s{index + 1} took a write at {_now} ms without {other.Writes.Count - missing} acknowledged ones";
        }

        _excused[index] = other.Writes.Count;
        _isCold = _cannotCompare = false;
        server.Writes.Add(_now);
    }

    private sealed class Machine(string name)
    {
        public string Name => name;

        /// <summary>Null while the node is stopped.</summary>
        public Node? Process { get; set; }

        public HealthStateStore States { get; set; } = new();

        public long StartedAt { get; set; }

        public bool HasJoined { get; set; }

        public HealthCounter[] Counters { get; set; } = [];

        public RoleCheck[] Roles { get; set; } = [];
    }
}
