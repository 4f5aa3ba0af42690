using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Backends;

namespace HaActors.Proxy.Tests.Backends;

public sealed class RetryPolicyTests
{
    [Theory]
    [InlineData(SessionOutcome.ConnectFailed, 5000, 1000)]
    [InlineData(SessionOutcome.ConnectFailed, 200, 200)]
    [InlineData(SessionOutcome.ConnectTimeout, 5000, 0)]
    public void Same_server_is_retried_after_a_pause_unless_connecting_timed_out(SessionOutcome outcome, long timeout, long pause) =>
        Assert.Equal(pause, RetryPolicy.PauseAfter(outcome, timeout));
}
