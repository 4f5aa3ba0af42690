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
    public IEnumerable<ServiceFault> FindFaults(ServiceMap map, ServiceCheck check) =>
        from each in map.Monitors
        from failure in _failures[each.Name]
        let backend = each.Site.Monitor!.RouteName is null ? each.Site.Id : each.Site.Monitor.Backend
        let fault = new ServiceFault(FaultKind.Requests, failure.Node, $"fails the monitor of {each.Name}", []) { FailsAllRequests = true }
        select check.ForBackend(fault, backend) with { IsFromMonitor = true };

    /// <param name="name">That of the site or route.</param>
    /// <param name="entryNodes">Where the site's clients arrive.</param>
    /// <param name="own">This node's monitors; null in a preview.</param>
    public MonitorView ViewOf(string name, SiteSettings site, List<string> entryNodes, IEnumerable<string> vips, SiteMonitors? own)
    {
        var monitor = site.Monitor!;
        var failures = _failures[name].Select(failure => entryNodes.Contains(failure.Node) ? ForClients(failure) : failure).ToList();
        var result = failures.Find(failure => failure.HasClients) is { } first
            ? $"failed: {first.Detail}"
            : own?.Find(name)?.DescribeResult() ?? "waiting";
        var interval = Math.Max((long)monitor.Interval.TotalSeconds, own?.GetEffectiveInterval(name) ?? 0);
        return new MonitorView($"{monitor.Url}", monitor.Backend, result, interval, [.. failures])
        {
            Name = name,
            PassedAt = own?.GetPassedAt(name) ?? 0,
            Reading = own?.Find(name)?.Read() ?? new(MonitorProgress.Waiting),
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
