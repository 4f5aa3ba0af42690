using HaActors.Config.Values;
using HaActors.Net.Model.Vips;

namespace HaActors.Config.Validation;

/// <summary>Validates the settings of routed VIPs: <c>provider</c> and <c>handover-interface</c>.</summary>
internal sealed class ProviderValidator(ConfigValidationContext context)
{
    public void Validate(VipSettings vip)
    {
        if (vip.HandoverInterface is { } link && vip.Spread != VipSpread.None)
        {
            Fail(vip, "handover-interface", link,
                "must be empty when spread is enabled, because spreading forwards packets on the VIP's interface");
        }
        if (vip.Provider is not { } provider)
            return;

        var (node, path) = (context.Services.Node.Name, $"ha.providers.{provider.Name}");
        // The name is empty in an offline check of a file that leaves it to the host name.
        var mayOwn = node.Length > 0 && (vip.Eligible.IsEmpty || vip.Eligible.Contains(node));
        if (provider.Server.Length == 0 && context.IsValid($"{path}.type") && mayOwn)
            Fail(vip, "provider", provider.Name, $"needs {path}.servers.{node}, the provider's identifier of this node");
        if (vip.Spread != VipSpread.None || vip.AddressOwner || vip.VirtualMac is not null)
            Fail(vip, "provider", provider.Name, "must be empty when spread, address-owner or virtual-mac is enabled");

        var moveTime = provider.Timings.ClaimDelay + provider.Timings.SwitchTime;
        if (vip.DrainTimeout < moveTime)
        {
            Fail(vip, "drain-timeout", Durations.Format(vip.DrainTimeout), $"must be at least {Durations.Format(moveTime)} "
                + $"(claim-delay and switch-time of {path}), because the previous owner serves until the provider has switched");
        }

        foreach (var prefix in vip.Addresses)
        {
            if (prefix.Address.IsIPv6LinkLocal)
                Fail(vip, "addresses", $"{prefix}", "must not be link-local when the VIP has a provider");
            else if (provider.Type == ProviderType.HetznerDedicated && Subnets.IsV6(prefix.Address))
                Fail(vip, "addresses", $"{prefix}", "must be IPv4 when the provider has type hetzner-dedicated; use type program for IPv6");
        }
    }

    private void Fail(VipSettings vip, string key, string value, string rule) => context.Fail(VipValidator.PathOf(vip, key), value, rule);
}
