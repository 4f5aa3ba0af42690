using System.Collections.Immutable;

namespace HaActors.Actors.Model;

/// <summary>What the clients of a site get from the nodes at which they arrive, from best to worst.</summary>
public enum SiteState
{
    Up,

    /// <summary>All clients are served, but a server is down.</summary>
    Degraded,

    /// <summary>An operator has closed the site's frontend.</summary>
    Closed,

    /// <summary>A path, one of several nodes, or a large share of the requests fails.</summary>
    Partial,

    Down,
}

/// <summary>Whether clients can accept a site's certificate.</summary>
public enum CertificateCondition
{
    /// <summary>Also a site without TLS.</summary>
    Usable,

    /// <summary>The first order is in progress.</summary>
    Pending,

    /// <summary>It has expired, or could not be obtained.</summary>
    Unusable,
}

/// <summary>A site or service in the whole cluster.</summary>
/// <param name="Backends">Those of its paths, and last its own.</param>
/// <param name="FailsOn">The reachable nodes that cannot serve the site or one of its paths, whether or not they own a VIP.</param>
public sealed record SiteView(string Name, SiteState State, ImmutableArray<BackendView> Backends, ImmutableArray<string> FailsOn)
{
    public CertificateCondition Certificate { get; init; }

    public bool IsServed => State <= SiteState.Degraded && Certificate == CertificateCondition.Usable;
}
