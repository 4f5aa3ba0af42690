using HaActors.Actors.Messages;
using HaActors.Host.Admin.Rollout;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Rollout;

public sealed class RolloutNodeTests
{
    private static readonly ServiceSettings Site = TestConfig.ReadValid(
        TestConfig.Node + RolloutCluster.Shared(1) + "ha.vips.web { id = 1, addresses = [\"10.77.0.101/24\"] }").Services;

    [Theory]
    [InlineData("up", "ready", "Served")]
    [InlineData("going-down", "ready", "Undecided")]
    [InlineData("starting", "ready", "Undecided")]
    [InlineData("down", "ready", "Down")]
    [InlineData("up", "maint", "Down")]
    public void Backend_and_frontend_take_the_state_of_their_healthiest_server(string state, string admin, string expected)
    {
        var dead = new AdminMessages.ServerRow("app", "s1", "", "down", "ready", "L4CON", 1, 0, 0);

        var states = RolloutNode.StatesOf(Site, [], [dead, dead with { State = state, Admin = admin }]);

        Assert.Equal((expected, expected), ($"{states["backend app"]}", $"{states["frontend www"]}"));
    }

    [Theory]
    [InlineData("h2", "Served")]
    [InlineData("", "Undecided")]
    public void Vip_counts_as_served_only_while_a_node_owns_it(string owner, string expected) =>
        Assert.Equal(expected, $"{RolloutNode.StatesOf(Site, [new("web", "", owner, "", 0, "", "", "")], [])["address 10.77.0.101"]}");
}
