using HaActors.Net.Traffic.Stats;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Stats;

public sealed class RateMeterTests
{
    [Fact]
    public void Meter_reports_the_last_and_the_peak_rate()
    {
        var meter = new RateMeter();
        meter.Sample(5);
        meter.Sample(12);
        meter.Sample(14);

        Assert.Equal((2, 7), (meter.Current, meter.Peak));
    }

    [Fact]
    public void New_session_is_counted_in_the_frontend_backend_and_server_session_rates()
    {
        using var plane = new ProxyFixture(loops: 1);
        using var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = Accept(listener);

        WaitUntil(() => plane.Www.PeakRate == 1, "the frontend's rate");
        WaitUntil(
            () => plane.Server("s1").PeakRate == 1 && plane.Plane.ReadCounters().Backends.Single().PeakRate == 1,
            "the server's and the backend's rate");
    }
}
