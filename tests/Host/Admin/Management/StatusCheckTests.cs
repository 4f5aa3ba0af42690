using System.Net;
using System.Net.Sockets;
using HaActors.Host.Admin.Management;
using HaActors.PbmProtocol.Client;

namespace HaActors.Host.Tests.Admin.Management;

public sealed class StatusCheckTests
{
    [Theory]
    [InlineData("-check maybe")]
    [InlineData("-check yes -o")]
    [InlineData("-check yes -unknown 1")]
    public async Task Usage_error_exits_with_status_UNKNOWN(string arguments)
    {
        await using var node = PbmNode.Start([.. Palettes.All]);

        AssertUnknown(await node.PbmAsync(["status", .. arguments.Split(' ')]));
    }

    [Fact]
    public async Task Invalid_node_address_exits_with_status_UNKNOWN() =>
        AssertUnknown(await PbmNode.PbmAtAsync("127.0.0.1:0", "status", "-check", "yes"));

    [Fact]
    public async Task Check_of_a_hung_node_times_out_with_status_UNKNOWN()
    {
        using var hung = new TcpListener(IPAddress.Loopback, 0);
        using var output = new StringWriter();
        hung.Start();
        var node = new NodeAddress("h1", hung.LocalEndpoint);

        var status = await StatusCheck.RunAsync(
            node, reply => new NodeClient(node, reply, reply).RunAsync("status", "show", []), output, TimeSpan.FromSeconds(0.1));

        Assert.Equal((3, "UNKNOWN: h1 did not respond within 0.1 s\n"), (status, output.ToString()));
    }

    private static void AssertUnknown(PbmResult result)
    {
        Assert.Equal((3, ""), (result.Status, result.Error));
        Assert.StartsWith("UNKNOWN: ", result.Output);
    }
}
