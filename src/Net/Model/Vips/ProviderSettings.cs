using System.Collections.Immutable;

namespace HaActors.Net.Model.Vips;

/// <summary>How a provider is called.</summary>
public enum ProviderType
{
    /// <summary>Two programs supplied by the operator: one queries an address's route, and the other claims the address.</summary>
    Program,

    /// <summary>Floating IPs of the Hetzner Cloud API.</summary>
    HetznerCloud,

    /// <summary>Failover IPs of Hetzner's dedicated servers (Robot API).</summary>
    HetznerDedicated,
}

/// <summary>
/// A validated <c>ha.providers.NAME</c> entry: a hosting provider that routes each address to the server chosen through its API.
/// </summary>
/// <param name="Server">The provider's identifier of this node.</param>
public sealed record ProviderSettings(string Name, ProviderType Type, string Server, ProviderTimings Timings)
{
    /// <summary>The base URL of a built-in provider, without a trailing slash.</summary>
    public string Url { get; init; } = "";

    /// <summary>The file with the credentials of a built-in provider.</summary>
    public string TokenFile { get; init; } = "";

    /// <summary>The program, with its arguments, that prints the server to which an address is routed.</summary>
    public ImmutableArray<string> Query { get; init; } = [];

    /// <summary>The program, with its arguments, that routes an address to this node.</summary>
    public ImmutableArray<string> Claim { get; init; } = [];

    /// <summary>ACCOUNT or ACCOUNT:GROUP for both programs; empty if not configured.</summary>
    public string User { get; init; } = "";

    /// <summary>Compares the programs by their contents.</summary>
    public bool Equals(ProviderSettings? other) =>
        other is not null
        && (Name, Type, Server, Timings) == (other.Name, other.Type, other.Server, other.Timings)
        && (Url, TokenFile, User) == (other.Url, other.TokenFile, other.User)
        && Query.SequenceEqual(other.Query)
        && Claim.SequenceEqual(other.Claim);

    public override int GetHashCode() => HashCode.Combine(Name, Type, Server);
}

/// <summary>
/// When and how often a provider is called. <c>reference.conf</c> lists the allowed ranges. A claim is a request to route an address to
/// this node.
/// </summary>
/// <param name="Interval">The interval between the VIP owner's queries while the route is stable.</param>
/// <param name="RetryInterval">The query interval while a route may be changing, and the first delay after a failure.</param>
/// <param name="ClaimDelay">How long a node must have been the owner before it claims the address.</param>
/// <param name="SwitchTime">How long a claim usually needs to take effect.</param>
/// <param name="Timeout">The timeout of one call. It also bounds how late another node's claim can take effect.</param>
/// <param name="CallsPerHour">This node's rate limit, across all addresses of the provider.</param>
public sealed record ProviderTimings(
    TimeSpan Interval, TimeSpan RetryInterval, TimeSpan ClaimDelay, TimeSpan SwitchTime, TimeSpan Timeout, int CallsPerHour)
{
    /// <summary>True if rerouting an address takes so long that it is not moved merely to balance the nodes.</summary>
    public bool IsSlow => SwitchTime >= TimeSpan.FromSeconds(10);
}
