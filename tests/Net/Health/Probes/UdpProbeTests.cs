using System.Net;
using System.Net.Sockets;
using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health.Probes;

public sealed class UdpProbeTests
{
    [Fact]
    public async Task Silent_port_passes_and_a_closed_one_fails()
    {
        using var server = new UdpClient(new IPEndPoint(IPAddress.Loopback, 0));
        var port = ((IPEndPoint)server.Client.LocalEndPoint!).Port;
        var timeout = TimeSpan.FromSeconds(30);
        var check = new CheckSettings(new UdpProbeSettings(), timeout, timeout, timeout, timeout, 2, 3);

        var open = await RunAsync("127.0.0.1");
        Assert.SkipWhen(open.Detail.StartsWith("no permission", StringComparison.Ordinal), open.Detail);
        var closed = await RunAsync("127.0.0.2");

        Assert.Equal((ProbeCode.L4OK, ProbeCode.L4CON, $"UDP port {port} unreachable"), (open.Code, closed.Code, closed.Detail));

        Task<ProbeResult> RunAsync(string host) =>
            new ProbeFactory().Create("app", check, new ServerSettings("s1", host, port, 100, false)).RunAsync(default);
    }
}
