using HaActors.Actors.Alerts;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Serving;
using HaActors.Actors.Tests;
using HaActors.Host.Admin.Alerts;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>One node with one site in virtual time: the real code from the proxy's counters to the messages, with all defaults.</summary>
internal sealed class VirtualNode
{
    public const string Site = "shop.test", First = "10.0.0.21:80", Second = "10.0.0.22:80";

    private const int SecondsToFall = 2;

    private readonly ManualClock _clock = new() { Start = DateTimeOffset.UnixEpoch.AddYears(56) };
    private readonly Dictionary<string, long> _stoppedAt = [];
    private readonly NodeConfiguration _settings;
    private readonly NodeProblems _problems;
    private readonly RequestMonitor _monitor;
    private readonly AlertSender _sender;
    private readonly IncidentTable _incidents;
    private readonly IncidentRecorder _recorder;

    public VirtualNode(int servers)
    {
        var backend = Samples.Backend with
        {
            Title = Site,
            Site = Site,
            Http = new() { Route = new(RouteTarget.Servers) },
            Servers = [.. Enumerable.Range(21, servers).Select(i => new ServerSettings($"10_0_0_{i}_80", $"10.0.0.{i}", 80, 100, false))],
        };
        _settings = Samples.Settings("h1", []) with
        {
            Frontends = [Samples.Frontend with { Http = new() { Sites = [new([Site], false, [new("", "app")])] } }],
            Backends = [backend],
            Sites = [new([Site], false, [new("", "app")])],
        };
        App = new VirtualApplication(_clock);
        _problems = new NodeProblems(_clock);
        _monitor = new RequestMonitor(App, _clock);
        _sender = new AlertSender("h1", new AlertTable(_clock), _problems, _clock, NullLogger.Instance);
        _incidents = new IncidentTable(_clock);
        _recorder = new IncidentRecorder("h1", _incidents);
    }

    public VirtualApplication App { get; }

    /// <summary>What the worker thinks of the first server.</summary>
    public ServerFault? Suspicion { get; set; }

    public AdminState Admin { get; set; }

    public StatusReport Status { get; private set; } = null!;

    /// <summary>The level of the status in each second.</summary>
    public List<StatusLevel> Levels { get; } = [];

    public List<Alert> Messages { get; } = [];

    public List<IncidentRow> Incidents => IncidentCommands.ListRows(new(new(_incidents.Read(), _incidents.Now)), Site, 0);

    /// <summary>Lets the application respond in this way from now on.</summary>
    public VirtualNode Respond(Func<string, int> status) => Do(_ => App.Respond = status);

    public VirtualNode Respond(int status) => Respond(_ => status);

    public VirtualNode Stop(string server = First) => Do(_ => _stoppedAt[server] = App.Now);

    public VirtualNode Start(string server = First) => Do(_ => _stoppedAt.Remove(server));

    public VirtualNode Reload() => Do(_ => _monitor.Forget(["app"]));

    public VirtualNode Do(Action<VirtualNode> action, int times = 1)
    {
        for (var i = 0; i < times; i++)
            action(this);
        return this;
    }

    /// <param name="paths">Separated by spaces. Each is requested once in every period.</param>
    public VirtualNode Run(int seconds, string paths = "", int period = 1)
    {
        for (var second = 0; second < seconds; second++)
        {
            _clock.AdvanceSeconds(1);
            App.StoppedAt = _stoppedAt.Count == _settings.Backends[0].Servers.Length ? _stoppedAt.Values.Max() : null;
            App.Receive(second % period == 0 ? paths.Split(' ', StringSplitOptions.RemoveEmptyEntries) : []);
            Status = Evaluate(App.Counters);
            Levels.Add(Status.Findings[0].Level);
            if (App.Now % 3 == 0)
                Poll();
        }

        return this;
    }

    /// <summary>Asserts the level of the status in each of the last seconds.</summary>
    public VirtualNode Was(StatusLevel level, int seconds = 1) => Do(_ => Assert.Equal([level], Levels.TakeLast(seconds).Distinct()));

    /// <summary>Asserts that the last message has this text.</summary>
    public VirtualNode Sent(string text) => Do(_ => Assert.Contains(text, Messages.LastOrDefault()?.Title));

    private void Poll()
    {
        var target = new AlertTarget("webhook", (alert, _) =>
        {
            Messages.Add(alert);
            return Task.CompletedTask;
        });
        _sender.Poll(AlertView.From(Status), _settings.Alerts, [target]);
        _recorder.Update(Status, AlertView.From(Status), _settings.Alerts.Delay);
    }

    private StatusReport Evaluate(ExchangeCounters visits)
    {
        var servers = _settings.Backends[0].Servers.Select(Check).ToList();
        var isEmpty = servers.TrueForAll(server => server.Condition != ServerCondition.Usable);
        Dictionary<string, HealthMessages.BackendChanged> health = new() { ["app"] = new("app", isEmpty, [.. servers]) };
        var first = new ServerCounters("app", servers[0].Server, 0, 0, 0, 0, 0) { Suspicion = Suspicion };
        var counters = new DataPlaneCounters([], [new("app", 0) { Exchanges = visits, Servers = [first] }]);
        _monitor.Suspects.Update(_settings, counters, health, _problems);
        _monitor.Update(_settings, counters, health, _problems);

        var snapshot = Snapshots.Of(1).Reporting("h1", report => report with
        {
            Problems = ReportedProblems.ToReported(_problems.Current, []),
            EmptyBackends = isEmpty ? ["app"] : [],
        });
        _monitor.Recoveries.OnTraffic([new("h1", "app", visits.GoodVisits, visits.FailedVisits)]);
        _monitor.Recoveries.OnSnapshot(_settings, snapshot);
        var survey = new ServiceSurvey(_settings, snapshot, health, snapshot.Owners()) { Recoveries = _monitor.Recoveries };
        var traffic = new AdminMessages.TrafficRow(TrafficType.Backend, "app", "app", "h1", FrontendState.None, 0, 0, 0, 0, 0, 0, 0);
        return StatusReport.Evaluate(new(survey.Build())
        {
            Nodes = [new("h1", "", NodeStatus.Up, 100, 0, false, 0, 0, 0, 0, 0, 0, "")],
            Problems = [.. ReportedProblems.BuildRows(snapshot)],
            Traffic = [traffic with { ClientRequests = visits.Visits, Errors = visits.FailedVisits }],
        });
    }

    private HealthMessages.BackendServer Check(ServerSettings server)
    {
        var isDown = _stoppedAt.TryGetValue(server.Address, out var since) && App.Now - since >= SecondsToFall;
        var last = new ProbeResult(ProbeCode.L4CON, "Connection refused", default);
        return new(server.Name, server.Address, 100, isDown ? HealthState.Down : HealthState.Up, last, _clock.Start.AddSeconds(since))
        {
            Admin = Admin,
        };
    }
}
