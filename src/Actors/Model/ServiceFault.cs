using System.Collections.Immutable;

namespace HaActors.Actors.Model;

/// <summary>A condition of being served that a node can fail to meet.</summary>
public enum FaultKind
{
    /// <summary>The VIP has no owner among the reachable nodes and the routers outside the cluster.</summary>
    NoOwner,

    /// <summary>The node owns the VIP, but the provider has not confirmed the route, and no other node forwards the clients.</summary>
    Unrouted,

    /// <summary>Like <see cref="Unrouted"/>, but the previous owner still serves the clients.</summary>
    RoutePending,

    /// <summary>The node does not have the route, and its calls to the provider fail.</summary>
    Provider,

    /// <summary>The node's last claim failed. Only another claim can show whether the cause persists.</summary>
    FailedClaim,

    /// <summary>The node lacks an address, port or backend that clients of other nodes rely on.</summary>
    Incomplete,

    /// <summary>The node lacks an item that other nodes have only just added.</summary>
    Lagging,

    /// <summary>A frontend cannot listen, or the kernel does not forward its packets.</summary>
    Listener,

    /// <summary>A backend has no usable server.</summary>
    Servers,

    /// <summary>A certificate has expired or could not be obtained.</summary>
    Certificate,

    /// <summary>The node does not run the cluster's revision.</summary>
    Revision,

    /// <summary>A large share of the recent requests has failed.</summary>
    Requests,

    /// <summary>The proxy's worker has failed repeatedly. It may be serving now.</summary>
    UnstableWorker,

    /// <summary>A guard of a backend, or of a frontend before it, lacks its GeoIP file.</summary>
    GeoIp,

    /// <summary>The folder of a backend cannot be read.</summary>
    Folder,

    /// <summary>The login service of a site or path has no usable server.</summary>
    Login,
}

/// <summary>A reason why a node does not serve some VIPs, or would not serve them as their owner.</summary>
/// <param name="Node">Empty for <see cref="FaultKind.NoOwner"/>.</param>
/// <param name="Text">Completes a sentence that starts with the node's name.</param>
/// <param name="Vips">The affected VIPs, whichever node owns them.</param>
public sealed record ServiceFault(FaultKind Kind, string Node, string Text, ImmutableArray<string> Vips)
{
    /// <summary>The affected frontends. Empty if the fault concerns the VIPs as a whole.</summary>
    public ImmutableArray<string> Frontends { get; init; } = [];

    /// <summary>The affected backend, or empty.</summary>
    public string Backend { get; init; } = "";

    /// <summary>For <see cref="FaultKind.Requests"/>: true if no recent page or connection has succeeded.</summary>
    public bool FailsAllRequests { get; init; }

    /// <summary>For <see cref="FaultKind.Requests"/>: true if a site's monitor has failed, and not its visitors.</summary>
    public bool IsFromMonitor { get; init; }

    /// <summary>True if the node cannot serve any request to <see cref="Backend"/>.</summary>
    public bool DisablesBackend => Kind is FaultKind.Servers or FaultKind.GeoIp or FaultKind.Folder or FaultKind.Login;

    public string Describe() => $"{(Node.Length > 0 ? Node : string.Join(", ", Vips))} {Text}";
}
