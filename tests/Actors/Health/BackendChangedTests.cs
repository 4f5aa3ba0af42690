using HaActors.Actors.Messages;
using HaActors.Net.Health;

namespace HaActors.Actors.Tests.Health;

public sealed class BackendChangedTests
{
    [Theory]
    [InlineData(HealthState.Up, ProbeCode.L4OK, 9, true)]
    [InlineData(HealthState.Up, ProbeCode.L7OK, 1, false)]
    [InlineData(HealthState.Down, ProbeCode.L4OK, 1, false)]
    public void Different_check_duration_alone_does_not_count_as_a_backend_change(
        HealthState state, ProbeCode code, int milliseconds, bool isSame) =>
        Assert.Equal(isSame, Of(state, code, milliseconds).IsEquivalentTo(Of(HealthState.Up, ProbeCode.L4OK, 1)));

    private static HealthMessages.BackendChanged Of(HealthState state, ProbeCode code, int milliseconds) =>
        new(
            "app",
            false,
            [new("s1", "10.0.0.1:80", 100, state, new ProbeResult(code, "", TimeSpan.FromMilliseconds(milliseconds)), default)]);
}
