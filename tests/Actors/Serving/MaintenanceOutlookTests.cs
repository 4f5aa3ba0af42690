using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Tests.Serving;

/// <summary>The state of the site a.test after a planned command, as h1 predicts it. h2 owns the VIP.</summary>
public sealed class MaintenanceOutlookTests
{
    private static readonly ClusterSnapshot Healthy = Snapshots.Of(2).Owning("h2", "v1").Failing("h1", "").Failing("h2", "");

    private static readonly StatusMessages.Maintenance DrainOfFirst = new([new ServerName("a", "s1")], []);

    [Theory]
    [InlineData("up", false)]
    [InlineData("spare", false)]
    [InlineData("donor", false)]
    [InlineData("replica", true)]
    [InlineData("down", true)]
    [InlineData("drained", true)]
    public void Drain_of_a_server_takes_the_site_down_unless_another_can_take_its_clients(string second, bool isDown) =>
        Assert.Equal(isDown, Predict(Healthy, DrainOfFirst, second) == EntryState.Down);

    [Fact]
    public void Backend_with_a_server_that_is_held_back_does_not_become_empty() =>
        Assert.False(Survey(Healthy, DrainOfFirst, "held").Backends.Single(backend => backend.Name == "a").IsEmpty);

    [Fact]
    public void Remaining_server_counts_only_if_the_owner_reaches_it()
    {
        var report = new ClusterMessages.HealthReport("h2", 1, 1, "a", [new("s2", "down", "L4TOUT", "", 1, 0)]);

        Assert.Equal(EntryState.Down, Predict(Healthy with { Health = Healthy.Health.With(report) }, DrainOfFirst, "up"));
    }

    [Theory]
    [InlineData("", "h1", EntryState.Up)]
    [InlineData("a", "h1", EntryState.Down)]
    [InlineData("", "", EntryState.Down)]
    public void Moved_vip_is_served_as_its_new_owner_can(string failing, string owner, EntryState state)
    {
        var move = new StatusMessages.Maintenance([], ImmutableDictionary<string, string>.Empty.Add("v1", owner));

        Assert.Equal(state, Predict(Healthy.Failing("h1", failing), move, "up"));
    }

    private static EntryState Predict(ClusterSnapshot snapshot, StatusMessages.Maintenance planned, string second) =>
        Survey(snapshot, planned, second).Sites[0].State;

    private static StatusMessages.ServiceReport Survey(ClusterSnapshot snapshot, StatusMessages.Maintenance planned, string second)
    {
        var first = new HealthMessages.BackendServer("s1", "10.0.0.21:80", 100, HealthState.Up, default, default);
        var other = first with
        {
            Server = "s2",
            Address = "10.0.0.22:80",
            State = second switch
            {
                "spare" or "replica" or "held" => HealthState.Standby,
                "down" or "donor" => HealthState.Down,
                _ => HealthState.Up,
            },
            Last = new ProbeResult
            {
                Standing = second == "spare" ? PrimaryStanding.Spare : PrimaryStanding.None,
                IsLastResort = second == "donor",
                IsHeldBack = second == "held",
            },
            Admin = second == "drained" ? AdminState.Drain : AdminState.Ready,
        };
        var own = new Dictionary<string, HealthMessages.BackendChanged> { ["a"] = new("a", false, [first, other]) };
        return new MaintenanceOutlook(SampleSites.Settings, snapshot, own, planned).CreateSurvey(snapshot.Owners()).Build();
    }
}
