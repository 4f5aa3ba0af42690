using System.Net;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;

namespace HaActors.Host.Admin.Rollout;

/// <summary>Names what a node serves, so that a rollout can compare the states before and after a change. Pure.</summary>
internal static class ServiceStates
{
    /// <summary>Begins the name of a state that is down if no request succeeds, even though rules may reject them on purpose.</summary>
    public const string RequestsPrefix = "requests to ";

    /// <param name="servers">They show whether a health check is still undecided, which is not a fault yet.</param>
    public static Dictionary<string, ServiceState> Compute(
        ServiceSettings settings, StatusMessages.ServiceReport service, IEnumerable<AdminMessages.ServerRow> servers)
    {
        var states = new Dictionary<string, ServiceState>();
        var moving = service.Unserved.Where(fault => fault.Kind is FaultKind.NoOwner or FaultKind.Unrouted or FaultKind.RoutePending)
            .SelectMany(fault => fault.Vips).ToHashSet();
        foreach (var (vip, prefix) in settings.Vips.SelectMany(vip => vip.Addresses, (vip, prefix) => (vip.Name, prefix)))
            states[$"address {prefix.Address}"] = moving.Contains(vip) ? ServiceState.Undecided : ServiceState.Served;

        var faults = service.Faults.Where(fault => fault.Node == settings.Node.Name && fault.Kind != FaultKind.Servers).ToList();
        var byBackend = servers.ToLookup(server => server.Backend, StateOf);
        foreach (var backend in settings.Backends)
        {
            states[$"backend {backend.Name}"] = faults.Exists(fault => fault.Backend == backend.Name)
                ? ServiceState.Down
                : byBackend[backend.Name].DefaultIfEmpty(ServiceState.Undecided).Min();
        }

        foreach (var frontend in settings.Frontends)
        {
            // A frontend has the state of its backend and a port that of its frontend, so that renaming either hides no fault.
            var state = states[$"frontend {frontend.Name}"] = faults.Exists(fault => fault.Frontends.Contains(frontend.Name))
                ? ServiceState.Down
                : states.GetValueOrDefault($"backend {frontend.Backend}", ServiceState.Served);
            foreach (var port in PortsOf(frontend))
                states[port.ToString()] = state;
            if (StateOf(service.Trends.GetValueOrDefault(frontend.Name)) is { } responses)
                states[$"{RequestsPrefix}frontend {frontend.Name}"] = responses;
        }

        return states;
    }

    // Detects a rule that rejects every client. Additional bad requests cannot have this effect, because they stop no successes.
    private static ServiceState? StateOf(SuccessTrend trend) => trend switch
    {
        SuccessTrend.MostSucceed => ServiceState.Served,
        SuccessTrend.Unclear => ServiceState.Undecided,
        SuccessTrend.NoneSucceed => ServiceState.Down,
        _ => null,
    };

    private static ServiceState StateOf(AdminMessages.ServerRow server) => server switch
    {
        { Admin: not "ready" } or { State: "draining" or "standby" } or { State: "down", Check.Length: > 0 } => ServiceState.Down,
        { State: "starting" or "going-up" or "going-down" or "down" } or { Weight: 0 } => ServiceState.Undecided,
        _ => ServiceState.Served,
    };

    private static IEnumerable<Port> PortsOf(FrontendSettings frontend) =>
        frontend.Binds.Select(bind => new Port("TCP", bind)).Concat((frontend.Kernel?.UdpBinds ?? []).Select(udp => new Port("UDP", udp)));

    private sealed record Port(string Protocol, IPEndPoint Bind)
    {
        public override string ToString() => $"{Protocol} port {Bind}";
    }
}
