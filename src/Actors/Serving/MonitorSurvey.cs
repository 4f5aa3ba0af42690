using HaActors.Actors.Cluster;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Serving;

/// <summary>Combines what the nodes report about the monitors of sites. Only the nodes at which clients arrive decide. Pure.</summary>
internal sealed class MonitorSurvey(ClusterSnapshot snapshot, IEnumerable<string> nodes)
{
    private readonly ILookup<string, MonitorFailure> _failures =
        (from node in nodes
         from listed in snapshot.Reports[node].Problems ?? []
         where listed.Kind == ProblemKind.Monitor
         from problem in listed.Expand()
         let start = problem.Share?.Period?.Start ?? problem.SinceUnixMs
         select new MonitorFailure(problem.Subject, node, problem.Share?.Probe ?? "failed", start)).ToLookup(failure => failure.Site);

    /// <summary>They are not among those of <see cref="ServiceCheck"/>, so that they move no VIP.</summary>
    public IEnumerable<ServiceFault> FindFaults(IEnumerable<SiteSettings> sites, ServiceCheck check) =>
        from site in sites
        where site.Monitor is not null
        from failure in _failures[site.Name]
        let fault = new ServiceFault(FaultKind.Requests, failure.Node, $"fails the monitor of {site.Name}", []) { FailsAllRequests = true }
        select check.ForBackend(fault, site.Id) with { IsFromMonitor = true };

    /// <param name="entryNodes">Where the site's clients arrive.</param>
    /// <param name="own">This node's monitors; null in a preview.</param>
    public MonitorView ViewOf(SiteSettings site, List<string> entryNodes, IEnumerable<string> vips, SiteMonitors? own)
    {
        var monitor = site.Monitor!;
        var failures = _failures[site.Name].Select(failure => entryNodes.Contains(failure.Node) ? ForClients(failure) : failure).ToList();
        var result = failures.Find(failure => failure.HasClients) is { } first
            ? $"failed: {first.Detail}"
            : own?.Find(site.Name)?.DescribeResult() ?? "waiting";
        var interval = Math.Max((long)monitor.Interval.TotalSeconds, own?.GetEffectiveInterval(site.Name) ?? 0);
        return new MonitorView($"{monitor.Url}", monitor.Backend, result, interval, [.. failures])
        {
            PassedAt = own?.GetPassedAt(site.Name) ?? 0,
            Reading = own?.Find(site.Name)?.Read() ?? new(MonitorProgress.Waiting),
        };

        // A standby's failures have harmed no client, unless they are so recent that the previous owner could not confirm its own.
        MonitorFailure ForClients(MonitorFailure failure)
        {
            var owned = snapshot.Reports[failure.Node].Owned.Where(each => vips.Contains(each.Vip));
            var arrival = owned.Min(each => (long?)each.SinceUnixMs) ?? own?.GetDrainedAt(failure.Node) ?? 0;
            var isRecent = arrival - failure.Start <= (2 * monitor.Interval).TotalMilliseconds;
            return failure with { HasClients = true, Start = isRecent ? failure.Start : arrival };
        }
    }
}
