using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests;

/// <summary>
/// The limits on how long something may take. Only <c>./ha test release</c> enforces them, because a busy machine can exceed any limit. A
/// test that has one needs the tier <c>Timed</c>, which runs there and in the full tier.
/// </summary>
internal static class TimeLimits
{
    private static bool AreEnforced => Environment.GetEnvironmentVariable("HA_TIME_LIMITS") == "on";

    public static ScenarioReporter CreateReporter() => new() { IsStrict = AreEnforced };

    public static void Check(TimeSpan took, double maxMilliseconds) => Assert.True(
        !AreEnforced || took.TotalMilliseconds <= maxMilliseconds,
        $"took {took.TotalMilliseconds:0} ms; the limit is {maxMilliseconds:0} ms");

    /// <summary>Also asserts that the probe has seen the outage.</summary>
    public static void CheckOutage(TimeSpan outage, double maxMilliseconds)
    {
        Assert.True(outage >= TimeSpan.FromMilliseconds(1), "the probe saw no outage");
        Check(outage, maxMilliseconds);
    }
}
