using HaActors.Actors.Model.Alerts;
using HaActors.Host.Alerts;

namespace HaActors.Host.Tests.Admin.Situations;

/// <summary>
/// Tests the promises of docs/operations/monitoring.md on generated situations, against what each visitor got. HA_TEST_SEED sets the first
/// seed, and HA_STATUS_SEEDS their number.
/// </summary>
public sealed class StatusPromiseTests
{
    [Fact]
    public Task Generated_situations_keep_the_promises() => AssertSeeds(Check, 25);

    [Fact]
    [Trait("Tier", "Full")]
    public Task Generated_sites_with_a_monitor_keep_its_promise() => AssertSeeds(seed => MonitorPromise.Check(seed, false), 12);

    [Fact]
    [Trait("Tier", "Full")]
    public Task Generated_sites_beside_a_broken_one_keep_the_promise() => AssertSeeds(seed => MonitorPromise.Check(seed, true), 8);

    [Theory]
    [InlineData(96, "a crawler comes after a restart during an outage")]
    [InlineData(119, "long polls and a crawler share a server with a hung site")]
    [InlineData(1003, "a crawler comes between the recovery and a probe that has backed off")]
    public Task Named_situation_keeps_the_promises(int seed, string name) =>
        Task.Run(() => Assert.All(Check(seed), fault => Assert.Fail($"{name}: {fault}")));

    private static Task AssertSeeds(Func<int, IEnumerable<string>> check, int count) => Task.Run(() =>
    {
        var broken = Enumerable.Range(Read("HA_TEST_SEED", 0), Read("HA_STATUS_SEEDS", count)).SelectMany(check).ToList();

        Assert.True(broken.Count == 0, string.Join('\n', broken));

        static int Read(string name, int fallback) => int.TryParse(Environment.GetEnvironmentVariable(name), out var set) ? set : fallback;
    });

    private static IEnumerable<string> Check(int seed)
    {
        var host = new GeneratedHost(seed);
        host.Run();
        if (host.MaxOutstandingProbes > 1)
            yield return $"seed {seed}: {host.MaxOutstandingProbes} probes at once; {host}";
        foreach (var site in host.Sites)
        {
            var visits = host.Visits.FindAll(visit => visit.Site == site && visit.EndedAt is not null);
            string?[] faults = [CheckProbes(host, site, visits), CheckMessages(host, site, visits), CheckDowntime(host, site, visits)];
            foreach (var fault in faults.OfType<string>())
                yield return $"seed {seed}: {fault}; {host}; {site}";
        }
    }

    private static string? CheckProbes(GeneratedHost host, GeneratedSite site, List<GeneratedHost.Request> visits)
    {
        var probes = host.Probes.FindAll(probe => probe.Site == site);

        // Each process may send one to learn whether the probe works.
        var needless = probes.Count(probe => visits.Exists(visit => visit.HasSucceeded && probe.SentAt - visit.EndedAt is 1 or 2));
        if (needless > (host.RestartAt == 0 ? 1 : 2))
            return "probed while visitors get pages";
        return site is { Home: 500, Fault: SiteFault.None } && probes.Count > 20 ? $"{probes.Count} probes that never pass" : null;
    }

    private static string? CheckMessages(GeneratedHost host, GeneratedSite site, List<GeneratedHost.Request> visits)
    {
        var alerts = host.Node.Messages.FindAll(message => message.Event == AlertEvent.Alert);
        if (visits.TrueForAll(visit => visit.HasSucceeded))
        {
            // Slow requests may alert if the probe waits too.
            var mayAlert = site.Fault != SiteFault.None || IsAmbiguous(host, site) || (site.IsSlow && host.Probes.Exists(HasWaited));

            // A bot that keeps getting 500 is worth a warning.
            var isNamed = alerts.SelectMany(alert => alert.Entries)
                .Any(entry => entry.ListSites().Contains(site.Name) && (entry.IsBad || site.Bot != BotKind.Poller));
            return isNamed && !mayAlert ? "a message about a working site" : null;
        }

        // A restarted node does not know which paths have worked.
        var isDue = site is { Length: >= 90, Period: <= 4 } && host.RestartAt < site.Start;
        var latest = host.Node.Messages.Where(message => host.ToSeconds(message.Time) <= site.Start + 90)
            .SelectMany(message => message.Entries).LastOrDefault(entry => entry.IsBad && entry.ListSites().Contains(site.Name));
        return isDue && latest?.State != AlertState.Open ? "no open alert after 90 s" : null;

        static bool HasWaited(GeneratedHost.Request probe) => probe.StartedAt != probe.SentAt || probe.Site.Fault == SiteFault.Hang;
    }

    private static string? CheckDowntime(GeneratedHost host, GeneratedSite site, List<GeneratedHost.Request> visits)
    {
        var outages = MeasureOutages(visits);
        var rows = host.Node.ListIncidents(site.Name).FindAll(row => row.Kind == "outage");
        var isMeasured = site.Fault == SiteFault.None || site.Period == 1;
        var error = Math.Abs(rows.Sum(row => row.Seconds) - outages.Sum());
        return isMeasured && !IsAmbiguous(host, site) && error > 10 * outages.Count
            ? $"recorded [{string.Join(' ', rows.Select(row => row.Seconds))}] s for [{string.Join(' ', outages)}] s"
            : null;
    }

    // Until a restarted node has seen a success, a busy bot looks like the visitors of a broken site, and a hung API like long polls.
    private static bool IsAmbiguous(GeneratedHost host, GeneratedSite site) => host.RestartAt > site.Start
        && (site is { Bot: BotKind.Poller } and ({ Pauses: true } or { Period: > 4 })
            || site is { Fault: SiteFault.Hang, SparesHome: true });

    /// <summary>An outage lasts from the start of its first failed request to the end of its last one.</summary>
    private static List<long> MeasureOutages(List<GeneratedHost.Request> visits)
    {
        List<long> outages = [];
        for (var next = 0; (next = visits.FindIndex(next, visit => !visit.HasSucceeded)) >= 0;)
        {
            var failed = visits.Skip(next).TakeWhile(visit => !visit.HasSucceeded).ToList();
            outages.Add(failed.Max(visit => visit.EndedAt!.Value) - failed[0].SentAt);
            next += failed.Count;
        }

        return outages;
    }
}
