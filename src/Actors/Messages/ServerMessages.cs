using System.Collections.Immutable;
using HaActors.Actors.Model;
using HaActors.Net.Common;
using HaActors.Net.Discovery;
using HaActors.Net.Model;

namespace HaActors.Actors.Messages;

/// <summary>Messages about servers that are discovered, or added and removed at run time.</summary>
public static class ServerMessages
{
    /// <summary>Adds a server on all nodes, or replaces one that was added before.</summary>
    /// <param name="State">Null leaves the admin state unchanged.</param>
    public sealed record AddServer(string Backend, ServerEntry Server, AdminState? State = null) : IIntentQuery;

    /// <summary>Removes an added server from all nodes. Its open sessions continue.</summary>
    public sealed record RemoveServer(string Backend, string Server) : IIntentQuery
    {
        /// <summary>If set, the command is refused unless <see cref="ServerStatus.IsStillDrained"/> holds for this version.</summary>
        public long? IfDrainedAt { get; init; }
    }

    /// <summary>Changes the address of a configured or added server on all nodes.</summary>
    /// <param name="Target">The server entry with the new address, or null to restore the configured address.</param>
    public sealed record SetAddress(string Backend, string Server, ServerEntry? Target) : IIntentQuery;

    /// <summary>Drains or undrains an address or a host in all sites and backends. Servers in maintenance stay there.</summary>
    public sealed record DrainAddress(string Address, bool Drain) : IIntentQuery
    {
        /// <inheritdoc cref="TrafficOverride.HasGrace"/>
        public bool HasGrace { get; init; }

        /// <summary>True to accept an address that no server has yet.</summary>
        public bool IsNew { get; init; }

        /// <summary>If set, the command changes only the present servers of these backends.</summary>
        public ImmutableHashSet<string>? OnlyBackends { get; init; }
    }

    /// <summary>Makes a node send the UDP flows of a drained server to other servers.</summary>
    public sealed record MoveUdpFlows(string Backend, string Server) : IClusterMessage;

    /// <summary>Sends a move to all nodes. The reply is <see cref="AdminMessages.ChangeResult"/>.</summary>
    public sealed record MoveAllUdpFlows(MoveUdpFlows Move) : ISessionQuery;

    /// <summary>Asks for <see cref="ServerStatus"/>.</summary>
    public sealed record GetServerStatus(string Backend, string Server) : IIntentQuery;

    /// <summary>A server's state after all previous commands.</summary>
    /// <param name="IsAdded">True if a command added the server and the configuration does not define it.</param>
    public sealed record ServerStatus(bool IsAdded, AdminState Admin) : INodeMessage
    {
        /// <summary>Changes whenever a command adds the server or changes the address of the added server.</summary>
        public long Version { get; init; }

        /// <summary>False if a command has replaced the server since that version, or has put it back into service.</summary>
        public bool IsStillDrained(long version) => !IsAdded || (Version == version && Admin != AdminState.Ready);
    }

    /// <summary>Tells the guardian that <see cref="DiscoveredServers"/> has changed.</summary>
    public sealed record DiscoveredServersChanged : INodeMessage;

    /// <summary>The servers of some backends have changed without a reload. The actors of these backends keep running.</summary>
    public sealed record ServersReplaced(NodeConfiguration Next, ImmutableArray<BackendSettings> Changed) : INodeMessage;

    /// <summary>Carries one backend's part of <see cref="ServersReplaced"/> to an actor of that backend.</summary>
    public sealed record UpdateServers(BackendSettings Backend) : INodeMessage;

    /// <summary>Asks for <see cref="SourceTable"/>.</summary>
    public sealed record GetDiscoverySources : IDiscoveryQuery;

    /// <summary>
    /// Lists where servers come from when they are not in the configuration file: discovery sources and operator commands.
    /// </summary>
    public sealed record SourceTable(ImmutableArray<SourceRow> Rows) : INodeMessage;

    /// <summary>One source that supplies servers to a backend.</summary>
    /// <param name="Type">file, srv or docker; or command for a server that an operator has added or given another address.</param>
    /// <param name="Node">The node that read the source or received the command.</param>
    /// <param name="Age">Seconds since <paramref name="Updated"/>; null if no lookup has succeeded.</param>
    /// <param name="Updated">The time of the last successful lookup, in UTC, ISO 8601.</param>
    [BriefColumns("backend source node servers age error?")]
    public sealed record SourceRow(
        string Backend, string Type, string Source, string Node, int Servers, long? Age, string Updated, string Error)
    {
        public const string CommandType = "command";
    }
}
