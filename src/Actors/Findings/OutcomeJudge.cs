using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Status;

namespace HaActors.Actors.Findings;

/// <summary>What has become of a finding. The last three end an outage.</summary>
public enum Outcome
{
    Lasts,

    /// <summary>There is no evidence either way, for example because the site has had no request since.</summary>
    Unconfirmed,

    /// <summary>The cause has gone, but its clients still fail for the cause of another finding.</summary>
    Superseded,

    /// <summary>An operator has drained, closed or stopped its subject.</summary>
    Withdrawn,

    /// <summary>Its subject, or everything that it made unavailable, is no longer configured.</summary>
    Removed,

    /// <summary>A check or a request has succeeded. Other sites of the same server may still be unconfirmed.</summary>
    Recovered,
}

/// <summary>Looks for the evidence that the finding with one key has ended. The absence of the finding is none. Pure.</summary>
internal sealed class OutcomeJudge(StatusReport status, FindingKey key)
{
    private readonly Observations _seen = status.Observations;

    private IEnumerable<BackendView> Backends => _seen.Service.Backends.Where(backend => key.Group switch
    {
        FindingKey.Server or FindingKey.Servers => backend.Servers.Any(server => server.Address == key.Subject),
        FindingKey.Failing => FindingKey.OfFailing(backend) == key,
        _ => backend.Name == key.Subject,
    });

    private IEnumerable<ServerView> Servers => key.Group == FindingKey.Server
        ? Backends.SelectMany(backend => backend.Servers).Where(server => server.Address == key.Subject)
        : [];

    public Outcome Judge(HashSet<string> nodes, HashSet<string> unavailable, bool needsRequest)
    {
        var own = status.Findings.Where(finding => finding.Key == $"{key}").ToList();
        if (own.Exists(finding => finding is { Level: >= StatusLevel.Warning, IsUnconfirmed: false }))
            return Outcome.Lasts;
        if (MayBeHidden(nodes))
            return Outcome.Unconfirmed;

        // The warning of a failing site does not end because the site has gone down.
        if (key.Group == FindingKey.Failing)
            unavailable.UnionWith(Backends.SelectMany(backend => backend.Entries));
        var entries = status.Entries.Where(entry => unavailable.Contains(entry.Name)).ToList();
        if (entries.Exists(entry => !entry.MayBeServed && entry.State != EntryState.Closed))
            return Outcome.Superseded;
        if (own.Exists(finding => finding.IsUnconfirmed) || entries.Exists(entry => entry.IsUnconfirmed))
            return entries.Exists(HasRecovered) ? Outcome.Recovered : Outcome.Unconfirmed;
        if (own.Count > 0 || IsWithdrawn() || (entries.Count > 0 && entries.TrueForAll(entry => entry.State == EntryState.Closed)))
            return Outcome.Withdrawn;
        if (!SubjectExists() || (unavailable.Count > 0 && entries.Count == 0))
            return Outcome.Removed;
        if (needsRequest && !Backends.Any(backend => backend.IsWorking))
            return Outcome.Unconfirmed;
        return Outcome.Recovered;
    }

    private static bool HasRecovered(EntryView entry) => !entry.IsUnconfirmed && entry.Backends.Any(backend => backend.IsWorking);

    private bool MayBeHidden(HashSet<string> nodes)
    {
        if (!status.IsComplete || Servers.Any(server => server.Health == HealthState.Starting))
            return true;

        // The last report of a lost node is discarded, and with it the node's problems.
        var absent = _seen.Nodes.Where(node => node.Status != NodeStatus.Up).Select(node => node.Name)
            .Concat(_seen.Problems.Where(problem => problem.Kind == ProblemKind.StoppedMember).SelectMany(problem => problem.Nodes));
        if (key.Group != FindingKey.Node && nodes.Overlaps(absent))
            return true;

        // A report lists only the worst problems of a kind, and counts the others in one without a subject.
        return _seen.Problems.Any(problem => problem.IsSummary
            && FindingKey.OfProblem(problem, key.Subject, "") == key);
    }

    private bool IsWithdrawn() => Servers.Any()
        && Servers.All(server => server.Condition is ServerCondition.Draining or ServerCondition.Maintenance);

    private bool SubjectExists() => key.Group switch
    {
        FindingKey.Server or FindingKey.Servers or FindingKey.Backend or FindingKey.Failing => Backends.Any(),
        FindingKey.Node => _seen.Nodes.Any(node => node.Name == key.Subject),
        FindingKey.Vip => _seen.Vips.Any(vip => vip.Name == key.Subject),
        _ => ProblemKinds.Parse(key.Group).GetTraits().Subject != SubjectKind.Backend || Backends.Any(),
    };
}
