using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Common;

/// <summary>Recognizes the reports that were under way while the settings changed. Pure.</summary>
internal static class LateMessages
{
    /// <summary>True if the message reports on an object that the effective settings do not have.</summary>
    public static bool IsOutdated(object message, NodeConfiguration settings) => message switch
    {
        HealthMessages.ServerChecked result => !IsStillChecked(result, ServiceMap.Of(settings)),
        HealthMessages.AgentStateChanged agent => !IsStillPolled(agent, ServiceMap.Of(settings)),
        IBackendMessage report => ServiceMap.Of(settings).FindBackend(report.Backend) is null,
        VipMessages.VipStateChanged changed => settings.Vips.All(vip => vip.Name != changed.Vip),
        SpreadMessages.SlotsAssigned assigned => settings.Vips.All(vip => vip.Name != assigned.Vip || vip.Spread == VipSpread.None),
        TrackMessages.TrackChanged changed => settings.Tracks.All(track => track.Name != changed.State.Name),
        TrafficMessages.ListenersReady ready => ready.Revision != settings.Revision,
        _ => false,
    };

    private static bool IsStillPolled(HealthMessages.AgentStateChanged report, ServiceMap map) =>
        map.FindServer(report.Backend, report.Server) is { Health.Agent: not null } server
        && (report.Address is null || report.Address == server.Address);

    private static bool IsStillChecked(HealthMessages.ServerChecked result, ServiceMap map) =>
        map.FindServer(result.Backend, result.Server) is { } server
        && map.FindBackend(result.Backend)?.IsChecked(server) == true
        && (result.Address is null || result.Address == server.Address);
}
