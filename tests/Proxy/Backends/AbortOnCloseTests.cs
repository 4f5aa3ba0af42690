using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.ProxyFixture;

namespace HaActors.Proxy.Tests.Backends;

/// <summary>Tests clients that half-close while they are queued for a server slot.</summary>
public sealed class AbortOnCloseTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Client_that_closes_while_queued_uses_no_server_slot(bool isHttp)
    {
        using var plane = new ProxyFixture(loops: 1, http: isHttp ? new HttpSettings() : null);
        using var listener = plane.Listen();
        plane.Plane.ReplacePool(Pool(1, listener) with { Balancing = new() { QueueTimeout = TestTimeout, AbortOnClose = true } });
        using var first = plane.Connect();
        first.SendText(HttpProxyFixture.Get);
        using var server = Accept(listener);
        using var second = plane.Connect();
        second.SendText(HttpProxyFixture.Get);
        WaitUntil(() => plane.Plane.ReadCounters().Backends.Single().Waiting == 1, "the second to wait");

        second.Shutdown(SocketShutdown.Send);

        second.ExpectReset();
        WaitUntil(
            () => plane.OutcomeCount(SessionOutcome.ClientReset) == 1 && plane.Plane.ReadCounters().Backends.Single().Waiting == 0,
            "the outcome");
    }
}
