using HaActors.Net.Redundancy;
using static HaActors.Net.Redundancy.PeerEventKind;

namespace HaActors.Net.Tests.Redundancy;

/// <summary>The timeouts that <see cref="PeerFailureDetector"/> sets, and the estimates that they depend on.</summary>
public sealed class PeerTimeoutTests
{
    private const long Second = 1_000_000;
    private const long Day = 24 * 3600 * Second;
    private const long Start = 2 * Day;

    private static readonly PeerState Unproven = PeerFailureDetector.InitialState(Start, 1);
    private static readonly PeerState Alive = Step(Unproven, ProbeReply, 100);

    [Theory]
    [InlineData(0.0, 36_000)]
    [InlineData(0.05, 84_000)]
    [InlineData(0.2, 180_000)]
    [InlineData(0.9, 492_000)]
    public void Heartbeat_timeout_grows_with_packet_loss_up_to_20_heartbeat_intervals(double loss, long timeout) =>
        Assert.Equal(timeout, PeerFailureDetector.SuspectTimeout(Alive with { Loss = loss }));

    [Fact]
    public void Heartbeat_timeout_starts_when_the_peer_first_replies_to_a_probe() =>
        Assert.Equal((Start + 36_000, false), (Alive.Due, Alive.IsStalled));

    [Theory]
    [InlineData(10 * Second, Start + (11 * Second))]
    [InlineData((10 * Second) + 1, long.MaxValue)]
    public void Peer_that_never_replied_to_a_probe_is_probed_every_second_until_its_heartbeats_stop_for_10_seconds(
        long silence, long due) =>
        Assert.Equal(due, Step(Unproven, Due, silence).Due);

    [Fact]
    public void Heartbeat_resumes_probing_of_a_peer_that_never_replied() =>
        Assert.Equal(Start + (21 * Second), Step(Step(Unproven, Due, 11 * Second), Heartbeat, 20 * Second, 2).Due);

    [Fact]
    public void Stall_is_reported_once_and_ends_with_the_next_heartbeat()
    {
        var stalled = Step(Step(Alive, Due, 36_000), ProbeReply, 36_100);

        stalled = PeerFailureDetector.Step(Step(stalled, Due, 56_100), new PeerEvent(ProbeReply, Start + 56_200), out var effect);
        Assert.Equal(PeerEffect.None, effect);

        var resumed = PeerFailureDetector.Step(stalled, new PeerEvent(Heartbeat, Start + 60_000, 2), out effect);
        Assert.Equal((PeerEffect.MarkAlive, false), (effect, resumed.IsStalled));
    }

    [Fact]
    public void Closed_connections_do_not_change_the_timeout_of_a_running_probe()
    {
        var probing = Step(Alive, Due, 36_000);

        Assert.Equal(probing.Due, Step(probing, Closed, 36_100).Due);
    }

    [Theory]
    [InlineData(20, true)]
    [InlineData(21, false)]
    public void Gap_of_up_to_20_heartbeats_counts_as_packet_loss(int lost, bool isLoss) =>
        Assert.Equal(isLoss, Step(Alive, Heartbeat, Second, 2 + lost).Loss > 0);

    private static PeerState Step(PeerState state, PeerEventKind kind, long elapsed, int sequence = 0) =>
        PeerFailureDetector.Step(state, new PeerEvent(kind, Start + elapsed, (uint)sequence), out _);
}
