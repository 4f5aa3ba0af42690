using HaActors.Actors.Model;
using static System.TimeSpan;

namespace HaActors.Host.Tests.Acme;

public sealed class YearOfSitesTests(ITestOutputHelper output) : SchedulerTest
{
    /// <summary>The CA is down for three days when most renewals are due, and another node takes over each day.</summary>
    [Fact]
    [Trait("Tier", "Full")]
    public async Task Two_thousand_sites_stay_within_the_limits_for_a_year_and_no_working_one_expires()
    {
        var parked = Domains(100, "parked");
        var temporary = Domains(50, "temporary");
        string[] working = [.. Domains(1780), .. Enumerable.Range(0, 120).Select(i => $"team{i}.example.com")];
        Issuer.WithoutDns.UnionWith(parked);
        Reload([.. parked, .. temporary, .. working]);
        await RunAsync(FromHours(1), FromMinutes(1));
        await RunAsync(FromHours(23), FromMinutes(20));
        Assert.Empty(Domains(1780).Except(Issuer.Expiries.Keys));

        Reload([.. parked, .. working]);
        var shortest = MaxValue;
        for (var day = 1; day < 365; day++)
        {
            Issuer.Refuse = _ => day is >= 59 and < 62 ? SimulatedCa.Refusal(500, "down", null) : null;
            FailOver();
            await RunAsync(FromDays(1), FromHours(4));
            Node.Table.RemoveUnused();
            // The 120th name of one domain has to wait for ten days.
            if (day > 10)
                shortest = working.Select(name => Issuer.Expiries[name] - Clock.GetUtcNow()).Append(shortest).Min();
        }

        var attempts = Issuer.Attempts.CountBy(name => name).ToDictionary();
        output.WriteLine($"{Issuer.Attempts.Count} attempts, {attempts[parked[0]]} for a parked name; least validity left: {shortest}");
        Assert.Empty(Issuer.ExceededLimits);
        Assert.InRange(shortest.TotalDays, 25, 31);
        Assert.All(parked, name => Assert.InRange(attempts[name], 380, 440));
        Assert.All(temporary, name => Assert.Equal(1, attempts[name]));
        Assert.Equal(working.Length, Node.Table.Entries.OfType<AcmeCertificate>().Count());
    }
}
