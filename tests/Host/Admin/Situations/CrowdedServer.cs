using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>One node and one server with slow, hung, redirecting and partly broken sites. Times are seconds.</summary>
internal sealed class CrowdedServer : IProbeFactory
{
    public const int FaultSeconds = 200;

    private const int RecoverySeconds = 60;

    private readonly ManualClock _clock = new() { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
    private readonly Dictionary<string, VisitCounter> _counters;
    private readonly List<Request> _open = [];

    public CrowdedServer(List<CrowdedSite> sites, int faultAt, bool hasMonitors = true)
    {
        Sites = sites;
        FaultAt = faultAt;
        _counters = sites.ToDictionary(site => site.Name, _ => new VisitCounter(_clock));
        var settings = TestConfig.ReadValid($$"""
            ha.node { name = h1, interface = eth0 }
            ha.site-defaults { https = off, monitor = "{{(hasMonitors ? "/" : "")}}" }
            {{string.Join('\n', sites.Select(site => $"ha.sites.\"{site.Name}\".to = \"{VirtualNode.First}\""))}}
            """).Services;
        Node = new StatusPipeline([sites[0].Name], 1, this, _clock) { Settings = settings };
    }

    public List<CrowdedSite> Sites { get; }

    public int FaultAt { get; }

    public StatusPipeline Node { get; }

    /// <summary>The server's log of the node's own requests.</summary>
    public List<Request> Probes { get; } = [];

    public int MaxOutstandingProbes { get; private set; }

    /// <summary>When the status first showed a site as not served, counted from the fault's start.</summary>
    public Dictionary<string, long> DownAfter { get; } = [];

    private long Now => (long)_clock.Elapsed.TotalSeconds;

    public static CrowdedServer Draw(int seed, bool hasMonitors)
    {
        var random = new Random(seed);
        var count = Pick(2, 6, 6, 12, 30);
        var pageSeconds = Pick(0, 0, 0, 1, 2);
        var brokenShare = Pick(0, 2, 5);
        var redirectingShare = Pick(0, 0, 5);
        var isLocked = random.Next(3) == 0;
        var sites = Enumerable.Range(0, count).Select(i => new CrowdedSite($"s{i}.test", Pick(0, 0, 1, 5, 30), Pick(3, 10, 50))
        {
            PageSeconds = Pick(0, pageSeconds, pageSeconds),
            Redirects = random.Next(10) < redirectingShare,
            HasBrokenUrl = random.Next(10) < brokenShare,
            Polls = (CrowdPolls)Pick(0, 0, 0, 0, 0, 0, 1, 2),
            Fault = isLocked ? CrowdFault.Hang : (CrowdFault)(i < 2 ? Pick(1 - i, 1, 2) : 0),
        });
        return new([.. sites], random.Next(150, 210), hasMonitors);

        int Pick(params int[] values) => values[random.Next(values.Length)];
    }

    public CrowdedServer Run()
    {
        var sites = Node.Settings.Sites.ToDictionary(site => site.Name, site => site.Id);
        var server = Node.Settings.Backends.First(backend => backend.NeedsServers).Servers[0];
        var health = new HealthMessages.BackendServer(server.Name, server.Address, 100, HealthState.Up, default, default);
        for (; Now < FaultAt + FaultSeconds + RecoverySeconds; _clock.AdvanceSeconds(1))
        {
            _open.AddRange(Sites.SelectMany((site, phase) => site.ListRequests(Now, phase).Select(url => new Request(site, url, Now))));
            _open.RemoveAll(TryEnd);
            var waiting = _open.Where(request => request.Probe is null).ToLookup(request => request.Site.Name, request => request.Url);
            var counters = sites.Select(site =>
                new BackendCounters(site.Value, 0) { Exchanges = _counters[site.Key].Read([.. waiting[site.Key]]) });
            Node.Add(new([], [.. counters]), [health]);
            foreach (var entry in Node.Status.Entries.Where(entry => entry.State > EntryState.Degraded))
                DownAfter.TryAdd(entry.Name, Now - FaultAt);
        }

        return this;
    }

    /// <summary>When the first critical message named a site, counted from the fault's start; null if none did.</summary>
    public long? FindAlertTime(string site) => Node.Messages
        .Where(message => message.Entries.Any(each => each is { State: AlertState.Open, IsBad: true } && each.ListSites().Contains(site)))
        .Min(message => (long?)(message.Time - _clock.Start).TotalSeconds - FaultAt);

    public IProbe Create(string backend, CheckSettings check, ServerSettings server)
    {
        var probe = new VirtualProbe(check, Now);
        var site = Sites.Single(each => each.Name == ((PageProbeSettings)check.Probe).Request.Host);

        // A status probe follows redirects by itself.
        var isFollowed = site.Redirects && ((PageProbeSettings)check.Probe).MonitorUrl is null;
        Probes.Add(new Request(site, isFollowed ? CrowdedSite.LoginUrl : probe.Uri, Now) { Probe = probe });
        MaxOutstandingProbes = Math.Max(MaxOutstandingProbes, 1 + _open.Count(request => request.Probe is not null));
        if (!TryEnd(Probes[^1]))
            _open.Add(Probes[^1]);
        return probe;
    }

    public IProbe CreateAgent(CheckSettings check, AgentSettings agent, ServerSettings server) => throw new NotSupportedException();

    private bool TryEnd(Request request)
    {
        var isFaulty = Now >= FaultAt + request.Site.FaultDelay && Now < FaultAt + FaultSeconds;
        var status = request.Site.Respond(request.Url, request.SentAt, Now, isFaulty);
        if (request.Probe is { } probe)
        {
            probe.Respond(status, Now, status == 302 ? CrowdedSite.LoginUrl : null);
            return probe.HasEnded;
        }

        var patience = request.Url == CrowdedSite.PollUrl ? CrowdedSite.PollSeconds : request.Site.Patience;
        if (status == VirtualApplication.Hangs && Now - request.SentAt < patience)
            return false;
        _counters[request.Site.Name].Count(request.Url, status, Now - request.SentAt);
        return true;
    }

    internal sealed record Request(CrowdedSite Site, string Url, long SentAt)
    {
        public VirtualProbe? Probe { get; init; }
    }
}
