using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using System.Text;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Traffic.Haproxy;

/// <summary>Compares our log and counters with those of Debian's HAProxy, for the same requests and servers.</summary>
public sealed class HaproxyLogTests : IClassFixture<HaproxyComparisonFixture>
{
    private readonly HaproxyComparisonFixture _fixture;

    public HaproxyLogTests(HaproxyComparisonFixture fixture) => (_fixture = fixture).Start();

    // Compares everything except addresses, dates, durations other than -1, and message sizes, which HAProxy counts in its own
    // representation.
    [Theory]
    [InlineData("GET /?a=b HTTP/1.1\r\nHost: a.test\r\nUser-Agent: long|name\r\n\r\n", "www", "www app/s1")]
    [InlineData("GET /%7b{} HTTP/1.1\r\nHost: a.test\r\nUser-Agent: \"#|\u00e4\r\n\r\n", "www", "{a.test|#22#23#7C#E4}")]
    [InlineData("HEAD / HTTP/1.1\r\nHost: a.test\r\n\r\n", "www", " 200 ")]
    [InlineData("GET /404 HTTP/1.1\r\nHost: a.test\r\nCookie: SRV=s1\r\n\r\n", "www", "--VN")]
    [InlineData("GET / HTTP/1.1\r\nHost: a.test\r\nCookie: SRV=gone\r\n\r\n", "www", "--II")]
    [InlineData("GET /denied HTTP/1.1\r\nHost: a.test\r\n\r\n", "www", "PR--")]
    [InlineData("GET /returned HTTP/1.1\r\nHost: a.test\r\n\r\n", "www", "LR--")]
    [InlineData("nonsense\r\n\r\n", "www", "<BADREQ>")]
    [InlineData("GET /close HTTP/1.1\r\nHost: a.test\r\n\r\n", "www", "SH")]
    [InlineData("GET /half HTTP/1.1\r\nHost: a.test\r\n\r\n", "www", "SD")]
    [InlineData("GET / HTTP/1.1\r\nHost: a.test\r\n\r\n", "down", "SC")]
    public void Request_log_line_matches_haproxy(string request, string frontend, string part)
    {
        var ours = SendAndGetLogLine(_fixture, ours: true, frontend, request);
        var theirs = SendAndGetLogLine(_fixture, ours: false, frontend, request);

        Assert.Equal(Comparable(theirs), Comparable(ours));
        Assert.Contains(part, ours);
    }

    [Theory]
    [InlineData("GET /a/b?c=d&e HTTP/1.1\r\nHost: a.test\r\n\r\n", "|/a/b|?c=d&e|")]
    [InlineData("GET /404 HTTP/1.1\r\nHost: a.test\r\n\r\n", "GET|/404|/404||HTTP/1.1|404|own|own|plain|s1|127.0.0.1:")]
    public void Custom_format_log_line_matches_haproxy(string request, string part)
    {
        var ours = SendAndGetLogLine(_fixture, ours: true, "own", request);
        var theirs = SendAndGetLogLine(_fixture, ours: false, "own", request);

        Assert.Equal(theirs[theirs.IndexOf(' ')..], ours[ours.IndexOf(' ')..]);
        Assert.Contains(part, ours);
    }

    [Fact]
    public void Counter_columns_and_values_match_haproxy()
    {
        // Use a separate fixture, because the shared one has counted other tests.
        using var fixture = new HaproxyComparisonFixture();
        fixture.Start();
        // The readiness check was counted as a session too.
        fixture.SendHaproxyCommand("clear counters all");
        foreach (var path in new[] { "/", "/404", "/denied", "/returned", "/half" })
        {
            SendAndGetLogLine(fixture, ours: true, "www", $"GET {path} HTTP/1.1\r\nHost: a.test\r\n\r\n");
            SendAndGetLogLine(fixture, ours: false, "www", $"GET {path} HTTP/1.1\r\nHost: a.test\r\n\r\n");
        }

        // A session is counted as ended after its connection is closed and its line is logged.
        Poll.Until(
            () => fixture.Plane.ReadCounters().Frontends.All(frontend => frontend.Sessions == 0),
            HaproxyComparisonFixture.WaitTimeout,
            "the last session ends");
        var theirs = fixture.SendHaproxyCommand("show stat").Split('\n');
        Assert.Equal(theirs[0].TrimStart('#', ' ').TrimEnd(','), string.Join(',', HaproxyColumns.All.Select(column => column.Name)));

        var ours = HaproxyLines.Build(
            Settings(fixture),
            fixture.Plane.ReadCounters(),
            ImmutableDictionary<string, Actors.Messages.HealthMessages.BackendChanged>.Empty,
            TimeProvider.System);
        string[] same =
        [
            "pxname", "svname", "qcur", "qmax", "scur", "stot", "dreq", "dresp", "ereq", "econ", "eresp", "wretr", "wredis", "type",
            "hrsp_1xx", "hrsp_2xx", "hrsp_3xx",
            "hrsp_4xx", "hrsp_5xx", "hrsp_other", "req_tot", "cli_abrt", "srv_abrt", "mode", "conn_tot", "intercepted",
        ];
        foreach (var row in new[] { "www,FRONTEND", "app,s1", "app,BACKEND" })
        {
            var expected = theirs.Single(line => line.StartsWith(row + ",", StringComparison.Ordinal)).Split(',').ToImmutableArray();
            var actual = ours.Single(line => $"{line.GetValue("pxname")},{line.GetValue("svname")}" == row);
            foreach (var column in same)
            {
                Assert.True(
                    expected.GetValue(column) == actual.GetValue(column),
                    $"{row} {column}: HAProxy {expected.GetValue(column)}, ours {actual.GetValue(column)}");
            }
        }
    }

    private static NodeConfiguration Settings(HaproxyComparisonFixture fixture) => new(
        1,
        new NodeSettings("h1", "lo", IPAddress.Loopback, 100),
        [],
        [fixture.Www],
        [
            new BackendSettings(
                "app", BalanceAlgorithm.RoundRobin, false, null, [new ServerSettings("s1", "127.0.0.1", fixture.Server.Port, 100, false)]),
        ]);

    private static string Comparable(string line)
    {
        // client:port [date] frontend backend/server timers status bytes cookies termination counts queues {…} {…} "…"
        var words = line.Split(' ');
        words[0] = words[1] = "";
        words[4] = string.Join('/', words[4].Split('/').Select(time => time == "-1" ? time : "n"));
        words[6] = "";
        return string.Join(' ', words);
    }

    private static string SendAndGetLogLine(HaproxyComparisonFixture fixture, bool ours, string frontend, string request)
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp)
        {
            ReceiveTimeout = (int)HaproxyComparisonFixture.WaitTimeout.TotalMilliseconds,
        };
        socket.Connect(fixture.EndpointOf(ours, frontend));
        var port = ((IPEndPoint)socket.LocalEndPoint!).Port;
        socket.Send(Encoding.Latin1.GetBytes(request));
        var line = fixture.LogLine(ours, port);
        // Shut down only now. If the FIN arrives with a bad request, HAProxy sometimes logs a client abort instead.
        try
        {
            socket.Shutdown(SocketShutdown.Send);
        }
        catch (SocketException)
        {
            // The connection was reset after the response.
        }

        HaproxyComparisonFixture.ReadToEnd(socket);
        return line;
    }
}
