using HaActors.Host.Acme;
using HaActors.Net.Certificates;
using HaActors.Tests.Shared;
using static System.TimeSpan;

namespace HaActors.Host.Tests.Acme;

/// <summary>A corrected cause brings the certificate, although no lookup shows the correction.</summary>
public sealed class EarlyRetryTests : SchedulerTest
{
    private const string Name = "a.com";

    public EarlyRetryTests() => Reload(Name);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Start_or_reload_repeats_a_failed_order(bool isStart)
    {
        await FailAsync(FromDays(7.5));
        await PassAsync(FromHours(1));
        new AcmeInstaller(Node, new LiveCertificates()).Update(Settings);
        Assert.Contains("NXDOMAIN. After a correction, run haactors certificate retry", Assert.Single(Node.Problems.Current).Text);

        if (isStart)
            Restart();
        else
            Reload(Name);
        await PassAsync();

        Assert.Single(Issuer.Expiries);
    }

    [Fact]
    public async Task Attempt_for_a_new_vip_waits_for_its_election()
    {
        await FailAsync(FromDays(7.5));
        var next = TestConfig.ReadValid($"{TestConfig.Node}\nha.vips.web {{ id = 51, addresses = [\"10.77.0.100/24\"] }}");
        Settings = Settings with { Vips = next.Services.Vips };

        await PassAsync();
        Assert.Empty(Issuer.Expiries);
        await PassAsync(FromSeconds(15));
        Assert.Single(Issuer.Expiries);
    }

    [Theory]
    [InlineData(66.5)]
    [InlineData(88.5)]
    [InlineData(96.5)]
    public async Task Attempts_are_hourly_in_the_first_week_and_around_the_expiry(double days)
    {
        await PassAsync();
        var first = Issuer.Expiries[Name];
        await FailAsync(FromDays(days));

        await PassAsync(FromHours(1));

        Assert.NotEqual(first, Issuer.Expiries[Name]);
    }

    [Fact]
    public async Task Constant_restarts_stay_within_the_limits_on_failed_validations()
    {
        await PassAsync();
        Clock.Elapsed += FromDays(60);
        Issuer.WithoutDns.Add(Name);
        while (Clock.Elapsed < FromDays(100))
        {
            Restart();
            await PassAsync(FromMinutes(5));
        }

        Assert.InRange(Issuer.Attempts.Count, 500, 1000);
        Assert.Empty(Issuer.ExceededLimits);
    }

    [Fact]
    public async Task Restart_does_not_override_Retry_After()
    {
        Issuer.Refuse = _ => SimulatedCa.Refusal(429, "too many failed authorizations", FromHours(1));
        await PassAsync();

        Restart();
        await PassAsync(FromMinutes(59));

        Assert.Single(Issuer.Attempts);
    }

    private async Task FailAsync(TimeSpan duration)
    {
        Issuer.WithoutDns.Add(Name);
        await RunAsync(duration, FromHours(1));
        Issuer.WithoutDns.Clear();
    }
}
