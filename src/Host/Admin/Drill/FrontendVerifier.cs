using System.Net;
using System.Net.Sockets;
using HaActors.Actors.Messages;
using HaActors.Host.Admin.Commands;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Host.Admin.Drill;

/// <summary>Verifies that a node serves the frontends of a VIP. Frontends that are disabled or drained are skipped.</summary>
internal sealed class FrontendVerifier(NodeConsole console)
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    // How long to wait after a VIP has moved. It equals one report interval, after which the new owner's status reports show the VIP and
    // the handover has ended.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(1);

    public async Task<string> GetFrontendNamesAsync(VipSettings vip) =>
        string.Join(' ', (await GetFrontendsAsync(vip)).Select(frontend => frontend.Name).DefaultIfEmpty("none"));

    /// <summary>
    /// Looks in the node's reports for a closed frontend or a backend without servers. Returns a description of the fault, or null.
    /// </summary>
    public async Task<string?> FindReportedFaultAsync(VipSettings vip, string node)
    {
        var overview = await console.Ask<AdminMessages.Overview>(AdminMessages.GetOverview.Instance);
        var (_, _, _, health, traffic) = overview;
        var usable = health.Where(row => row.Node == node && row.State is "up" or "going-down").Select(row => row.Backend).ToHashSet();
        foreach (var frontend in await GetFrontendsAsync(vip))
        {
            if (!traffic.Any(row => row is { Type: "frontend", State: "open" } && row.Node == node && row.Name == frontend.Name))
                return $"frontend {frontend.Name} is not listening on {node}";
            var backends = console.Settings.Backends.Where(backend => backend.NeedsServers && frontend.Serves(backend.Name));
            if (backends.FirstOrDefault(backend => backend.Servers.All(backend.IsChecked) && !usable.Contains(backend.Name)) is { } failed)
                return $"backend {failed.Name} has no healthy server on {node}";
        }

        return null;
    }

    /// <summary>Verifies a node that has just taken over: checks its reports and connects to the VIP. Returns the fault, or null.</summary>
    public async Task<string?> VerifyAsync(VipSettings vip, string node)
    {
        await Task.Delay(SettleTime);
        // Skip frontends in mode kernel: they do not forward connections that originate on a node.
        foreach (var frontend in (await GetFrontendsAsync(vip)).Where(frontend => frontend.Kernel is null))
        {
            foreach (var endpoint in EndpointsOf(vip, frontend.Binds).DistinctBy(endpoint => endpoint.Address))
            {
                if (await ConnectAsync(endpoint) is { } error)
                    return $"cannot connect to frontend {frontend.Name} at {endpoint} on {node}: {error}";
            }
        }

        return await FindReportedFaultAsync(vip, node);
    }

    private async Task<List<FrontendSettings>> GetFrontendsAsync(VipSettings vip)
    {
        var frontends = new List<FrontendSettings>();
        foreach (var frontend in console.Settings.Frontends)
        {
            if (frontend.Disabled || !EndpointsOf(vip, frontend.Binds.Concat(frontend.Kernel?.UdpBinds ?? [])).Any())
                continue;
            var admin = await console.Ask<AdminMessages.FrontendAdminState>(new AdminMessages.GetFrontendAdminState(frontend.Name));
            if (admin.State == AdminState.Ready)
                frontends.Add(frontend);
        }

        return frontends;
    }

    private static IEnumerable<IPEndPoint> EndpointsOf(VipSettings vip, IEnumerable<IPEndPoint> binds) =>
        from bind in binds
        from prefix in vip.Addresses
        let endpoint = new IPEndPoint(prefix.Address, bind.Port)
        where !prefix.Address.IsIPv6LinkLocal && bind.Overlaps(endpoint)
        select endpoint;

    private static async Task<string?> ConnectAsync(IPEndPoint endpoint)
    {
        using var socket = new Socket(endpoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        using var timeout = new CancellationTokenSource(ConnectTimeout);
        try
        {
            await socket.ConnectAsync(endpoint, timeout.Token);
            return null;
        }
        catch (Exception e) when (e is SocketException or OperationCanceledException)
        {
            return e is SocketException ? e.Message : "timed out";
        }
    }
}
