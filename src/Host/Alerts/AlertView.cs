using HaActors.Actors.Findings;
using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Host.Alerts;

/// <summary>See <see cref="StatusReport.OutcomeOf"/>.</summary>
internal delegate Outcome FindOutcome(string key, IEnumerable<string> nodes, IEnumerable<string> unavailable, bool needsRequest);

/// <summary>What the alerts of one node read from its status.</summary>
/// <param name="Senders">The running members, in the order in which they should send. Lacks this node if its view is incomplete.</param>
internal sealed record AlertView(IReadOnlyList<Finding> Causes, List<string> Senders, FindOutcome OutcomeOf)
{
    /// <summary>The sites, services and frontends that are not known to be served.</summary>
    public HashSet<string> Unserved { get; init; } = [];

    /// <summary>The names of the services.</summary>
    public HashSet<string> Services { get; init; } = [];

    /// <summary>The failed requests or connections of each site, service and frontend so far.</summary>
    public Dictionary<string, long> Errors { get; init; } = [];

    /// <summary>If this node has lost its own network, the members that it misses. They may be running and serving.</summary>
    public IReadOnlyList<string> CutOffFrom { get; init; } = [];

    /// <summary>
    /// True if this node has a fault of its network, and a member without one is still listed as up. Also true if all VIPs are on running
    /// nodes whose reports do not arrive, because this node's checks then say nothing about the clients.
    /// </summary>
    public bool HasBetterWitness { get; init; }

    /// <summary>The source of this view, or null.</summary>
    public StatusReport? Status { get; init; }

    /// <summary>When each site last passed its monitor or served a request, in Unix milliseconds; 0 for never.</summary>
    public Dictionary<string, long> WorkedAt { get; init; } = [];

    public static AlertView From(StatusReport status)
    {
        var seen = status.Observations;
        var node = seen.Service.Node;

        // An owner comes first, because a standby may have no route out.
        var senders = seen.Nodes.Where(row => row.Status == NodeStatus.Up && (row.Name != node || status.IsComplete))
            .OrderBy(row => row.Vips == 0).Select(row => row.Name).ToList();
        var impaired = seen.Problems.Where(problem => problem.Kind is ProblemKind.Isolated or ProblemKind.CannotOwn)
            .SelectMany(problem => problem.Nodes).ToHashSet();
        var isCutOff = impaired.Contains(node) && senders.TrueForAll(sender => sender == node);
        var unreached = seen.Problems.Where(problem => problem.Kind == ProblemKind.ClusterPort).SelectMany(problem => problem.Nodes);
        var missesOwners = seen.Vips.Count > 0 && !seen.Vips.Select(vip => vip.Owner).Except(unreached).Any();

        // The end of a worker is reported as a notice instead.
        var causes = status.Causes.Where(cause => cause.Problem != ProblemKind.WorkerEnded)
            .Where(cause => cause.Problem != ProblemKind.Alerts || !cause.Nodes.Contains(node));
        return new AlertView([.. causes], senders, status.OutcomeOf)
        {
            Unserved = [.. status.Entries.Where(entry => !entry.MayBeServed || entry.IsUnconfirmed).Select(entry => entry.Name)],
            Services = [.. status.Entries.Where(entry => entry.Kind == EntryKind.Service).Select(entry => entry.Name)],
            Status = status,
            WorkedAt = status.Entries.Where(each => each.Kind == EntryKind.Site)
                .ToDictionary(each => each.Name, each => each.Monitor?.PassedAt ?? each.Backends.Max(backend => backend.SucceededAt)),
            Errors = CountErrors(status),
            HasBetterWitness = missesOwners || (impaired.Contains(node) && !impaired.IsSupersetOf(senders)),
            CutOffFrom = isCutOff ? [.. seen.Nodes.Select(row => row.Name).Where(name => name != node)] : [],
        };
    }

    /// <summary>The view of a node that can report only its own fault. It ends no alert.</summary>
    public static AlertView OfOwnFault(string node, string text, AlertTiming timing)
    {
        var cause = new Finding(StatusLevel.Warning, KeyOfNode(node), FindingKinds.Member, text)
        {
            Command = "haactors node show",
            Timing = timing,
        };
        return new AlertView([cause], [], (_, _, _, _) => Outcome.Unconfirmed);
    }

    public static string KeyOfNode(string node) => $"node {node}";

    private static Dictionary<string, long> CountErrors(StatusReport status)
    {
        // Until a backend has had a request, its errors are the connection attempts of those that are held.
        var errors = status.Observations.Traffic.Where(row => row.Errors > 0 && (row.Backend.Length == 0 || row.ClientRequests > 0))
            .ToLookup(row => (row.Backend, row.Name), row => row.Errors);
        return status.Entries.DistinctBy(entry => entry.Name).ToDictionary(entry => entry.Name, entry => entry.Kind == EntryKind.Site
            ? entry.Backends.Sum(backend => errors[(backend.Name, backend.Name)].Sum())
            : errors[("", entry.Name)].Sum());
    }
}
