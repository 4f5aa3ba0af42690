using System.Net.Security;
using System.Net.Sockets;
using HaActors.Net.Common;
using HaActors.Net.Native.Tls;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Core;
using HaActors.Proxy.Tests.Http;
using HaActors.Proxy.Tests.Http2;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Core;

public sealed class ContainmentTests
{
    [Fact]
    public void Exception_resets_its_session_and_frees_its_server_slot_for_the_next_client()
    {
        using var proxy = new HttpProxyFixture(maxConnections: 1);
        var (client, server) = proxy.StartRequest();
        var next = proxy.Connect();
        next.SendText(HttpProxyFixture.Get);
        ProxyFixture.WaitUntil(() => proxy.Waiting == 1, "the second request is queued");

        ThrowOnce(proxy);
        server.SendText(HttpProxyFixture.Ok);

        client.ExpectReset();
        proxy.AssertOutcome(SessionOutcome.InternalError, "IH");
        proxy.Accept().Expect(HttpProxyFixture.Get);
        Assert.IsType<InjectedFault>(Assert.Single(proxy.Plane.Faults.Take()));
    }

    [Fact]
    public void Exception_in_one_stream_leaves_the_other_streams_of_its_connection()
    {
        using var proxy = new HttpProxyFixture();
        var client = new Http2TestPeer(proxy.Connect());
        client.SendRequest(1, isEnd: true);
        var server = proxy.Accept();
        server.ReceiveExactly(1);
        client.Ping();

        // The first call reads the frame from the socket, and the second one belongs to the new request.
        ThrowOnce(proxy, call: 2);
        client.SendRequest(3, isEnd: true);

        Assert.StartsWith("RST_STREAM 3", client.Next());
        server.SendText(HttpProxyFixture.Ok);
        client.Expect("HEADERS 1 :status=200 content-length=2", "DATA 1 end ok");
        Assert.Single(proxy.Plane.Faults.Take());
    }

    [Fact]
    public void Exception_in_a_change_reaches_its_caller_and_the_loop_continues()
    {
        using var proxy = new HttpProxyFixture();

        Assert.Throws<InvalidOperationException>(() => proxy.Plane.RunOnEveryLoop((_, _) => throw new InjectedFault()));

        proxy.CompleteRequest();
        Assert.Single(proxy.Plane.Faults.Take());
    }

    [Fact]
    public void Loop_survives_timers_and_resumed_work_whose_cleanup_throws_too()
    {
        using var proxy = new HttpProxyFixture();

        proxy.Plane.RunOnEveryLoop((loop, _) =>
        {
            loop.Wheel.Set(new BrokenWork(), loop.Now);
            loop.Wheel.Set(new BrokenWork(), loop.Now);
            loop.ScheduleResume(new BrokenWork());
        });

        ProxyFixture.WaitUntil(() => proxy.Plane.Faults.Total == 6, "each step and each cleanup has thrown");
        proxy.CompleteRequest();
        Assert.Equal(6, proxy.Plane.Faults.Take().Count);
    }

    [Fact]
    public void Exception_in_a_callback_of_OpenSSL_fails_the_handshake_and_is_thrown_afterwards()
    {
        using var proxy = new HttpProxyFixture();
        using var client = new TcpClient();
        client.Client.Connect(proxy.Listeners[0].LocalEndPoint!);
        _ = new SslStream(client.GetStream()).AuthenticateAsClientAsync("localhost");
        var server = proxy.Accept();
        Assert.True(server.Poll(ProxyFixture.TestTimeout, SelectMode.SelectRead));
        var context = OpenSsl.NewContext(server: true);
        // The callback throws, because it cannot resolve this handler.
        HandshakeCallbacks.InstallFirst(context, handler: 0, usesTickets: false);
        var connection = OpenSsl.Accept(context, (int)server.Handle);

        Assert.Equal(TlsResult.Broken, OpenSsl.Handshake(connection));
        Assert.Throws<InvalidOperationException>(HandshakeCallbacks.ThrowPending);

        OpenSsl.Free(connection);
        OpenSsl.FreeContext(context);
    }

    private static void ThrowOnce(HttpProxyFixture proxy, int call = 1) =>
        proxy.Plane.RunOnEveryLoop((loop, _) => loop.Memory.FaultInjector = () => InjectedFault.ThrowIf(--call == 0));

    private sealed class BrokenWork : WheelTimer, IResumable
    {
        public override void Expire() => throw new InjectedFault();

        public void Resume() => throw new InjectedFault();

        public void OnFault() => throw new InjectedFault();
    }
}

internal sealed class InjectedFault : Exception
{
    public static void ThrowIf(bool condition)
    {
        if (condition)
            throw new InjectedFault();
    }
}
