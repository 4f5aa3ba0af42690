using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Proxy.Relay;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http;

/// <summary>Uploads to HTTP servers that exceed the memory of <c>buffer-requests</c>.</summary>
public sealed class RequestSpoolTests
{
    private const string Put = "PUT / HTTP/1.1\r\nHost: a\r\n", Chunked = Put + "Transfer-Encoding: chunked\r\n\r\n";

    private static readonly string Body = string.Concat(Enumerable.Range(100_000, 500_000));
    private static readonly string Request = $"{Put}Content-Length: {Body.Length}\r\n\r\n{Body}";
    private static readonly HttpPoolSettings Spooling = new() { RequestBufferSize = 200_000, SpoolsRequests = true };

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Upload_occupies_no_server_and_frees_its_file_before_the_response(bool isChunked)
    {
        using var proxy = new HttpProxyFixture(pool: Spooling, maxConnections: 1);
        var request = isChunked ? $"{Chunked}{Body.Length:x}\r\n{Body}\r\n0\r\n\r\n" : Request;
        var client = SpoolAllButTheEnd(proxy, request);

        proxy.CompleteRequest();
        client.SendText(request[^1..]);

        proxy.Accept().Expect(Request);
        AwaitEmptySpool(proxy);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(4_000_000)]
    public async Task Rest_is_streamed_when_the_space_runs_out(int space)
    {
        using var proxy = new HttpProxyFixture(pool: Spooling);
        proxy.Plane.Spool.MaxBytes = space;
        var client = proxy.Connect();
        var sending = Task.Run(() => client.SendText(Request[..^1]));

        proxy.Accept().Expect(Request[..^1]);

        await sending;
        AwaitEmptySpool(proxy);
    }

    [Fact]
    public async Task Body_that_declares_more_than_a_file_holds_is_streamed()
    {
        using var proxy = new HttpProxyFixture(pool: Spooling);
        var start = $"{Put}Content-Length: {BodyFile.MaxOptionalLength + 1}\r\n\r\n{Body}";
        var client = proxy.Connect();
        var sending = Task.Run(() => client.SendText(start));

        proxy.Accept().Expect(start);

        await sending;
    }

    [Fact]
    public void Interrupted_upload_reaches_no_server()
    {
        using var proxy = new HttpProxyFixture(pool: Spooling);
        SpoolAllButTheEnd(proxy, Request).Close();

        Assert.Contains("<NOSRV>", proxy.NextLogLine());
        AwaitEmptySpool(proxy);
    }

    [Fact]
    public void Chunked_body_gets_413_as_soon_as_it_exceeds_its_limit()
    {
        using var proxy = new HttpProxyFixture(new() { MaxBodySize = Body.Length - 1 }, Spooling);
        var client = proxy.Connect();
        client.SendText($"{Chunked}{Body.Length:x}\r\n{Body}");

        client.Expect("HTTP/1.1 413 ");
        Assert.Contains("<NOSRV>", proxy.NextLogLine());
        AwaitEmptySpool(proxy);
    }

    [Fact]
    public void Uploads_leave_room_for_responses_and_both_leave_room_for_PHP()
    {
        using var proxy = new HttpProxyFixture();
        var space = proxy.Plane.Spool;
        space.MaxBytes = 100;
        using var file = space.TryOpen(SpoolUse.Upload)!;

        Assert.Equal(25, Fill(SpoolUse.Upload));
        Assert.Equal(25, Fill(SpoolUse.Response));
        Assert.Equal(50, Fill(SpoolUse.ScriptUpload));

        int Fill(SpoolUse use) => Enumerable.Range(0, 200).Count(_ => space.TryReserve(file, 1, use));
    }

    private static Socket SpoolAllButTheEnd(HttpProxyFixture proxy, string request)
    {
        var client = proxy.Connect();
        client.SendText(request[..^1]);
        ProxyFixture.WaitUntil(() => proxy.Plane.Spool.UsedBytes > 2_500_000, "the upload is in its file");
        return client;
    }

    private static void AwaitEmptySpool(HttpProxyFixture proxy) =>
        ProxyFixture.WaitUntil(() => proxy.Plane.Spool.UsedBytes == 0, "the spool is empty");
}
