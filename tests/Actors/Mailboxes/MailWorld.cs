using System.Text;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Actors.Tests.Mailboxes;

/// <summary>
/// Three nodes, four mail servers and their users, in virtual time. Devices log in all the time at random nodes, and stay. Every step fails
/// if a user has sessions on two servers.
/// </summary>
internal sealed class MailWorld
{
    public static readonly string[] Hosts = ["s1", "s2", "s3", "s4"];
    public static readonly string[] Users = [.. Enumerable.Range(1, 24).Select(number => $"user{number}")];

    private const double Tick = 0.2;

    private readonly Random _random;
    private readonly HashSet<string> _down = [];
    private readonly Dictionary<(string Node, string User), double> _waitingSince = [];
    private string[] _drained = [];
    private string? _isolated;
    private double _partitionEndedAt = -100;

    public MailWorld(int seed, MailboxRules rules)
    {
        _random = new Random(seed);
        Nodes = [.. new[] { "lb1", "lb2", "lb3" }.Select(name => new MailNode(name, this, rules))];
        foreach (var node in Nodes)
        {
            Nodes.ForEach(peer => node.Heard[peer.Name] = new(null));
            Array.ForEach(Hosts, host => node.Checks[host] = new(true));
            node.Start();
        }
    }

    /// <summary>In seconds.</summary>
    public double Now { get; private set; }

    public long UnixMs => 1_800_000_000_000 + (long)(Now * 1000);

    public List<MailNode> Nodes { get; }

    /// <summary>True for a faulty product, whose workers admit a moved user at once.</summary>
    public bool SkipsWaits { get; init; }

    /// <summary>The sessions that nodes have closed as misplaced.</summary>
    public List<(string User, string Host)> Closed { get; } = [];

    /// <summary>The hosts to which nodes have sent each user, whether they were up or not.</summary>
    public HashSet<(string User, string Host)> Routed { get; } = [];

    /// <summary>The longest time for which a node has made a user wait, in seconds.</summary>
    public double LongestWait { get; private set; }

    public static MailboxRules WithMap(MailboxRules rules, Dictionary<string, string> map) =>
        rules.WithMap(map.ToDictionary(entry => UserMap.Hash(Encoding.UTF8.GetBytes(entry.Key)), entry => entry.Value));

    public double Between(double min, double max) => min + (_random.NextDouble() * (max - min));

    public bool Chance(double probability) => _random.NextDouble() < probability;

    public T Pick<T>(IReadOnlyList<T> items) => items[_random.Next(items.Count)];

    public MailNode Find(string name) => Nodes.Single(node => node.Name == name);

    public bool IsCut(string first, string second) => first == _isolated || second == _isolated;

    public void OnClosed(IEnumerable<(string User, string Host)> sessions) => Closed.AddRange(sessions);

    /// <summary>Returns where the running nodes send a user: a host, or "" if a login waits or is refused.</summary>
    public string[] Locate(string user) =>
    [
        .. Nodes.Where(node => node.Workers.Count > 0)
            .Select(node => node.Workers[^1].Users.Route(Encoding.UTF8.GetBytes(user), out var host) == UserRoute.Server ? host : "")
            .Distinct(),
    ];

    /// <summary>Each node's check notices it within 5 s.</summary>
    public void SetUp(string host, bool isUp)
    {
        _ = isUp ? _down.Remove(host) : _down.Add(host);
        foreach (var node in Nodes)
        {
            node.Checks[host].Set(isUp, Now + Between(0, 5));
            node.Workers.ForEach(worker => worker.Sessions.RemoveWhere(session => _down.Contains(session.Host)));
        }
    }

    public void SetDrained(string host, bool isDrained)
    {
        _drained = [.. isDrained ? _drained.Append(host) : _drained.Where(each => each != host)];
        Nodes.ForEach(node => node.Drains.Set(_drained, Now + Between(0, 1)));
    }

    /// <summary>Cuts a node off from its peers, or with null ends that. The promise does not hold meanwhile.</summary>
    public void Isolate(string? node)
    {
        _isolated = node;
        _partitionEndedAt = Now;
    }

    public void Run(double seconds)
    {
        for (var end = Now + seconds; Now < end; Now += Tick)
        {
            foreach (var node in Nodes)
            {
                node.Step();
                for (var i = 0; i < 4 && node.Workers.Count > 0; i++)
                    LogIn(node, Pick(Users));
            }

            if (_isolated is null && Now > _partitionEndedAt + 10)
                AssertOneServerEach();
        }
    }

    private void LogIn(MailNode node, string user)
    {
        // A client that has connected to an old worker may log in there later.
        var worker = Chance(0.9) ? node.Workers[^1] : Pick(node.Workers);
        var name = Encoding.UTF8.GetBytes(user);
        var route = worker.Users.Route(name, out var host);
        if (route == UserRoute.Wait && SkipsWaits && worker.Users.Current?.Locate(name).Host is { } place)
            (route, host) = (UserRoute.Server, place.Name);
        if (route == UserRoute.Server)
            Routed.Add((user, host));
        if (route == UserRoute.Server && !_down.Contains(host))
            worker.Sessions.Add((user, host));

        // A waiting login asks again by itself, so the wait of one user is followed at every step.
        var watched = Users[(int)(Now / 60) % Users.Length];
        if (node.Workers[^1].Users.Route(Encoding.UTF8.GetBytes(watched), out _) != UserRoute.Wait || node.Agent is null)
            _waitingSince.Remove((node.Name, watched));
        else if (!_waitingSince.TryAdd((node.Name, watched), Now))
            LongestWait = Math.Max(LongestWait, Now - _waitingSince[(node.Name, watched)]);
        _waitingSince.Remove((node.Name, Users[((int)(Now / 60) + 1) % Users.Length]));
    }

    private void AssertOneServerEach()
    {
        Dictionary<string, string> hosts = [];
        foreach (var (user, host) in Nodes.SelectMany(node => node.Workers).SelectMany(worker => worker.Sessions))
        {
            if (!hosts.TryAdd(user, host) && hosts[user] != host)
                Assert.Fail($"after {Now:0.0} s, {user} is on {hosts[user]} and {host}");
        }
    }
}
