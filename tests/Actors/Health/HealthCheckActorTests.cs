using Akka.Actor;
using HaActors.Actors.Health;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic.Stats;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Health;

public sealed class HealthCheckActorTests : ActorTest
{
    [Fact]
    public void First_probe_sets_the_initial_state()
    {
        Probes.Set("s1", ProbeCode.L4CON);

        StartFirstCheck(Samples.Backend);

        Assert.Equal(HealthState.Down, Expect<HealthMessages.ServerChecked>().State);
    }

    [Fact]
    public void Server_state_follows_the_rise_and_fall_counts()
    {
        StartFirstCheck(Samples.Backend);
        var up = Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Up);

        Probes.Set("s1", ProbeCode.L7STS);
        Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.GoingDown);
        var down = Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Down);
        Probes.Set("s1", ProbeCode.L7OK);
        Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.GoingUp);
        Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Up);

        Assert.Equal(ProbeCode.L7STS, down.Last.Code);
        Assert.True(down.Since >= up.Since);
    }

    [Fact]
    public void Health_supervisor_starts_a_check_for_every_server()
    {
        Start(HealthSupervisor.Props(Samples.Settings("h1", []), Services.Health, Timings));

        Expect<HealthMessages.ServerChecked>(result => result.Server == "s1");
        Expect<HealthMessages.ServerChecked>(result => result.Server == "s2");
    }

    [Fact]
    public void Node_not_assigned_to_probe_a_server_uses_peer_results_after_its_first_successful_probe()
    {
        var check = StartFirstCheck(Samples.Backend);
        Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Up);

        check.Tell(Duty(false, new PeerCheckResult(HealthState.Up, "h2", "L4OK")));
        var relied = Expect<HealthMessages.ServerChecked>(result => result.Last.Code == ProbeCode.Unknown);
        Assert.Equal((HealthState.Up, "h2: L4OK"), (relied.State, relied.Last.Detail));
        // This node's own probe result is no longer used.
        Probes.Set("s1", ProbeCode.L4CON);
        check.Tell(Duty(false, new PeerCheckResult(HealthState.Down, "h2", "L4TOUT")));
        Assert.Equal("h2: L4TOUT", Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Down).Last.Detail);
    }

    [Fact]
    public void Locally_unreachable_server_stays_down_despite_peer_results()
    {
        Probes.Set("s1", ProbeCode.L4CON);
        var check = StartFirstCheck(Samples.Backend);
        Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Down);
        check.Tell(Duty(false, new PeerCheckResult(HealthState.Up, "h2", "L4OK")));
        Assert.Equal(HealthState.Down, Expect<HealthMessages.ServerChecked>().State);

        // After the first successful probe, the results of the peers apply.
        Probes.Set("s1", ProbeCode.L4OK);
        Assert.Equal("h2: L4OK", Expect<HealthMessages.ServerChecked>(result => result.Last.Code == ProbeCode.Unknown).Last.Detail);

        // Local traffic to the server fails, so the node resumes probing.
        Probes.Set("s1", ProbeCode.L4CON);
        check.Tell(new HealthMessages.TrafficErrors("app", "s1", 10));
        Assert.Equal(ProbeCode.L4CON, Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Down).Last.Code);
    }

    [Fact]
    public void Unassigned_node_probes_a_server_when_no_assigned_peer_reports_its_health()
    {
        var check = StartFirstCheck(Samples.Backend);
        Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Up);
        check.Tell(Duty(false, new PeerCheckResult(HealthState.Up, "h2", "L4OK")));
        Expect<HealthMessages.ServerChecked>(result => result.Last.Code == ProbeCode.Unknown);

        Probes.Set("s1", ProbeCode.L4CON);
        check.Tell(Duty(false, null));

        Assert.Equal(ProbeCode.L4CON, Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Down).Last.Code);
    }

    [Fact]
    public void Resumed_probing_continues_from_the_last_peer_result()
    {
        var check = StartFirstCheck(Samples.Backend);
        Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Up);
        check.Tell(Duty(false, new PeerCheckResult(HealthState.Up, "h2", "L4OK")));
        Expect<HealthMessages.ServerChecked>(result => result.Last.Code == ProbeCode.Unknown);
        Probes.Set("s1", ProbeCode.L4CON);
        check.Tell(Duty(false, new PeerCheckResult(HealthState.Down, "h2", "L4CON")));
        Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Down);

        check.Tell(Duty(true, null));

        var own = Expect<HealthMessages.ServerChecked>();
        Assert.Equal((HealthState.Down, ProbeCode.L4CON), (own.State, own.Last.Code));
    }

    [Fact]
    public void Server_without_a_local_result_uses_peer_results()
    {
        var slow = Samples.Backend with { Check = Samples.Check with { StartDelay = TimeSpan.FromHours(1) } };
        var health = Start(HealthSupervisor.Props(Samples.Settings("h1", []) with { Backends = [slow] }, Services.Health, Timings));

        health.Tell(SharedProbingTests.SnapshotWith("h2:down h3:down", "L4CON"));
        Assert.Equal("h2: L4CON", Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Down).Last.Detail);
        health.Tell(SharedProbingTests.SnapshotWith("h2:down h3:up", "L4OK"));

        Assert.Equal("h3: L4OK", Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Up).Last.Detail);
    }

    [Fact]
    public void Consecutive_traffic_errors_count_as_a_failed_health_check()
    {
        var rare = Samples.Backend with { Check = Samples.Check with { Inter = TimeSpan.FromHours(1), FastInter = TimeSpan.FromHours(1) } };
        var check = StartFirstCheck(rare);
        Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.Up);

        check.Tell(new HealthMessages.TrafficErrors("app", "s1", 10));

        Assert.Equal(
            "10 consecutive traffic errors",
            Expect<HealthMessages.ServerChecked>(result => result.State == HealthState.GoingDown).Last.Detail);
    }

    [Theory]
    [InlineData(ObserveLayer.Layer4, 3, 0, true)]
    [InlineData(ObserveLayer.Layer4, 0, 3, false)]
    [InlineData(ObserveLayer.Layer7, 0, 3, true)]
    [InlineData(ObserveLayer.Layer7, 3, 2, false)]
    [InlineData(ObserveLayer.None, 3, 3, false)]
    public void Observed_traffic_errors_are_reported_when_they_reach_the_error_limit(
        ObserveLayer layer, int errors, int badResponses, bool isReported)
    {
        var observed = Samples.Backend with { Check = Samples.Check with { Observe = layer, ErrorLimit = 3 } };
        var handler = Start(ConnectionHandlerActor.Props(observed, DataPlane, Services.Time));
        var read = new ServerCounters("app", "s1", 0, 0, 0, 0, 0) { ErrorsInARow = errors, BadAnswersInARow = badResponses };

        handler.Tell(new TrafficMessages.CountersRead([read], 0));
        handler.Tell(new TrafficMessages.CountersRead([read], 0));

        Expect<TrafficMessages.BackendTraffic>();
        if (isReported)
            Assert.Equal(3, Expect<HealthMessages.TrafficErrors>().Count);

        // Reported once at the limit, and not again until as many further errors occur.
        Assert.IsType<TrafficMessages.BackendTraffic>(Expect<object>());
    }

    [Fact]
    public void Server_that_tracks_another_server_copies_its_health_state_and_is_not_probed()
    {
        var tracker = new ServerSettings("t1", "127.0.0.1", 9000, 100, false)
        {
            Health = ServerHealthSettings.None with { Track = [new ServerName("app", "s2")] },
        };
        var other = Samples.Backend with { Name = "other", Check = null, Servers = [tracker] };
        Probes.Set("s2", ProbeCode.L7STS);

        Start(HealthSupervisor.Props(Samples.Settings("h1", []) with { Backends = [Samples.Backend, other] }, Services.Health, Timings));

        var result = Expect<HealthMessages.ServerChecked>(result => result.Backend == "other");
        Assert.Equal(("t1", HealthState.Down, ProbeCode.L7STS), (result.Server, result.State, result.Last.Code));
    }

    [Fact]
    public void Agent_is_polled_and_its_reply_is_reported()
    {
        var agent = new AgentSettings(null, 9999, TimeSpan.FromMilliseconds(50), "");
        var server = Samples.Backend.Servers[0] with { Health = ServerHealthSettings.None with { Agent = agent } };
        Probes.Agents["s1"] = "up 50%";
        Start(
            HealthSupervisor.Props(
                Samples.Settings("h1", []) with { Backends = [Samples.Backend with { Servers = [server] }] }, Services.Health, Timings));
        Assert.Equal(50, Expect<HealthMessages.AgentStateChanged>().State.Weight);

        Probes.Agents["s1"] = "stopped#upgrade";

        Assert.Equal("stopped: upgrade", Expect<HealthMessages.AgentStateChanged>(said => said.State.IsDown).State.Reason);
    }

    private static HealthCheckActor.AssignmentChanged Duty(bool isOnDuty, PeerCheckResult? relied) =>
        new("s1", new ProbeAssignment(isOnDuty, relied));

    private IActorRef StartFirstCheck(BackendSettings backend) =>
        Start(HealthCheckActor.Props(backend, [new(backend.Servers[0], default)], Services.Health));
}
