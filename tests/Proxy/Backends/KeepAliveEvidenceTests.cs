using HaActors.Proxy.Backends;

namespace HaActors.Proxy.Tests.Backends;

public sealed class KeepAliveEvidenceTests
{
    private const long PoolTimeout = 5000;

    private readonly KeepAliveEvidence _evidence = new();

    [Theory]
    [InlineData(10, 2000, false)]
    [InlineData(10, 20_000, true)]
    [InlineData(1000, 2000, true)]
    public void Early_close_outweighs_an_open_connection_for_a_while(long closedAfter, long now, bool keepsOpen)
    {
        _evidence.OnReused();
        _evidence.OnClosed(closedAfter, now: 0);

        _evidence.OnStillOpen(idle: 1000, PoolTimeout, now);

        Assert.Equal(keepsOpen, _evidence.KeepsOpen);
    }

    [Fact]
    public void Idle_time_that_has_lost_a_request_is_not_trusted_again_but_a_response_is()
    {
        _evidence.OnStillOpen(idle: 1000, PoolTimeout, now: 0);
        _evidence.OnLost(now: 0);

        _evidence.OnStillOpen(idle: 1000, PoolTimeout, now: 60_000);
        Assert.False(_evidence.KeepsOpen);

        _evidence.OnReused();
        Assert.True(_evidence.KeepsOpen);
    }
}
