using HaActors.Actors.Traffic;

namespace HaActors.Actors.Tests.Traffic;

public sealed class FaultLogThrottleTests
{
    [Fact]
    public void Fault_is_logged_on_first_occurrence_and_again_when_its_cause_changes_or_a_minute_has_passed()
    {
        var faults = new FaultLogThrottle(TimeProvider.System);
        bool Reports(int seconds, long errors, string fault) =>
            faults.TryReport("s1", errors, fault, seconds * TimeProvider.System.TimestampFrequency);

        Assert.False(Reports(1, 0, ""));
        Assert.True(Reports(2, 3, "certificate has expired"));
        Assert.False(Reports(3, 3, "certificate has expired"));
        Assert.False(Reports(4, 90, "certificate has expired"));
        Assert.True(Reports(5, 91, "hostname mismatch"));
        Assert.False(Reports(64, 92, "hostname mismatch"));
        Assert.True(Reports(66, 93, "hostname mismatch"));
        Assert.False(Reports(900, 93, "hostname mismatch"));
    }
}
