using System.Collections.Immutable;
using HaActors.Actors.Model;

namespace HaActors.Actors.Vip.Handover.Upgrade;

/// <summary>The state of <see cref="RedirectProtocol"/> that survives a reload. Other threads read only <see cref="Promised"/>.</summary>
internal sealed class RedirectState
{
    /// <summary>The number of handover requests that this node has made.</summary>
    public long Attempts { get; set; }

    /// <summary>The VIPs that a node of release 0.2 is about to take, with the time at which that move is abandoned.</summary>
    public ImmutableDictionary<string, TimeSpan> Promised { get; set; } = ImmutableDictionary<string, TimeSpan>.Empty;

    /// <summary>The VIPs for which a node of release 0.2 redirects unknown segments to this node.</summary>
    public HashSet<string> Redirected { get; } = [];

    /// <summary>By VIP: the latest previous owner of release 0.2, which itself redirects to the earlier ones.</summary>
    public Dictionary<string, PreviousOwner> PreviousOwners { get; } = [];
}

/// <summary>A node that still has connections to a VIP and does not take part in the relay.</summary>
/// <param name="IsMember">False for a machine that runs <c>haactors hand-over</c>.</param>
/// <param name="Replaced">The previous owner to which this node passed segments before.</param>
internal sealed record PreviousOwner(NodeRoute Route, TimeSpan Since, bool IsMember, NodeRoute? Replaced);
