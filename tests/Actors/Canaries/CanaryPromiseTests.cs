using System.Globalization;
using HaActors.Actors.Canaries;

namespace HaActors.Actors.Tests.Canaries;

/// <summary>
/// Each promise must hold in 99% of the generated sites. <c>HA_CANARY_SEEDS</c> sets their number, and <c>HA_TEST_SEED</c> the first.
/// </summary>
[Trait("Tier", "Full")]
public sealed class CanaryPromiseTests(ITestOutputHelper output)
{
    [Fact]
    public void Equal_canary_does_not_fail_beside_scanners_a_broken_URL_and_a_cold_start() =>
        Check(seed => new CanarySite(seed, hasNoise: true), (_, verdict) => verdict != CanaryVerdict.Failed);

    [Fact]
    public void Equal_canary_passes_unless_the_site_is_quiet() => Check(
        seed => new CanarySite(seed, hasNoise: false),
        (site, verdict) => verdict == CanaryVerdict.Passed || (verdict == CanaryVerdict.TooLittleTraffic && site.IsQuiet));

    [Fact]
    public void Canary_that_fails_a_fifth_is_drained_within_200_requests() => Check(
        seed => new CanarySite(seed, hasNoise: false) { ReadFailures = 0.2, WriteFailures = 0.2 },
        (site, verdict) => verdict == CanaryVerdict.Failed && site.CanaryRequests <= 200);

    [Fact]
    public void Canary_that_fails_all_writes_is_drained_within_20_writes() => Check(
        seed => new CanarySite(seed, hasNoise: false) { WriteFailures = 1 },
        (site, verdict) => site.CanaryWrites <= 20
            && (verdict == CanaryVerdict.Failed || (verdict == CanaryVerdict.TooLittleTraffic && site.IsQuiet)));

    [Fact]
    public void Canary_that_is_three_times_as_slow_fails() =>
        Check(seed => new CanarySite(seed, hasNoise: false) { Slowdown = 3 }, (_, verdict) => verdict == CanaryVerdict.Failed);

    private static int Read(string variable, int fallback) =>
        Environment.GetEnvironmentVariable(variable) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : fallback;

    private void Check(Func<int, CanarySite> create, Func<CanarySite, CanaryVerdict, bool> holds)
    {
        var count = Read("HA_CANARY_SEEDS", 30);
        List<string> broken =
        [
            .. from seed in Enumerable.Range(Read("HA_TEST_SEED", 1), count)
               let site = create(seed)
               let verdict = site.Run()
               where !holds(site, verdict)
               select $"seed {seed}: {verdict} after {site.CanaryRequests} requests with {site.CanaryWrites} writes; {site}",
        ];
        var summary = string.Join('\n', broken.Prepend($"holds for {count - broken.Count} of {count} seeds"));
        output.WriteLine(summary);
        Assert.True(broken.Count <= count / 100, summary);
    }
}
