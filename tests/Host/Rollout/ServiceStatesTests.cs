using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Host.Rollout;
using HaActors.Host.Tests.Commands;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Rollout;

public sealed class ServiceStatesTests
{
    private static readonly NodeConfiguration Site = TestConfig.ReadValid(
        TestConfig.Node + RolloutCluster.Shared(1) + "ha.vips.web { id = 1, addresses = [\"10.77.0.101/24\"] }").Services;

    [Theory]
    [InlineData(HealthState.Up, AdminState.Ready, "Served")]
    [InlineData(HealthState.GoingDown, AdminState.Ready, "Undecided")]
    [InlineData(HealthState.Starting, AdminState.Ready, "Undecided")]
    [InlineData(HealthState.Down, AdminState.Ready, "Down")]
    [InlineData(HealthState.Up, AdminState.Maint, "Down")]
    public void Backend_and_frontend_take_the_state_of_their_healthiest_server(HealthState state, AdminState admin, string expected)
    {
        var states = ServiceStates.Compute(Site, Views.App(Views.Server("s1", "", HealthState.Down), Views.Server("s2", "", state, admin)));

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

    [Theory]
    [InlineData(FaultKind.Folder)]
    [InlineData(FaultKind.Requests)]
    public void Site_that_serves_a_folder_is_watched(FaultKind kind)
    {
        var settings = TestConfig.ReadValid(TestConfig.Node + "ha.sites.\"docs.test\" { https = off, root = \"/\" }").Services;
        var fault = new ServiceFault(kind, settings.Node.Name, "", []) { Backend = "site-docs_test", Frontends = ["sites-http"] };

        Assert.Equal(ServiceState.Served, ServiceStates.Compute(settings, new([], []))["site docs.test"]);
        Assert.Equal(ServiceState.Down, ServiceStates.Compute(settings, new([], [fault]))["site docs.test"]);
    }

    private static Dictionary<string, ServiceState> Compute(StatusMessages.ServiceReport service) =>
        ServiceStates.Compute(Site, service with { Backends = Views.App(Views.Server("s1", "")).Backends });
}
