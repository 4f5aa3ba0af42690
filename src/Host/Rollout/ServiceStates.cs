using System.Net;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Alerts;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Host.Rollout;

/// <summary>Names what a node serves, so that a rollout can compare the states before and after a change. Pure.</summary>
internal static class ServiceStates
{
    /// <summary>Begins the name of a state that is down if no request succeeds, even though rules may reject them on purpose.</summary>
    public const string RequestsPrefix = "requests to ";

    public static Dictionary<string, ServiceState> Compute(NodeConfiguration settings, StatusMessages.ServiceReport service)
    {
        var states = new Dictionary<string, ServiceState>();
        var moving = service.Unserved.Where(fault => fault.Kind is FaultKind.NoOwner or FaultKind.Unrouted or FaultKind.RoutePending)
            .SelectMany(fault => fault.Vips).ToHashSet();
        foreach (var (vip, prefix) in settings.Vips.SelectMany(vip => vip.Addresses, (vip, prefix) => (vip.Name, prefix)))
            states[$"address {prefix.Address}"] = moving.Contains(vip) ? ServiceState.Undecided : ServiceState.Served;

        var faults = service.Faults.Where(fault => fault.Node == settings.Node.Name && fault.Kind != FaultKind.Servers).ToList();
        var map = ServiceMap.Of(settings);
        var servers = service.Backends.SelectMany(backend => backend.Servers, (backend, server) => (backend.Name, State: StateOf(server)))
            .ToLookup(each => each.Name, each => each.State);
        foreach (var backend in settings.Backends)
        {
            var needsNoServer = !backend.NeedsServers && (backend.Http.Folder is not null || map.SiteOf(backend.Name) is not null);
            // Visitors count here even if they only warn, because a change may break only some pages, or not that of the monitor.
            var fails = faults.Exists(fault => fault.Backend == backend.Name) || service.FailingVisits.Contains(backend.Name);
            states[KeyOf(map, backend.Name)] = fails
                ? ServiceState.Down
                : servers[backend.Name].DefaultIfEmpty(needsNoServer ? ServiceState.Served : ServiceState.Undecided).Min();
        }

        // The fault of one site or folder does not count against the frontend, so that a new one may be added before it works.
        faults.RemoveAll(fault => fault.Kind == FaultKind.Folder || map.SiteOf(fault.Backend) is not null);
        foreach (var frontend in settings.Frontends)
        {
            // A frontend has the state of its backend and a port that of its frontend, so that renaming either hides no fault.
            var state = states[$"frontend {frontend.Name}"] = faults.Exists(fault => fault.Frontends.Contains(frontend.Name))
                ? ServiceState.Down
                : states.GetValueOrDefault(KeyOf(map, frontend.Backend), ServiceState.Served);
            foreach (var port in PortsOf(frontend))
                states[port.ToString()] = state;
            if (StateOf(service.Trends.GetValueOrDefault(frontend.Name)) is { } responses)
                states[$"{RequestsPrefix}frontend {frontend.Name}"] = responses;
        }

        return states;
    }

    /// <inheritdoc cref="IRolloutNode.WatchAsync"/>
    public static WatchedServices Watch(
        NodeConfiguration settings, StatusMessages.ServiceReport service, Silences silences, IReadOnlySet<string> changed)
    {
        var sites = service.Sites.Where(site => site.Monitor is not null).ToList();
        var monitors = service.Sites.SelectMany(site => site.Monitors, (site, monitor) => (monitor.Name, Watch(site, monitor)))
            .ToDictionary();
        var planned = sites.FindAll(site => changed.Contains(site.Name) && monitors[site.Name].IsSilenced);
        var failing = planned.Where(site => site.Monitor!.Reading.Failure.Length > 0 || monitors[site.Name].FailsVisitors);
        var rest = service with
        {
            Faults = service.Faults.RemoveAll(fault => fault.IsFromMonitor),
            FailingVisits = service.FailingVisits.RemoveRange(planned.SelectMany(site => site.Backends).Select(backend => backend.Name)),
            Trends = service.Trends.RemoveRange(failing.SelectMany(site => site.Frontends)),
        };
        return new(Compute(settings, rest), monitors);

        WatchedMonitor Watch(EntryView site, MonitorView monitor) => new(monitor.Reading)
        {
            IsSilenced = silences.CoversSite(site.Name)
                || site.Backends.Any(each => each.Name == monitor.Backend && silences.CoversKey(StatusReport.KeyOfRequests(each))),
            FailsVisitors = site.Backends.Any(backend => service.FailingVisits.Contains(backend.Name)),
        };
    }

    /// <summary>Compares the services with those that worked before a rollout.</summary>
    /// <param name="trial">Null while this node has not changed.</param>
    public static RolloutResponse Compare(HashSet<string> served, WatchedServices now, MonitorTrial? trial, bool ignoresRejections)
    {
        var lost = now.States.Where(service => service.Value != ServiceState.Served && served.Contains(service.Key))
            .Where(service => !ignoresRejections || !IsAboutRequests(service.Key)).ToDictionary();
        var broken = trial?.ListBroken(now.Monitors) ?? [];
        foreach (var site in broken)
        {
            lost.Remove($"site {site}");
            lost[$"site {site} (monitor: {now.Monitors[site].Reading.Failure})"] = ServiceState.Down;
        }

        var worst = lost.Values.DefaultIfEmpty(ServiceState.Served).Max();
        var names = lost.Where(each => each.Value == worst).Select(each => each.Key).ToList();
        var visited = trial?.Changed.Where(site => now.Monitors.GetValueOrDefault(site) is { FailsVisitors: true, IsSilenced: false });
        var plannable = broken.Concat(visited?.Where(site => names.Contains($"site {site}")) ?? []).FirstOrDefault();
        return new()
        {
            State = worst,
            Text = string.Join(", ", names) + (plannable is null ? "" : $". {MonitorTrial.Advise(plannable)}"),
            IsRejection = names.Count > 0 && names.TrueForAll(IsAboutRequests),
            Monitors = trial?.Report(now.Monitors),
        };

        static bool IsAboutRequests(string name) => name.StartsWith(RequestsPrefix, StringComparison.Ordinal);
    }

    // Detects a rule that rejects every client. Additional bad requests cannot have this effect, because they stop no successes.
    private static ServiceState? StateOf(SuccessTrend trend) => trend switch
    {
        SuccessTrend.MostSucceed => ServiceState.Served,
        SuccessTrend.Unclear => ServiceState.Undecided,
        SuccessTrend.NoneSucceed => ServiceState.Down,
        _ => null,
    };

    private static string KeyOf(ServiceMap map, string backend) =>
        map.SiteOf(backend) is null ? $"backend {backend}" : $"site {map.TitleOf(backend)}";

    // A check that is still undecided is not a fault yet.
    private static ServiceState StateOf(ServerView server) => server switch
    {
        { Condition: ServerCondition.Usable, Health: HealthState.Up } => ServiceState.Served,
        { Condition: ServerCondition.Usable or ServerCondition.Starting or ServerCondition.NoWeight } => ServiceState.Undecided,
        { Condition: ServerCondition.Down, Health: HealthState.GoingUp } => ServiceState.Undecided,
        _ => ServiceState.Down,
    };

    private static IEnumerable<Port> PortsOf(FrontendSettings frontend) =>
        frontend.Binds.Select(bind => new Port("TCP", bind)).Concat((frontend.Kernel?.UdpBinds ?? []).Select(udp => new Port("UDP", udp)));

    private sealed record Port(string Protocol, IPEndPoint Bind)
    {
        public override string ToString() => $"{Protocol} port {Bind}";
    }
}
