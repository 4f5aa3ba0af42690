namespace HaActors.Net.Providers;

/// <summary>What a node knows about the provider's route of a VIP. Its property names are keys of the node report.</summary>
/// <param name="IsRouted">The node is the owner, and the provider has confirmed that all addresses are routed to it.</param>
/// <param name="Detail">The result of the last query, for operators.</param>
/// <param name="Error">Why calls fail at present; empty if they do not.</param>
/// <param name="Claims">
/// The number of this node's requests to move the route (claims) that have ended, with any result. The owner queries the route when another
/// node's count changes.
/// </param>
public sealed record RouteStatus(string Vip, string Provider, bool IsRouted, string Detail, string Error, long Claims)
{
    /// <summary>
    /// True if the node has lost the VIP, but its earlier request for the route may still take effect, or has taken effect and the new
    /// owner has not moved the route back yet.
    /// </summary>
    public bool HasLateClaim { get; init; }

    /// <summary>True for an hour after a claim has failed, unless another succeeds. A token may permit queries but not claims.</summary>
    public bool HasFailedClaim { get; init; }

    /// <summary>Describes the owner's status for operators.</summary>
    public string Describe() =>
        $"provider {Provider} has {(IsRouted ? "" : "not ")}confirmed the route: {Detail}{(Error.Length > 0 ? $"; {Error}" : "")}";
}
