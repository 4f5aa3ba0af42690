using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Config.Validation;

/// <summary>Rejects <c>replicate-connections</c> where a connection could not continue on the next owner.</summary>
internal sealed class ReplicatedConnectionsValidator(ConfigValidationContext context)
{
    public void Validate()
    {
        foreach (var frontend in context.Services.Frontends)
        {
            var path = $"ha.frontends.{frontend.Name}.replicate-connections";
            if (frontend.Kernel is null)
                context.RejectIfSet(path, "needs mode = kernel: a connection of the proxy ends with its node");
            else if (frontend.Kernel.ReplicatesConnections && FindViolation(frontend) is { } rule)
                context.Fail(path, "true", rule);
        }
    }

    private string? FindViolation(FrontendSettings frontend)
    {
        var services = context.Services;
        if (frontend.Kernel!.IsDirect)
            return "cannot be combined with direct-routing, which translates no connections";
        if (services.Replication.MaxConnections == 0)
            return "needs ha.replication.max-connections above 0";
        if (frontend.Binds.IsEmpty)
            return "needs a TCP bind: UDP flows are not replicated";
        foreach (var bind in frontend.Binds)
        {
            var vip = services.Vips.FirstOrDefault(vip => vip.Addresses.Any(prefix => prefix.Address.Equals(bind.Address)));
            if (vip is not { Spread: VipSpread.None })
                return $"needs binds to the addresses of VIPs without spread, because servers reply to that address; change {bind}";
        }

        if (services.Backends.FirstOrDefault(backend => backend.Name == frontend.Backend) is not { } backend)
            return null;
        if (backend.Balancing.SourceClient)
            return "cannot be combined with source-client; with balance = source, such connections survive without replication";
        var onNode = backend.Servers.FirstOrDefault(server => context.Settings.Cluster.Seeds.Any(seed => seed.Host == server.Host));
        return onNode is null ? null : $"needs servers on other machines than the nodes; server {onNode.Name} has the address of a seed";
    }
}
