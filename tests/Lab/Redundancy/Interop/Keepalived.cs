using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Redundancy.Interop;

/// <summary>A real keepalived for the VIP of <see cref="EngineUnderTest"/>.</summary>
internal static class Keepalived
{
    public static void Require() => Assert.SkipUnless(LabKeepalived.IsInstalled, "needs keepalived: Debian package keepalived");

    /// <param name="password">Used only with version 2.</param>
    public static LabRouter On(string host, int priority, VrrpVariant variant, string password = VrrpVariant.PasswordText)
    {
        var authentication = variant.Version == 3 ? "" : $"authentication {{\n auth_type PASS\n auth_pass {password}\n}}";
        var unicast = variant.Unicast
            ? $"unicast_src_ip {variant.Host(host)}\nunicast_peer {{\n {variant.Host(host == "a" ? "b" : "a")}\n}}"
            : "";
        return LabKeepalived.Start(host, variant.Version, $$"""
            virtual_router_id 51
            priority {{priority}}
            advert_int {{(variant.Version == 3 ? "0.05" : "1")}}
            {{authentication}}
            {{unicast}}
            {{(variant.VirtualMac ? "use_vmac" : "")}}
            virtual_ipaddress {
                {{string.Join('\n', variant.Addresses)}}
            }
            """);
    }
}
