using System.Net;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Cli.Setup;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Cli;

public sealed class InitIpv6Tests
{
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
