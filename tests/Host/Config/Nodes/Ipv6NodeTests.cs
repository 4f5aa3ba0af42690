using System.Net;
using HaActors.Host.Cli.Setup;
using HaActors.Host.Config;
using HaActors.Host.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Host.Tests.Config.Nodes;

public sealed class Ipv6NodeTests
{
    private const string Node = "ha.node { interface = eth0, address = \"2001:db8:77::11\" }\n";

    [Fact]
    public void Ipv6_seed_address_is_normalized_to_canonical_form()
    {
        var settings = TestConfig.ReadValid(Node + "ha.cluster.seeds = [\"[2001:DB8:77:0::12]:4053\"]");
        Assert.Equal("[2001:db8:77::12]:4053", Assert.Single(settings.Services.Seeds));
        Assert.Equal(settings.Cluster.Seeds[0], HostPort.Parse(settings.Services.Seeds[0]));
    }

    [Theory]
    [InlineData("ha.node.address = \"fe80::11\"", "ha.node.address")]
    [InlineData("ha.node.address = \"2001:db8:77::99\"", "ha.node.address")]
    [InlineData("ha.cluster.seeds = [\"[fe80::12]:4053\"]", "ha.cluster.seeds[0]")]
    [InlineData("ha.cluster.seeds = [\"10.77.0.12:4053\"]", "ha.cluster.seeds")]
    public void Address_that_peers_cannot_use_is_rejected(string line, string path) =>
        Assert.Equal(path, TestConfig.ReadSingleError(Node + line).Path);

    [Fact]
    public void Init_command_on_an_IPv6_only_host_writes_a_valid_configuration()
    {
        IpPrefix[] own = [new(IPAddress.Parse("fe80::11"), 64), new(IPAddress.Parse("fd77::11"), 64)];
        var machine = new Interfaces(Interfaces.None.ByName.Add("eth0", [.. own]));
        using var files = new TempFiles();
        var folder = Path.GetDirectoryName(files.Write("other", ""))!;
        new InitCommand(machine, TextReader.Null, TextWriter.Null, TextWriter.Null)
            .Run(folder, "", ["fd77::12"], new ServiceSwitches { Vips = ["fd77::100/64"] });

        var result = new HaConfigReader(machine, "h1").ReadFile(Path.Combine(folder, "node.conf"), 1);
        Assert.Empty(result.Errors);
        Assert.Equal("[fd77::11]:4053 [fd77::12]:4053", string.Join(' ', result.Settings!.Services.Seeds));
    }
}
