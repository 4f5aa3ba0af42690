using System.Collections.Immutable;
using Akka.Cluster;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Vip.Spread;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Admin;

/// <summary>The operators' tables, as pure functions of what a node knows.</summary>
public static class ClusterTables
{
    /// <summary>Every configured VIP with its owner as that reports itself, and this node's own part in it.</summary>
    public static AdminMessages.VipTable Vips(
        ServiceSettings settings,
        ClusterPicture? picture,
        IReadOnlyDictionary<string, VipMessages.VipStateChanged> own,
        IReadOnlyDictionary<string, ImmutableArray<SpreadMessages.SlotShare>>? slots = null)
    {
        var owners = picture?.Owners() ?? ImmutableDictionary<string, string>.Empty;
        var foreign = picture?.Foreign();
        return new AdminMessages.VipTable([.. settings.Vips.OrderBy(vip => vip.Name, StringComparer.Ordinal).Select(Row)]);

        AdminMessages.VipRow Row(VipSettings vip)
        {
            var machine = own.GetValueOrDefault(vip.Name);
            // A node that is out of the cluster knows at least of itself.
            var owner = owners.GetValueOrDefault(vip.Name) ?? (machine?.State == VipState.Master ? settings.Node.Name : null);
            var claim = owner is null ? null
                : picture?.Reports.GetValueOrDefault(owner)?.Owned.FirstOrDefault(owned => owned.Vip == vip.Name)
                ?? new ClusterMessages.OwnedVip(vip.Name, machine!.Since.ToUnixTimeMilliseconds(), machine.Cause);
            var lack = machine is { State: VipState.Initialize, IsClosed: false } ? machine.Cause : null;
            var stranger = owner is null ? foreign?.GetValueOrDefault(vip.Name) : null;
            var cause = stranger is null ? claim?.Cause : Words.Of(stranger);
            var shares = slots is not null && slots.TryGetValue(vip.Name, out var dealt) ? SpreadMembers.Counted(vip.Name, picture, dealt) : [];
            return new AdminMessages.VipRow(
                vip.Name,
                string.Join(' ', vip.Addresses),
                owner ?? stranger?.Address ?? "",
                Words.Of(machine?.State ?? VipState.Initialize),
                machine?.Priority ?? 0,
                string.Join(' ', picture?.Plan.Rankings.GetValueOrDefault(vip.Name)?.Nodes ?? []),
                claim is null ? "" : Words.Of(DateTimeOffset.FromUnixTimeMilliseconds(claim.SinceUnixMs)),
                cause is null ? lack ?? "" : lack is null ? cause : $"{cause}; here: {lack}")
            {
                Link = vip.VirtualMac is { } virtualMac ? $"{virtualMac.Link} {vip.RouterMac}" : vip.Interface,
                Pin = picture?.Pins.GetValueOrDefault(vip.Name) ?? "",
                Slots = string.Join(' ', shares.Where(share => share.Slots > 0).Select(share => $"{share.Node}:{share.Slots}")),
                Connections = string.Join(' ', shares.Where(share => share.Slots > 0 || share.Connections > 0).Select(share => $"{share.Node}:{share.Connections}")),
            };
        }
    }

    /// <summary>Every member of the cluster, and who should be one; this node also while it is none.</summary>
    public static AdminMessages.NodeTable Nodes(ServiceSettings settings, ClusterPicture? picture, TimeProvider time)
    {
        var owned = (picture?.Owners() ?? ImmutableDictionary<string, string>.Empty).CountBy(pair => pair.Value).ToDictionary();
        var rows = picture?.View.Nodes.Values.Select(node => NodeRow(
            picture,
            time,
            node.Name,
            $"{node.Address.Host}:{node.Address.Port}",
            !node.Reachable ? "unreachable" : picture.Stale.Contains(node.Name) ? "silent" : Words.Of(node.Status),
            picture.Reports.GetValueOrDefault(node.Name)?.Weight ?? 0,
            owned.GetValueOrDefault(node.Name)) is var row && node.IsLeaving ? row with { Drained = true } : row).ToList() ?? [];
        if (rows.All(row => row.Name != settings.Node.Name))
            rows.Add(Alone(settings, picture, time));
        if (picture is not null)
            rows.AddRange(AbsentNodes.Of(settings, picture).Select(lost => Down(picture, lost)));
        return new AdminMessages.NodeTable([.. rows.OrderBy(row => row.Name, StringComparer.Ordinal)]);
    }

    /// <summary>Every server as this node sees it, with the sessions of all nodes; its own are those of the moment.</summary>
    public static AdminMessages.ServerTable Servers(
        ServiceSettings settings,
        IReadOnlyDictionary<string, HealthMessages.BackendChanged> backends,
        IReadOnlyDictionary<string, TrafficMessages.BackendTraffic> traffic,
        TrafficMessages.ClusterTraffic everywhere)
    {
        var own = traffic.Values.SelectMany(counted => counted.Servers, (counted, entry) => (counted.Backend, Entry: entry))
            .ToDictionary(each => (each.Backend, each.Entry.Server), each => each.Entry);
        var others = new TrafficIndex([.. everywhere.Reports.Where(report => report.Node != settings.Node.Name)]);
        var rows = from backend in settings.Backends
                   where backends.ContainsKey(backend.Name)
                   from server in backends[backend.Name].Servers
                   let nodes = SessionsOf(backend.Name, server.Server).OrderBy(node => node.Node, StringComparer.Ordinal).ToArray()
                   select new AdminMessages.ServerRow(
                       backend.Name,
                       server.Server,
                       server.Address,
                       Words.Of(server.State),
                       server.Admin.Word(),
                       Words.Of(server.Last),
                       server.Weight,
                       nodes.Sum(node => node.Sessions),
                       nodes.Sum(node => node.Total))
                   {
                       PerNode = string.Join(' ', nodes.Select(node => $"{node.Node}:{node.Sessions}/{node.Total}")),
                       Since = Words.Of(server.Since),
                       Downs = server.History?.Downs ?? 0,
                       FailedChecks = server.FailedChecks,
                   };
        return new AdminMessages.ServerTable([.. rows]);

        IEnumerable<(string Node, long Sessions, long Total)> SessionsOf(string backend, string server)
        {
            var entry = own.GetValueOrDefault((backend, server));
            return others.Of(backend, server)
                .Select(each => (each.Node, each.Entry.Sessions, each.Entry.Total + everywhere.Before.GetValueOrDefault((each.Node, backend, server))))
                .Append((settings.Node.Name, entry?.Sessions ?? 0, entry?.Total ?? 0));
        }
    }

    /// <summary>Every node's verdict on every server of the checked backends.</summary>
    public static AdminMessages.HealthTable Health(ServiceSettings settings, ClusterPicture? picture)
    {
        var rows = from backend in settings.Backends
                   let watched = backend.Servers.Where(server => backend.IsChecked(server) || server.Health.Agent is not null).Select(server => server.Name).ToHashSet()
                   from report in picture?.Health.Pieces.Where(report => report.Backend == backend.Name && (report.Node == settings.Node.Name || picture.IsHeard(report.Node))) ?? []
                   from verdict in report.Servers
                   where watched.Contains(verdict.Server)
                   select new AdminMessages.HealthRow(
                       report.Backend,
                       verdict.Server,
                       report.Node,
                       verdict.State,
                       verdict.Check,
                       verdict.Detail,
                       Math.Round(verdict.DurationMs, 3),
                       Words.Of(DateTimeOffset.FromUnixTimeMilliseconds(verdict.SinceUnixMs)));
        return new AdminMessages.HealthTable([.. rows.OrderBy(row => row.Backend).ThenBy(row => row.Server).ThenBy(row => row.Node)]);
    }

    private static AdminMessages.NodeRow Alone(ServiceSettings settings, ClusterPicture? picture, TimeProvider time) => NodeRow(
        picture,
        time,
        settings.Node.Name,
        picture is null ? "" : $"{picture.View.Self.Host}:{picture.View.Self.Port}",
        "joining",
        settings.Node.Weight,
        picture?.Reports.GetValueOrDefault(settings.Node.Name)?.Owned.Length ?? 0);

    // Its counters stay where they were, for what sums them up.
    private static AdminMessages.NodeRow Down(ClusterPicture picture, Absence lost)
    {
        var last = picture.LastReports.GetValueOrDefault(lost.Node);
        return new AdminMessages.NodeRow(
            lost.Node,
            lost.Address,
            Words.Of(MemberStatus.Down),
            last?.Weight ?? 0,
            0,
            picture.Drains.Contains(lost.Node),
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
            DownSince = lost.UnixMs == 0 ? "" : Words.Of(DateTimeOffset.FromUnixTimeMilliseconds(lost.UnixMs)),
        };
    }

    private static AdminMessages.NodeRow NodeRow(
        ClusterPicture? picture, TimeProvider time, string name, string address, string status, int weight, int vips)
    {
        var report = picture?.Reports.GetValueOrDefault(name);
        return new AdminMessages.NodeRow(
            name,
            address,
            status,
            weight,
            vips,
            report?.Drained == true || picture?.Drains.Contains(name) == true,
            report?.Load?.Sessions ?? 0,
            report?.Load?.BytesIn ?? 0,
            report?.Load?.BytesOut ?? 0,
            report?.Revision ?? 0,
            report?.Epoch ?? 0,
            picture?.HeardAt.TryGetValue(name, out var heard) == true ? Math.Round(time.GetElapsedTime(heard).TotalSeconds, 1) : null,
            string.Join(' ', report?.Load?.Unreachable ?? []))
        {
            LateWakeUps = report?.Wire?.LateWakeUps ?? 0,
            WorstLateMs = report?.Wire?.WorstLateMs ?? 0,
        };
    }
}
