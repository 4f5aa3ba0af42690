using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health.Probes;

public sealed class StandbyTextTests
{
    private static readonly HttpProbeSettings Http = new("GET", "/primary", null, [new(200, 200)]) { StandbyText = "running" };

    [Theory]
    [InlineData(200, "running", ProbeCode.L7OK)]
    [InlineData(503, "running", ProbeCode.L7ROLE)]
    [InlineData(503, "stopped", ProbeCode.L7STS)]
    [InlineData(503, "", ProbeCode.L7STS)]
    public async Task Failed_http_check_is_a_standby_only_with_the_text(int status, string body, ProbeCode expected)
    {
        using var server = ScriptedServer.SendingAndStayingOpen($"HTTP/1.1 {status} X\r\nContent-Length: {body.Length}\r\n\r\n{body}");

        Assert.Equal(expected, (await server.ProbeAsync(Http)).Code);
    }

    [Theory]
    [InlineData("role:master\r\n", ProbeCode.L7OK)]
    [InlineData("role:slave\r\n", ProbeCode.L7ROLE)]
    public async Task Script_ends_at_the_text_without_waiting_for_its_timeout(string reply, ProbeCode expected)
    {
        using var server = ScriptedServer.SendingAndStayingOpen(reply);
        var step = new ExpectStep([.. Encoding.ASCII.GetBytes("role:master")], "role:master");

        Assert.Equal(expected, (await server.ProbeAsync(new ScriptProbeSettings([step], null) { StandbyText = "role:slave" })).Code);
    }

    [Fact]
    public void Usable_server_becomes_a_standby_only_after_fall_checks()
    {
        var second = TimeSpan.FromSeconds(1);
        var check = new CheckSettings(Http, second, second, second, second, 3, 2);

        var once = new HealthCounter(HealthState.Up, 0).AfterWrongRole(check);

        Assert.Equal(HealthState.GoingDown, once.State);
        Assert.Equal(HealthState.Standby, once.AfterWrongRole(check).State);
        Assert.Equal(HealthState.Standby, once.AfterWrongRole(check).AfterWrongRole(check).State);
        Assert.Equal(HealthState.Standby, HealthCounter.Initial.AfterWrongRole(check).State);
    }
}
