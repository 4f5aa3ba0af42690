using System.Collections.Immutable;
using HaActors.Host.Revisions;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Host.Rollout;

/// <summary>Carries requests to the rollout agent of any node in the cluster, including this node.</summary>
internal interface IRolloutNetwork
{
    /// <summary>The reachable members, including this node.</summary>
    IReadOnlyList<ClusterNode> Members { get; }

    /// <summary>Sends a request to a node. Never throws: a timeout is returned as a response with an error.</summary>
    Task<RolloutResponse> SendAsync(ClusterNode peer, RolloutRequest request);
}

/// <summary>The operations that a rollout needs from this node's actors.</summary>
internal interface IRolloutNode
{
    Task<ClusterRoster> GetRosterAsync(NodeConfiguration settings);

    /// <summary>Returns the state of each VIP, frontend and backend, keyed by a name such as "backend app".</summary>
    Task<IReadOnlyDictionary<string, ServiceState>> GetServiceStatesAsync(NodeConfiguration settings);

    /// <summary>Like <see cref="GetServiceStatesAsync"/>, but returns the monitors separately.</summary>
    /// <param name="changed">The monitored sites that a rollout has changed. Their visitors may fail during a silence.</param>
    Task<WatchedServices> WatchAsync(NodeConfiguration settings, IReadOnlySet<string> changed);

    /// <summary>Returns the counters of the scripts, including their latest calls.</summary>
    Task<ImmutableArray<ScriptCounters>> ReadScriptsAsync();

    /// <summary>Runs the examples of scripts.</summary>
    Task<ImmutableArray<ExampleResult>> TestScriptsAsync(ImmutableArray<ScriptEntry> scripts);

    /// <summary>Describes each VIP that would change its owner under the new settings.</summary>
    Task<IEnumerable<string>> PredictMovesAsync(NodeConfiguration next);

    /// <summary>Returns the sessions of mail users that this node would close under the new settings; null if it cannot tell.</summary>
    Task<int?> PredictClosuresAsync(MailboxSettings next);

    /// <summary>Describes each operator command that would lose its effect under the new settings.</summary>
    IEnumerable<string> PredictOrphanedCommands(NodeConfiguration current, NodeConfiguration next);

    /// <summary>Describes the other hosts that use an address or the id of a VIP.</summary>
    Task<IEnumerable<string>> FindVipConflictsAsync();

    /// <summary>Adds an event to the cluster's log.</summary>
    void RecordEvent(string text);
}

/// <param name="Monitors">By site.</param>
internal sealed record WatchedServices(
    IReadOnlyDictionary<string, ServiceState> States, IReadOnlyDictionary<string, WatchedMonitor> Monitors);

/// <summary>
/// Whether a VIP, frontend or backend is serving clients, from best to worst. The numeric values are part of the wire format.
/// </summary>
internal enum ServiceState
{
    Served = 0,

    /// <summary>An election or a health check has not finished.</summary>
    Undecided = 1,
    Down = 2,
}
