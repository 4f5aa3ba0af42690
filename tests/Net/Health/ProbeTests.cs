using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Names;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Health;

public sealed class ProbeTests : IDisposable
{
    private static readonly HttpProbeSettings Get = new("GET", "/alive", null, [new(200, 399)]);
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);

    public ProbeTests() => _listener.Start();

    private int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    [Fact]
    public async Task Tcp_probe_of_a_listening_server_succeeds_and_closes_with_a_reset()
    {
        var result = await Run(null);
        using var server = await _listener.AcceptSocketAsync();

        Assert.Equal(ProbeCode.L4OK, result.Code);
        Assert.True(result.Ok);
        Assert.True(result.Duration > TimeSpan.Zero);
        server.ExpectReset();
    }

    [Fact]
    public async Task Refused_connection_fails_the_probe_with_L4CON()
    {
        _listener.Stop();

        var result = await Run(null);

        Assert.Equal(ProbeCode.L4CON, result.Code);
        Assert.False(result.Ok);
        Assert.Equal("Connection refused", result.Detail);
    }

    [Fact]
    public async Task Unresolvable_host_name_fails_the_probe_with_L4CON()
    {
        // RFC 6761: names under .invalid never resolve.
        var result = await Run(null, host: "server.invalid");

        Assert.Equal(ProbeCode.L4CON, result.Code);
        Assert.StartsWith("server.invalid does not resolve", result.Detail);
    }

    [Fact]
    public async Task Host_name_with_IPv4_and_IPv6_addresses_is_probed_over_IPv4()
    {
        // Resolves like localhost on Debian. The server listens on IPv4 only.
        var names = new HostNames(_ => [IPAddress.IPv6Loopback, IPAddress.Loopback]);

        Assert.Equal(ProbeCode.L4OK, (await Run(null, host: "web.example", names: names)).Code);
    }

    [Fact]
    public async Task Server_of_a_site_gets_the_address_of_its_name_that_accepts()
    {
        var refusing = IPAddress.Parse("127.0.0.2");
        var names = new HostNames(_ => [refusing, IPAddress.Loopback]);
        var server = new ServerSettings("s", "web.example", Port, 100, false) { ChoosesAddressForPort = Port };
        var check = new CheckSettings(new TcpProbeSettings(), Long, Long, Long, Long, 1, 1);

        var result = await new ProbeFactory(names).Create("site", check, server).RunAsync(CancellationToken.None);

        Assert.Equal(ProbeCode.L4OK, result.Code);
        Assert.Equal([IPAddress.Loopback, refusing], [names.Find(server.Lookup).Address, names.Find(server.Host).Address]);
    }

    [Fact]
    public async Task DNS_lookup_timeout_fails_the_probe_with_L4TOUT_and_names_the_cause()
    {
        using var silence = new ManualResetEventSlim();
        var names = new HostNames(_ =>
        {
            silence.Wait();
            return [];
        });

        var result = await Run(null, host: "web.example", timeoutMilliseconds: 100, names: names);

        silence.Set();
        Assert.Equal((ProbeCode.L4TOUT, "web.example does not resolve: no answer yet"), (result.Code, result.Detail));
    }

    [Fact]
    public async Task Server_with_a_full_accept_queue_fails_the_probe_with_L4TOUT()
    {
        using var full = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        full.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        full.Listen(0);
        using var holder = new Socket(SocketType.Stream, ProtocolType.Tcp);
        holder.Connect(full.LocalEndPoint!);

        var result = await Run(null, port: ((IPEndPoint)full.LocalEndPoint!).Port, timeoutMilliseconds: 100);

        Assert.Equal(ProbeCode.L4TOUT, result.Code);
        Assert.Equal("no connection within 100 ms", result.Detail);
    }

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\n\r\n", ProbeCode.L7OK, "HTTP/1.1 200 OK")]
    [InlineData("HTTP/1.1 399 Odd\r\n\r\n", ProbeCode.L7OK, "HTTP/1.1 399 Odd")]
    [InlineData("HTTP/1.1 400 Bad\r\n\r\n", ProbeCode.L7STS, "HTTP/1.1 400 Bad")]
    [InlineData("HTTP/1.1 500 Broken\r\n\r\n", ProbeCode.L7STS, "HTTP/1.1 500 Broken")]
    [InlineData("220 mail ready\r\n", ProbeCode.L7RSP, "not an HTTP status line: 220 mail ready")]
    [InlineData("HTTP/1.1 200 OK\r\nA: b\r\n", ProbeCode.L7RSP, "closed in the middle of the response headers")]
    [InlineData("", ProbeCode.L7RSP, "closed without a response")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 2\r\nTransfer-Encoding: chunked\r\n\r\n", ProbeCode.L7OK, "HTTP/1.1 200 OK")]
    [InlineData("HTTP/1.1 200 OK\r\nX : 1\r\n\r\n", ProbeCode.L7RSP, "invalid response: a header name is followed by white space")]
    [InlineData(
        "HTTP/1.1 200 OK\r\nContent-Length: 2, 3\r\n\r\n",
        ProbeCode.L7RSP,
        "invalid response: Content-Length is not a number, or has different values")]
    public async Task Http_response_determines_the_result(string response, ProbeCode code, string detail)
    {
        var run = Run(Get);
        using (var server = await _listener.AcceptSocketAsync())
        {
            server.Expect(
                $"GET /alive HTTP/1.1\r\nHost: 127.0.0.1:{Port}\r\nUser-Agent: haactors\r\nAccept: */*\r\nConnection: close\r\n\r\n");
            server.SendText(response);
        }

        var result = await run;
        Assert.Equal(code, result.Code);
        Assert.Equal(detail, result.Detail);
    }

    [Fact]
    public async Task Fragmented_response_is_reassembled()
    {
        var run = Run(Get);
        using var server = await _listener.AcceptSocketAsync();
        server.NoDelay = true;
        foreach (var each in "HTTP/1.1 204 No Content\r\n\r\n")
            server.SendText(each.ToString());

        Assert.Equal(ProbeCode.L7OK, (await run).Code);
    }

    [Fact]
    public async Task Server_that_never_responds_fails_the_probe_with_L7TOUT()
    {
        // Long enough to connect within it on a busy machine.
        var run = Run(Get, timeoutMilliseconds: 2000);
        using var server = await _listener.AcceptSocketAsync();

        var result = await run;
        Assert.Equal(ProbeCode.L7TOUT, result.Code);
        Assert.Equal("no answer within 2000 ms", result.Detail);
    }

    [Fact]
    public async Task Response_header_larger_than_64_kB_fails_the_probe()
    {
        var run = Run(Get);
        using var server = await _listener.AcceptSocketAsync();
        server.Send(Encoding.ASCII.GetBytes("HTTP/1.1 200 OK\r\nX: " + new string('x', 64 * 1024)));

        var result = await run;
        Assert.Equal(ProbeCode.L7RSP, result.Code);
        Assert.Equal("the response exceeds 64 kB", result.Detail);
    }

    [Fact]
    public async Task Cancelled_probe_returns_an_unknown_result()
    {
        using var cancel = new CancellationTokenSource();
        var run = Run(Get, cancel: cancel.Token);
        using var server = await _listener.AcceptSocketAsync();
        cancel.Cancel();

        var result = await run;
        Assert.Equal(ProbeCode.Unknown, result.Code);
        Assert.False(result.Ok);
    }

    [Theory]
    [InlineData(SocketError.AddressNotAvailable)]
    [InlineData(SocketError.TooManyOpenSockets)]
    [InlineData(SocketError.NoBufferSpaceAvailable)]
    public async Task Local_resource_shortage_is_reported_as_SOCKERR(SocketError error) =>
        Assert.Equal(ProbeCode.SOCKERR, (await new Failing(new SocketException((int)error)).RunAsync(default)).Code);

    public void Dispose() => _listener.Dispose();

    private Task<ProbeResult> Run(
        ProbeSettings? settings,
        string host = "127.0.0.1",
        int? port = null,
        int timeoutMilliseconds = 30_000,
        CancellationToken cancel = default,
        IHostNames? names = null)
    {
        var timeout = TimeSpan.FromMilliseconds(timeoutMilliseconds);
        var check = new CheckSettings(settings ?? new TcpProbeSettings(), timeout, timeout, timeout, timeout, 2, 3);
        var probe = new ProbeFactory(names).Create("app", check, new ServerSettings("s1", host, port ?? Port, 100, false));
        return probe.RunAsync(cancel);
    }

    private sealed class Failing(Exception error)
        : TimedProbe(new CheckSettings(new TcpProbeSettings(), Long, Long, Long, Long, 2, 3), TimeProvider.System)
    {
        protected override Task<(ProbeCode Code, string Detail)> AttemptAsync(ProbeProgress progress, CancellationToken cancel) =>
            throw error;
    }
}
