using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Admin.Haproxy;

public sealed class HaproxyCsvTests
{
    private readonly ManualClock _clock = new();

    [Fact]
    public void Every_frontend_server_and_backend_has_a_line_with_haproxy_columns()
    {
        var counters = new DataPlaneCounters(
            [new FrontendCounters("www", 2, 9, 0, 100, 200) { PeakSessions = 5, IsOpen = true }],
            [
                new BackendCounters("app", 7)
                {
                    Servers = [new ServerCounters("app", "s1", 2, 8, 1, 90, 190) { Waiting = 3, Retries = 4, Redispatches = 6 }],
                },
            ]);
        var tables = new Dictionary<string, HealthMessages.BackendChanged>
        {
            ["app"] = new("app", false, [Server("s1", HealthState.Up), Server("s2", HealthState.Down)]),
        };

        var lines = Render(counters, tables).Split('\n');

        Assert.StartsWith(
            "# pxname,svname,qcur,qmax,scur,smax,slim,stot,bin,bout,dreq,dresp,ereq,econ,eresp,wretr,wredis,status,weight,", lines[0]);
        Assert.StartsWith("www,FRONTEND,,,2,5,1000,9,100,200,0,0,0,,,,,OPEN,", lines[1]);
        Assert.StartsWith("app,s1,3,0,2,0,,8,90,190,,0,,1,0,4,6,UP,100,1,0,", lines[2]);
        Assert.StartsWith("app,s2,0,0,0,0,,0,0,0,,0,,0,0,0,0,DOWN,100,1,0,", lines[3]);
        Assert.StartsWith("app,BACKEND,10,0,2,,1000,8,90,190,0,0,,1,0,4,6,UP,100,1,0,", lines[4]);
        Assert.All(lines[1..5], line => Assert.Equal(lines[0].Count(c => c == ','), line.Count(c => c == ',')));
    }

    /// <summary>Follows stats_fill_sv_stats and stats_fill_be_stats in HAProxy (src/stats.c).</summary>
    [Theory]
    [InlineData(HealthState.Up, AdminState.Ready, 100, "UP", "UP")]
    [InlineData(HealthState.GoingDown, AdminState.Ready, 100, "UP", "UP")]
    [InlineData(HealthState.GoingUp, AdminState.Ready, 100, "DOWN", "DOWN")]
    [InlineData(HealthState.Draining, AdminState.Ready, 100, "NOLB", "DOWN")]
    [InlineData(HealthState.Starting, AdminState.Ready, 100, "no check", "DOWN")]
    [InlineData(HealthState.GoingDown, AdminState.Drain, 100, "DRAIN", "DOWN")]
    [InlineData(HealthState.Down, AdminState.Drain, 100, "DOWN", "DOWN")]
    [InlineData(HealthState.Up, AdminState.Maint, 100, "MAINT", "DOWN")]
    [InlineData(HealthState.Up, AdminState.Ready, 0, "UP", "DOWN")]
    public void Status_matches_haproxy_and_a_backend_is_up_while_a_server_accepts_sessions(
        HealthState state, AdminState admin, int weight, string server, string backend)
    {
        var tables = new Dictionary<string, HealthMessages.BackendChanged>
        {
            ["app"] = new("app", false, [Server("s1", state) with { Admin = admin, Weight = weight }, Server("s2", HealthState.Down)]),
        };

        var lines = Render(new DataPlaneCounters([], []), tables).Split('\n');

        Assert.Equal(server, Value(lines, "s1", "status"));
        Assert.Equal(backend, Value(lines, "BACKEND", "status"));
        Assert.Equal(
            backend == "UP" ? ("1", "0", "100") : ("0", "0", "0"),
            (Value(lines, "BACKEND", "act"), Value(lines, "BACKEND", "bck"), Value(lines, "BACKEND", "weight")));
    }

    [Fact]
    public void Server_check_and_history_columns_match_haproxy()
    {
        var went = ServerHistory.CreateNext(ServerHistory.CreateNext(null, true, _clock), false, _clock);
        _clock.Advance(TimeSpan.FromSeconds(7));
        var failed = new ProbeResult(ProbeCode.L7STS, "HTTP/1.1 503 Busy, or \"ill\"", TimeSpan.FromMilliseconds(12));
        var table = new HealthMessages.BackendChanged(
            "app", true, [Server("s1", HealthState.Down) with { Last = failed, History = went, FailedChecks = 3 }])
        { History = went };

        var lines = HaproxyLines.Build(Samples.Settings("h1", []), new DataPlaneCounters([], []), Tables(table), _clock);

        var s1 = lines.Single(line => line.GetValue("svname") == "s1");
        Assert.Equal(
            ["3", "1", "7", "7", "L7STS", "503", "12", "HTTP/1.1 503 Busy, or \"ill\"", "Layer7 wrong status", "0"],
            new[]
            {
                "chkfail",
                "chkdown",
                "lastchg",
                "downtime",
                "check_status",
                "check_code",
                "check_duration",
                "last_chk",
                "check_desc",
                "check_health",
            }.Select(column => s1.GetValue(column)));
        var backend = lines.Single(line => line.GetValue("svname") == "BACKEND");
        Assert.Equal(("1", "7", "7"), (backend.GetValue("chkdown"), backend.GetValue("lastchg"), backend.GetValue("downtime")));
        Assert.Contains(",\"HTTP/1.1 503 Busy, or \"\"ill\"\"\",", HaproxyCsv.Render(lines));
    }

    [Theory]
    [InlineData("h2: L4OK", "L4OK")]
    [InlineData("h2: L7STS HTTP/1.1 503 Busy", "L7STS")]
    [InlineData("", "INI")]
    public void Node_that_does_not_probe_shows_the_check_status_of_its_peers(string detail, string code)
    {
        var table = new HealthMessages.BackendChanged(
            "app", false, [Server("s1", HealthState.Up) with { Last = new ProbeResult(ProbeCode.Unknown, detail, TimeSpan.Zero) }]);
        Assert.Equal(
            code,
            HaproxyLines.Build(Samples.Settings("h1", []), new DataPlaneCounters([], []), Tables(table), _clock)
                .Single(line => line.GetValue("svname") == "s1")
                .GetValue("check_status"));
    }

    private static Dictionary<string, HealthMessages.BackendChanged> Tables(HealthMessages.BackendChanged table) =>
        new() { [table.Backend] = table };

    private string Render(DataPlaneCounters counters, Dictionary<string, HealthMessages.BackendChanged> tables) =>
        HaproxyCsv.Render(HaproxyLines.Build(Samples.Settings("h1", []), counters, tables, _clock));

    private static string Value(string[] lines, string name, string column) =>
        lines.Single(line => line.StartsWith($"app,{name},", StringComparison.Ordinal)).Split(',')[
            HaproxyColumns.All.Select(each => each.Name).ToList().IndexOf(column)];

    private static HealthMessages.BackendServer Server(string name, HealthState state) => new(
        name, "127.0.0.1:80", 100, state, new ProbeResult(ProbeCode.L4OK, "", TimeSpan.FromMilliseconds(2)), DateTimeOffset.UnixEpoch);
}
