using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Serving;

/// <summary>
/// The definition of "served": a VIP is served if it has an owner, and the owner has no <see cref="ServiceFault"/> for it. Status, the
/// planner, drains, drills and the watch of a rollout all use it. A pure function of the settings and the nodes' reports.
/// </summary>
internal sealed class ServiceCheck(NodeConfiguration settings, ClusterSnapshot snapshot)
{
    private readonly ServiceMap _map = ServiceMap.Of(settings);

    /// <summary>This node and the reachable members.</summary>
    public IEnumerable<string> Nodes => snapshot.Reports.Keys.Where(node => node == settings.Node.Name || snapshot.HasCurrentReport(node));

    /// <summary>Returns the faults that affect clients now, each with only the VIPs that its node owns.</summary>
    public IEnumerable<ServiceFault> FindUnserved()
    {
        var owned = Nodes.SelectMany(node => snapshot.Reports[node].Owned, (node, vip) => (Node: node, Vip: LocalNameOf(vip.Vip)))
            .ToHashSet();
        var foreign = snapshot.ExternalMasters().Keys;
        var unowned = settings.Vips.Select(vip => vip.Name).Except(owned.Select(each => each.Vip)).Except(foreign);
        foreach (var vip in unowned.Where(vip => snapshot.FindPausedOwner(vip) is null))
            yield return new ServiceFault(FaultKind.NoOwner, "", "has no owner", [vip]);

        // An owner's trouble with its provider already shows in the state of its route. An unstable worker serves until it fails again.
        foreach (var fault in Nodes.SelectMany(FindFaults)
            .Where(fault => fault.Kind is not (FaultKind.Provider or FaultKind.FailedClaim or FaultKind.UnstableWorker)))
        {
            if (fault.Vips.RemoveAll(vip => !owned.Contains((fault.Node, vip))) is { IsEmpty: false } vips)
                yield return fault with { Vips = vips };
        }
    }

    /// <summary>Returns the faults of a node that has reported, for all VIPs.</summary>
    public IEnumerable<ServiceFault> FindFaults(string node)
    {
        var report = snapshot.Reports[node];
        var certificates = new CertificateFaults(report.Problems ?? []);
        var problems = (report.Problems ?? []).SelectMany(problem => problem.Expand()).ToList();
        var folders = problems.Where(problem => problem.Kind == ProblemKind.Folder).Select(problem => problem.Subject).ToHashSet();
        return FindRouteFaults(report)
            .Concat(FindMissingItems(node))
            .Concat(FindBackendsWithoutServers(report, folders))
            .Concat(problems.Select(each => Interpret(node, each, certificates)).OfType<ServiceFault>())
            .Concat(RequestProblems.Read(report, _map).Where(failure => failure.Verdict == RequestVerdict.Failing).Select(Interpret));
    }

    /// <summary>Returns the failed requests that the reachable nodes report.</summary>
    public IEnumerable<RequestFailure> FindFailedRequests() => Nodes.SelectMany(node => RequestProblems.Read(snapshot.Reports[node], _map));

    /// <summary>False for a frontend that an operator has drained. It is not expected to serve.</summary>
    public bool IsOpen(FrontendSettings frontend) => snapshot.Intent.Overrides.StateOf("", frontend.Name) == AdminState.Ready;

    /// <summary>Adds a backend to a fault, with the frontends and VIPs that need it.</summary>
    public ServiceFault ForBackend(ServiceFault fault, string backend) =>
        ForFrontends(fault with { Backend = backend }, _map.FrontendsOf(backend));

    /// <summary>While a rename is rolled out, the owner has another name for the same addresses.</summary>
    private string LocalNameOf(string vip)
    {
        var reported = CatalogComparison.From(snapshot).Vips.FirstOrDefault(each => each.Name == vip);
        if (reported is null || settings.Vips.Any(own => own.Name == vip))
            return vip;
        return settings.Vips.FirstOrDefault(own => own.Addresses.Any(prefix => reported.Addresses.Contains($"{prefix}")))?.Name ?? vip;
    }

    private IEnumerable<ServiceFault> FindRouteFaults(ClusterMessages.NodeReport report)
    {
        foreach (var route in (report.Routes ?? []).Where(route => !route.IsRouted))
        {
            if (report.Owned.Any(owned => owned.Vip == route.Vip))
            {
                var isForwarded = Nodes.Any(other => other != report.Node && snapshot.Reports[other].Kept?.Contains(route.Vip) == true);
                var kind = isForwarded ? FaultKind.RoutePending : FaultKind.Unrouted;
                yield return new(kind, report.Node, $"owns {route.Vip}, but {route.Describe()}", [route.Vip]);
            }

            if (route.Error.Length > 0)
                yield return new(FaultKind.Provider, report.Node, $"cannot use provider {route.Provider}: {route.Error}", [route.Vip]);
            else if (route.HasFailedClaim)
                yield return new(FaultKind.FailedClaim, report.Node, $"failed to claim the route at {route.Provider}", [route.Vip]);
        }
    }

    private IEnumerable<ServiceFault> FindMissingItems(string node)
    {
        var catalogs = CatalogComparison.From(snapshot);
        return from vip in catalogs.Vips
               let gap = catalogs.FindMissingItems(node, vip.Name)
               where gap is not null
               group vip.Name by gap into vips
               let kind = vips.Key.IsEstablished ? FaultKind.Incomplete : FaultKind.Lagging
               select new ServiceFault(kind, node, $"lacks {vips.Key.Text}", [.. vips]);
    }

    /// <param name="folders">The backends whose folder the node cannot read. A site with PHP has both a folder and servers.</param>
    private IEnumerable<ServiceFault> FindBackendsWithoutServers(ClusterMessages.NodeReport report, HashSet<string> folders)
    {
        var backends = report.EmptyBackends
            ?? settings.Backends.Select(backend => backend.Name).Where(name => snapshot.Health.AreAllServersDown(report.Node, name));
        var locked = backends.SelectMany(_map.GuardedBy).Distinct()
            .Select(name => ForBackend(new(FaultKind.Login, report.Node, $"has no login service for {_map.TitleOf(name)}", []), name));
        return backends.Where(name => folders.Contains(name) || _map.FindBackend(name)?.MayBeEmpty != true).Select(name => ForBackend(
            !folders.Contains(name) && _map.FindBackend(name) is not { Http.Folder: not null, NeedsServers: false }
                ? new(FaultKind.Servers, report.Node, $"has no usable server in {_map.TitleOf(name)}", [])
                : new(FaultKind.Folder, report.Node, $"cannot read the folder of {_map.TitleOf(name)}", []),
            name)).Concat(locked);
    }

    private ServiceFault? Interpret(string node, StatusMessages.ReportedProblem problem, CertificateFaults certificates)
    {
        var subject = problem.Subject;
        return problem.Kind switch
        {
            ProblemKind.Listen or ProblemKind.Forwarding =>
                ForFrontends(Fault(FaultKind.Listener, $"cannot accept clients of frontend {subject}"), each => each.Name == subject),
            ProblemKind.Stopping => ForFrontends(Fault(FaultKind.Listener, "accepts no new clients"), _ => true),
            ProblemKind.NoWorker => ForFrontends(Fault(FaultKind.Listener, "has no worker"), each => each.Kernel is null),
            ProblemKind.UnstableWorker =>
                ForFrontends(Fault(FaultKind.UnstableWorker, "has a worker that fails repeatedly"), each => each.Kernel is null),
            ProblemKind.Certificate =>
                ForFrontends(Fault(FaultKind.Certificate, "has an expired certificate"), each => certificates.Affects(problem, each)),
            ProblemKind.Acme when problem.IsBad =>
                ForFrontends(Fault(FaultKind.Certificate, "has no certificate yet"), each => certificates.Affects(problem, each)),
            ProblemKind.GeoipMissing => ForBackend(Fault(FaultKind.GeoIp, $"lacks the GeoIP file for {_map.TitleOf(subject)}"), subject),
            ProblemKind.RevisionOutdated =>
                new(FaultKind.Revision, node, "does not run the cluster's revision", [.. settings.Vips.Select(vip => vip.Name)]),
            _ => null,
        };

        ServiceFault Fault(FaultKind kind, string text) => new(kind, node, text, []);
    }

    private ServiceFault Interpret(RequestFailure failure)
    {
        var target = failure.Frontend.Length > 0 ? $"frontend {failure.Frontend}" : RequestMonitor.Describe(_map, failure.Backend);
        var fault = new ServiceFault(FaultKind.Requests, failure.Node, $"fails requests to {target}", [])
        {
            FailsAllRequests = failure.Share?.Percent == 100,
        };
        return failure.Frontend.Length > 0
            ? ForFrontends(fault, each => each.Name == failure.Frontend)
            : ForBackend(fault, failure.Backend);
    }

    private ServiceFault ForFrontends(ServiceFault fault, Func<FrontendSettings, bool> isAffected) =>
        ForFrontends(fault, settings.Frontends.Where(isAffected));

    private ServiceFault ForFrontends(ServiceFault fault, IEnumerable<FrontendSettings> affected)
    {
        var frontends = affected.Where(IsOpen).ToList();
        var reached = frontends.SelectMany(_map.VipsOf).Select(vip => vip.Name).ToHashSet();
        var vips = settings.Vips.Where(vip => vip.Requires.Contains(fault.Backend) || reached.Contains(vip.Name)).Select(vip => vip.Name);
        return fault with { Vips = [.. vips], Frontends = [.. frontends.Select(frontend => frontend.Name)] };
    }
}
