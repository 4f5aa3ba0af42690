using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Host.Alerts;
using HaActors.Net.Health;
using HaActors.Net.Model.Alerts;

namespace HaActors.Host.Tests.Alerts;

/// <summary>
/// Three nodes derive their real status from servers that die, fail requests and lose their visitors, while nodes restart, the cluster
/// is partitioned and targets fail. <c>HA_ALERT_SEEDS</c> sets the number of runs.
/// </summary>
[Trait("Tier", "Full")]
public sealed class AlertSimulationTests
{
    private const int FaultSteps = 2400, CalmSteps = 500;

    // Covers the delay, the wait of the last sender, and the longest pause between two attempts.
    private const int LastingSteps = 240 / AlertCluster.StepSeconds;

    // The target that wants only a site of the second server.
    private const string OnlyB = "customer";

    private static readonly string[] Nodes = ["h1", "h2", "h3"];

    private readonly AlertCluster _cluster = new(Nodes);
    private readonly Server[] _servers = [new("a:80", 1), new("b:80", 3)];
    private readonly HashSet<(string Node, string Target)> _blocked = [];

    // The step from which each condition has held without a break.
    private readonly Dictionary<object, int> _since = [];
    private readonly Dictionary<(string Target, string Key), AlertEntry> _lastHeard = [];
    private int _step;
    private int _checkedMessages;

    private enum Fault
    {
        None,
        Dead,
        Errors,
    }

    public static TheoryData<int> Seeds =>
        [.. Enumerable.Range(1, int.TryParse(Environment.GetEnvironmentVariable("HA_ALERT_SEEDS"), out var count) ? count : 10)];

    private long Now => _cluster.Clock.GetUtcNow().ToUnixTimeMilliseconds();

    [Theory]
    [MemberData(nameof(Seeds))]
    public void No_lasting_outage_goes_unsent_and_no_recovery_is_false(int seed)
    {
        var random = new Random(seed);
        _cluster.Targets.Add("mail");
        _cluster.AddTarget("pager", new(AlertLevel.Bad, []));
        _cluster.AddTarget(OnlyB, new(AlertLevel.Warning, ["b1.test"]));
        _cluster.Accepts = (target, alert) => !_blocked.Contains((alert.Node, target));
        for (; _step < FaultSteps; _step++)
        {
            Disturb(random);
            Step();
        }

        Repair();
        for (; _step < FaultSteps + CalmSteps; _step++)
            Step();

        Assert.NotEmpty(_servers.SelectMany(server => server.LastingOutages));
        Assert.All(_lastHeard.Values, entry => Assert.Equal(AlertState.Closed, entry.State));
        Assert.All(_cluster.Targets, AssertEveryOutageWasSent);
    }

    private void Disturb(Random random)
    {
        var server = random.GetItems(_servers, 1)[0];
        var node = random.GetItems(Nodes, 1)[0];
        var path = (node, _cluster.Targets[random.Next(_cluster.Targets.Count)]);
        switch (random.Next(400))
        {
            case < 3:
                server.Set(server.Fault == Fault.None ? (Fault)random.Next(1, 3) : Fault.None, Now);
                break;
            case < 5:
                server.HasVisitors = !server.HasVisitors;
                break;
            case < 8 when _cluster.Running.ContainsKey(node):
                Stop(node);
                if (random.Next(2) == 0)
                    _cluster.Start(node);
                break;
            case < 16 when !_cluster.Running.ContainsKey(node):
                _cluster.Start(node);
                break;
            case 16 or 17:
                _cluster.Separate(_cluster.Separated is null ? node : null);
                break;
            case >= 20 and < 32 when !_blocked.Remove(path):
                _blocked.Add(path);
                break;
        }
    }

    private void Stop(string node)
    {
        _cluster.Stop(node);
        foreach (var server in _servers)
            server.LastVisits.Remove(node);
        foreach (var key in _since.Keys.OfType<(string Node, string, Server)>().Where(key => key.Node == node).ToList())
            _since.Remove(key);
    }

    private void Repair()
    {
        _blocked.Clear();
        _cluster.Separate(null);
        foreach (var node in Nodes.Except(_cluster.Running.Keys).ToList())
            _cluster.Start(node);
        foreach (var server in _servers)
            server.Set(Fault.None, Now);
    }

    private void Step()
    {
        foreach (var server in _servers.Where(server => server.HasVisitors && server.Fault != Fault.Dead))
        {
            foreach (var node in _cluster.Running.Keys)
                server.LastVisits[node] = (server.Fault == Fault.None, _step);
        }

        _cluster.Step(node => AlertView.From(StatusReport.Evaluate(Observe(node))));
        foreach (var (target, alert) in _cluster.Delivered.Skip(_checkedMessages))
        {
            foreach (var entry in alert.Entries)
                Hear(target, entry);
        }

        _checkedMessages = _cluster.Delivered.Count;
        foreach (var server in _servers)
            CheckOutage(server);
    }

    private bool Wants(string target, Server server) => target != OnlyB || server == _servers[1];

    private void Hear(string target, AlertEntry entry)
    {
        Assert.True(target != OnlyB || entry.Key == _servers[1].Key, $"step {_step}: {entry.Key} does not concern {target}");
        Assert.False(target == "pager" && entry is { State: AlertState.Open, IsBad: false, Reason: not AlertReason.Eased });
        _lastHeard[(target, entry.Key)] = entry;
        if (entry.State == AlertState.Closed && _servers.FirstOrDefault(server => server.Key == entry.Key) is { } server)
            Assert.False(server.FailedThroughout(entry.Since, entry.Stamp), $"step {_step}: false recovery of {entry.Key}");
    }

    private void CheckOutage(Server server)
    {
        var isVisible = server.Fault == Fault.Dead || (server.Fault == Fault.Errors && server.HasVisitors);
        foreach (var node in Nodes)
        {
            var sees = isVisible && _cluster.Running.ContainsKey(node);
            if (HasLasted((node, "", server), sees))
                server.LastingOutages.Add(server.Outages[^1].Start);

            // The other side of a partition may still deliver an older message.
            foreach (var target in _cluster.Targets.Where(each => Wants(each, server)))
            {
                if (HasLasted((node, target, server), sees && !_blocked.Contains((node, target)) && _cluster.Separated is null))
                    Assert.True(_lastHeard.GetValueOrDefault((target, server.Key)) is { State: AlertState.Open, IsBad: true }, Describe());
            }
        }

        string Describe() => $"step {_step}: the outage of {server.Key} is not the last message";
    }

    // An outage that ended while the target failed is at least covered by a later message.
    private void AssertEveryOutageWasSent(string target)
    {
        var heard = _cluster.Delivered.Where(each => each.Target == target).SelectMany(each => each.Alert.Entries).ToList();
        foreach (var server in _servers.Where(each => Wants(target, each)))
            Assert.All(server.LastingOutages, start => Assert.Contains(heard, entry => entry.Key == server.Key && entry.Stamp > start));
    }

    private bool HasLasted(object condition, bool holds)
    {
        if (!holds)
            _since.Remove(condition);
        else
            _since.TryAdd(condition, _step);
        return holds && _step - _since[condition] >= LastingSteps;
    }

    private Observations Observe(string node)
    {
        var peers = _cluster.PeersOf(node);
        var sites = _servers.SelectMany(server => server.Observe(node, _step)).ToList();
        var service = new StatusMessages.ServiceReport([], [])
        {
            Node = node,
            Entries = [.. sites.Select(site => site.Entry)],
            Backends = [.. sites.SelectMany(site => site.Entry.Backends)],
            Requests = [.. sites.Select(site => site.Failure).OfType<RequestFailure>()],
        };
        return new Observations(service) { Nodes = [.. Nodes.Select(Describe)] };

        AdminMessages.NodeRow Describe(string name) =>
            new(name, "", peers.Contains(name) ? NodeStatus.Up : NodeStatus.Down, 100, 0, false, 0, 0, 0, 0, 0, 0, "");
    }

    private sealed class Server(string address, int siteCount)
    {
        private const int IdleSteps = 360 / AlertCluster.StepSeconds;

        public string Key => $"server {address}";

        public Fault Fault { get; private set; }

        public bool HasVisitors { get; set; } = true;

        /// <summary>What each running node knows about the requests.</summary>
        public Dictionary<string, (bool HasSucceeded, int Step)> LastVisits { get; } = [];

        public List<(long Start, long End)> Outages { get; } = [];

        public HashSet<long> LastingOutages { get; } = [];

        public void Set(Fault fault, long now)
        {
            if (Fault != Fault.None)
                Outages[^1] = (Outages[^1].Start, now);
            if (fault != Fault.None)
                Outages.Add((now, long.MaxValue));
            (Fault, HasVisitors) = (fault, true);
        }

        public bool FailedThroughout(long from, long to) => Outages.Exists(outage => outage.Start <= from && to <= outage.End);

        public IEnumerable<(EntryView Entry, RequestFailure? Failure)> Observe(string node, int step)
        {
            var isDead = Fault == Fault.Dead;
            var hasFailed = LastVisits.TryGetValue(node, out var visit) && !visit.HasSucceeded && !isDead;
            var isIdle = step - visit.Step > IdleSteps;
            var server = isDead
                ? new ServerView("s", address, HealthState.Down, ServerCondition.Down, default)
                : new ServerView("s", address, HealthState.Up, ServerCondition.Usable, default);
            for (var i = 0; i < siteCount; i++)
            {
                var name = $"{address[0]}{i}.test";
                var backend = new BackendView(name, name, [server])
                {
                    Site = name,
                    Entries = [name],
                    ServesClients = !isDead,
                    IsChecked = true,
                    IsWorking = visit.HasSucceeded,
                };
                var state = isDead || (hasFailed && !isIdle) ? EntryState.Down : EntryState.Up;
                var verdict = isIdle ? RequestVerdict.Unconfirmed : RequestVerdict.Failing;
                var entry = new EntryView(name, state, [backend], []) { IsUnconfirmed = hasFailed && isIdle };
                yield return (entry, hasFailed ? new(node, name, verdict, default) : null);
            }
        }
    }
}
