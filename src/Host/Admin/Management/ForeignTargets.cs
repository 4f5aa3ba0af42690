using System.Collections.Immutable;
using System.Net;
using HaActors.Config;
using HaActors.Net.Model;

namespace HaActors.Host.Admin.Management;

/// <summary>The addresses that a limited token must not make its servers, because it would publish what others guard.</summary>
/// <param name="own">The token's backends.</param>
internal sealed class ForeignTargets(NodeConfiguration settings, HostSettings machine, ImmutableHashSet<string> own)
{
    private static readonly IPNetwork LinkLocal = IPNetwork.Parse("169.254.0.0/16");
    private static readonly TimeSpan LookupTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns what is at the address, or null if the token may use it. Blocks while it resolves the names of servers.</summary>
    public string? Describe(IPEndPoint target)
    {
        if (LinkLocal.Contains(target.Address) || ListAdminPorts().Contains(target.Port))
            return "is link-local, or has the port of an admin interface";
        if (IsListener(target))
            return "is a port on which the nodes listen";

        var hosts = settings.Backends.Where(backend => !own.Contains(backend.Name)).SelectMany(backend => backend.Servers)
            .Where(server => server.Port == target.Port).Select(server => server.Host).Distinct();
        var lookups = Task.WhenAll(hosts.Select(ResolveAsync));
        if (!lookups.Wait(LookupTimeout))
            return "may be a server of another site or service, whose name has not resolved in time";
        return lookups.Result.SelectMany(addresses => addresses).Any(known => MayBeSameHost(known, target.Address))
            ? "is a server of another site or service"
            : null;
    }

    private static async Task<IPAddress[]> ResolveAsync(string host)
    {
        if (IPAddress.TryParse(host, out var address))
            return [address];
        var lookup = Dns.GetHostAddressesAsync(host);
        await ((Task)lookup).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return lookup.IsCompletedSuccessfully ? await lookup : [];
    }

    private IEnumerable<int?> ListAdminPorts()
    {
        var admin = machine.Admin;
        return [admin.Pbm.Endpoint?.Port, admin.Http?.Endpoint.Port, (admin.HaproxySocket?.Endpoint as IPEndPoint)?.Port];
    }

    // Through a frontend, a client would have a node's address, which other sites may allow or trust.
    private bool IsListener(IPEndPoint target) =>
        (target.Port == machine.Cluster.Port && IsNode(target.Address))
        || settings.Frontends.SelectMany(frontend => frontend.Binds).Any(bind => bind.Port == target.Port
            && (bind.Address.Equals(target.Address) || (bind.IsOnAllAddresses() && IsNode(target.Address))));

    private bool MayBeSameHost(IPAddress one, IPAddress other) =>
        one.Equals(other) || (IsAnyNode(one) && IsNode(other)) || (IsNode(one) && IsAnyNode(other));

    /// <summary>True for an address that can lead to each of the nodes.</summary>
    private bool IsAnyNode(IPAddress address) =>
        IPAddress.IsLoopback(address) || settings.Vips.Any(vip => vip.Addresses.Any(prefix => prefix.Address.Equals(address)));

    private bool IsNode(IPAddress address) => IsAnyNode(address) || address.Equals(settings.Node.Address)
        || settings.Seeds.Any(seed => IPEndPoint.TryParse(seed, out var node) && node.Address.Equals(address));
}
