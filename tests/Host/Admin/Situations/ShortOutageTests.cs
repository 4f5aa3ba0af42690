using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>Generated situations whose critical alert depends on a few seconds. Times are seconds.</summary>
public sealed class ShortOutageTests
{
    [Theory]
    [InlineData(10, "s11.test", 279, "two outages of 25 s, on a server with export sites")]
    [InlineData(56, "s18.test", 144, "a bot's warning is due while an outage spreads")]
    [InlineData(63, "s1.test", 312, "a quiet site shares a locked pool, and knows no prompt path since a restart")]
    [InlineData(75, "s9.test", 264, "two hangs of 25 s, which the patient visitors sit out")]
    [InlineData(98, "s18.test", 260, "two hangs of 25 s beside a neighbour's open alert")]
    [InlineData(238, "s0.test", 267, "two outages of 25 s that take a while to prove")]
    [InlineData(2019, "s0.test", 390, "the third visitor of a quiet API fails, whose probe has never passed")]
    [InlineData(2031, "s0.test", 237, "two outages of 25 s, each overlapping with a neighbour's")]
    [InlineData(2037, "s3.test", 294, "a quiet site's probe competes with those of export sites")]
    public Task Outage_gets_its_critical_alert(int seed, string site, int latest, string name) =>
        Task.Run(() => Assert.True(FindAlertTime(Run(seed), site) <= latest, name));

    [Fact]
    public Task Bot_that_failed_before_a_restart_takes_no_slow_site_down() => Task.Run(() =>
    {
        var host = Run(6);

        Assert.Null(FindAlertTime(host, "s7.test"));
        Assert.DoesNotContain(host.Node.ListIncidents("s7.test"), row => row.Kind == "outage");
    });

    [Fact]
    public Task Outage_below_the_delay_after_an_alerted_one_has_downtime_and_no_second_alert() => Task.Run(() =>
    {
        var host = Run(2031);

        Assert.Equal(141, Assert.Single(ListAlertTimes(host, "s1.test")));
        Assert.Equal(50, host.Node.ListIncidents("s1.test").Where(row => row.Kind == "outage").Sum(row => row.Seconds));
    });

    [Fact]
    public Task Export_site_that_a_crawler_visits_does_not_share_the_timeout_of_a_hung_neighbour() => Task.Run(() =>
    {
        var host = Run(2062);

        Assert.Null(FindAlertTime(host, "s3.test"));
        Assert.DoesNotContain(host.Node.ListIncidents("s3.test"), row => row.Kind == "outage");
    });

    [Fact]
    public Task Outage_of_a_quiet_site_outlasts_the_recovery_of_a_neighbour() => Task.Run(() =>
    {
        var host = Run(2039);

        Assert.NotNull(FindAlertTime(host, "s6.test"));
        Assert.InRange(host.Node.ListIncidents("s6.test").Where(row => row.Kind == "outage").Sum(row => row.Seconds), 360, 414);
    });

    [Fact]
    public Task Hang_of_a_quiet_site_is_dated_from_its_first_visitor() =>
        Task.Run(() => Assert.True(Run(316).Node.ListIncidents("s0.test").Where(row => row.Kind == "outage").Sum(row => row.Seconds) > 85));

    private static GeneratedHost Run(int seed)
    {
        var host = new GeneratedHost(seed);
        host.Run();
        return host;
    }

    private static long? FindAlertTime(GeneratedHost host, string site) => ListAlertTimes(host, site).Min();

    private static IEnumerable<long?> ListAlertTimes(GeneratedHost host, string site) => host.Node.Messages
        .Where(message => message.Entries.Any(each => each is { State: AlertState.Open, IsBad: true } && each.ListSites().Contains(site)))
        .Select(message => (long?)host.ToSeconds(message.Time));
}
