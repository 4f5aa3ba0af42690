using System.Net;
using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Wire;

public sealed class GatewayProbeTests
{
    [Theory]
    [InlineData("10.77.0.11", "10.77.0.101")]
    [InlineData("fd77::11", "fd77::101")]
    public void Probe_is_read_back_whole_and_not_when_truncated(string source, string vip)
    {
        var probe = new GatewayProbe(GatewayProbeKind.Request, Parse(vip), Parse(source), Parse(vip));
        var frame = new byte[GatewayProbe.MaxFrameSize];

        var length = probe.Write(frame, new MacAddress(1), new MacAddress(2));

        Assert.True(GatewayProbe.TryRead(frame.AsSpan(0, length), out var read));
        Assert.Equal(probe, read);
        Assert.All(Enumerable.Range(0, length), shorter => Assert.False(GatewayProbe.TryRead(frame.AsSpan(0, shorter), out _)));
    }

    [Theory]
    [InlineData("10.77.0.101", "10.77.0.1", 25, true)]
    [InlineData("10.77.0.101", "10.77.0.1", 26, false)]
    [InlineData("fd77::101", "fd77:0:0:1::1", 63, true)]
    [InlineData("fd77::101", "fd77:0:0:1::1", 64, false)]
    public void Gateway_is_on_the_network_of_a_vip_if_their_prefixes_are_equal(string vip, string gateway, int length, bool isShared) =>
        Assert.Equal(isShared, Parse(vip).SharesPrefix(Parse(gateway), length));

    private static WireAddress Parse(string text) => WireAddress.From(IPAddress.Parse(text));
}
