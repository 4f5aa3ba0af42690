using System.Collections.Concurrent;
using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Providers;

/// <summary>
/// Manages floating IPs of Hetzner Cloud (docs.hetzner.cloud). The caller charges the first HTTP request of each call to the budget; this
/// class charges any further requests.
/// </summary>
internal sealed class HetznerCloud(ProviderSettings settings, HetznerApi api, CallBudget budget, TimeProvider time) : IAddressProvider
{
    private const int MaxPages = 20;

    private readonly ConcurrentDictionary<IPAddress, (long Id, bool IsVerified)> _ids = [];

    public async Task<RouteTarget> QueryAsync(IPAddress address, CancellationToken cancel)
    {
        // After a failure the ID is looked up again, because the floating IP may have been recreated. A claim still uses the last one.
        if (_ids.TryGetValue(address, out var known))
            _ids[address] = (known.Id, IsVerified: false);
        var ip = known.IsVerified
            ? (await api.SendAsync($"/floating_ips/{known.Id}", null, cancel).ConfigureAwait(false))["floating_ip"]!
            : await FindAsync(address, cancel).ConfigureAwait(false);
        _ids[address] = ((long)ip["id"]!, IsVerified: true);
        return new RouteTarget((long?)ip["server"] is { } server ? $"{server}" : null, IsBlocked: (bool?)ip["blocked"] == true);
    }

    public async Task ClaimAsync(IPAddress address, CancellationToken cancel)
    {
        if (!_ids.ContainsKey(address))
        {
            await QueryAsync(address, cancel).ConfigureAwait(false);
            await AcquireCallAsync(cancel).ConfigureAwait(false);
        }

        var id = _ids[address].Id;
        using var content = new StringContent($$"""{"server":{{settings.Server}}}""", Encoding.UTF8, "application/json");
        var action = (await api.SendAsync($"/floating_ips/{id}/actions/assign", content, cancel).ConfigureAwait(false))["action"]!;
        // The request only starts an asynchronous action, which can still fail.
        while ((string?)action["status"] == "running")
        {
            await Task.Delay(settings.Timings.RetryInterval / 2, time, cancel).ConfigureAwait(false);
            if (budget.TryAcquire(isUrgent: true))
                action = (await api.SendAsync($"/actions/{(long)action["id"]!}", null, cancel).ConfigureAwait(false))["action"]!;
        }

        if ((string?)action["status"] != "success")
            throw new ProviderException($"the action ended with the error \"{HetznerApi.ErrorCodeOf(action)}\"");
    }

    private async Task<JsonNode> FindAsync(IPAddress address, CancellationToken cancel)
    {
        for (var page = 1; page <= MaxPages; page++)
        {
            var list = await api.SendAsync($"/floating_ips?per_page=50&page={page}", null, cancel).ConfigureAwait(false);
            if (list["floating_ips"]!.AsArray().FirstOrDefault(ip => Covers((string)ip!["ip"]!, address)) is { } found)
                return found;
            if (list["meta"]?["pagination"]?["next_page"] is null)
                break;
            await AcquireCallAsync(cancel).ConfigureAwait(false);
        }

        throw new ProviderException($"the API token's Hetzner project has no floating IP {address}");
    }

    private async Task AcquireCallAsync(CancellationToken cancel)
    {
        while (!budget.TryAcquire(isUrgent: true))
            await Task.Delay(settings.Timings.RetryInterval, time, cancel).ConfigureAwait(false);
    }

    // An IPv6 floating IP is a /64 network.
    private static bool Covers(string ip, IPAddress address) =>
        IPNetwork.TryParse(ip, out var network) ? network.Contains(address) : ip == address.ToString();
}
