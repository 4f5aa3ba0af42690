using System.Net;
using System.Runtime.CompilerServices;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Frontends;

public sealed class RetiredSettingsTests
{
    private const string Upgrade = "Connection: upgrade\r\nUpgrade: websocket\r\n";

    [Theory]
    [InlineData(Upgrade, "HTTP/1.1 101 Switching Protocols\r\n" + Upgrade)]
    [InlineData("", "HTTP/1.1 200 OK\r\nContent-Length: 1000\r\n")]
    public void Long_response_does_not_keep_the_lists_of_its_configuration(string headers, string response)
    {
        using var plane = new HttpProxyFixture();
        var list = ApplyList(plane);
        var client = plane.Connect();
        client.SendText($"GET / HTTP/1.1\r\nHost: a\r\n{headers}\r\n");
        var server = plane.Accept();
        server.Receive(new byte[4096]);
        server.SendText($"{response}\r\n");
        client.Receive(new byte[4096]);

        plane.Plane.OpenFrontend(plane.Frontend);
        plane.Plane.ReplacePool(plane.Pool);

        ProxyFixture.WaitUntil(IsFreed, "the list is freed");
        server.SendText("more");
        client.Expect("more");

        bool IsFreed()
        {
            plane.Plane.RunOnEveryLoop((_, _) => { });
            GC.Collect();
            return !list.IsAlive;
        }
    }

    [Fact]
    public void Queued_tcp_session_keeps_its_server()
    {
        using var plane = new ProxyFixture();
        var placeholder = plane.Listen();
        var application = plane.Listen();
        plane.Plane.ReplacePool(ProxyFixture.Pool(1, placeholder) with { Balancing = new() { QueueTimeout = ProxyFixture.TestTimeout } });
        using var first = plane.Connect();
        using var busy = ProxyFixture.Accept(placeholder);
        using var queued = plane.Connect();
        ProxyFixture.WaitUntil(() => plane.Plane.ReadCounters().Backends[0].Waiting == 1, "the queue");

        plane.Plane.Apply(new([plane.Frontend], [KeyValuePair.Create("app", ProxyFixture.Pool(1, application))], ClientLists.None));
        first.Dispose();
        busy.Dispose();

        queued.SendText("hello");
        using var server = ProxyFixture.Accept(placeholder);
        server.Expect("hello");
    }

    [MethodImpl(MethodImplOptions.NoInlining)]
    private static WeakReference ApplyList(HttpProxyFixture plane)
    {
        var list = new HttpCondition.Source([IPNetwork.Parse("192.0.2.0/24")]);
        var deny = new HttpRule(list, new DenyAction(403));
        plane.Plane.ReplacePool(plane.Pool with { Http = new() { Rules = [deny] } });
        plane.Plane.OpenFrontend(
            plane.Frontend with { Http = new() { Rules = [deny] }, ConnectionRules = [new(list, new RejectAction())] });
        return new WeakReference(list);
    }
}
