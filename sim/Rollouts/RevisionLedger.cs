using HaActors.Host.Rollout;
using HaActors.Net.Status;

namespace HaActors.Sim.Rollouts;

/// <summary>An invariant of the rollouts does not hold.</summary>
internal sealed class RolloutViolationException(string message) : Exception(message);

/// <summary>
/// Checks the invariants. It derives the ancestry of revisions from the coordinators' requests, and does not trust the lineage that the
/// nodes store.
/// </summary>
internal sealed class RevisionLedger(RolloutSite site)
{
    /// <summary>Covers a rollout in which several requests time out, and then the lease.</summary>
    private static readonly TimeSpan MaxUnreportedTime = TimeSpan.FromSeconds(90);

    private readonly Dictionary<Guid, (string[] Parents, bool IsResolve)> _prepared = [];
    private readonly Dictionary<string, Entry> _revisions = new() { [""] = new Entry("", "", RolloutMachine.OwnLabel, [""], false) };
    private readonly Dictionary<string, string> _labels = new() { [""] = RolloutMachine.OwnLabel };
    private readonly Dictionary<RolloutProcess, (string Head, TimeSpan FineAt)> _observed = [];
    private readonly List<Entry> _acknowledged = [];
    private bool _mayFork;

    public void OnRequest(RolloutProcess sender, RolloutRequest request)
    {
        if (request is RolloutRequest.Prepare prepare)
        {
            var forks = sender.History.Forks.Select(fork => fork.Head.Id).Intersect(prepare.Resolves);
            _prepared.TryAdd(prepare.Rollout, ([prepare.Base.Id, .. forks], prepare.Resolves.Length > 0));
        }

        if (request is not RolloutRequest.Commit { History.Head: var head } commit)
            return;
        // The issuer of an apply is its label. A rollback or a resolve reuses a known bundle.
        _labels.TryAdd(head.Bundle, head.Issuer);
        var (parents, isResolve) = _prepared[commit.Rollout];
        var isForeign = !isResolve && (_revisions[parents[0]].IsForeign || site.Joined.All(machine => machine.Process != sender));
        HashSet<string> lineage = [head.Id, .. parents.SelectMany(parent => _revisions[parent].Lineage)];
        _revisions.TryAdd(head.Id, new Entry(head.Id, head.Issuer, _labels[head.Bundle], lineage, isForeign));
    }

    /// <summary>Records that an operator has overridden the majority, or has changed the set of nodes that it is counted in.</summary>
    public void AllowForks() => _mayFork = true;

    public void Acknowledge(string issuer)
    {
        var entry = _revisions.Values.Single(each => each.Issuer == issuer);
        var rival = _acknowledged.Find(other => !other.IsForeign && !entry.Lineage.Contains(other.Id) && !other.Lineage.Contains(entry.Id));
        Require(_mayFork || entry.IsForeign || rival is null, $"majorities acknowledged both {issuer} and {rival?.Issuer}");
        _acknowledged.Add(entry);
    }

    /// <summary>The invariants that hold at all times.</summary>
    public void Observe()
    {
        var now = site.Simulation.Now;
        foreach (var node in site.Running)
        {
            var head = _revisions[node.History.Head.Id];
            var (before, fineAt) = _observed.GetValueOrDefault(node, ("", now));
            Require(head.Lineage.Contains(before), $"{node.Name} adopted {head.Issuer}, which does not descend from {before}");
            Require(!head.IsForeign || node == site.Newcomer.Process, $"the newcomer's {head.Issuer} displaced the site on {node.Name}");
            if ((node.Label == head.Label && !node.FailsClients) || !node.Scope.IsRunning || Reports(node, ProblemKind.RevisionOutdated))
                fineAt = now;
            Require(
                now - fineAt < MaxUnreportedTime, $"{node.Name} keeps running {node.Label} with head {head.Label}, and reports nothing");
            _observed[node] = (head.Id, fineAt);
        }
    }

    /// <summary>Each acknowledged change is, on every node, in effect, superseded by a descendant, or reported as a fork.</summary>
    public void CheckSettled()
    {
        Require(site.Running.Count == site.Joined.Count, "a node has not started");
        foreach (var node in site.Running)
        {
            var head = _revisions[node.History.Head.Id];
            Require(node.Label == head.Label && !node.FailsClients, $"{node.Name} runs {node.Label} with head {head.Label}");
            var forks = node.Problems.Current.Where(problem => problem.Kind == ProblemKind.RevisionFork).Select(problem => problem.Subject);
            var accounted = forks.Append(head.Id).SelectMany(id => _revisions[id].Lineage).ToHashSet();
            foreach (var change in _acknowledged.Where(change => !change.IsForeign || site.Joined.Contains(site.Newcomer)))
                Require(accounted.Contains(change.Id), $"the acknowledged change {change.Issuer} is lost on {node.Name}");
        }
    }

    public void CheckResolved()
    {
        CheckSettled();
        Require(site.Running.DistinctBy(node => node.History.Head.Id).Count() == 1, "the nodes have different revisions");
        foreach (var node in site.Running)
            Require(node.Problems.Current.IsEmpty, $"{node.Name} still reports: {node.Problems.Current.FirstOrDefault()?.Text}");
    }

    private static bool Reports(RolloutProcess node, ProblemKind kind) => node.Problems.Current.Any(problem => problem.Kind == kind);

    private static void Require(bool holds, string violation)
    {
        if (!holds)
            throw new RolloutViolationException(violation);
    }

    /// <param name="Lineage">The ids of the revision and all its ancestors.</param>
    /// <param name="IsForeign">True for the newcomer's own line, until an operator resolves it.</param>
    private sealed record Entry(string Id, string Issuer, string Label, HashSet<string> Lineage, bool IsForeign);
}
