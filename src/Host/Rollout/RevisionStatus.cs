using HaActors.Actors.Common;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;
using HaActors.Net.Status;

namespace HaActors.Host.Rollout;

/// <summary>Raises and clears the status problems that concern this node's revisions.</summary>
internal sealed class RevisionStatus(NodeProblems problems)
{
    /// <summary>Each attempt to start renews the problem, so it expires only after an operator has stopped the service.</summary>
    private static readonly TimeSpan StartFailureLifetime = TimeSpan.FromHours(1);

    public static string Describe(Fork fork, RevisionHistory history)
    {
        var head = fork.Head;
        var cluster = head.Site == history.Head.Site ? "" : " of another cluster";
        return $"revision {head.Number}{cluster} ({head.Id}, applied on {head.Node}) conflicts with revision {history.Head.Number} "
            + "and is not in effect here";
    }

    /// <summary>Null if no variable differs.</summary>
    public static string? DescribeVariables(List<string> differing) => differing.Count == 0
        ? null
        : $"This node's value of {NameList.Format(differing)} differs from the cluster's, and is not in effect. Give all nodes the same "
            + $"value and restart them. To use this node's, run haactors config publish --variable {differing[0]}";

    /// <param name="isCurrent">Whether the node runs the latest revision that it knows of.</param>
    /// <param name="failure">Why the synchronization failed, or null.</param>
    public void Update(RevisionHistory history, HistoryComparison comparison, bool isCurrent, string? failure)
    {
        ReportFailure(failure);
        problems.Clear(ProblemKind.RevisionStart, name => comparison.Peers.Any(peer => peer.Node.Name == name));
        problems.Clear(ProblemKind.RevisionFork, id => history.Forks.All(fork => fork.Head.Id != id));
        foreach (var fork in history.Forks)
        {
            problems.Raise(
                ProblemKind.RevisionFork,
                fork.Head.Id,
                $"{Describe(fork, history)}. See haactors config history, then run haactors config resolve.");
        }

        if (comparison.IsOutnumbered(history))
        {
            var rivals = NameList.Format(comparison.FindRivals(history).Select(rival => rival.Node.Name));
            Set(ProblemKind.RevisionOutdated, $"runs a revision that conflicts with that of {rivals}, and leaves its VIPs to them");
        }
        else
        {
            Set(
                ProblemKind.RevisionOutdated,
                isCurrent ? null : "does not run the latest cluster revision, and leaves its VIPs to the nodes that do");
        }
    }

    public void ReportFailure(string? failure) =>
        Set(ProblemKind.Revision, failure is null ? null : $"cannot synchronize with the cluster's configuration: {failure}");

    public void ReportStorage(RevisionStore store)
    {
        Set(
            ProblemKind.RevisionUnsaved,
            store.WriteError is { } error ? $"{error}. If this node restarts alone, it runs an earlier revision." : null);
        Set(
            ProblemKind.RevisionRejected,
            store.Rejected.FirstOrDefault() is { } file ? $"{file} was unreadable and was set aside. Delete it." : null);
        Set(ProblemKind.RevisionUnused, store.History.Revisions.IsEmpty && store.FindStoreOfOtherCluster() is { } other
            ? $"runs its own file, because the revisions in {other} belong to another ha.cluster.name. Rename or delete that folder."
            : null);
    }

    public void ReportIgnoredEdits(IgnoredEdits edits) => Set(ProblemKind.IgnoredEdit, edits.Message);

    public void ReportChangedFiles(FileChanges changes)
    {
        Set(ProblemKind.IgnoredEdit, changes.PendingMessage ?? changes.Refusals.Values.FirstOrDefault(), "files");
        Set(ProblemKind.IgnoredEdit, changes.Rejected.Values.FirstOrDefault(), "certificate");
        Set(ProblemKind.IgnoredEdit, changes.ConflictMessage, "conflict");
        Set(ProblemKind.IgnoredEdit, changes.WithheldMessage, "withheld");
        if (changes.Renewed.Count == 0)
            ReportRenewalFailure(null);
    }

    public void ReportVariables(List<string> differing) => Set(ProblemKind.IgnoredEdit, DescribeVariables(differing), "variables");

    public void ReportChangedIncludes(string? message) => Set(ProblemKind.IgnoredEdit, message, "includes");

    public void ReportRenewalFailure(string? failure) =>
        Set(
            ProblemKind.IgnoredEdit,
            failure is null ? null : $"The other nodes lack a renewed certificate; this node keeps trying. {failure}",
            "renewal");

    public void ReportFailedStart(string node, string reason) => problems.Raise(
        ProblemKind.RevisionStart, node, $"{node} cannot start with the cluster's revision: {reason.ReplaceLineEndings(" ")}",
        lifetime: StartFailureLifetime);

    public void Clear()
    {
        ProblemKind[] kinds =
        [
            ProblemKind.RevisionOutdated, ProblemKind.Revision, ProblemKind.RevisionFork, ProblemKind.RevisionStart,
            ProblemKind.IgnoredEdit, ProblemKind.RevisionUnsaved, ProblemKind.RevisionRejected, ProblemKind.RevisionUnused,
        ];
        foreach (var kind in kinds)
            problems.Clear(kind, _ => true);
    }

    private void Set(ProblemKind kind, string? text, string subject = "")
    {
        if (text is null)
            problems.Clear(kind, subject);
        else
            problems.Raise(kind, subject, text.ReplaceLineEndings(" "));
    }
}
