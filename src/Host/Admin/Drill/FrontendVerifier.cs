using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Commands;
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

    /// <summary>The longest time that a provider may need to route the VIP to a new owner.</summary>
    public static TimeSpan RouteTimeoutOf(VipSettings vip) =>
        vip.Provider?.Timings is { } timings ? timings.ClaimDelay + timings.SwitchTime + timings.Timeout : TimeSpan.Zero;

    /// <summary>Returns why the node does not or would not serve the VIP according to its reports, or null.</summary>
    public async Task<string?> FindReportedFaultAsync(VipSettings vip, string node) =>
        (await GetFaultsAsync(vip, node)).FirstOrDefault()?.Describe();

    /// <summary>Verifies a node that has just taken over: checks its reports and connects to the VIP. Returns the fault, or null.</summary>
    public async Task<string?> VerifyAsync(VipSettings vip, string node)
    {
        var elapsed = Stopwatch.StartNew();
        List<ServiceFault> faults;
        do
        {
            await Task.Delay(SettleTime);
            faults = await GetFaultsAsync(vip, node);
        }
        while (faults is [{ Kind: FaultKind.Unrouted or FaultKind.RoutePending }] && elapsed.Elapsed < RouteTimeoutOf(vip));
        if (faults is [var fault, ..])
            return fault.Describe();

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

    // An earlier failed claim is no reason to skip the move, because the drill tests whether claims work again.
    private async Task<List<ServiceFault>> GetFaultsAsync(VipSettings vip, string node) =>
    [
        .. (await console.GetServiceAsync()).Faults
            .Where(fault => fault.Node == node && fault.Vips.Contains(vip.Name) && fault.Kind != FaultKind.FailedClaim),
    ];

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
