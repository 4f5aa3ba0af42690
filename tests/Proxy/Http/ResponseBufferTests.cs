using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Http;

/// <summary>The body exceeds the sockets' buffers, so the server can send it to a client that does not read only with the spool.</summary>
public sealed class ResponseBufferTests : IDisposable
{
    private const int Megabyte = 1 << 20;
    private const string Length = "Content-Length: 16777216", Chunked = "Transfer-Encoding: chunked", UntilClose = "Connection: close";

    private static readonly byte[] Body = RandomNumberGenerator.GetBytes(16 * Megabyte);

    private readonly HttpProxyFixture _proxy =
        new(new() { Compression = new([ContentCoding.Gzip], ["text/plain"]) }, new() { BuffersResponses = true }, maxConnections: 1);

    private readonly HttpClient _client =
        new(new SocketsHttpHandler { UseProxy = false, AutomaticDecompression = DecompressionMethods.GZip });

    public static TheoryData<string, int> Framings =>
        new() { { Length, 1 }, { Length, 2 }, { Chunked, 1 }, { Chunked, 2 }, { UntilClose, 1 }, { UntilClose, 2 } };

    public void Dispose()
    {
        _client.Dispose();
        ProxyFixture.WaitUntil(() => _proxy.Plane.Spool.UsedBytes == 0, "the spool is empty");
        _proxy.Dispose();
    }

    [Theory]
    [MemberData(nameof(Framings))]
    [InlineData($"{Length}\r\nContent-Type: text/plain", 1)]
    public async Task Client_that_does_not_read_holds_no_server_and_later_gets_the_whole_response(string framing, int version)
    {
        var (response, server) = await BeginAsync(framing, version);
        Send(server, framing, Body);
        if (framing == Chunked)
            server.SendText("0\r\n\r\n");
        if (framing == UntilClose)
            server.Close();

        var next = _proxy.Connect();
        next.SendText(HttpProxyFixture.Get);
        (framing == UntilClose ? _proxy.Accept() : server).Expect(HttpProxyFixture.Get);

        await ExpectBodyAsync(response);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Flushed_output_arrives_at_once_and_trailers_follow_the_spooled_rest(int version)
    {
        var (response, server) = await BeginAsync(Chunked, version);
        Send(server, Chunked, [7]);
        var content = await response.Content.ReadAsStreamAsync();
        Assert.Equal(7, content.ReadByte());

        Send(server, Chunked, Body);
        server.SendText("0\r\nX-Sum: 1\r\n\r\n");

        await ExpectBodyAsync(response);
        Assert.Equal(["1"], response.TrailingHeaders.GetValues("X-Sum"));
    }

    [Theory]
    [MemberData(nameof(Framings))]
    public async Task Response_that_the_server_cuts_does_not_look_complete(string framing, int version)
    {
        var (response, server) = await BeginAsync(framing, version);
        Send(server, framing, Body.AsSpan(1));
        if (framing == UntilClose)
            server.Abort();
        else
            server.Close();

        await Assert.ThrowsAnyAsync<IOException>(() => ExpectBodyAsync(response));
        Assert.Contains(" SD-- ", _proxy.NextLogLine());
    }

    [Theory]
    [InlineData(0)]
    [InlineData(300_000)]
    [InlineData(3_000_000)]
    public async Task Response_streams_when_the_space_runs_out(int space)
    {
        _proxy.Plane.Spool.MaxBytes = space;
        var (response, server) = await BeginAsync(Length, version: 2);
        var sending = Task.Run(() => server.Send(Body));
        ProxyFixture.WaitUntil(() => _proxy.Plane.Spool.UsedBytes >= space / 3, "the spool has filled");

        await ExpectBodyAsync(response);
        await sending;
    }

    [Fact]
    public async Task Server_continues_at_the_pace_of_the_client_while_the_spool_is_full()
    {
        // A response may use half of the space.
        _proxy.Plane.Spool.MaxBytes = 16 * Megabyte;
        var (response, server) = await BeginAsync(Length, version: 2);
        var sending = Task.Run(() => server.Send(Body));
        ProxyFixture.WaitUntil(() => _proxy.Plane.Spool.UsedBytes == 8 * Megabyte, "the spool is full");

        await (await response.Content.ReadAsStreamAsync()).ReadExactlyAsync(new byte[Megabyte]);

        ProxyFixture.WaitUntil(() => _proxy.S1.BytesOut > 9 * Megabyte, "the proxy has read as much from the server");
        await ExpectBodyAsync(response, start: Megabyte);
        await sending;
    }

    private static void Send(Socket server, string framing, ReadOnlySpan<byte> data)
    {
        server.SendText(framing == Chunked ? $"{data.Length:x}\r\n" : "");
        server.Send(data);
        server.SendText(framing == Chunked ? "\r\n" : "");
    }

    private static async Task ExpectBodyAsync(HttpResponseMessage response, int start = 0)
    {
        using var received = new MemoryStream(Body.Length);
        await (await response.Content.ReadAsStreamAsync()).CopyToAsync(received).WaitAsync(ProxyFixture.TestTimeout);
        Assert.True(Body.AsSpan(start).SequenceEqual(received.GetBuffer().AsSpan(0, (int)received.Length)));
    }

    private async Task<(HttpResponseMessage Response, Socket Server)> BeginAsync(string fields, int version)
    {
        _client.DefaultRequestVersion = version == 1 ? HttpVersion.Version11 : HttpVersion.Version20;
        _client.DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact;
        var response = _client.GetAsync($"http://{_proxy.Frontend.Binds[0]}/", HttpCompletionOption.ResponseHeadersRead);
        var server = _proxy.Accept();
        server.Receive(new byte[1024]);
        server.SendText($"HTTP/1.1 200 OK\r\n{fields}\r\n\r\n");
        return (await response, server);
    }
}
