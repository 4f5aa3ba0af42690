using System.Net;

namespace HaActors.Net.Providers;

/// <summary>
/// The API of a hosting provider. Calls for different addresses may overlap. Failures are <see cref="ProviderException"/>s.
/// </summary>
internal interface IAddressProvider
{
    Task<RouteTarget> QueryAsync(IPAddress address, CancellationToken cancel);

    /// <summary>Asks the provider to route the address to this node. Only a later query proves that the route has changed.</summary>
    Task ClaimAsync(IPAddress address, CancellationToken cancel);
}

/// <summary>Where a provider routes an address.</summary>
/// <param name="Server">Null if the address is not assigned.</param>
/// <param name="IsBlocked">The provider drops the traffic, whichever server the address is assigned to.</param>
internal sealed record RouteTarget(string? Server, bool IsBlocked = false);

/// <summary>A failed call. The message is shown to operators, so it never contains credentials.</summary>
internal sealed class ProviderException(string message) : Exception(message);
