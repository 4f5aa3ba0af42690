using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health;

public sealed class AgentStateTests
{
    [Theory]
    [InlineData("up", false, 100, null, AdminState.Ready, "")]
    [InlineData("down", true, 100, null, AdminState.Ready, "down")]
    [InlineData("DOWN#disk is full", true, 100, null, AdminState.Ready, "down: disk is full")]
    [InlineData("stopped # for an upgrade, up soon", true, 100, null, AdminState.Ready, "stopped: for an upgrade, up soon")]
    [InlineData("failed", true, 100, null, AdminState.Ready, "failed")]
    [InlineData("drain", false, 100, null, AdminState.Drain, "")]
    [InlineData("maint", false, 100, null, AdminState.Maint, "")]
    [InlineData("75%", false, 75, null, AdminState.Ready, "")]
    [InlineData("up, ready 50% maxconn:30\r", false, 50, 30, AdminState.Ready, "")]
    [InlineData("0%\tdrain", false, 0, null, AdminState.Drain, "")]
    [InlineData("99999999999% maxconn:-1 maxconn: sideways %", false, 100, null, AdminState.Ready, "")]
    [InlineData("", false, 100, null, AdminState.Ready, "")]
    public void Each_keyword_in_an_agent_reply_changes_only_the_corresponding_state_field(
        string line, bool isDown, int weight, int? maxConnections, AdminState admin, string reason) =>
        Assert.Equal(new AgentState(isDown, weight, maxConnections, admin, reason), AgentState.Initial.ApplyReply(line));

    [Fact]
    public void Fields_keep_their_values_until_a_later_agent_reply_changes_them()
    {
        var state = AgentState.Initial.ApplyReply("down 50% maxconn:5").ApplyReply("drain");
        Assert.Equal(new AgentState(true, 50, 5, AdminState.Drain, "down"), state);

        Assert.Equal(new AgentState(false, 50, 5, AdminState.Ready, ""), state.ApplyReply("up ready"));
    }

    [Theory]
    [InlineData(100, "50%", 50)]
    [InlineData(1, "50%", 1)]
    [InlineData(100, "0%", 0)]
    [InlineData(200, "300%", 256)]
    public void Weight_in_an_agent_reply_is_a_percentage_of_the_configured_weight(int configured, string line, int weight) =>
        Assert.Equal(weight, AgentState.Initial.ApplyReply(line).ScaleWeight(configured));

    [Theory]
    [InlineData("up 75%\n", ProbeCode.L7OK, "up 75%")]
    [InlineData("down", ProbeCode.L7OK, "down")]
    [InlineData("", ProbeCode.L7RSP, "closed without a response")]
    public async Task Agent_reply_line_is_returned_as_the_check_result(string reply, ProbeCode code, string detail)
    {
        using var server = ScriptedServer.Replying(System.Text.Encoding.ASCII.GetBytes(reply));

        var result = await QueryAgentAsync(server.Port, "");

        Assert.Equal((code, detail), (result.Code, result.Detail));
    }

    [Fact]
    public async Task Configured_text_is_sent_to_the_agent()
    {
        using var server = ScriptedServer.Dialogue("", ("how are you", "up\n"));

        Assert.Equal(
            (ProbeCode.L7OK, "up"),
            await QueryAgentAsync(server.Port, "how are you\n") is var result ? (result.Code, result.Detail) : default);
    }

    [Fact]
    public async Task Endless_agent_reply_fails_the_check_with_L7RSP()
    {
        var filler = new byte[16 * 1024];
        using var server = new ScriptedServer(async stream =>
        {
            while (true)
                await stream.WriteAsync(filler);
        });

        Assert.Equal(ProbeCode.L7RSP, (await QueryAgentAsync(server.Port, "")).Code);
    }

    private static Task<ProbeResult> QueryAgentAsync(int port, string send)
    {
        var limit = TimeSpan.FromSeconds(30);
        var check = new CheckSettings(new TcpProbeSettings(), limit, limit, limit, limit, 1, 1);
        var agent = new AgentSettings("127.0.0.1", port, limit, send);
        return new ProbeFactory().CreateAgent(check, agent, new ServerSettings("s1", "192.0.2.1", 80, 100, false)).RunAsync(default);
    }
}
