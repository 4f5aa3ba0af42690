using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Serving;

/// <summary>Changes the input of a <see cref="ServiceSurvey"/> to what the nodes would report after a planned command. Pure.</summary>
/// <param name="own">This node's backends, by name.</param>
internal sealed class MaintenanceOutlook(
    NodeConfiguration settings,
    ClusterSnapshot snapshot,
    IReadOnlyDictionary<string, HealthMessages.BackendChanged> own,
    StatusMessages.Maintenance planned)
{
    private readonly AddressStates _states = new(settings, snapshot.Intent);
    private readonly ServiceMap _map = ServiceMap.Of(settings);
    private readonly List<string> _affected = [.. planned.Servers.Select(server => server.Backend).Distinct().Where(own.ContainsKey)];

    public ServiceSurvey CreateSurvey(IReadOnlyDictionary<string, string> owners)
    {
        var reports = snapshot.Reports.SetItems(snapshot.Reports.Select(each => KeyValuePair.Create(each.Key, Change(each.Value))));
        var backends = own.ToDictionary(each => each.Key, each => _affected.Contains(each.Key) ? Change(each.Value) : each.Value);
        var moved = owners.Where(vip => !planned.Moves.ContainsKey(vip.Key)).Concat(planned.Moves.Where(vip => vip.Value.Length > 0));
        return new ServiceSurvey(settings, snapshot with { Reports = reports }, backends, moved.ToDictionary());
    }

    private ClusterMessages.NodeReport Change(ClusterMessages.NodeReport report) => report with
    {
        EmptyBackends = [.. (report.EmptyBackends ?? []).Union(_affected.Where(backend => !KeepsServer(report.Node, backend)))],
    };

    private HealthMessages.BackendChanged Change(HealthMessages.BackendChanged backend) => backend with
    {
        Failed = backend.Failed || !KeepsServer(settings.Node.Name, backend.Backend),
        Servers = [.. backend.Servers.Select(server => Change(backend.Backend, server))],
    };

    private HealthMessages.BackendServer Change(string backend, HealthMessages.BackendServer server)
    {
        if (IsAffected(backend, server))
            return server with { Admin = AdminState.Drain };
        return server.Last.IsHeldBack ? server with { State = HealthState.Up } : server;
    }

    private bool IsAffected(string backend, HealthMessages.BackendServer server) =>
        planned.Servers.Contains(new ServerName(backend, server.Server));

    private bool KeepsServer(string node, string backend) => own[backend].Servers
        .Where(server => !IsAffected(backend, server) && IsInService(backend, server))
        .Any(server => IsHealthyOn(node, backend, server) || server.Last.IsLastResort || FailsOpenTo(backend, server));

    private bool FailsOpenTo(string backend, HealthMessages.BackendServer server) =>
        _map.FindBackend(backend)?.Balancing.FailOpen == true && server.Last.Code is ProbeCode.L7STS or ProbeCode.L7RSP;

    // The server of a drained node returns to service when it is the last one.
    private bool IsInService(string backend, HealthMessages.BackendServer server) => server.Weight > 0
        && (server.Admin == AdminState.Ready
            || (_map.FindServer(backend, server.Server) is { } configured && _states.IsDrainedWithNode(backend, configured)));

    private bool IsHealthyOn(string node, string backend, HealthMessages.BackendServer server) =>
        node != settings.Node.Name && snapshot.Health.Find(node, backend, server.Server) is { } health
            ? CanTakeClients(DisplayText.ParseHealthState(health.State), health.Marks)
            : CanTakeClients(server.State, server.Marks);

    private static bool CanTakeClients(HealthState? state, CheckMarks marks) =>
        state?.AcceptsNewSessions() == true || marks.HasFlag(CheckMarks.Spare) || marks.HasFlag(CheckMarks.HeldBack);
}
