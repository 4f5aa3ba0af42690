using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>Generated situations whose critical alert depends on a few seconds. Times are seconds.</summary>
public sealed class ShortOutageTests
{
    [Theory]
    [InlineData(56, "s18.test", 144, "a bot's warning is due while an outage spreads")]
    [InlineData(63, "s1.test", 312, "a quiet site shares a locked pool, and knows no prompt path since a restart")]
    [InlineData(98, "s18.test", 260, "two hangs of 25 s beside a neighbour's open alert")]
    [InlineData(238, "s0.test", 267, "two outages of 25 s that take a while to prove")]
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
    public Task Single_outage_below_the_delay_has_downtime_and_is_not_named_after_its_end() => Task.Run(() =>
    {
        var host = Run(10);

        Assert.Null(FindAlertTime(host, "s11.test"));
        Assert.InRange(Assert.Single(host.Node.ListIncidents("s11.test"), row => row.Kind == "outage").Seconds, 25, 29);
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

    private static long? FindAlertTime(GeneratedHost host, string site) => host.Node.Messages
        .Where(message => message.Entries.Any(each => each is { State: AlertState.Open, IsBad: true } && each.ListSites().Contains(site)))
        .Min(message => (long?)host.ToSeconds(message.Time));
}
