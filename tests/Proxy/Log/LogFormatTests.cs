using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Log;
using HaActors.Proxy.Tests.Http;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Log;

public sealed class LogFormatTests
{
    private const string Start = @"^127\.0\.0\.1 - - \[\d\d/\w{3}/\d{4}:\d\d:\d\d:\d\d [+-]\d{4}\] ";

    [Theory]
    [InlineData("GET /a?b HTTP/1.1\r\nHost: a\r\nReferer: r\r\nUser-Agent: u, v", @"""GET /a\?b HTTP/1.1"" 403 \d+ ""r"" ""u, v""")]
    [InlineData("GET http://a/b HTTP/1.1\r\nHost: a", @"""GET /b HTTP/1.1"" 403 \d+ ""-"" ""-""")]
    [InlineData("GET /\" HTTP/1.0\r\nUser-Agent: \"\t#\\", @"""GET /\\x22 HTTP/1.0"" 403 \d+ ""-"" ""\\x22\\x09#\\x5C""")]
    [InlineData("nonsense", @"""-"" 400 \d+ ""-"" ""-""")]
    public void Combined_has_the_fields_of_Apache(string request, string rest) =>
        Assert.Matches($"{Start}{rest}$", LineOf("combined", request));

    [Fact]
    public void Combined_keeps_all_fields_of_a_long_request_over_syslog()
    {
        using var daemon = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { ReceiveTimeout = 30_000 };
        daemon.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        using var log = new SessionLog(new SyslogSink(new SyslogTarget(daemon.LocalEndPoint!, Facility: 16, "h1", "edge")));
        using var plane = new DataPlane(loops: 1, log);
        using var model = new HttpProxyFixture(new HttpSettings { Rules = [new(null, new DenyAction(403))] });
        var endpoint = ProxyFixture.FreePort();
        plane.OpenFrontend(model.Frontend with { Binds = [endpoint], LogFormat = "combined" });
        using var client = new Socket(SocketType.Stream, ProtocolType.Tcp);
        client.Connect(endpoint);
        var quotes = new string('"', 2000);

        client.SendText($"GET /{quotes} HTTP/1.0\r\nReferer: {quotes}\r\nUser-Agent: {quotes}\r\n\r\n");

        var datagram = new byte[9000];
        var line = Encoding.ASCII.GetString(datagram, 0, daemon.Receive(datagram));
        Assert.Matches(@"""GET /(\\x22)+ HTTP/1.0"" 403 \d+ ""(\\x22)+"" ""(\\x22)+""$", line);
        Assert.InRange(line.Length, 2000, 4000);
    }

    [Fact]
    public void Combined_logs_499_if_the_client_leaves()
    {
        using var plane = new HttpProxyFixture();
        plane.Plane.OpenFrontend(plane.Frontend with { LogFormat = "combined" });
        var (client, _) = plane.StartRequest();
        client.Close(timeout: 0);
        Assert.Contains("\"GET / HTTP/1.1\" 499 0 ", plane.NextLogLine());
    }

    [Theory]
    [InlineData("\r\nHost: A.test:1", "a.test")]
    [InlineData("\r\nHost: [::1]", "www")]
    [InlineData("", "www")]
    public void Vhost_combined_starts_with_one_word_for_the_host(string header, string host) =>
        Assert.Matches($@"^{host}:\d{{4,5}} {Start[1..]}", LineOf("vhost_combined", $"GET / HTTP/1.0{header}"));

    [Theory]
    [InlineData("%[hdr(X-A)] %{+Q}[req.fhdr(x-a)]", "1, 2", "2 \"1, 2\"")]
    [InlineData("%ST %[hdr(X-A)]", "a b", "403 a#20b")]
    [InlineData("%[hdr(X-A)]|%ST", "a b|c", "a b#7Cc|403")]
    [InlineData("[%[hdr(X-A)]]", "a]b", "[a#5Db]")]
    [InlineData("\"%[hdr(X-A)]\" %ST", "a\" b\\", "\"a#22 b#5C\" 403")]
    [InlineData("{\"a\":\"%[hdr(X-A)]\"}", "a\" b\\", "{\"a\":\"a#22 b\\\\\"}")]
    [InlineData("%traceparent %ST", "a b", "a#20b 403")]
    [InlineData("%[hdr(X-B)] %{+Q}[hdr(X-B)] %{+M}user %bi:%bp", "a", "- \"\" - -:-")]
    public void Header_stays_within_its_field(string format, string value, string expected) =>
        Assert.Equal(expected, LineOf(format, $"GET / HTTP/1.0\r\nX-A: {value}\r\ntraceparent: {value}"));

    [Fact]
    public void Format_holds_ten_long_headers_and_refuses_more()
    {
        var format = string.Join(' ', Enumerable.Range(0, 10).Select(i => $"%[hdr(X-{i})]"));
        var headers = string.Concat(Enumerable.Range(0, 10).Select(i => $"\r\nX-{i}: {new string('a', 300)}"));

        Assert.Equal(Enumerable.Repeat(new string('a', 256), 10), LineOf(format, $"GET / HTTP/1.0{headers}").Split(' '));
        Assert.Contains("at most 10", Assert.Throws<FormatException>(() => LogFormat.Parse($"{format} %[hdr(X-10)]")).Message);
    }

    [Fact]
    public void Source_of_a_request_is_what_the_server_sees()
    {
        using var plane = new HttpProxyFixture();
        plane.Plane.OpenFrontend(plane.Frontend with { LogFormat = "%bi:%bp" });
        var (_, server) = plane.StartRequest();
        server.SendText(HttpProxyFixture.Ok);
        Assert.Equal($"{server.RemoteEndPoint}", plane.NextLogLine());
    }

    [Fact]
    public void Source_of_a_tcp_session_is_what_the_server_sees()
    {
        using var plane = new ProxyFixture(logSampling: 1);
        plane.Plane.OpenFrontend(plane.Frontend with { LogFormat = "%bi:%bp" });
        var listener = plane.Listen();
        plane.UseServers(listener);
        using var client = plane.Connect();
        using var server = ProxyFixture.Accept(listener);
        client.Shutdown(SocketShutdown.Send);
        server.Shutdown(SocketShutdown.Send);
        Assert.Equal($"{server.RemoteEndPoint}", plane.NextLogLine());
    }

    private static string LineOf(string format, string request)
    {
        using var plane = new HttpProxyFixture(new HttpSettings { Rules = [new(null, new DenyAction(403))] });
        plane.Plane.OpenFrontend(plane.Frontend with { LogFormat = format });
        plane.Connect().SendText($"{request}\r\n\r\n");
        return plane.NextLogLine();
    }
}
