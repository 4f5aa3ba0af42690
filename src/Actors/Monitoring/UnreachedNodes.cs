using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Finds the nodes that may be serving clients although commands do not reach them. Thread-safe.</summary>
internal sealed class UnreachedNodes(ActiveSettings settings, SegmentMonitor wire, TimeProvider time)
{
    /// <summary>Returns the unreached nodes that still are members or send heartbeats.</summary>
    public static ImmutableArray<string> FindRunning(ClusterObservation observation)
    {
        var snapshot = observation.Snapshot;
        var alive = observation.Wire.Peers.Where(peer => !peer.IsSilent).Select(observation.NameOf).OfType<string>();
        return
        [
            .. snapshot.View.Nodes.Keys.Union(alive)
                .Where(node => node != observation.Self && !snapshot.HasCurrentReport(node))
                .Order(StringComparer.Ordinal),
        ];
    }

    /// <summary>Also returns the missing nodes, because a dead node looks the same as one that serves beyond a partition.</summary>
    public static ImmutableArray<string> FindAll(ClusterObservation observation)
    {
        var view = observation.Snapshot.View;
        var missing = view.SelfIsUp
            ? AbsentNodes.Find(observation.Settings, observation.Snapshot).Select(absent => absent.Node)
            : observation.Settings.Seeds.Where(seed => seed != $"{view.Self.Host}:{view.Self.Port}");
        return [.. FindRunning(observation).Union(missing.Select(NameOf)).Order(StringComparer.Ordinal)];

        // A seed whose name is unknown goes by its address, as it does in heartbeats.
        string NameOf(string node)
        {
            if (!observation.Settings.Seeds.Contains(node))
                return node;
            var host = HostText.WithoutBrackets(node[..node.LastIndexOf(':')]);
            return observation.FindNodeByAddress(host) ?? host;
        }
    }

    /// <inheritdoc cref="FindAll"/>
    public ImmutableArray<string> Find(ClusterSnapshot snapshot) => FindAll(new(settings.Current, snapshot, wire.Current, time));
}
