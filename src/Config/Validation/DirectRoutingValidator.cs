using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;

namespace HaActors.Config.Validation;

/// <summary>Rejects what cannot work with <c>direct-routing</c>, in addition to <see cref="KernelModeValidator"/>.</summary>
internal sealed class DirectRoutingValidator(ConfigValidationContext context)
{
    private ImmutableArray<FrontendSettings> All => context.Services.Frontends;

    public void Validate()
    {
        foreach (var frontend in All)
        {
            var path = $"ha.frontends.{frontend.Name}";
            if (frontend.Kernel is null)
                context.RejectIfSet($"{path}.direct-routing", "needs mode = kernel");
            if (frontend.Kernel is not { IsDirect: true })
                continue;
            ValidateBinds(frontend, $"{path}.bind");
            if (context.Services.Backends.FirstOrDefault(backend => backend.Name == frontend.Backend) is { } backend)
                ValidateBackend(frontend, backend, $"ha.backends.{backend.Name}");
        }
    }

    private void ValidateBinds(FrontendSettings frontend, string path)
    {
        var binds = frontend.Binds.AddRange(frontend.Kernel!.UdpBinds);
        if (binds.FirstOrDefault(bind => bind.IsOnAllAddresses() || IsNode(bind.Address)) is { } unsuitable)
        {
            context.Fail(path, $"{unsuitable}",
                "must name a VIP when direct-routing = true, because the servers must also be configured with this address");
        }
        foreach (var other in All.Where(other => other is { Disabled: false, Kernel.IsDirect: false } && !frontend.Disabled))
        {
            if ((FindCovered(frontend.Binds, other.Binds) ?? FindCovered(frontend.Kernel.UdpBinds, other.Kernel!.UdpBinds)) is { } bind)
            {
                context.Fail(path, $"{bind}",
                    $"port {bind.Port} is also used by frontend {other.Name}; bind that frontend to a specific address");
            }
        }

        static IPEndPoint? FindCovered(ImmutableArray<IPEndPoint> own, ImmutableArray<IPEndPoint> others) =>
            own.FirstOrDefault(bind => others.Any(other => other.IsOnAllAddresses() && other.Overlaps(bind)));
    }

    private void ValidateBackend(FrontendSettings frontend, BackendSettings backend, string path)
    {
        var reason = $"frontend {frontend.Name} has direct-routing";
        var hasStick = backend.Balancing.Stick is not null;
        if (backend.Balance == BalanceAlgorithm.RoundRobin || (hasStick && backend.Balance == BalanceAlgorithm.Random))
        {
            context.Fail($"{path}.balance", context.TextOf($"{path}.balance"),
                $"must be {(hasStick ? "source with stick" : "random or source")}: {reason}, so all nodes must select the same server");
        }

        var users = All.Where(other => other.Serves(backend.Name)).ToArray();
        if (hasStick && users.FirstOrDefault(other => other.Kernel is { IsDirect: false }) is { } nat)
            context.Fail($"{path}.stick", context.TextOf($"{path}.stick"), $"cannot be shared: {reason}, and frontend {nat.Name} uses NAT");
        if (!backend.Balancing.SourceClient && users.All(other => other.Kernel is { IsDirect: true }))
            context.RejectIfSet($"{path}.source-client", $"must not be false: {reason}, so servers always see the client's address");
        foreach (var server in backend.Servers.Where(server => !server.IsUnixSocket))
        {
            if (FindBrokenRule(server, users) is { } rule)
                context.Fail($"{path}.servers.{server.Name}.address", server.Address, $"{rule}: {reason}");
        }
    }

    private string? FindBrokenRule(ServerSettings server, FrontendSettings[] users)
    {
        // Skip the port check for port 0: a server that is discovered through an SRV record has no port yet.
        if (server.Port > 0 && !users.Any(frontend => frontend.Kernel is { IsDirect: true } && frontend.HasPort(server.Port)))
            return "must use a port that the frontend binds, because ports are not translated";
        // Loopback addresses are skipped here because KernelModeValidator rejects them. Whether a server is behind a gateway is not checked
        // here either, because routes can change; ForwardingInspection reports that at run time.
        if (!IPAddress.TryParse(server.Host, out var address) || IPAddress.IsLoopback(address))
            return null;
        var isLocal = context.Interfaces.ByName.Values.SelectMany(prefixes => prefixes).Any(own => own.Address.Equals(address));
        return isLocal || IsNode(address) ? "must not be a node of the cluster (a server on a node needs mode = tcp)" : null;
    }

    private bool IsNode(IPAddress address) =>
        address.Equals(context.Services.Node.Address) || context.Settings.Cluster.Seeds.Any(seed => seed.Host == address.ToString());
}
