using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Placement;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Admin;

/// <summary>Builds the operator tables as pure functions of the node's state.</summary>
internal static class ClusterTables
{
    /// <summary>Lists every configured VIP with the node that reports owning it, and with this node's own state for the VIP.</summary>
    public static AdminMessages.VipTable BuildVipTable(
        NodeConfiguration settings,
        ClusterSnapshot? snapshot,
        IReadOnlyDictionary<string, VipMessages.VipStateChanged> own,
        IReadOnlyDictionary<string, ImmutableArray<SpreadMessages.SlotShare>>? slots = null)
    {
        var owners = snapshot?.Owners() ?? ImmutableDictionary<string, string>.Empty;
        var foreign = snapshot?.ExternalMasters();
        return new AdminMessages.VipTable([.. settings.Vips.OrderBy(vip => vip.Name, StringComparer.Ordinal).Select(Row)]);

        AdminMessages.VipRow Row(VipSettings vip)
        {
            var machine = own.GetValueOrDefault(vip.Name);
            // A node outside the cluster still knows its own state.
            var owner = owners.GetValueOrDefault(vip.Name) ?? (machine?.State == VipState.Master ? settings.Node.Name : null);
            var claim = owner is null ? null
                : snapshot?.Reports.GetValueOrDefault(owner)?.Owned.FirstOrDefault(owned => owned.Vip == vip.Name)
                ?? new ClusterMessages.OwnedVip(vip.Name, machine!.Since.ToUnixTimeMilliseconds(), machine.Cause);
            var localFault = machine is { State: VipState.Initialize, IsShutDown: false } ? machine.Cause : null;
            var externalMaster = owner is null ? foreign?.GetValueOrDefault(vip.Name) : null;
            var cause = externalMaster is null ? claim?.Cause : DisplayText.Format(externalMaster);
            var shares = slots is not null && slots.TryGetValue(vip.Name, out var dealt)
                ? SpreadMembers.WithConnectionCounts(vip.Name, snapshot, dealt)
                : [];
            return new AdminMessages.VipRow(
                vip.Name,
                string.Join(' ', vip.Addresses),
                owner ?? externalMaster?.Address ?? "",
                DisplayText.Format(machine?.State ?? VipState.Initialize),
                machine?.Priority ?? 0,
                string.Join(' ', snapshot?.Plan.Rankings.GetValueOrDefault(vip.Name)?.Nodes ?? []),
                claim is null ? "" : DisplayText.Format(DateTimeOffset.FromUnixTimeMilliseconds(claim.SinceUnixMs)),
                cause is null ? localFault ?? "" : localFault is null ? cause : $"{cause}; here: {localFault}")
            {
                Link = vip.VirtualMac is { } virtualMac ? $"{virtualMac.Link} {vip.RouterMac}" : vip.Interface,
                Route = vip.Provider is null ? "" : snapshot?.RouteOf(vip.Name, owner)?.IsRouted == true ? "confirmed" : "unconfirmed",
                Routes = string.Join(", ", vip.Routes.Select(route => route.Text)),
                Rules = string.Join(", ", vip.Rules.Select(rule => rule.Text)),
                Pin = snapshot?.Pins.GetValueOrDefault(vip.Name) ?? "",
                Slots = string.Join(' ', shares.Where(share => share.Slots > 0).Select(share => $"{share.Node}:{share.Slots}")),
                Connections = string.Join(
                    ' ',
                    shares.Where(share => share.Slots > 0 || share.Connections > 0).Select(share => $"{share.Node}:{share.Connections}")),
            };
        }
    }

    /// <summary>Lists the cluster members and the nodes that should be members. Includes this node even if it is not a member.</summary>
    public static AdminMessages.NodeTable BuildNodeTable(NodeConfiguration settings, ClusterSnapshot? snapshot, TimeProvider time)
    {
        var owned = (snapshot?.Owners() ?? ImmutableDictionary<string, string>.Empty).CountBy(pair => pair.Value).ToDictionary();
        var rows = snapshot?.View.Nodes.Values.Select(node => BuildNodeRow(
            snapshot,
            time,
            node.Name,
            $"{node.Address.Host}:{node.Address.Port}",
            StatusOf(node, snapshot),
            snapshot.Reports.GetValueOrDefault(node.Name)?.Weight ?? 0,
            owned.GetValueOrDefault(node.Name)) is var row && node.IsLeaving ? row with { Drained = true } : row).ToList() ?? [];
        if (rows.All(row => row.Name != settings.Node.Name))
            rows.Add(BuildJoiningSelfRow(settings, snapshot, time));
        if (snapshot is not null)
            rows.AddRange(AbsentNodes.Find(settings, snapshot).Select(lost => BuildDownNodeRow(snapshot, lost)));
        return new AdminMessages.NodeTable([.. rows.OrderBy(row => row.Name, StringComparer.Ordinal)]);
    }

    /// <summary>Adds what this node's requests have shown about the servers.</summary>
    public static AdminMessages.ServerTable AddSuspects(AdminMessages.ServerTable table, IEnumerable<ServerCounters> counters)
    {
        var failed = counters.Where(read => read.Suspicions > 0 || read.Saved > 0).ToDictionary(read => (read.Backend, read.Server));
        return failed.Count == 0 ? table : table with { Rows = [.. table.Rows.Select(Complete)] };

        AdminMessages.ServerRow Complete(AdminMessages.ServerRow row) => failed.TryGetValue((row.Backend, row.Server), out var read)
            ? row with { Suspect = read.Suspicion?.GetName() ?? "", Suspicions = read.Suspicions, Saved = read.Saved }
            : row;
    }

    /// <summary>Lists every server as this node sees it, with the sessions of all nodes. This node's session counts are current.</summary>
    public static AdminMessages.ServerTable BuildServerTable(
        NodeConfiguration settings,
        IReadOnlyDictionary<string, HealthMessages.BackendChanged> backends,
        IReadOnlyDictionary<string, TrafficMessages.BackendTraffic> traffic,
        TrafficMessages.ClusterTraffic clusterTraffic)
    {
        var own = traffic.Values.SelectMany(counted => counted.Servers, (counted, entry) => (counted.Backend, Entry: entry))
            .ToDictionary(each => (each.Backend, each.Entry.Server), each => each.Entry);
        var others = new TrafficIndex([.. clusterTraffic.Reports.Where(report => report.Node != settings.Node.Name)]);
        var rows = from backend in settings.Backends
                   where backends.ContainsKey(backend.Name)
                   from server in backends[backend.Name].Servers
                   let nodes = SessionsOf(backend.Name, server.Server).OrderBy(node => node.Node, StringComparer.Ordinal).ToArray()
                   select new AdminMessages.ServerRow(
                       backend.Name,
                       server.Server,
                       server.Address,
                       DisplayText.Format(server.State),
                       server.Admin.ToKeyword(),
                       DisplayText.Format(server.Last),
                       server.Weight,
                       nodes.Sum(node => node.Sessions),
                       nodes.Sum(node => node.Total))
                   {
                       PerNode = string.Join(' ', nodes.Select(node => $"{node.Node}:{node.Sessions}/{node.Total}")),
                       Since = DisplayText.Format(server.Since),
                       Downs = server.History?.Downs ?? 0,
                       FailedChecks = server.FailedChecks,
                       Condition = server.Condition.ToKeyword(),
                       Target = backend.Title,
                   };
        return new AdminMessages.ServerTable([.. rows]);

        IEnumerable<(string Node, long Sessions, long Total)> SessionsOf(string backend, string server)
        {
            var entry = own.GetValueOrDefault((backend, server));
            return others.Of(backend, server)
                .Select(each =>
                    (each.Node, each.Entry.Sessions,
                        each.Entry.Total + clusterTraffic.Before.GetValueOrDefault((each.Node, backend, server))))
                .Append((settings.Node.Name, entry?.Sessions ?? 0, entry?.Total ?? 0));
        }
    }

    /// <summary>Lists each node's health state for every server of the checked backends.</summary>
    public static AdminMessages.HealthTable BuildHealthTable(NodeConfiguration settings, ClusterSnapshot? snapshot)
    {
        var pages = (snapshot?.Health.Pages.Where(page => page.Node == settings.Node.Name || snapshot.HasCurrentReport(page.Node)) ?? [])
            .ToLookup(page => page.Backend);
        var rows = from backend in settings.Backends
                   let watched = backend.Servers.Where(server => backend.IsChecked(server) || server.Health.Agent is not null)
                       .Select(server => server.Name)
                       .ToHashSet()
                   from report in pages[backend.Name]
                   from health in report.Servers
                   where watched.Contains(health.Server)
                   select new AdminMessages.HealthRow(
                       report.Backend,
                       health.Server,
                       report.Node,
                       health.State,
                       health.Check,
                       health.Detail,
                       Math.Round(health.DurationMs, 3),
                       DisplayText.Format(DateTimeOffset.FromUnixTimeMilliseconds(health.SinceUnixMs)));
        return new AdminMessages.HealthTable([.. rows.OrderBy(row => row.Backend).ThenBy(row => row.Server).ThenBy(row => row.Node)]);
    }

    private static AdminMessages.NodeRow BuildJoiningSelfRow(NodeConfiguration settings, ClusterSnapshot? snapshot, TimeProvider time) =>
        BuildNodeRow(
            snapshot,
            time,
            settings.Node.Name,
            snapshot is null ? "" : $"{snapshot.View.Self.Host}:{snapshot.View.Self.Port}",
            NodeStatus.Joining,
            settings.Node.Weight,
            snapshot?.Reports.GetValueOrDefault(settings.Node.Name)?.Owned.Length ?? 0);

    // Builds the row of a node that is down. The row keeps the node's last counter values, so that sums over all nodes do not drop.
    private static NodeStatus StatusOf(NodeMember node, ClusterSnapshot snapshot)
    {
        if (!node.Reachable)
            return NodeStatus.Unreachable;
        return snapshot.Stale.Contains(node.Name) ? NodeStatus.Silent : Enum.Parse<NodeStatus>($"{node.Status}");
    }

    private static AdminMessages.NodeRow BuildDownNodeRow(ClusterSnapshot snapshot, Absence lost)
    {
        var last = snapshot.LastReports.GetValueOrDefault(lost.Node);
        return new AdminMessages.NodeRow(
            lost.Node,
            lost.Address,
            NodeStatus.Down,
            last?.Weight ?? 0,
            0,
            snapshot.IsDrainedByOperator(lost.Node),
            0,
            last?.Load?.BytesIn ?? 0,
            last?.Load?.BytesOut ?? 0,
            last?.Revision ?? 0,
            last?.Epoch ?? 0,
            null,
            "")
        {
            LateWakeUps = last?.Wire?.LateWakeUps ?? 0,
            WorstLateMs = last?.Wire?.WorstLateMs ?? 0,
            Version = last?.Release ?? "",
            DownSince = lost.UnixMs == 0 ? "" : DisplayText.Format(DateTimeOffset.FromUnixTimeMilliseconds(lost.UnixMs)),
        };
    }

    private static AdminMessages.NodeRow BuildNodeRow(
        ClusterSnapshot? snapshot, TimeProvider time, string name, string address, NodeStatus status, int weight, int vips)
    {
        var report = snapshot?.Reports.GetValueOrDefault(name);
        return new AdminMessages.NodeRow(
            name,
            address,
            status,
            weight,
            vips,
            report?.Drained == true || snapshot?.IsDrainedByOperator(name) == true,
            report?.Load?.Sessions ?? 0,
            report?.Load?.BytesIn ?? 0,
            report?.Load?.BytesOut ?? 0,
            report?.Revision ?? 0,
            report?.Epoch ?? 0,
            snapshot?.ReceivedAt.TryGetValue(name, out var heard) == true ? Math.Round(time.GetElapsedTime(heard).TotalSeconds, 1) : null,
            string.Join(' ', report?.Load?.Unreachable ?? []))
        {
            LateWakeUps = report?.Wire?.LateWakeUps ?? 0,
            WorstLateMs = report?.Wire?.WorstLateMs ?? 0,
            Version = report?.Release ?? "",
        };
    }
}
