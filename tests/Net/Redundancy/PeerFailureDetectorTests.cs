using HaActors.Net.Redundancy;
using static HaActors.Net.Redundancy.PeerEffect;
using static HaActors.Net.Redundancy.PeerEventKind;
using static HaActors.Net.Redundancy.PeerPhase;

namespace HaActors.Net.Tests.Redundancy;

public sealed class PeerFailureDetectorTests
{
    private const long Second = 1_000_000;
    private const long Now = 100 * Second;

    /// <summary>Every phase with every event.</summary>
    [Theory]
    [InlineData(Unproven, Heartbeat, Unproven, None)]
    [InlineData(Unproven, ProbeReply, Alive, None)]
    [InlineData(Unproven, Due, Unproven, Probe)]
    [InlineData(Alive, Heartbeat, Alive, None)]
    [InlineData(Alive, ProbeReply, Alive, None)]
    [InlineData(Alive, Due, Probing, Probe)]
    [InlineData(Probing, Heartbeat, Alive, None)]
    [InlineData(Probing, ProbeReply, Stalled, MarkStalled)]
    [InlineData(Probing, Due, Probing, Probe)]
    [InlineData(Stalled, Heartbeat, Alive, MarkAlive)]
    [InlineData(Stalled, ProbeReply, Stalled, None)]
    [InlineData(Stalled, Due, Probing, Probe)]
    [InlineData(Gone, Heartbeat, Alive, MarkAlive)]
    [InlineData(Gone, ProbeReply, Gone, None)]
    [InlineData(Gone, Due, Gone, None)]
    [InlineData(Dead, Heartbeat, Alive, MarkAlive)]
    [InlineData(Dead, ProbeReply, Stalled, MarkStalled)]
    [InlineData(Dead, Due, Dead, Probe)]
    [InlineData(Unproven, Closed, Unproven, None)]
    [InlineData(Alive, Closed, Alive, None)]
    [InlineData(Probing, Closed, Probing, None)]
    [InlineData(Stalled, Closed, Stalled, End)]
    [InlineData(Gone, Closed, Gone, End)]
    [InlineData(Dead, Closed, Dead, None)]
    public void Each_peer_state_and_event_produces_the_expected_next_state_and_effect(
        PeerPhase phase, PeerEventKind kind, PeerPhase next, PeerEffect effect)
    {
        var state = PeerFailureDetector.Step(In(phase), new PeerEvent(kind, Now, 2), out var done);
        Assert.Equal((next, effect), (state.Phase, done));
    }

    [Fact]
    public void Silent_host_is_declared_dead_after_42_ms()
    {
        var (state, at, probes) = (In(Alive), 0L, 0);
        for (var effect = None; effect != DeclareDead; probes += effect == Probe ? 1 : 0)
            state = PeerFailureDetector.Step(state, new PeerEvent(Due, at = state.Due), out effect);
        Assert.Equal((42_000, PeerFailureDetector.MaxProbes), (at - state.LastHeartbeatAt, probes));
    }

    /// <summary>
    /// Heartbeats are read late, so one sent before the connections closed does not prove that the process is still alive.
    /// </summary>
    [Fact]
    public void Heartbeat_timeout_drops_to_29_ms_after_the_connections_to_the_peer_close()
    {
        var state = PeerFailureDetector.Step(In(Alive), new PeerEvent(Closed, Now + 5000), out _);
        Assert.Equal(28_800, state.Due - state.LastHeartbeatAt);
        state = PeerFailureDetector.Step(state, new PeerEvent(Heartbeat, Now, 2), out _);
        Assert.Equal(28_800, state.Due - state.LastHeartbeatAt);
        state = PeerFailureDetector.Step(state, new PeerEvent(Heartbeat, Now + PeerFailureDetector.HeartbeatInterval, 3), out _);
        Assert.Equal(36_000, state.Due - state.LastHeartbeatAt);
    }

    [Fact]
    public void Peer_process_is_declared_exited_if_its_connections_close_and_its_heartbeats_stop()
    {
        var state = PeerFailureDetector.Step(In(Alive), new PeerEvent(Closed, Now), out _);
        state = PeerFailureDetector.Step(state, new PeerEvent(Due, state.Due), out _);
        state = PeerFailureDetector.Step(state, new PeerEvent(ProbeReply, Now + 30_000), out var effect);
        Assert.Equal((Stalled, End), (state.Phase, effect));

        // Its other connections close one after another.
        PeerFailureDetector.Step(state, new PeerEvent(Closed, Now + 31_000), out effect);
        Assert.Equal(None, effect);
    }

    [Fact]
    public void Host_that_never_replied_to_a_probe_is_never_declared_dead()
    {
        var state = PeerFailureDetector.InitialState(Now, 1);
        for (var i = 0; i < 1000 && state.Due != long.MaxValue; i++)
        {
            state = PeerFailureDetector.Step(state, new PeerEvent(Due, state.Due), out var effect);
            Assert.NotEqual(DeclareDead, effect);
        }
    }

    [Fact]
    public void Host_with_a_stalled_process_can_still_be_declared_dead()
    {
        var state = PeerFailureDetector.Step(In(Probing), new PeerEvent(ProbeReply, Now), out _);
        var effect = None;
        for (var i = 0; i < 10 && effect != DeclareDead; i++)
            state = PeerFailureDetector.Step(state, new PeerEvent(Due, state.Due), out effect);
        Assert.Equal(Dead, state.Phase);
    }

    [Fact]
    public void Probing_of_a_peer_that_sends_no_heartbeats_eventually_stops()
    {
        var state = In(Stalled);
        for (var i = 0; i < 10_000 && state.Due != long.MaxValue; i++)
            state = PeerFailureDetector.Step(state, new PeerEvent(state.Phase == Probing ? ProbeReply : Due, state.Due), out _);
        Assert.Equal(Gone, state.Phase);
    }

    [Fact]
    public void Link_outage_does_not_raise_the_timeout() =>
        Assert.Equal(36_000, PeerFailureDetector.SuspectTimeout(AfterSilence(In(Alive), 5 * Second, sequence: 501)));

    [Fact]
    public void Dead_host_is_probed_twice_a_second_until_it_returns()
    {
        var state = In(Alive);
        while (state.Phase != Dead)
            state = PeerFailureDetector.Step(state, new PeerEvent(Due, state.Due), out _);
        var firstProbeAt = state.Due;
        Assert.InRange(firstProbeAt - state.LastHeartbeatAt, Second, 2 * Second);

        state = PeerFailureDetector.Step(state, new PeerEvent(Due, firstProbeAt), out _);
        Assert.Equal(firstProbeAt + (Second / 2), state.Due);

        state = PeerFailureDetector.Step(state, new PeerEvent(ProbeReply, firstProbeAt + 100), out _);
        Assert.Equal((Stalled, 36_000), (state.Phase, PeerFailureDetector.SuspectTimeout(state)));
    }

    [Theory]
    [InlineData(0, 36_000)]
    [InlineData(10, 108_000)]
    [InlineData(30, 252_000)]
    public void Heartbeat_loss_raises_the_timeout(int percent, long timeout)
    {
        var (state, random) = (In(Alive), new Random(1));
        for (uint sequence = 2; sequence < 3000; sequence++)
        {
            if (random.Next(100) >= percent)
            {
                state = PeerFailureDetector.Step(
                    state, new PeerEvent(Heartbeat, Now + sequence * PeerFailureDetector.HeartbeatInterval, sequence), out _);
            }
        }

        Assert.InRange(PeerFailureDetector.SuspectTimeout(state), timeout * 2 / 3, timeout * 4 / 3);
    }

    [Fact]
    public void Reordered_heartbeat_is_ignored()
    {
        var state = AfterHeartbeats(In(Alive), Now, 5);
        Assert.Equal(state, PeerFailureDetector.Step(state, new PeerEvent(Heartbeat, Now + 1, 3), out _));
    }

    private static PeerState In(PeerPhase phase) => new(
        phase,
        Now - 10_000,
        phase is Dead or Gone ? long.MaxValue : Now + 26_000,
        1,
        phase == Probing ? 1 : 0,
        phase is Stalled or Gone,
        0);

    private static PeerState AfterHeartbeats(PeerState state, long from, int count)
    {
        for (var i = 0; i < count; i++)
        {
            state = PeerFailureDetector.Step(
                state, new PeerEvent(Heartbeat, from + i * PeerFailureDetector.HeartbeatInterval, state.Sequence + 1), out _);
        }

        return state;
    }

    /// <summary>Simulates a period without heartbeats or probe replies, followed by a heartbeat with this sequence number.</summary>
    private static PeerState AfterSilence(PeerState state, long length, uint sequence)
    {
        var back = state.LastHeartbeatAt + length;
        while (state.Due < back)
            state = PeerFailureDetector.Step(state, new PeerEvent(Due, state.Due), out _);
        return PeerFailureDetector.Step(state, new PeerEvent(Heartbeat, back, sequence), out _);
    }
}
