using HaActors.Actors.Alerts;
using HaActors.Actors.Cluster;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Serving;
using HaActors.Actors.Tests;
using HaActors.Host.Alerts;
using HaActors.Host.History;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Tests.Fakes;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>The real code of one node from the proxy's counters to the messages and the history, with all defaults.</summary>
internal sealed class StatusPipeline
{
    private readonly ManualClock _clock;
    private readonly IProbeFactory _probes;
    private readonly AlertTable _alerts;
    private readonly IncidentTable _incidents;
    private NodeProblems _problems = null!;
    private AlertSender _sender = null!;
    private IncidentRecorder _recorder = null!;

    /// <param name="sites">They share the servers. The backend of each has the site's name.</param>
    public StatusPipeline(IEnumerable<string> sites, int servers, IProbeFactory probes, ManualClock clock)
    {
        var backend = Samples.Backend with
        {
            Http = new() { Route = new(RouteTarget.Servers) },
            Servers = [.. Enumerable.Range(21, servers).Select(i => new ServerSettings($"10_0_0_{i}_80", $"10.0.0.{i}", 80, 100, false))],
        };
        var all = sites.Select(site => new SiteSettings([site], false, [new("", site)])).ToList();
        Settings = Samples.Settings("h1", []) with
        {
            Frontends = [Samples.Frontend with { Backend = all[0].Name, Http = new() { Sites = [.. all] } }],
            Backends = [.. all.Select(site => backend with { Name = site.Name, Title = site.Name, Site = site.Name })],
            Sites = [.. all],
        };
        _clock = clock;
        _probes = probes;
        _alerts = new AlertTable(clock);
        _incidents = new IncidentTable(clock);
        Restart();
    }

    public NodeConfiguration Settings { get; set; }

    /// <summary>The members and their reports, except for the problems of this node, h1.</summary>
    public ClusterSnapshot Cluster { get; set; } = Snapshots.Of(1);

    public RequestMonitor Monitor { get; private set; } = null!;

    public StatusReport Status { get; private set; } = null!;

    public List<Alert> Messages { get; } = [];

    /// <summary>The targets beside the one that receives <see cref="Messages"/>.</summary>
    public List<AlertTarget> OtherTargets { get; } = [];

    public IncidentHistory History => new(new(_incidents.Read(), _incidents.Now));

    public List<IncidentRow> ListIncidents(string site) => new IncidentRows(History, site).List(0);

    public void Silence(string name) => _alerts.Write([Silences.CreateEntry(name, "h1", _alerts.Now, long.MaxValue)]);

    /// <summary>Keeps only what a node stores.</summary>
    public void Restart()
    {
        _problems = new NodeProblems(_clock);
        Monitor = new RequestMonitor(_probes, _clock);
        Monitor.Resume(_incidents.Read());
        _sender = new AlertSender("h1", _alerts, _problems, _clock, NullLogger.Instance);
        _recorder = new IncidentRecorder("h1", _incidents);
    }

    /// <summary>Processes the reading of one second.</summary>
    public void Add(DataPlaneCounters counters, List<HealthMessages.BackendServer> servers)
    {
        Status = Evaluate(counters, servers);
        if ((long)_clock.Elapsed.TotalSeconds % 3 != 0)
            return;
        var target = new AlertTarget("webhook", (alert, _) =>
        {
            Messages.Add(alert);
            return Task.CompletedTask;
        });
        var view = AlertView.From(Status);
        _sender.Poll(view, Settings.Alerts, [target, .. OtherTargets]);
        _recorder.Update(Status, view, Settings.Alerts.Delay);
    }

    private StatusReport Evaluate(DataPlaneCounters counters, List<HealthMessages.BackendServer> servers)
    {
        var isEmpty = servers.TrueForAll(server => server.Condition != ServerCondition.Usable);
        var visits = counters.Backends.ToDictionary(read => read.Backend, read => read.Exchanges);
        var health = visits.Keys.ToDictionary(name => name, name => new HealthMessages.BackendChanged(name, isEmpty, [.. servers]));
        Monitor.Suspects.Update(Settings, counters, health, _problems);
        Monitor.Update(Settings, counters, health, _problems);

        var snapshot = Cluster.Reporting("h1", report => report with
        {
            Problems = ReportedProblems.ToReported(_problems.Current, []),
            EmptyBackends = isEmpty ? [.. visits.Keys] : [],
        });
        Monitor.Recoveries.OnTraffic(
            visits.Select(each => new BackendResults("h1", each.Key, each.Value.GoodVisits, each.Value.FailedVisits)));
        Monitor.Recoveries.OnSnapshot(Settings, snapshot);
        var survey = new ServiceSurvey(Settings, snapshot, health, snapshot.Owners())
        {
            Recoveries = Monitor.Recoveries,
            Monitors = Monitor.Monitors,
        };
        var idle = new AdminMessages.TrafficRow(TrafficType.Backend, "", "", "h1", FrontendState.None, 0, 0, 0, 0, 0, 0, 0);
        var traffic = visits.Select(each =>
            idle with { Backend = each.Key, Name = each.Key, ClientRequests = each.Value.Visits, Errors = each.Value.FailedVisits });
        return StatusReport.Evaluate(new(survey.Build())
        {
            Nodes = [new("h1", "", NodeStatus.Up, 100, 0, false, 0, 0, 0, 0, 0, 0, "")],
            Problems = [.. ReportedProblems.BuildRows(snapshot)],
            Traffic = [.. traffic],
        });
    }
}
