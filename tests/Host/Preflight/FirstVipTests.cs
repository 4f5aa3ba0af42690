using HaActors.Config;
using HaActors.Host.Preflight;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Preflight;

public sealed class FirstVipTests
{
    [Theory]
    [InlineData("ha.node.interface = eth0", "", "^$")]
    [InlineData("ha.node.interface = eth0", "interface = eth9", "no interface eth9")]
    [InlineData("", "", "haactors invite --vip")]
    public void Reload_adds_the_first_vip_on_an_existing_interface_unless_the_node_runs_on_loopback(string node, string vip, string error)
    {
        var text = $"{node}\nha.sites.\"shop.test\" {{ to = \"10.77.0.21:80\", https = off }}\n";
        var before = TestConfig.ReadValid(text);
        var after = TestConfig.ReadValid($"{text}ha.vips.main {{ addresses = [\"10.77.0.100/24\"]\n{vip} }}");

        var errors = ReloadCheck.FindErrors(before, after, new ConfigChanges([]), TestConfig.Machine, new Privileges(ulong.MaxValue, 0));

        Assert.Matches(error, string.Join('\n', errors));
    }
}
