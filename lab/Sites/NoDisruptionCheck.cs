namespace HaActors.Lab.Sites;

/// <summary>Runs a planned operation under pings, long-lived connections and short ones, and checks that no client is affected.</summary>
internal static class NoDisruptionCheck
{
    private const int LongConnections = 200;

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    /// <param name="lifetime">The time after which a long-lived connection is closed and reopened; null to keep it until the end.</param>
    /// <param name="moves">The number of VIP moves that the operation needs. The check fails if there are more.</param>
    public static void Run(ScenarioReporter reporter, LabSite site, TimeSpan? lifetime, int moves, Action action)
    {
        var load = LabSite.StartLoad(site.Addresses, LongConnections, lifetime);
        reporter.Await(WaitTimeout, $"{LongConnections} connections are open", () => load.Opened >= LongConnections);
        var before = ReadTakeovers(site).ToHashSet();
        var pings = LabSite.StartPing(site.Addresses);
        action();
        reporter.Await(WaitTimeout, "the last announcements have arrived", site.ClientArpMatchesHolders);
        var gaps = pings.Stop();
        var result = load.Stop();
        var takeovers = ReadTakeovers(site).Where(line => !before.Contains(line)).ToList();
        var planned = takeovers.Count(line => line.Contains(": plan ", StringComparison.Ordinal));
        reporter.Check(planned == moves, $"{planned} moves were made; the minimum is {moves}");
        reporter.Check(takeovers.Count == planned,
            $"{takeovers.Count - planned} addresses were taken over because their owner's adverts timed out");
        reporter.Check(
            gaps.Sum(gap => gap.Lost) == 0,
            $"{gaps.Sum(gap => gap.Lost)} of {gaps.Sum(gap => gap.Sent)} pings, 1 ms apart for each address, were lost");
        reporter.Check(
            result.Errors.Count == 0,
            $"{result.Errors.Count} errors over {result.Opened} long connections with {result.Exchanges} requests and "
            + $"{result.ShortConnections} short ones");
        reporter.Log($"{result.SlowThreshold.Count} responses took longer than a second");
        foreach (var line in result.Errors.Take(40)
            .Concat(result.Errors.Count > 0 ? result.SlowThreshold.Take(40) : [])
            .Concat(result.Errors.Count > 0 ? FindLogLines(site, "handover", 20) : [])
            .Concat(takeovers.Count != moves ? takeovers : []))
        {
            reporter.Log(line);
        }
    }

    /// <summary>Returns the log lines in which a node became the owner of an address.</summary>
    private static IEnumerable<string> ReadTakeovers(LabSite site) => FindLogLines(site, " to master: ", int.MaxValue);

    private static IEnumerable<string> FindLogLines(LabSite site, string part, int last) =>
        site.Nodes.Where(node => File.Exists(node.Log)).SelectMany(
            node =>
                File.ReadLines(node.Log)
                    .Where(line => line.Contains(part, StringComparison.Ordinal))
                    .TakeLast(last)
                    .Select(line => $"{node.Name}: {line}"));
}
