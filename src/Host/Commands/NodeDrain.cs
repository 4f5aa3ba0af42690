using System.Diagnostics;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Config.Values;
using HaActors.Net.Model.Vips;

namespace HaActors.Host.Commands;

/// <summary>Runs <c>node drain</c>. Its wait succeeds only when the node can be stopped without harming clients.</summary>
/// <param name="progress">Receives a line on every change.</param>
internal sealed class NodeDrain(NodeConsole console, string node, Action<string> progress)
{
    private const string NoSuccessor = "; it keeps its VIPs until another node or router can take them";

    /// <summary>Returns a reason other than its own VIPs and connections why the node is still needed, or null.</summary>
    /// <param name="moved">The VIPs that the node owned before the drain.</param>
    public static string? FindObstacle(string node, IReadOnlySet<string> moved, StatusMessages.ServiceReport service)
    {
        if (service.CutOff.Contains(node))
            return $"{node} cannot be reached, so it may still serve clients";

        return service.Unserved.FirstOrDefault(fault => fault.Kind switch
        {
            // The route may still lead to this node even if an earlier command moved the VIP.
            FaultKind.Unrouted or FaultKind.RoutePending => true,
            // An idle node has no requests to compare.
            FaultKind.Requests or FaultKind.Lagging => false,
            _ => moved.Overlaps(fault.Vips) && !service.Faults.Any(own => own.Node == node && IsSame(own, fault)),
        })?.Describe();
    }

    /// <summary>A drained node's server stays usable only where no other one is. Returns null if there is no such place.</summary>
    public static string? DescribeNeededServers(string node, StatusMessages.ServiceReport service)
    {
        var titles = service.Backends.Where(backend => !backend.SharesServers)
            .Where(backend => backend.Servers.Any(server => server.Node == node && server.Condition == ServerCondition.Usable))
            .Select(backend => backend.Title).ToList();
        return titles.Count == 0
            ? null
            : $"{node} is still needed as the primary or last usable server of {NameList.Format(titles)}";
    }

    /// <summary>Says when a drain resets the connections to these VIPs. Empty if it never does.</summary>
    public static string DescribeDeadline(IEnumerable<VipSettings> vips) => string.Concat(
        from vip in vips
        where vip is { Spread: VipSpread.None, AddressOwner: false }
        orderby vip.DrainTimeout
        group vip.Name by vip.DrainTimeout into same
        let end = same.Key == TimeSpan.Zero ? "at the move" : $"after {Durations.Format(same.Key)}"
        select $"; its connections to {NameList.Format(same)} are reset {end} (drain-timeout)");

    /// <param name="maxWait">Null to return as soon as the drain is ordered.</param>
    public async Task<CommandResult> RunAsync(TimeSpan? maxWait, CancellationToken stop)
    {
        var service = await console.GetServiceAsync();
        var moved = service.Owners.Where(vip => vip.Value == node).Select(vip => vip.Key).ToHashSet();
        var drained = await console.ApplyChangeAsync(node, new AdminMessages.DrainNode(node, true));
        if (!drained.Ok)
            return drained;

        var served = moved.Union(KeptIn(service).Vips.Select(each => each.Vip)).ToHashSet();
        var lines = drained.Text.Split('\n');
        var stays = moved.Count > 0 && IsLastInService((await console.Ask<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows);
        lines[0] += stays ? NoSuccessor : DescribeDeadline(console.Settings.Vips.Where(vip => served.Contains(vip.Name)));
        if (!stays && moved.Intersect(service.DatabaseVips).ToList() is [_, ..] databases)
            lines[0] += $"; the sessions of a database on {NameList.Format(databases)} are reset at the move";
        drained = drained with { Text = string.Join('\n', lines) };
        if (maxWait is null)
            return drained;

        progress(drained.Text);
        var waited = await WaitAsync(moved, KeptIn(service).Resets, maxWait.Value, stop);
        return waited with { Changed = waited.Ok ? drained.Changed : null, Unreached = drained.Unreached };
    }

    private static string DescribeResets(long count) => count > 0 ? $"; the drain has reset {KeptConnections.FormatCount(count)}" : "";

    private bool IsLastInService(IEnumerable<AdminMessages.NodeRow> nodes) =>
        !nodes.Any(other => other.Name != node && other is { Status: NodeStatus.Up, Drained: false });

    private KeptConnections KeptIn(StatusMessages.ServiceReport service) => service.Kept.GetValueOrDefault(node, KeptConnections.None);

    private static bool IsSame(ServiceFault first, ServiceFault second) =>
        first.Kind == second.Kind && first.Backend == second.Backend && first.Frontends.SequenceEqual(second.Frontends);

    /// <summary>Other nodes may have connections to the servers that are drained with this one. Returns null if there are none.</summary>
    private async Task<string?> DescribeServerSessionsAsync(StatusMessages.ServiceReport service)
    {
        var own = service.Backends
            .SelectMany(backend => backend.Servers.Where(server => server.Node == node), (backend, server) => (backend.Name, server.Name))
            .ToHashSet();
        if (own.Count == 0)
            return null;
        await new ServerConsole(console).MoveUdpFlowsAsync(own);
        var servers = await console.Ask<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance);
        var sessions = servers.Rows.Where(row => own.Contains((row.Backend, row.Server))).Sum(row => row.Sessions);
        return sessions == 0 ? null : $"{node}: {sessions} connections to its servers left";
    }

    private async Task<CommandResult> WaitAsync(HashSet<string> moved, long earlierResets, TimeSpan maxWait, CancellationToken stop)
    {
        var elapsed = Stopwatch.StartNew();
        var watch = new IdleWatch(() => console.SettleAsync(), TimeProvider.System)
        {
            // The owner of a spread VIP forwards new clients until it has loaded its next rules. A provider's route follows the owner.
            MayLag = console.Settings.Vips.Any(vip => vip.Spread != VipSpread.None || vip.Provider is not null),
        };
        var wasDrained = false;
        var last = "";
        while (true)
        {
            var nodes = (await console.Ask<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows;
            var service = await console.GetServiceAsync();
            var needed = DescribeNeededServers(node, service);
            var obstacle = needed ?? FindObstacle(node, moved, service) ?? await DescribeServerSessionsAsync(service);
            if (watch.Unconfirmed.Contains(node))
                obstacle ??= $"{node} does not respond, so it may still serve clients";
            // A node that is reloading or rejoining knows nothing about the others.
            if (nodes is [{ Status: NodeStatus.Joining }])
                obstacle = "this node is not a member of the cluster now";

            var row = nodes.FirstOrDefault(each => each.Name == node && each.Status != NodeStatus.Down);
            if (row is null && obstacle is null)
                return new CommandResult(true, $"{node} has left the cluster");
            if (wasDrained && row is { Drained: false, Status: NodeStatus.Up })
                return new CommandResult(false, $"{node} is no longer drained: a later command has undone the drain");
            wasDrained |= row?.Drained == true;

            // The node's sessions are only those of the proxy.
            var connections = Math.Max(row?.Sessions ?? 0, KeptIn(service).Count);
            var isBusy = row is not null && (row.Vips > 0 || connections > 0 || KeptIn(service).IsIncomplete);
            var left = needed ?? (isBusy || obstacle is null ? $"{node}: {row!.Vips} VIPs, {connections} connections left" : obstacle);
            if (left != last)
                progress(left);
            last = left;
            var isEmpty = !isBusy && obstacle is null;
            var resets = DescribeResets(KeptIn(service).Resets - earlierResets);
            if (watch.Confirm(isEmpty))
                return new CommandResult(true, $"{node} is empty{resets}");
            var reason = row is { Vips: > 0 } && IsLastInService(nodes) ? NoSuccessor : "";
            if (!isEmpty && elapsed.Elapsed >= maxWait)
                return new CommandResult(false, $"{left} after {Durations.Format(maxWait)}; the node stays drained{reason}{resets}");
            await watch.WaitAsync(stop);
        }
    }
}
