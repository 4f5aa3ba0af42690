using System.Net;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Providers;

/// <summary>Failover IPs of Hetzner's dedicated servers (robot.hetzner.com/doc/webservice). A server's ID is its main address.</summary>
internal sealed class HetznerDedicated(ProviderSettings settings, HetznerApi api) : IAddressProvider
{
    // Serializes queries, because all addresses are due at the same moment. With a wrong password, three parallel logins would make Hetzner
    // block the node.
    private readonly SemaphoreSlim _queryLock = new(1, 1);

    public async Task<RouteTarget> QueryAsync(IPAddress address, CancellationToken cancel)
    {
        await _queryLock.WaitAsync(cancel).ConfigureAwait(false);
        try
        {
            var failover = (await api.SendAsync($"/failover/{address}", null, cancel).ConfigureAwait(false))["failover"]!;
            return new RouteTarget((string?)failover["active_server_ip"] is { } server ? IPAddress.Parse(server).ToString() : null);
        }
        finally
        {
            _queryLock.Release();
        }
    }

    public async Task ClaimAsync(IPAddress address, CancellationToken cancel)
    {
        using var content = new FormUrlEncodedContent([new("active_server_ip", settings.Server)]);
        await api.SendAsync($"/failover/{address}", content, cancel, harmlessCode: "FAILOVER_ALREADY_ROUTED").ConfigureAwait(false);
    }
}
