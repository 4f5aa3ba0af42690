using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Admin.Rollout;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Admin.Rollout;

public sealed class ServiceStatesTests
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

        var states = ServiceStates.Compute(Site, new([], []), [dead, dead with { State = state, Admin = admin }]);

        Assert.Equal((expected, expected), ($"{states["backend app"]}", $"{states["frontend www"]}"));
    }

    [Theory]
    [InlineData(FaultKind.NoOwner)]
    [InlineData(FaultKind.Unrouted)]
    public void Address_counts_as_served_only_with_an_owner_and_a_route(FaultKind kind)
    {
        Assert.Equal(ServiceState.Served, Compute(new([], []))["address 10.77.0.101"]);
        Assert.Equal(ServiceState.Undecided, Compute(new([new(kind, "h2", "", ["web"])], []))["address 10.77.0.101"]);
    }

    [Theory]
    [InlineData(FaultKind.Requests)]
    [InlineData(FaultKind.Certificate)]
    [InlineData(FaultKind.Listener)]
    public void Frontend_with_a_fault_is_down_although_its_servers_are_up(FaultKind kind)
    {
        var states = Compute(new([], [new(kind, Site.Node.Name, "", []) { Frontends = ["www"] }]));

        Assert.Equal(ServiceState.Down, states["frontend www"]);
        Assert.Equal(ServiceState.Down, states[$"TCP port {Site.Frontends[0].Binds[0]}"]);
    }

    private static Dictionary<string, ServiceState> Compute(StatusMessages.ServiceReport service) =>
        ServiceStates.Compute(Site, service, [new("app", "s1", "", "up", "ready", "L4OK", 1, 0, 0)]);
}
