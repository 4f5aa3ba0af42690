using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Host.Lists;
using HaActors.Tests.Shared;
using Microsoft.AspNetCore.Http;

namespace HaActors.Host.Tests.Proxy;

/// <summary>Changes the lists and maps of <c>waiting-room-admit</c>, with a real worker.</summary>
[Trait("Tier", "Full")]
public sealed class WaitingRoomListTests : WorkerTest
{
    private const int OthersOnEachSide = 4;

    private readonly IPEndPoint _site = TestPorts.NextEndpoint();
    private TaskCompletionSource _release = new();

    [Theory]
    [InlineData("office.lst", "127.0.0.2", "")]
    [InlineData("users.map", "abc", "yes")]
    public async Task Added_entry_lets_its_visitor_pass_a_full_room(string file, string key, string value)
    {
        await using var server = new TestServer(async context =>
        {
            await _release.Task;
            await context.Response.WriteAsync("app");
        });
        var (list, map) = (Files.Write("office.lst", ""), Files.Write("users.map", "other yes\n"));
        Configure($$"""
            ha.sites.":{{_site.Port}}" {
              to = "{{server.Endpoint}}", maxconn = 1, waiting-room = on, backend.timeout-queue = 5m
              waiting-room-admit = ["cookie(s),map({{map}}) yes", "src -f {{list}}"]
            }
            """);
        Assert.InRange(await CountServedBeforeVisitorAsync(server), 2, 2 * OthersOnEachSide);

        await ((IListAccess)Proxy).RunAsync(lists =>
        {
            lists.Add(lists.All.Single(each => Path.GetFileName(each.Name) == file), [(key, value)]);
            return true;
        });

        // One turn may be reserved for the others.
        Assert.InRange(await CountServedBeforeVisitorAsync(server), 0, 1);
    }

    /// <summary>Takes the only slot, queues the visitor amid others, and then lets the server respond.</summary>
    private async Task<int> CountServedBeforeVisitorAsync(TestServer server)
    {
        _release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        server.Requests.Clear();
        List<Task<string>> responses = [GetAsync("/holder", _site)];
        await Poll.UntilAsync(() => !server.Requests.IsEmpty);
        for (var queued = 0; queued <= 2 * OthersOnEachSide; queued++)
        {
            responses.Add(queued == OthersOnEachSide ? VisitAsync() : GetAsync("/other", _site));
            await Poll.UntilAsync(async () => await CountQueuedAsync() == queued + 1);
        }

        _release.SetResult();
        Assert.All(await Task.WhenAll(responses), body => Assert.Equal("app", body));
        return server.Requests.Skip(1).TakeWhile(request => request.Target != "/visitor").Count();
    }

    private async Task<long> CountQueuedAsync()
    {
        await Proxy.RefreshCountersAsync();
        return Proxy.Counters.Backends.Sum(backend => backend.Waiting);
    }

    private async Task<string> VisitAsync()
    {
        var client = new TcpClient(new IPEndPoint(IPAddress.Parse("127.0.0.2"), 0));
        await client.ConnectAsync(_site);
        await client.GetStream().WriteAsync(Encoding.ASCII.GetBytes("GET /visitor HTTP/1.0\r\nHost: a.example\r\nCookie: s=abc\r\n"));
        return await EndRequestAsync(client);
    }
}
