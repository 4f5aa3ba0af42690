using System.Net.Sockets;
using System.Text;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Proxy;

public sealed class AbandonedRequestKeyTests : SiteProxyTest
{
    [Theory]
    [InlineData("abandoned-requests = keep-open", "text/event-stream", true)]
    [InlineData("paths.\"/a\".abandoned-requests = keep-open", "text/event-stream", true)]
    [InlineData("abandoned-requests = keep-open, paths.\"/a\".maxconn = 0", "*/*", false)]
    [InlineData("abandoned-requests = keep-open, paths.\"/a\".abandoned-requests = close", "*/*", false)]
    [InlineData("cache {}", "*/*", true)]
    [InlineData("cache {}", "text/event-stream", false)]
    public async Task Held_slot_is_listed_and_counts_for_its_client(string keys, string accept, bool isHeld)
    {
        var release = new TaskCompletionSource();
        await using var server = new TestServer(context => context.Request.Path == "/a" ? release.Task : Task.CompletedTask);
        Configure($$"""
            "a.test" {
              to = "{{server.Endpoint}}", maxconn = 2, {{keys}}
              rules = ["track-src running 1s active", "deny 429 if { src-conns(running) gt 1 }"]
            }
            """);
        using (var client = new Socket(SocketType.Stream, ProtocolType.Tcp) { LingerState = new LingerOption(true, 0) })
        {
            await client.ConnectAsync(Endpoint);
            await client.SendAsync(Encoding.ASCII.GetBytes($"GET /a HTTP/1.1\r\nHost: a.test\r\nAccept: {accept}\r\n\r\n"));
            await Poll.UntilAsync(() => !server.Requests.IsEmpty);
        }

        await Poll.UntilAsync(() => Plane.ListSessions(new SessionFilter(), max: 9).All(session => session.IsAbandoned));

        Assert.Equal(isHeld ? 1 : 0, Plane.ListSessions(new SessionFilter(), max: 9).Length);
        Assert.Equal(isHeld ? 429 : 200, await StatusAsync("a.test/b"));
        release.SetResult();
        await Poll.UntilAsync(() => Plane.ListSessions(new SessionFilter(), max: 9).IsEmpty);
        Assert.Equal(200, await StatusAsync("a.test/b"));
    }

    [Theory]
    [InlineData("abandoned-requests = keep-open", "", true)]
    [InlineData("abandoned-requests = keep-open, paths.\"/a\".maxconn = 2", "", false)]
    [InlineData("", "ha.site-defaults.abandoned-requests = keep-open", false)]
    public void Keeping_connections_open_without_maxconn_gets_a_warning(string keys, string more, bool warns)
    {
        var text = TextOf($"\"a.test\" {{ to = @A\n{keys} }}\n\"b.test\" {{ to = @A, maxconn = 2 }}", more);

        Assert.Equal(warns, TestConfig.Text(text).Warnings.Any(warning => warning.Contains("has no effect without maxconn")));
    }
}
