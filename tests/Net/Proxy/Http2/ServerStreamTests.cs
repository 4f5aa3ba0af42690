using System.Net.Sockets;
using HaActors.Net.Model;
using HaActors.Net.Proxy;
using HaActors.Net.Tests.Proxy.Http;
using HaActors.Net.Wire.Http2;

namespace HaActors.Net.Tests.Proxy.Http2;

/// <summary>Servers that are spoken to by HTTP/2, before clients of either version.</summary>
public sealed class ServerStreamTests
{
    private const string Asked = ":method=GET :scheme=http :authority=a :path=/ te=trailers";

    private static readonly HttpPoolSettings Http2 = new() { SpeaksHttp2 = true };

    [Theory]
    [InlineData("GET /x?y HTTP/1.1\r\nX-Y: 1\r\nHost: a\r\n\r\n", "HEADERS 1 end :method=GET :scheme=http :authority=a :path=/x?y x-y=1 te=trailers")]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 2\r\n\r\nhi", "HEADERS 1 :method=POST :scheme=http :authority=a :path=/ content-length=2 te=trailers", "DATA 1 end hi")]
    [InlineData("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n2\r\nhi\r\n0\r\nX: 1\r\n\r\n", "HEADERS 1 :method=POST :scheme=http :authority=a :path=/ te=trailers", "DATA 1 hi", "HEADERS 1 end x=1")]
    public void Request_of_http1_reaches_the_server_in_frames(string request, params string[] frames)
    {
        using var plane = new HttpPlane(pool: Http2);
        var client = plane.Connect();
        client.Say(request);
        FrameClient.Of(plane.Accept()).Hears(frames);
    }

    [Fact]
    public async Task Chunks_that_come_byte_by_byte_reach_the_server_in_frames()
    {
        using var plane = new HttpPlane(pool: Http2);
        var client = plane.Connect();
        client.NoDelay = true;
        client.Say("POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n");
        var server = FrameClient.Of(plane.Accept());
        server.Hears("HEADERS 1 :method=POST :scheme=http :authority=a :path=/ te=trailers");
        foreach (var letter in "02;x=y\r\nhi\r\n1\r\n!\r\n0\r\nX: 1\r\n\r\n")
        {
            client.Say($"{letter}");
            await Task.Delay(2);
        }

        // On a busy machine some of them arrive together.
        var body = "";
        while (body.Length < "hi!".Length)
            body += server.Next().Replace("DATA 1 ", "", StringComparison.Ordinal);
        Assert.Equal("hi!", body);
        server.Hears("HEADERS 1 end x=1");
    }

    [Theory]
    [InlineData(":status=200 content-length=2|ok", "HTTP/1.1 200 \r\ncontent-length: 2\r\n\r\nok")]
    [InlineData(":status=200 x=1|ok", "HTTP/1.1 200 \r\nx: 1\r\ntransfer-encoding: chunked\r\n\r\n2\r\nok\r\n0\r\n\r\n")]
    [InlineData(":status=200 grpc-status=0", "HTTP/1.1 200 \r\ngrpc-status: 0\r\ncontent-length: 0\r\n\r\n")]
    [InlineData(":status=204", "HTTP/1.1 204 \r\n\r\n")]
    [InlineData(":status=101", "HTTP/1.1 502 Bad Gateway\r\n")]
    [InlineData("x=1", "HTTP/1.1 502 Bad Gateway\r\n")]
    [InlineData(":status=200 content-length=3", "HTTP/1.1 502 Bad Gateway\r\n")]
    public void Answer_in_frames_reaches_a_client_of_http1(string answer, string heard)
    {
        using var plane = new HttpPlane(pool: Http2);
        var client = plane.Connect();
        client.Say(HttpPlane.Get);
        var server = FrameClient.Of(plane.Accept());
        server.Hears($"HEADERS 1 end {Asked}");
        var parts = answer.Split('|');
        server.Send(FrameType.Headers, FrameFlags.EndHeaders | (parts.Length == 1 ? FrameFlags.EndStream : 0), 1, FrameClient.Block(parts[0].Split(' ')));
        if (parts.Length > 1)
            server.Say(1, parts[1], isEnd: true);
        client.Hears(heard);
    }

    [Fact]
    public void Both_sides_of_a_call_speak_at_once_and_end_with_trailers()
    {
        using var plane = new HttpPlane(pool: Http2);
        var client = new FrameClient(plane.Connect());
        client.Ask(1, isEnd: false, ":method=POST", ":scheme=http", ":authority=a", ":path=/s/m", "content-type=application/grpc");
        var server = FrameClient.Of(plane.Accept());
        server.Hears("HEADERS 1 :method=POST :scheme=http :authority=a :path=/s/m content-type=application/grpc te=trailers");
        server.Send(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameClient.Block(":status=200"));
        client.Hears("HEADERS 1 :status=200");
        for (var i = 0; i < 3; i++)
        {
            client.Say(1, $"question {i}");
            server.Hears($"DATA 1 question {i}");
            server.Say(1, $"answer {i}");
            client.Hears($"DATA 1 answer {i}");
        }

        client.Say(1, "", isEnd: true);
        server.Hears("DATA 1 end");
        server.Send(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, FrameClient.Block("grpc-status=0"));
        client.Hears("HEADERS 1 end grpc-status=0");
    }

    [Fact]
    public void Requests_of_many_clients_share_a_connection()
    {
        using var plane = new HttpPlane(pool: Http2);
        var first = plane.Connect();
        first.Say(HttpPlane.Get);
        var server = FrameClient.Of(plane.Accept(), (Http2Setting.MaxConcurrentStreams, 2));
        server.Hears($"HEADERS 1 end {Asked}");
        server.Send(FrameType.Headers, FrameFlags.EndHeaders, 1, FrameClient.Block(":status=200", "content-length=2"));
        first.Hears("HTTP/1.1 200 \r\ncontent-length: 2\r\n\r\n");
        var second = plane.Connect();
        second.Say(HttpPlane.Get);
        server.Hears($"HEADERS 3 end {Asked}");

        // It takes no more than two.
        var third = plane.Connect();
        third.Say(HttpPlane.Get);
        FrameClient.Of(plane.Accept()).Hears($"HEADERS 1 end {Asked}");
        server.Say(1, "ok", isEnd: true);
        first.Hears("ok");
        first.Say(HttpPlane.Get);
        server.Hears($"HEADERS 5 end {Asked}");
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Request_that_the_server_did_not_look_at_goes_to_it_again(bool leaves)
    {
        using var plane = new HttpPlane(pool: Http2);
        var client = plane.Connect();
        client.Say(HttpPlane.Get);
        var server = FrameClient.Of(plane.Accept());
        server.Hears($"HEADERS 1 end {Asked}");
        if (leaves)
            server.Send(FrameType.GoAway, 0, 0, new byte[8]);
        else
            server.Send(FrameType.ResetStream, 0, 1, FrameClient.Number((uint)Http2Error.RefusedStream));
        var next = FrameClient.Of(plane.Accept());
        next.Hears($"HEADERS 1 end {Asked}");
        next.Send(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, FrameClient.Block(":status=204"));
        client.Hears("HTTP/1.1 204 \r\n\r\n");
    }

    [Fact]
    public void Server_that_says_nothing_gets_the_next_request_over_a_new_connection()
    {
        using var plane = new HttpPlane(pool: Http2, timeouts: new TrafficTimeouts(LoopbackPlane.Patience, LoopbackPlane.Patience, TimeSpan.FromMilliseconds(300)));
        var client = plane.Connect();
        client.Say(HttpPlane.Get);
        plane.Accept().HearsBytes(1);
        Assert.StartsWith("HTTP/1.1 504 ", client.HearsAll());

        plane.Connect().Say(HttpPlane.Get);
        FrameClient.Of(plane.Accept()).Hears($"HEADERS 1 end {Asked}");
    }

    [Fact]
    public void Server_that_was_out_gets_requests_over_a_new_connection()
    {
        using var plane = new HttpPlane(pool: Http2);
        plane.Connect().Say(HttpPlane.Get);
        FrameClient.Of(plane.Accept()).Hears($"HEADERS 1 end {Asked}");
        plane.Plane.ReplacePool(plane.Pool with { Servers = [] });
        plane.Plane.ReplacePool(plane.Pool);

        plane.Connect().Say(HttpPlane.Get);
        FrameClient.Of(plane.Accept()).Hears($"HEADERS 1 end {Asked}");
    }

    [Fact]
    public void Server_that_sends_interim_answers_without_end_to_a_slow_client_is_stopped()
    {
        using var plane = new HttpPlane(pool: Http2);
        var client = plane.Connect();
        client.Say(HttpPlane.Get);
        var server = FrameClient.Of(plane.Accept());
        server.Hears($"HEADERS 1 end {Asked}");
        var interim = FrameClient.Block(":status=103", $"link={new string('~', 8000)}");
        Assert.Throws<SocketException>(() =>
        {
            for (var i = 0; i < 10_000; i++)
                server.Send(FrameType.Headers, FrameFlags.EndHeaders, 1, interim);
        });

        plane.Connect().Say(HttpPlane.Get);
        FrameClient.Of(plane.Accept()).Hears($"HEADERS 1 end {Asked}");
    }

    [Fact]
    public void Server_hears_of_each_of_thousands_of_requests_that_end_at_once()
    {
        const int Clients = 20, Requests = 100;
        using var plane = new HttpPlane(pool: Http2);
        var clients = Enumerable.Range(0, Clients).Select(_ => new FrameClient(plane.Connect())).ToArray();
        clients[0].Ask(1, isEnd: true);
        var server = FrameClient.Of(plane.Accept(), (Http2Setting.MaxConcurrentStreams, Clients * Requests));
        server.Hears($"HEADERS 1 end {Asked}");
        // It has heard by now how many the server takes.
        server.Send(FrameType.Ping, 0, 0, new byte[8]);
        Assert.StartsWith("Ping Ack", server.Next());
        foreach (var (client, i) in clients.SelectMany(client => Enumerable.Range(0, Requests), (client, i) => (client, i)).Skip(1))
            client.Ask((2 * i) + 1, isEnd: true);
        for (var i = 1; i < Clients * Requests; i++)
            server.Hears($"HEADERS {(2 * i) + 1} end {Asked}");
        // A server that says nothing is given up, and told nothing.
        server.Send(FrameType.Ping, 0, 0, new byte[8]);
        Assert.StartsWith("Ping Ack", server.Next());

        plane.Plane.KillSessions(new SessionFilter(Backend: "app"));
        Assert.All(Enumerable.Range(0, Clients * Requests), _ => Assert.StartsWith("RST_STREAM ", server.Next()));
    }

    [Fact]
    public async Task Request_that_never_went_out_is_not_taken_back_from_the_server()
    {
        const int Upload = 20_000_000;
        using var plane = new HttpPlane(pool: Http2);
        var client = plane.Connect();
        client.Say($"POST / HTTP/1.1\r\nHost: a\r\nContent-Length: {Upload}\r\n\r\n");
        var server = FrameClient.Of(plane.Accept(), (Http2Setting.InitialWindowSize, int.MaxValue));
        server.Send(FrameType.WindowUpdate, 0, 0, FrameClient.Number(Upload));
        // The server reads nothing, so there is no room for another request.
        var upload = OwnThread.Run(() => client.Send(new byte[Upload]));
        await Task.Delay(500);
        var other = plane.Connect();
        other.Say(HttpPlane.Get);
        LoopbackPlane.Until(() => plane.S1.Sessions == 2, "the other request to have its server");
        other.Abort();
        LoopbackPlane.Until(() => plane.Www.Sessions == 1, "the other client to have left");
        Assert.StartsWith("HEADERS 1 ", server.Next());
        for (var left = Upload; left > 0;)
        {
            var frame = server.Next();
            Assert.StartsWith("DATA 1 ", frame);
            left -= frame.Length - "DATA 1 ".Length - (frame.StartsWith("DATA 1 end ", StringComparison.Ordinal) ? 4 : 0);
        }

        await upload;
    }

    [Fact]
    public void Idle_connection_ends_after_its_time()
    {
        using var plane = new HttpPlane(pool: Http2 with { IdleTimeout = TimeSpan.FromMilliseconds(100) });
        var client = plane.Connect();
        client.Say(HttpPlane.Get);
        var server = FrameClient.Of(plane.Accept());
        server.Hears($"HEADERS 1 end {Asked}");
        server.Send(FrameType.Headers, FrameFlags.EndHeaders | FrameFlags.EndStream, 1, FrameClient.Block(":status=204"));
        client.Hears("HTTP/1.1 204 \r\n\r\n");
        server.Hears("GOAWAY None");
    }

    [Fact]
    public void Server_that_breaks_the_rules_loses_the_connection_and_the_client_is_told()
    {
        using var plane = new HttpPlane(pool: Http2);
        var client = plane.Connect();
        client.Say(HttpPlane.Get);
        var server = FrameClient.Of(plane.Accept());
        server.Hears($"HEADERS 1 end {Asked}");
        server.Send(FrameType.PushPromise, FrameFlags.EndHeaders, 1, 0, 0, 0, 2, 0x88);
        client.Hears("HTTP/1.1 502 Bad Gateway\r\n");
        server.Hears("GOAWAY Protocol");
        plane.EndsWith(SessionOutcome.ServerReset, "SH");
        var report = Assert.Single(plane.Plane.Read().Http2Violations);
        Assert.Equal((true, "app", "server push is not enabled"), (report.IsServer, report.Name, report.Description));
        Assert.Equal(plane.Listeners[0].LocalEndPoint, report.Peer);
    }
}
