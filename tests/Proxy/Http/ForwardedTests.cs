using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Tests.Shared;
using static HaActors.Proxy.Tests.Http.HttpProxyFixture;

namespace HaActors.Proxy.Tests.Http;

/// <summary>
/// Tests the headers that identify the client to servers. Values supplied by the client always come before the proxy's own.
/// </summary>
public sealed class ForwardedTests
{
    private static readonly HttpSettings Both = new() { ForwardedFor = true, Forwarded = true };

    [Theory]
    [InlineData("TCP4 192.0.2.7 198.51.100.1", "192.0.2.7", "192.0.2.7")]
    [InlineData("TCP6 2001:db8::7 2001:db8::1", "2001:db8::7", "\"[2001:db8::7]\"")]
    [InlineData("TCP6 ::ffff:192.0.2.7 ::1", "192.0.2.7", "192.0.2.7")]
    [InlineData("UNKNOWN", "127.0.0.1", "127.0.0.1")]
    public void Client_address_is_formatted_correctly_in_X_Forwarded_For_and_Forwarded(string source, string text, string node)
    {
        using var plane = new HttpProxyFixture(Both);
        plane.Plane.OpenFrontend(plane.Frontend with { AcceptProxy = true });
        using var client = plane.Connect();
        client.SendText($"PROXY {source}{(source == "UNKNOWN" ? "" : " 1111 80")}\r\n{Get}");
        using var server = plane.Accept();
        server.Expect(
            $"GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: {text}\r\nX-Forwarded-Proto: http\r\nForwarded: proto=http;for={node}\r\n\r\n");
    }

    [Fact]
    public void Proxy_appends_to_incoming_forwarding_headers_but_replaces_X_Forwarded_Proto()
    {
        using var plane = new HttpProxyFixture(Both);
        using var client = plane.Connect();
        client.SendText(
            "GET / HTTP/1.1\r\nHost: a\r\nForwarded: for=10.0.0.1;proto=https\r\nX-Forwarded-For: 10.0.0.1\r\nx-forwarded-proto: "
            + "https\r\n\r\n");
        using var server = plane.Accept();
        server.Expect("GET / HTTP/1.1\r\nHost: a\r\nForwarded: for=10.0.0.1;proto=https\r\nX-Forwarded-For: 10.0.0.1\r\n"
            + "X-Forwarded-For: 127.0.0.1\r\nX-Forwarded-Proto: http\r\nForwarded: proto=http;for=127.0.0.1\r\n\r\n");
    }

    [Fact]
    public void Incoming_X_Forwarded_Proto_is_kept_when_the_proxy_does_not_set_the_header()
    {
        using var plane = new HttpProxyFixture(new HttpSettings { ForwardedFor = true, ForwardedProto = false });
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-Proto: https\r\n\r\n");
        using var server = plane.Accept();
        server.Expect("GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-Proto: https\r\nX-Forwarded-For: 127.0.0.1\r\n\r\n");
    }

    // The outermost proxy should trust no client-supplied value.
    [Fact]
    public void Rules_that_delete_forwarding_headers_keep_the_values_added_by_the_proxy()
    {
        using var plane = new HttpProxyFixture(Both with
        {
            Rules =
            [
                new HttpRule(null, new DeleteHeaderAction("X-Forwarded-For")),
                new HttpRule(null, new DeleteHeaderAction("Forwarded")),
            ],
        });
        using var client = plane.Connect();
        client.SendText(
            "GET / HTTP/1.1\r\nHost: a\r\nForwarded: for=\"10.0.0.1\r\nX-Forwarded-For: 10.0.0.1\r\nX-FORWARDED-FOR: 10.0.0.2\r\n\r\n");
        using var server = plane.Accept();
        server.Expect(
            "GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 127.0.0.1\r\nX-Forwarded-Proto: http\r\nForwarded: "
            + "proto=http;for=127.0.0.1\r\n\r\n");
    }

    // The outermost proxy commonly sets the client's protocol with a rule (HAProxy's option forwardfor does not set it).
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void X_Forwarded_Proto_from_a_rule_replaces_the_default(bool sets)
    {
        HttpAction rule = sets
            ? new SetHeaderAction("X-Forwarded-Proto", "https")
            : new AddHeaderAction("x-forwarded-proto", "https");
        using var plane = new HttpProxyFixture(new HttpSettings { ForwardedFor = true, Rules = [new HttpRule(null, rule)] });
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-Proto: ftp\r\n\r\n");
        using var server = plane.Accept();
        server.Expect(
            $"GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 127.0.0.1\r\n{(sets ? "X-Forwarded-Proto" : "x-forwarded-proto")}: "
            + "https\r\n\r\n");
    }

    [Fact]
    public void Client_headers_are_unchanged_by_default()
    {
        using var plane = new HttpProxyFixture();
        using var client = plane.Connect();
        const string request = "GET / HTTP/1.1\r\nHost: a\r\nForwarded: for=x\r\nX-Forwarded-For: y\r\nX-Forwarded-Proto: z\r\n\r\n";
        client.SendText(request);
        using var server = plane.Accept();
        server.Expect(request);
    }

    [Fact]
    public void Connection_header_cannot_remove_the_added_headers()
    {
        using var plane = new HttpProxyFixture(Both);
        using var client = plane.Connect();
        client.SendText("GET / HTTP/1.1\r\nHost: a\r\nConnection: x-forwarded-for, forwarded\r\nX-Forwarded-For: 10.0.0.1\r\n\r\n");
        using var server = plane.Accept();
        server.Expect(
            "GET / HTTP/1.1\r\nHost: a\r\nX-Forwarded-For: 127.0.0.1\r\nX-Forwarded-Proto: http\r\nForwarded: "
            + "proto=http;for=127.0.0.1\r\n\r\n");
    }
}
