using System.Collections.Immutable;
using HaActors.Net.Model;

namespace HaActors.Actors.Model;

/// <summary>How an entry is configured.</summary>
public enum EntryKind
{
    Site,
    Service,

    /// <summary>A frontend that is not a service, and that does more than serve sites.</summary>
    Frontend,
}

/// <summary>What the clients of an entry get from the nodes at which they arrive, from best to worst.</summary>
public enum EntryState
{
    Up,

    /// <summary>A server is down, some requests fail, or no success has followed an outage.</summary>
    Degraded,

    /// <summary>An operator has closed the frontend.</summary>
    Closed,

    /// <summary>A path, one of several nodes, or a large share of the requests fails.</summary>
    Partial,

    Down,
}

/// <summary>Whether clients can accept an entry's certificate.</summary>
public enum CertificateCondition
{
    /// <summary>Also an entry without TLS.</summary>
    Usable,

    /// <summary>The first order is in progress.</summary>
    Pending,

    /// <summary>It has expired, or could not be obtained.</summary>
    Unusable,
}

/// <summary>What clients use: a site, a service or any other frontend.</summary>
/// <param name="Backends">Those of its paths or rules, and last its own.</param>
public sealed record Entry(EntryKind Kind, string Name, ImmutableArray<FrontendSettings> Frontends, ImmutableArray<string> Backends);

/// <summary>The state of an <see cref="Entry"/> in the whole cluster.</summary>
/// <param name="FailsOn">The reachable nodes that cannot serve it or one of its paths, whether or not they own a VIP.</param>
public sealed record EntryView(string Name, EntryState State, ImmutableArray<BackendView> Backends, ImmutableArray<string> FailsOn)
{
    public EntryKind Kind { get; init; }

    public ImmutableArray<string> Frontends { get; init; } = [];

    public ImmutableArray<string> Vips { get; init; } = [];

    /// <summary>Where its clients arrive: at the owners of its VIPs or, without VIPs, at all nodes in service.</summary>
    public ImmutableArray<string> Nodes { get; init; } = [];

    public CertificateCondition Certificate { get; init; }

    /// <summary>True if it was down, and no request has succeeded since.</summary>
    public bool IsUnconfirmed { get; init; }

    /// <summary>True if the clients of one port or address family fail, although the servers are up.</summary>
    public bool HasUnservedListener { get; init; }

    /// <summary>Null unless it is a site with <c>monitor</c>.</summary>
    public MonitorView? Monitor { get; init; }

    /// <summary>That monitor, and those of the site's routes.</summary>
    public ImmutableArray<MonitorView> Monitors { get; init; } = [];

    public bool IsServed => MayBeServed && !IsUnconfirmed && !HasUnservedListener;

    /// <summary>True unless it has an outage or lacks its certificate.</summary>
    public bool MayBeServed => State <= EntryState.Degraded && Certificate == CertificateCondition.Usable;
}
