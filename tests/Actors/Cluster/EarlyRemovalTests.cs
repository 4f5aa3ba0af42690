using HaActors.Actors.Cluster;

namespace HaActors.Actors.Tests.Cluster;

public sealed class EarlyRemovalTests
{
    private readonly EarlyRemoval<int> _removal = new();
    private TimeSpan _now;

    [Theory]
    [InlineData("S")]
    [InlineData("S.")]
    [InlineData("SS..")]
    public void Silent_member_stays_while_nothing_waits_for_its_removal(string peers) => Assert.Empty(Run(peers, seconds: 25));

    [Theory]
    [InlineData("S", true)]
    [InlineData("S.", true)]
    [InlineData("SS", false)]
    [InlineData("SS.", false)]
    [InlineData("U.", false)]
    public void Join_or_stop_makes_only_a_majority_or_a_pair_remove_a_silent_member(string peers, bool removes)
    {
        Assert.Empty(Run(peers, seconds: 2.5, isMemberWaiting: true));
        Assert.Equal(removes ? [0] : [], Run(peers, seconds: 1, isMemberWaiting: true));
    }

    [Theory]
    [InlineData(2.5, true)]
    [InlineData(60, false)]
    public void Closed_connection_counts_only_just_before_the_silence(double seconds, bool removes)
    {
        _removal.OnClosed(0, _now);
        Run("..", seconds);
        Assert.Equal(removes ? [0] : [], Run("S.", seconds: 4));
    }

    [Fact]
    public void Command_that_waits_for_a_plan_removes_the_member_at_once()
    {
        Run("S", seconds: 5);
        _removal.OnPlanAwaited(_now);
        Assert.Equal([0], Run("S", seconds: 0.25));
    }

    [Fact]
    public void Member_that_fails_after_a_completed_command_stays()
    {
        _removal.OnPlanAwaited(_now);
        _removal.OnPlanArrived();
        Assert.Empty(Run("S", seconds: 25));
    }

    [Fact]
    public void Second_failure_removes_the_first_member_so_that_the_rest_is_a_pair()
    {
        Run("S.", seconds: 5);
        Assert.Empty(Run("SS", seconds: 2.5));
        Assert.Equal([0], Run("SS", seconds: 1));
    }

    [Fact]
    public void Observations_of_a_returning_member_are_not_a_second_failure()
    {
        Run("S.", seconds: 20);
        Assert.Empty(Run("SU", seconds: 8));
    }

    /// <param name="peers">S for a silent peer, U for one that only another member misses, and a dot for a healthy one.</param>
    private List<int> Run(string peers, double seconds, bool isMemberWaiting = false)
    {
        var states = peers.Select((state, id) => new EarlyRemoval<int>.Peer(id, state != '.', state == 'S')).ToList();
        List<int> removed = [];
        for (var end = _now + TimeSpan.FromSeconds(seconds); _now < end; _now += TimeSpan.FromSeconds(0.25))
            removed.AddRange(_removal.Select(states, isMemberWaiting, _now));
        return [.. removed.Distinct()];
    }
}
