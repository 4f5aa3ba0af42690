using System.Net;
using HaActors.Actors.Traffic;
using HaActors.Net.Traffic;
using HaActors.Net.Wire.Http2;

namespace HaActors.Actors.Tests.Traffic;

public sealed class Http2WarningsTests
{
    private static readonly ViolationReport Pings = new(
        IsServer: false, "www", "too many pings", IPEndPoint.Parse("192.0.2.7:4711"), Http2Error.EnhanceYourCalm,
        new FrameHeader(8, FrameType.Ping, FrameFlags.None, 0), Count: 1);

    [Fact]
    public void Http2_violation_is_logged_with_the_peer_address_and_repeats_are_logged_once_a_minute()
    {
        var warnings = new Http2Warnings(TimeProvider.System);
        var second = TimeProvider.System.TimestampFrequency;

        Assert.Equal(
            "Frontend www: closed the HTTP/2 connection of client 192.0.2.7:4711: too many pings "
                + "(last frame Ping, stream 0, length 8; GOAWAY EnhanceYourCalm; 1 so far).",
            Assert.Single(warnings.GetDueWarnings([Pings], 0)));
        Assert.Contains(
            "other", Assert.Single(warnings.GetDueWarnings([Pings with { Count = 2 }, Pings with { Description = "other" }], second)));
        Assert.Single(warnings.GetDueWarnings([Pings with { Count = 2 }], 61 * second));
        Assert.Empty(warnings.GetDueWarnings([Pings with { Count = 2 }], 200 * second));
    }
}
