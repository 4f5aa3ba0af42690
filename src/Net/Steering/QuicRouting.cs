using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering;

/// <summary>What the relay needs to pass a QUIC packet to the node that its <see cref="QuicConnectionId"/> names.</summary>
/// <param name="Node">The name of this node.</param>
/// <param name="Binds">The UDP endpoints with HTTP/3.</param>
public sealed record QuicRouting(string Node, ImmutableArray<IPEndPoint> Binds)
{
    /// <summary>The names of the peers. One that is known only from its heartbeats is missing.</summary>
    public ImmutableDictionary<MacAddress, string> Peers { get; init; } = ImmutableDictionary<MacAddress, string>.Empty;

    /// <summary>Returns null if no frontend has HTTP/3.</summary>
    public static QuicRouting? Of(NodeConfiguration settings)
    {
        ImmutableArray<IPEndPoint> binds = [.. settings.Frontends.SelectMany(frontend => frontend.QuicBinds)];
        return binds.IsEmpty ? null : new QuicRouting(settings.Node.Name, binds);
    }
}
