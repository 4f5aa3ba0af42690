using HaActors.Actors.Messages;
using HaActors.Actors.Traffic;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic;

public sealed class PendingListenersTests
{
    private static readonly HealthMessages.BackendChanged Checked = new("app", false, []);
    private static readonly HealthMessages.BackendChanged Started = Checked with { IsDiscoveryPending = true };

    private readonly PendingListeners _pending = new();

    public PendingListenersTests() => _pending.AddBackend("app");

    [Fact]
    public void New_port_waits_for_the_first_report_of_its_backend()
    {
        Assert.True(_pending.TryHold(Samples.Frontend, isPortOpen: false));

        Assert.Empty(_pending.Release(Checked with { Backend = "other" }));
        Assert.Single(_pending.Release(Started));
        Assert.Empty(_pending.ReleaseAll());
        Assert.False(_pending.TryHold(Samples.Frontend, isPortOpen: false));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void New_port_waits_for_a_lookup_only_after_a_reload(bool isReload, int released)
    {
        _pending.AwaitsLookups = isReload;
        Assert.True(_pending.TryHold(Samples.Frontend, isPortOpen: false));

        Assert.Equal(released, _pending.Release(Started with { IsResolving = true }).Count);
        Assert.Equal(1 - released, _pending.Release(Started).Count);
    }

    [Fact]
    public void Open_port_waits_for_the_first_checks()
    {
        Assert.True(_pending.TryHold(Samples.Frontend, isPortOpen: true));

        Assert.Empty(_pending.Release(Started));
        Assert.Single(_pending.Release(Checked));
        Assert.False(_pending.TryHold(Samples.Frontend, isPortOpen: true));
    }

    [Fact]
    public void Frontend_that_is_held_again_by_a_reload_is_released_once()
    {
        Assert.True(_pending.TryHold(Samples.Frontend, isPortOpen: true));
        Assert.True(_pending.TryHold(Samples.Frontend, isPortOpen: true));

        Assert.Single(_pending.ReleaseAll());
        Assert.Empty(_pending.Release(Checked));
    }
}
