using System.Text;
using System.Text.RegularExpressions;
using HaActors.Net.Health;
using HaActors.Net.Health.Http;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health.Http;

public sealed class HttpBodyTests
{
    private static readonly HttpProbeSettings Get = new("GET", "/", null, [new(200, 399)]);

    [Theory]
    [InlineData("Content-Length: 5", "hello, and more", "hello", true)]
    [InlineData("Content-Length: 5", "hel", "hel", false)]
    [InlineData("Content-Length: 0", "x", "", true)]
    [InlineData("Content-Length: 1, 1", "xy", "x", true)]
    [InlineData("Malformed : y\r\nContent-Length: 1", "xy", "x", true)]
    [InlineData("X: y", "all of it", "all of it", false)]
    [InlineData("Transfer-Encoding: chunked", "3\r\nhel\r\n2;ext=1\r\nlo\r\n0\r\nTrailer: x\r\n\r\nmore", "hello", true)]
    [InlineData("Transfer-Encoding: chunked\r\nContent-Length: 2", "A\r\n0123456789\r\n0\r\n\r\n", "0123456789", true)]
    [InlineData("Transfer-Encoding: chunked", "5\r\nhel", "hel", false)]
    [InlineData("Transfer-Encoding: chunked", "0\r\n\r\n", "", true)]
    public void Body_is_decoded_for_any_read_size(string header, string bytes, string text, bool isWhole)
    {
        foreach (var readSize in new[] { 1, 3, 1000 })
        {
            var body = new HttpBody(Encoding.Latin1.GetBytes($"HTTP/1.1 200 OK\r\n{header}\r\n\r\n"), isEmpty: false);
            foreach (var part in Encoding.Latin1.GetBytes(bytes).Chunk(readSize))
                body.Add(part);

            Assert.Equal((text, isWhole), (body.Text, body.IsComplete));
        }
    }

    [Theory]
    [InlineData("Transfer-Encoding: chunked", "zz\r\n")]
    [InlineData("Transfer-Encoding: chunked", "ffffffffffffffff\r\n")]
    [InlineData("Content-Length: -1", "")]
    [InlineData("Content-Length: 1, 2", "")]
    public void Malformed_body_framing_is_reported_as_a_failure(string header, string bytes) => Assert.Throws<ProbeFailure>(() =>
        new HttpBody(Encoding.Latin1.GetBytes($"HTTP/1.1 200 OK\r\n{header}\r\n\r\n"), isEmpty: false)
            .Add(Encoding.Latin1.GetBytes(bytes)));

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\n\r\nall is well", ProbeCode.L7OK, "HTTP/1.1 200 OK")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 3\r\n\r\nbad, all is well", ProbeCode.L7RSP, "no \"is well\"")]
    [InlineData("HTTP/1.1 200 OK\r\nContent-Length: 30\r\n\r\nis well", ProbeCode.L7RSP, "closed in the middle of the response body")]
    [InlineData("HTTP/1.1 200 OK\r\n\r\n", ProbeCode.L7RSP, "no \"is well\"")]
    [InlineData("HTTP/1.1 204 Empty\r\n\r\n", ProbeCode.L7RSP, "no \"is well\"")]
    [InlineData("HTTP/1.1 500 Broken\r\n\r\nall is well", ProbeCode.L7STS, "HTTP/1.1 500 Broken")]
    [InlineData("HTTP/1.1 100 C\r\n\r\nHTTP/1.1 200 OK\r\n\r\nall is well", ProbeCode.L7OK, "HTTP/1.1 200 OK")]
    public async Task Check_fails_unless_the_body_contains_the_expected_text(string response, ProbeCode code, string detail) =>
        await AssertResultAsync(Get with { ExpectedText = "is well" }, response, code, detail);

    [Theory]
    [InlineData("primary running", ProbeCode.L7OK, "HTTP/1.1 200 OK")]
    [InlineData("replica running", ProbeCode.L7RSP, "no match for primary")]
    [InlineData("primary stopped", ProbeCode.L7RSP, "unexpected match for stopped")]
    public async Task Body_must_meet_every_configured_expectation(string body, ProbeCode code, string detail) => await AssertResultAsync(
        Get with { BodyTests = [new(new("primary"), false), new(new("stopped"), true)] }, $"HTTP/1.1 200 OK\r\n\r\n{body}", code, detail);

    [Theory]
    [InlineData("HTTP/1.1 200 OK\r\n\r\nstatus: 42", ProbeCode.L7OK, "HTTP/1.1 200 OK")]
    [InlineData("HTTP/1.1 200 OK\r\n\r\nstatus: x", ProbeCode.L7RSP, "no match for status: [0-9]+$")]
    [InlineData(
        "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n9\r\nstatus: 4\r\n1\r\n2\r\n0\r\n\r\n", ProbeCode.L7OK, "HTTP/1.1 200 OK")]
    [InlineData("HTTP/1.1 200 OK\r\n\r\n\u00ff\u00fe status: 42", ProbeCode.L7OK, "HTTP/1.1 200 OK")]
    public async Task Check_fails_unless_the_body_matches_the_configured_pattern(string response, ProbeCode code, string detail) =>
        await AssertResultAsync(
            Get with { ExpectedPattern = new Regex("status: [0-9]+$", RegexOptions.NonBacktracking) }, response, code, detail);

    [Fact]
    public async Task Only_the_first_64_kB_of_a_body_are_searched()
    {
        string filler = new('x', 100 * 1024);
        await AssertResultAsync(
            Get with { ExpectedText = "well" }, $"HTTP/1.1 200 OK\r\n\r\nwell{filler}", ProbeCode.L7OK, "HTTP/1.1 200 OK");
        await AssertResultAsync(
            Get with { ExpectedText = "well" },
            $"HTTP/1.1 200 OK\r\n\r\n{filler}well",
            ProbeCode.L7RSP,
            "no \"well\" in the first 64 kB of the response");
    }

    [Fact]
    public async Task Request_has_the_configured_headers_and_body()
    {
        var received = "";
        using var server = new ScriptedServer(async stream =>
        {
            var request = new byte[1024];
            received = Encoding.UTF8.GetString(request, 0, await stream.ReadAsync(request));
            await stream.WriteAsync("HTTP/1.1 200 OK\r\n\r\n"u8.ToArray());
        });

        await server.ProbeAsync(Get with { Method = "POST", Host = "app.example", Headers = ["user-agent: probe", "X-A: b"], Body = "ä" });

        Assert.Equal(
            "POST / HTTP/1.1\r\nHost: app.example\r\nAccept: */*\r\nuser-agent: probe\r\nX-A: b\r\nContent-Length: 2\r\nConnection: "
            + "close\r\n\r\nä", received);
    }

    [Fact]
    public async Task Only_the_first_64_kB_of_a_body_are_searched_over_TLS()
    {
        using var certificate = new TestCertificate(TimeSpan.FromDays(90));
        using var server = new ScriptedServer(async stream =>
        {
            await using var tls = await certificate.ServeAsync(stream);
            await tls.WriteAsync(Encoding.Latin1.GetBytes($"HTTP/1.1 200 OK\r\n\r\nwell{new string('x', 100 * 1024)}"));
            await ScriptedServer.UntilClosedAsync(tls);
        });
        var https = Get with { Tls = new TlsSettings(null, false, null, default) };

        var found = await server.ProbeAsync(https with { ExpectedText = "well" });
        var missed = await server.ProbeAsync(https with { ExpectedText = "ill" });

        Assert.Equal((ProbeCode.L7OK, "HTTP/1.1 200 OK"), (found.Code, found.Detail));
        Assert.Equal((ProbeCode.L7RSP, "no \"ill\" in the first 64 kB of the response"), (missed.Code, missed.Detail));
    }

    private static async Task AssertResultAsync(HttpProbeSettings http, string response, ProbeCode code, string detail)
    {
        using var server = ScriptedServer.Replying(Encoding.Latin1.GetBytes(response));

        var result = await server.ProbeAsync(http);

        Assert.Equal((code, detail), (result.Code, result.Detail));
    }
}
