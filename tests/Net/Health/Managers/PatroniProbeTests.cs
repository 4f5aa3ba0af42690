using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Health.Databases;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health.Managers;

public sealed class PatroniProbeTests
{
    private const int ClosedPort = 1;
    private const string Primary = """{"state": "running", "role": "master", "xlog": {"location": 9}}""";
    private const string Replica = """{"state": "running", "role": "replica", "xlog": {"received_location": 9, "replayed_location": 9}}""";

    private const string Lagging = """
        {"role": "replica", "xlog": {"received_location": 9, "replayed_location": 8, "replayed_timestamp": "2020-01-01 10:00:00.5+00:00"}}
        """;

    [Theory]
    [InlineData(DatabaseRole.Primary, "/primary", 200, Primary, ProbeCode.L7OK, ManagerOpinion.Confirmed)]
    [InlineData(DatabaseRole.Primary, "/primary", 200, "[", ProbeCode.L7OK, ManagerOpinion.Confirmed)]
    [InlineData(DatabaseRole.Primary, "/primary", 200, Replica, ProbeCode.L7ROLE, ManagerOpinion.Confirmed)]
    [InlineData(DatabaseRole.Primary, "/primary", 200, """{"state": "stopped"}""", ProbeCode.L7STS, ManagerOpinion.Confirmed)]
    [InlineData(DatabaseRole.Primary, "/primary", 503, Primary, ProbeCode.L7ROLE, ManagerOpinion.Denied)]
    [InlineData(DatabaseRole.Primary, "/primary", 503, Replica, ProbeCode.L7ROLE, ManagerOpinion.None)]
    [InlineData(DatabaseRole.Replica, "/replica", 503, Replica, ProbeCode.L7ROLE, ManagerOpinion.Denied)]
    [InlineData(DatabaseRole.Replica, "/replica", 200, Lagging, ProbeCode.L7STS, ManagerOpinion.Confirmed)]
    [InlineData(DatabaseRole.Any, "/read-only", 200, Replica, ProbeCode.L7OK, ManagerOpinion.Confirmed)]
    public async Task Api_alone_is_a_check(DatabaseRole role, string path, int status, string body, ProbeCode code, ManagerOpinion opinion)
    {
        using var api = Api(path, status, body);
        using var database = ScriptedServer.SendingAndStayingOpen("");

        var result = await database.ProbeAsync(Settings(role, new PatroniSettings(api.Port, null)));

        Assert.Equal((code, opinion), (result.Code, result.Manager));
    }

    [Theory]
    [InlineData(Lagging, true)]
    [InlineData("""{"state": "running", "role": "replica"}""", false)]
    public async Task Default_limit_marks_a_replica_only_if_its_reply_shows_the_lag(string body, bool isLagging)
    {
        using var api = Api("/replica", 200, body);
        using var database = ScriptedServer.SendingAndStayingOpen("");
        var settings = Settings(DatabaseRole.Replica, new PatroniSettings(api.Port, null));

        var result = await database.ProbeAsync(settings with { Role = settings.Role! with { IsLagAdvisory = true } });

        Assert.Equal((ProbeCode.L7OK, isLagging), (result.Code, result.IsLagging));
    }

    [Fact]
    public async Task Confirmed_primary_fails_if_its_port_is_unreachable()
    {
        using var api = Api("/primary", 200, Primary);

        var result = await ScriptedServer.RunAsync(Settings(DatabaseRole.Primary, new PatroniSettings(api.Port, null)), ClosedPort);

        Assert.Equal((ProbeCode.L4CON, ManagerOpinion.Confirmed, true), (result.Code, result.Manager, result.IsPortClosed));
    }

    [Fact]
    public async Task Silent_api_keeps_a_running_server_up_but_brings_none_up()
    {
        using var database = ScriptedServer.SendingAndStayingOpen("");
        var settings = Settings(DatabaseRole.Primary, new PatroniSettings(ClosedPort, null));

        var result = await database.ProbeAsync(settings);

        Assert.Equal((ManagerOpinion.Unavailable, true), (result.Manager, result.IsUnconfirmed));
        Assert.True(new HealthCounter(HealthState.Up, 0).Interpret(result).Ok);
        Assert.False(new HealthCounter(HealthState.Standby, 0).Interpret(result).Ok);
        Assert.Equal(ProbeCode.L4CON, (await ScriptedServer.RunAsync(settings, ClosedPort)).Code);
    }

    [Theory]
    [InlineData("53300", true)]
    [InlineData("28P01", true)]
    [InlineData("57P03", false)]
    public async Task Confirmed_primary_passes_if_only_the_login_of_the_check_is_refused(string sqlState, bool passes)
    {
        using var api = Api("/primary", 200, Primary);
        using var database = ScriptedServer.Replying(PostgresqlMessages.BuildMessage('E', Encoding.ASCII.GetBytes($"C{sqlState}\0Mno\0")));

        var result = await database.ProbeAsync(Settings(DatabaseRole.Primary, new PatroniSettings(api.Port, null) { LogsIn = true }));

        Assert.Equal((passes, passes), (result.Ok, result.Refusal is not null));
    }

    private static ScriptedServer Api(string path, int status, string body) =>
        ScriptedServer.Dialogue("", ($"GET {path} ", $"HTTP/1.0 {status} X\r\n\r\n{body}"));

    private static PostgresqlProbeSettings Settings(DatabaseRole role, PatroniSettings patroni) =>
        new("monitor", null) { Role = new(role, TimeSpan.FromSeconds(30)) { Manager = patroni } };
}
