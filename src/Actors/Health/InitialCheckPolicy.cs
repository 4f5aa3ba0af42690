using HaActors.Net.Health;

namespace HaActors.Actors.Health;

/// <summary>
/// Handles large numbers of first check results. Thousands of passing checks at startup would push all other events out of the cluster's
/// event history and take CPU time from VIP failover.
/// </summary>
internal static class InitialCheckPolicy
{
    // The maximum number of servers that are reported individually. At one line per server, they fill about one terminal screen.
    private const int MaxListedServers = 20;

    // Above this number of checks, a starting node defers most checks until the VIPs have owners. Processing this many first results takes
    // about 0.1 s.
    private const int MaxChecksBeforeVips = 1000;

    /// <summary>
    /// Whether a starting node, given its number of checks, probes only one server of each large backend until the VIPs have owners.
    /// </summary>
    public static bool ShouldDeferChecks(int checks) => checks > MaxChecksBeforeVips;

    /// <summary>Whether a backend is so large that its initially healthy servers are only reported as a count.</summary>
    public static bool ShouldSummarize(int servers) => servers > MaxListedServers;

    /// <summary>Whether a server's first result is reported with the server's name.</summary>
    /// <param name="servers">The number of servers in its backend.</param>
    public static bool IsReportedIndividually(HealthState first, int servers) => first != HealthState.Up || !ShouldSummarize(servers);
}
