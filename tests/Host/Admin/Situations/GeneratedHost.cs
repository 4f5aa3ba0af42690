using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>
/// A node and one server with generated sites. Like PHP-FPM, the server also runs the requests whose clients have left. Times are seconds.
/// </summary>
internal sealed class GeneratedHost : IProbeFactory
{
    public const int Duration = 520;

    private const int Unlimited = 100_000, SlowSeconds = 25;

    private readonly ManualClock _clock = new() { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
    private readonly List<Request> _queue = [];
    private readonly int _workers;
    private readonly int _pageSeconds;
    private Dictionary<string, VisitCounter> _counters = [];

    public GeneratedHost(int seed)
    {
        var random = new Random(seed);
        var count = random.GetItems([1, 1, 1, 2, 3, 3, 20], 1)[0];
        _workers = random.GetItems([1, 5, Unlimited, Unlimited], 1)[0];
        RestartAt = random.GetItems([0, 0, 40, 145], 1)[0];
        Sites = [.. Enumerable.Range(0, count).Select(i => GeneratedSite.Draw(random, $"s{i}.test", _workers == Unlimited || count == 1))];
        if (_workers != Unlimited)
            Sites = Sites.ConvertAll(site => site.IsSlow ? site with { Bot = BotKind.None } : site);
        if (count > 1 && _workers == 5)
        {
            // A lock stalls the whole pool.
            _pageSeconds = 1;
            var stalled = Sites[0] with { Fault = SiteFault.Hang, SparesHome = false, Length = 50, Bot = BotKind.None, Pauses = false };
            Sites = [.. Sites.Select((site, i) => stalled with { Name = site.Name, Period = i == 0 ? 1 : 30 })];
        }

        Node = new StatusPipeline(Sites.Select(site => site.Name), 1, this, _clock);
    }

    public List<GeneratedSite> Sites { get; }

    /// <summary>0 if the node does not restart.</summary>
    public int RestartAt { get; }

    public StatusPipeline Node { get; }

    public List<Request> Visits { get; } = [];

    public List<Request> Probes { get; } = [];

    public int MaxOutstandingProbes { get; private set; }

    private long Now => (long)_clock.Elapsed.TotalSeconds;

    public long ToSeconds(DateTimeOffset time) => (long)(time - _clock.Start).TotalSeconds;

    public void Run()
    {
        var server = Node.Settings.Backends[0].Servers[0];
        var health = new HealthMessages.BackendServer(server.Name, server.Address, 100, HealthState.Up, default, default);
        for (; Now < Duration; _clock.AdvanceSeconds(1))
        {
            if (Now == 0 || Now == RestartAt)
                Restart();
            else
                Arrive();
            Serve();
            Node.Add(new([], [.. Sites.Select(Read)]), [health]);
        }
    }

    public IProbe Create(string backend, CheckSettings check, ServerSettings server)
    {
        var probe = new VirtualProbe(check, Now);
        Probes.Add(new Request(Sites.Single(site => site.Name == backend), probe.Uri, Now) { Probe = probe });
        _queue.Add(Probes[^1]);
        MaxOutstandingProbes = Math.Max(MaxOutstandingProbes, _queue.Count(request => request.Probe is { HasEnded: false }));
        Serve();
        return probe;
    }

    public IProbe CreateAgent(CheckSettings check, AgentSettings agent, ServerSettings server) => throw new NotSupportedException();

    public override string ToString() => $"{Sites.Count} sites, {_workers} workers, restart at {RestartAt}";

    private BackendCounters Read(GeneratedSite site)
    {
        var waiting = _queue.Where(request => request is { Probe: null, EndedAt: null } && ReferenceEquals(request.Site, site));
        return new(site.Name, 0) { Exchanges = _counters[site.Name].Read([.. waiting.Select(request => request.Url)]) };
    }

    private void Restart()
    {
        _counters = Sites.ToDictionary(site => site.Name, _ => new VisitCounter(_clock));
        _queue.ForEach(request => request.Probe?.Refuse());
        Node.Restart();
    }

    private void Arrive()
    {
        foreach (var (phase, site) in Sites.Index())
        {
            if (site.FindBotRequest(Now) is { } unknown)
                _queue.Add(new Request(site, unknown, Now));
            if (site.FindVisit(Now, phase) is not { } url)
                continue;
            Visits.Add(new Request(site, url, Now));
            _queue.Add(Visits[^1]);
        }
    }

    private void Serve()
    {
        var busy = 0;
        _queue.RemoveAll(request =>
        {
            var status = busy < _workers ? Work(request) : VirtualApplication.Hangs;
            var isDone = status != VirtualApplication.Hangs;
            request.Probe?.Respond(status, Now);
            if (request is { Probe: null, EndedAt: null } && (isDone || Now - request.SentAt >= request.Site.Patience))
            {
                request.EndedAt = Now;
                request.HasSucceeded = status == 200;
                _counters[request.Site.Name].Count(request.Url, status, Now - request.SentAt);
            }

            busy += isDone ? 0 : 1;
            return isDone || (_workers == Unlimited && request.EndedAt is not null);
        });
    }

    private int Work(Request request)
    {
        request.StartedAt ??= Now;
        var seconds = request.Url == "/slow" ? SlowSeconds : _pageSeconds;
        return Now - request.StartedAt < seconds ? VirtualApplication.Hangs : request.Site.Respond(request.Url, Now);
    }

    internal sealed record Request(GeneratedSite Site, string Url, long SentAt)
    {
        public VirtualProbe? Probe { get; init; }

        public long? StartedAt { get; set; }

        public long? EndedAt { get; set; }

        public bool HasSucceeded { get; set; }
    }
}
