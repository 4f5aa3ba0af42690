using Akka.Actor;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>Which database servers get clients. Each step has the results of s1 and s2; a donor of Galera blocks writes.</summary>
public sealed class SingleWriterTests : VirtualTimeTest
{
    private IActorRef _backend = ActorRefs.Nobody;

    private string Pool => string.Join(' ', DataPlane.Pools["app"].Servers.Select(server => server.Name));

    [Theory]
    [InlineData("s1", "synced synced")]
    [InlineData("s2", "synced synced", "down synced", "synced synced")]
    [InlineData("s1", "synced synced", "down synced", "synced synced", "synced down")]
    [InlineData("s2", "synced synced", "donor synced", "synced synced")]
    [InlineData("s1", "synced down", "donor down", "rising down", "synced synced")]
    [InlineData("s2", "down donor")]
    [InlineData("s1", "donor donor")]
    [InlineData("s1", "synced replica", "synced synced")]
    [InlineData("", "down down")]
    public void One_writer_stays_until_it_fails_and_a_donor_is_the_last_resort(string pool, params string[] steps)
    {
        StartBackend(hasBackup: true);
        Run(steps);

        Assert.Equal(pool, Pool);
        Assert.Empty(Services.Problems.Current);
    }

    [Theory]
    [InlineData(true, "down synced")]
    [InlineData(true, "donor synced")]
    [InlineData(false, "synced down", "donor down")]
    [InlineData(false, "synced down", "down down")]
    public void Sessions_end_when_another_writer_takes_over(bool areClosed, params string[] steps)
    {
        StartBackend(hasBackup: true);
        Run(["synced synced", .. steps]);

        Assert.Equal(areClosed, DataPlane.KillRequests.Any(kill => kill.Which.Server == "s1"));
    }

    [Fact]
    public void Full_primary_stays_beside_a_second_one()
    {
        StartBackend(hasBackup: false);
        Run("primary down", "full down", "full primary", "full primary");

        Assert.Equal("s1", Pool);
        Assert.DoesNotContain(DataPlane.KillRequests, kill => kill.Which.Server == "s1");
    }

    [Theory]
    [InlineData(false, "s1 s2")]
    [InlineData(true, "s1")]
    public void Equal_writers_all_get_clients_unless_the_role_asks_for_one(bool isSingleWriter, string pool)
    {
        StartBackend(hasBackup: false, isSingleWriter);
        Run("synced synced");

        Assert.Equal(pool, Pool);
    }

    [Fact]
    public void Drained_writer_hands_over_and_does_not_return()
    {
        StartBackend(hasBackup: true);
        Run("synced synced");

        DrainFirst(withNode: false);
        Assert.Equal("s2", Pool);
        _backend.Tell(OverrideTable.Empty);
        Assert.Equal("s2", Pool);
    }

    [Theory]
    [InlineData(true, "s1", "primary replica")]
    [InlineData(true, "s1", "replica primary", "primary replica")]
    [InlineData(true, "s2", "primary replica", "replica primary")]
    [InlineData(true, "s2", "synced synced")]
    [InlineData(true, "s1", "synced synced", "synced down")]
    [InlineData(false, "", "primary replica")]
    public void Server_of_a_drained_node_is_chosen_last(bool withNode, string pool, params string[] steps)
    {
        StartBackend(hasBackup: false);
        DrainFirst(withNode);
        Run(steps);

        Assert.Equal(pool, Pool);
    }

    [Theory]
    [InlineData(true, "maint", false, "primary replica")]
    [InlineData(true, "drain", false, "primary replica")]
    [InlineData(false, "drain", true, "primary replica")]
    [InlineData(false, "maint", false, "synced synced")]
    [InlineData(false, "drain", false, "synced synced")]
    public void Withdrawn_primary_loses_its_sessions_unless_it_is_of_Galera(bool areClosed, string state, bool withNode, string step)
    {
        StartBackend(hasBackup: false);
        Run(step);

        _backend.Tell(OverrideTable.Empty.With([new TrafficOverride("app", "s1", state, -1, 1, "h1") { IsNodeDrain = withNode }]));

        Assert.Equal(areClosed, DataPlane.KillRequests.Any(kill => kill.Which.Server == "s1"));
    }

    [Fact]
    public void Drain_that_waits_gives_the_sessions_of_a_primary_ten_seconds()
    {
        StartBackend(hasBackup: false);
        Run("primary replica");

        _backend.Tell(OverrideTable.Empty.With([new TrafficOverride("app", "s1", "drain", -1, 1, "h1") { HasGrace = true }]));

        Advance(RoleSettings.WriterGrace - Tick);
        Assert.DoesNotContain(DataPlane.KillRequests, kill => kill.Which.Server == "s1");
        Advance(2 * Tick);
        Assert.Contains(DataPlane.KillRequests, kill => kill.Which.Server == "s1");
    }

    [Theory]
    [InlineData(CheckMarks.Primary, "reworded", "s2")]
    [InlineData(CheckMarks.None, "primary", "s1")]
    public void Vote_of_a_peer_is_read_from_its_marks(CheckMarks marks, string detail, string pool)
    {
        StartBackend(hasBackup: true);
        ReceiveFromPeer(Health(1, detail) with { Marks = marks });
        Run("synced synced");

        Assert.Equal(pool, Pool);
    }

    [Fact]
    public void Choice_is_reported_in_marks_and_in_the_detail()
    {
        StartBackend(hasBackup: true);
        Run("primary replica", "down primary");

        var chosen = Received<HealthMessages.BackendChanged>().Last().Servers[1];

        Assert.Equal((CheckMarks.Primary | CheckMarks.Successor, "primary after a failover"), (chosen.Marks, chosen.Last.Detail));
    }

    [Fact]
    public void Other_writer_is_reported_as_a_spare()
    {
        StartBackend(hasBackup: true);
        Run("synced synced");

        Assert.Equal(CheckMarks.Spare, Received<HealthMessages.BackendChanged>().Last().Servers[1].Marks);
    }

    private static ClusterMessages.ServerHealth Health(int index, string detail) =>
        new($"s{index + 1}", "up", "L7OK", detail, 1, 1) { Address = Samples.Backend.Servers[index].Address };

    private void ReceiveFromPeer(params ClusterMessages.ServerHealth[] servers)
    {
        var snapshot = Snapshots.Of(2);
        _backend.Tell(snapshot with { Health = snapshot.Health.With(new ClusterMessages.HealthReport("h2", 1, 1, "app", [.. servers])) });
    }

    private void DrainFirst(bool withNode) => _backend.Tell(OverrideTable.Empty.With(
        [new TrafficOverride("app", "s1", "drain", TrafficOverride.AsConfigured, 1, "h1") { IsNodeDrain = withNode }]));

    private void StartBackend(bool hasBackup, bool isSingleWriter = false)
    {
        var probe = new MysqlProbeSettings("") { Role = new(DatabaseRole.Primary, default) { IsSingleWriter = isSingleWriter } };
        var settings = Samples.Backend with
        {
            Check = Samples.Check with { Probe = probe },
            Servers = [Samples.Backend.Servers[0], Samples.Backend.Servers[1] with { Backup = hasBackup }],
        };
        _backend = Start(BackendActor.Props(settings, Samples.Settings("h1", []).Node, Services.Traffic));
        Advance(BackendRoles.MaxPeerWait + Tick);
    }

    private void Run(params string[] steps)
    {
        foreach (var (index, found) in steps.SelectMany(step => step.Split(' ').Index()))
        {
            var (state, code) = found switch
            {
                "down" or "donor" or "full" => (HealthState.Down, ProbeCode.L7STS),
                "rising" => (HealthState.GoingUp, ProbeCode.L7OK),
                "replica" => (HealthState.Standby, ProbeCode.L7ROLE),
                _ => (HealthState.Up, ProbeCode.L7OK),
            };
            var last = new ProbeResult(code, found, default)
            {
                Primary = found == "primary" ? new PrimaryClaim(1, default) : null,
                IsLastResort = found == "donor",
                Refusal = found == "full" ? new LoginRefusal(RefusalKind.Full, "", HidesRole: true) : null,
            };
            _backend.Tell(new HealthMessages.ServerChecked("app", $"s{index + 1}", state, last, Clock.GetUtcNow()));
            Advance(Tick);
        }
    }
}
