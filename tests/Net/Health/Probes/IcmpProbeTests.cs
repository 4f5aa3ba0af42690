using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Health.Probes;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health.Probes;

public sealed class IcmpProbeTests
{
    [Theory]
    [InlineData("127.0.0.1")]
    [InlineData("::1")]
    [InlineData("localhost")]
    public async Task Ping_of_the_loopback_address_gives_L4OK(string host)
    {
        var result = await RunAsync(host, 10_000);

        Assert.SkipWhen(result.Detail.StartsWith("no permission", StringComparison.Ordinal), result.Detail);
        Assert.SkipWhen(host == "::1" && result.Code == ProbeCode.L4CON, "no IPv6 here");
        Assert.Equal((ProbeCode.L4OK, ""), (result.Code, result.Detail));
    }

    [Fact]
    public void Only_the_matching_echo_reply_is_accepted()
    {
        byte[] request = [8, 0, 1, 2, 3, 4, 5, 6, .. Enumerable.Range(0, 16).Select(i => (byte)i)];
        byte[] reply = [0, 0, 9, 9, 9, 9, 9, 9, .. request[8..]];

        Assert.True(IcmpProbe.IsReplyTo(reply, request, is6: false));
        Assert.False(IcmpProbe.IsReplyTo(request, request, is6: false));
        Assert.False(IcmpProbe.IsReplyTo(reply, request, is6: true));
        Assert.False(IcmpProbe.IsReplyTo(reply.AsSpan(0, 23), request, is6: false));
        reply[23] ^= 1;
        Assert.False(IcmpProbe.IsReplyTo(reply, request, is6: false));
    }

    private static Task<ProbeResult> RunAsync(string host, int timeoutMilliseconds)
    {
        var timeout = TimeSpan.FromMilliseconds(timeoutMilliseconds);
        var check = new CheckSettings(new IcmpProbeSettings(), timeout, timeout, timeout, timeout, 2, 3);
        return new ProbeFactory().Create("app", check, new ServerSettings("s1", host, 1, 100, false)).RunAsync(default);
    }
}
