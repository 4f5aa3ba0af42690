using System.Net;
using HaActors.Config.Values;

namespace HaActors.Config.Validation;

/// <summary>Validates that the node's address belongs to this machine and is in its certificate.</summary>
internal sealed class NodeValidator(ConfigValidationContext context)
{
    public void Validate()
    {
        var node = context.Services.Node;
        var own = context.Interfaces.AddressesOf(node.Interface, node.Address.AddressFamily).ToArray();
        if (context.Interfaces.Has(node.Interface) && !own.Any(p => p.Address.Equals(node.Address)))
        {
            context.Fail(
                "ha.node.address",
                node.Address.ToString(),
                $"must be an address of {node.Interface}, which has {Subnets.FormatList(own, node.Address)}");
        }

        var seeds = node.Address.Equals(IPAddress.None) ? [] : context.Settings.Cluster.Seeds;
        foreach (var seed in seeds.Where(seed => seed.Host is { } host && Endpoints.IsV6(host) != Subnets.IsV6(node.Address)))
            context.Fail("ha.cluster.seeds", $"{seed}", $"must be of the same IP version as ha.node.address, which is {node.Address}");
        const string Certificate = "ha.cluster.tls.certificate";
        if (context.Settings.Cluster.Tls is { VerifyAddress: true } tls
            && context.IsValid(Certificate)
            && !tls.MatchesAddress(node.Address))
        {
            context.Fail(Certificate, tls.Certificate, $"must list {node.Address} as an IP subjectAltName when verify-address = true");
        }
    }
}
