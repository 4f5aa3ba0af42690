using System.Collections.Immutable;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Services;

/// <summary>An entry of <c>ha.services</c>, with the values that the readers of frontends and backends have yet to validate.</summary>
/// <param name="Name">Also the name of its frontend.</param>
internal sealed record Service(string Name, string BackendName, ServiceProtocol Protocol, ConfigObject Frontend, ConfigObject Backend)
{
    /// <summary>The ports that were written without an address, and therefore also accept IPv6.</summary>
    public ImmutableArray<int> DualStackPorts { get; init; } = [];

    /// <summary>The only networks that may connect; null for all.</summary>
    public NetworkList? Allowed { get; init; }

    public NetworkList Denied { get; init; } = NetworkList.Empty;
}
