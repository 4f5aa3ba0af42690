using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Serving;
using HaActors.Actors.Tests;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Situations;

internal enum PairEvent { Reload, Restart, MoveToFirst, MoveToSecond }

/// <summary>Two nodes with a VIP, and generated sites that have monitors and share their servers. h1 alerts. Times are seconds.</summary>
internal sealed class MonitoredPair
{
    public const int Duration = 361;

    private readonly ManualClock _clock = new() { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
    private readonly List<HealthMessages.BackendServer> _health;
    private readonly Dictionary<(string Node, string Site), VisitCounter> _visits = [];
    private readonly RequestMonitor _second;
    private readonly NodeProblems _secondProblems;

    /// <param name="hasBrokenNeighbour">True for sites that fail repeatedly beside one that stays broken.</param>
    /// <param name="sites">In place of generated ones, on one fast server, and without an event.</param>
    public MonitoredPair(int seed, bool hasBrokenNeighbour = false, List<MonitoredSite>? sites = null)
    {
        var random = new Random(seed);
        var count = random.GetItems([1, 1, 1, 2, 2, 3, 4, 18], 1)[0];
        if (hasBrokenNeighbour)
            sites = MonitoredSite.DrawNeighbours(random);
        var isFixed = sites is not null && !hasBrokenNeighbour;
        Sites = sites ?? [.. Enumerable.Range(0, count).Select(i => MonitoredSite.Draw(random, $"s{i}.test"))];
        Servers = isFixed || random.Next(2) == 0 ? [VirtualNode.First] : [VirtualNode.First, VirtualNode.Second];
        PageSeconds = isFixed ? 0 : random.GetItems([0, 0, 0, 1, 3], 1)[0];
        Event = isFixed ? PairEvent.Reload : (PairEvent)random.Next(4);
        // It follows a poll of the history, which a restart reads.
        EventAt = (3 * random.Next(10, 90)) + 1;
        Node = new StatusPipeline(["s0.test"], 1, new Sender(this, "h1"), _clock) { Settings = ReadSettings() };
        Sites.FindAll(site => site.IsSilenced).ForEach(site => Node.Silence(site.Name));
        _second = new RequestMonitor(new Sender(this, "h2"), _clock);
        _secondProblems = new NodeProblems(_clock);
        _health = [.. Node.Settings.Backends.First(backend => backend.NeedsServers).Servers
            .Select(server => new HealthMessages.BackendServer(server.Name, server.Address, 100, HealthState.Up, default, default))];
    }

    public List<MonitoredSite> Sites { get; }

    public string[] Servers { get; }

    public int PageSeconds { get; }

    public PairEvent Event { get; }

    public int EventAt { get; }

    public StatusPipeline Node { get; }

    /// <summary>The servers' log of the nodes' own requests.</summary>
    public List<Request> Requests { get; } = [];

    /// <summary>The sites that the status has shown as not served, for each second.</summary>
    public List<List<string>> Unserved { get; } = [];

    private long Now => (long)_clock.Elapsed.TotalSeconds;

    public long ToSeconds(DateTimeOffset time) => (long)(time - _clock.Start).TotalSeconds;

    public string OwnerAt(long time) => Event == (time < EventAt ? PairEvent.MoveToFirst : PairEvent.MoveToSecond) ? "h2" : "h1";

    public void Run()
    {
        var members = Snapshots.Of(2);
        var health = Node.Settings.Sites
            .ToDictionary(site => site.Id, site => new HealthMessages.BackendChanged(site.Id, false, [.. _health]));
        for (; Now < Duration; _clock.AdvanceSeconds(1))
        {
            if (Now == EventAt)
                Interrupt();
            Requests.ForEach(Serve);
            _second.Update(Node.Settings, Visit("h2"), health, _secondProblems);
            var since = _clock.Start.AddSeconds(OwnerAt(Now) == OwnerAt(0) ? 0 : EventAt).ToUnixTimeMilliseconds();
            Node.Cluster = members.Reporting(OwnerAt(Now), report => report with { Owned = [new("main", since, "")] })
                .Reporting("h2", report => report with { Problems = ReportedProblems.ToReported(_secondProblems.Current, []) });
            Node.Add(Visit("h1"), _health);
            Unserved.Add([.. Node.Status.Entries.Where(entry => entry.State > EntryState.Degraded).Select(entry => entry.Name)]);
        }
    }

    public override string ToString() => $"{Sites.Count} sites, {Servers.Length} servers, {PageSeconds} s per page, {Event} at {EventAt}";

    private NodeConfiguration ReadSettings() => TestConfig.ReadValid($$"""
        ha.node { name = h1, interface = eth0 }
        ha.vips.main.addresses = ["192.0.2.100/32"]
        ha.site-defaults { https = off, monitor = "{{MonitoredSite.Url}}" }
        {{string.Join('\n', Sites.Select(site => $"ha.sites.\"{site.Name}\".to = [\"{string.Join("\", \"", Servers)}\"]"))}}
        """).Services;

    private void Interrupt()
    {
        Node.Settings = ReadSettings();
        Node.Monitor.Forget(Node.Settings.Sites.Select(site => site.Id));
        if (Event != PairEvent.Restart)
            return;
        foreach (var request in Requests.Where(request => request.Node == "h1"))
            request.EndedAt ??= Now;
        _visits.Clear();
        Node.Restart();
    }

    private DataPlaneCounters Visit(string node) => new([], [.. Sites.Zip(Node.Settings.Sites, (site, settings) =>
    {
        if (!_visits.TryGetValue((node, site.Name), out var counter))
            _visits[(node, site.Name)] = counter = new VisitCounter(_clock);
        if (node == OwnerAt(Now) && site.Period > 0 && Now % site.Period == 0)
            counter.Count("/", site.Respond("/", node, Servers[^1], Now), 0);
        return new BackendCounters(settings.Id, 0) { Exchanges = counter.Read(0) };
    })]);

    private void Serve(Request request)
    {
        if (request.EndedAt is not null || Now - request.SentAt < PageSeconds)
            return;
        request.Status = request.Site.Respond(request.Probe.Uri, request.Node, request.Server, Now);
        request.Probe.Respond(request.Status, Now, request.IsRedirected ? MonitoredSite.LoginUrl : null);
        request.EndedAt = request.Probe.HasEnded ? Now : null;
    }

    internal sealed record Request(MonitoredSite Site, string Node, string Server, long SentAt, VirtualProbe Probe)
    {
        public long? EndedAt { get; set; }

        public int Status { get; set; }

        public bool IsRedirected => Site.Redirects && Probe.Uri == MonitoredSite.Url;
    }

    private sealed class Sender(MonitoredPair pair, string node) : IProbeFactory
    {
        public IProbe Create(string backend, CheckSettings check, ServerSettings server)
        {
            var site = pair.Sites.Single(each => each.Name == ((PageProbeSettings)check.Probe).Request.Host);
            var request = new Request(site, node, server.Address, pair.Now, new VirtualProbe(check, pair.Now));
            pair.Requests.Add(request);
            pair.Serve(request);
            return request.Probe;
        }

        public IProbe CreateAgent(CheckSettings check, AgentSettings agent, ServerSettings server) => throw new NotSupportedException();
    }
}
