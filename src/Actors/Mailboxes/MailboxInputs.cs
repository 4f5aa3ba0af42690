using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Mailboxes;

/// <summary>Translates the node's tables into the input of a <see cref="PlacementAgent"/>. Pure.</summary>
internal static class MailboxInputs
{
    /// <summary>Returns null while this node is not a member. A member without a current report counts as starting.</summary>
    public static List<MailPeer>? ListPeers(ClusterSnapshot? snapshot)
    {
        if (snapshot is null || !snapshot.View.Nodes.Values.Any(node => node.Address.Equals(snapshot.View.Self)))
            return null;
        return
        [
            .. from node in snapshot.View.Nodes.Values
               where node.Reachable && !node.Address.Equals(snapshot.View.Self)
               let isCurrent = snapshot.HasReported(node) && snapshot.HasCurrentReport(node.Name)
               let report = isCurrent ? snapshot.Reports[node.Name].Mailboxes : MailboxReport.Starting
               select new MailPeer(node.Name, report, snapshot.IsPaused(node.Name)),
        ];
    }

    /// <param name="settings">With the discovered servers.</param>
    /// <param name="checks">The latest table of the backend whose check decides, or null.</param>
    public static List<HostObservation> ListHosts(
        NodeConfiguration settings, HealthMessages.BackendChanged? checks, OverrideTable overrides)
    {
        if (settings.Mailboxes is not { } mailboxes)
            return [];
        var backends = settings.Backends.Where(backend => mailboxes.Backends.Contains(backend.Name)).ToList();
        if (backends.Exists(backend => backend.IsDiscoveryPending))
            return [];

        var drained = backends.SelectMany(backend => backend.Servers.Where(server => IsDrained(backend, server)))
            .Select(HostOf).ToHashSet();
        var servers = backends.First(backend => backend.Name == mailboxes.CheckedBy).Servers.DistinctBy(HostOf).Take(MailboxRules.MaxHosts);
        return [.. servers.Select(server => new HostObservation(HostOf(server), IsUp(server), drained.Contains(HostOf(server))))];

        bool IsDrained(BackendSettings backend, ServerSettings server) =>
            overrides.StateOf(backend.Name, server.Name, server.Disabled) != AdminState.Ready;

        bool? IsUp(ServerSettings server)
        {
            var row = checks?.Servers.FirstOrDefault(each => each.Server == server.Name && each.Address == server.Address);
            return row is null or { State: HealthState.Starting } ? null : row.State.IsUsable();
        }
    }

    private static string HostOf(ServerSettings server) => server.Host.ToLowerInvariant();
}
