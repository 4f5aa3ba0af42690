using HaActors.Actors.Common;
using HaActors.Actors.Serving;
using HaActors.Host.Revisions;
using HaActors.Net.Status;

namespace HaActors.Host.Admin.Rollout;

/// <summary>Raises and clears the status problems that concern this node's revisions.</summary>
internal sealed class RevisionStatus(NodeProblems problems)
{
    /// <summary>The node does not run the cluster's revision, so the planner moves its VIPs away.</summary>
    public const string OutdatedKind = ServiceProblems.OutdatedRevision;

    public const string ForkKind = ServiceProblems.RevisionFork;
    public const string FailureKind = "revision", StartKind = "revision-start", EditKind = "ignored-edit";
    public const string UnsavedKind = "revision-unsaved", RejectedKind = "revision-rejected", UnusedKind = "revision-unused";

    /// <summary>Each attempt to start renews the problem, so it expires only after an operator has stopped the service.</summary>
    private static readonly TimeSpan StartFailureLifetime = TimeSpan.FromHours(1);

    public static string Describe(Fork fork, RevisionHistory history)
    {
        var head = fork.Head;
        var cluster = head.Site == history.Head.Site ? "" : " of another cluster";
        return $"revision {head.Number}{cluster} ({head.Id}, applied on {head.Node}) conflicts with revision {history.Head.Number} "
            + "and is not in effect here";
    }

    /// <param name="isCurrent">Whether the node runs the latest revision that it knows of.</param>
    /// <param name="failure">Why the synchronization failed, or null.</param>
    public void Update(RevisionHistory history, HistoryComparison comparison, bool isCurrent, string? failure)
    {
        ReportFailure(failure);
        problems.Clear(StartKind, name => comparison.Peers.Any(peer => peer.Node.Name == name));
        problems.Clear(ForkKind, id => history.Forks.All(fork => fork.Head.Id != id));
        foreach (var fork in history.Forks)
        {
            problems.Raise(
                ForkKind, fork.Head.Id, $"{Describe(fork, history)}. See haactors config history, then run haactors config resolve.");
        }

        if (comparison.IsOutnumbered(history))
        {
            var rivals = NameList.Format(comparison.FindRivals(history).Select(rival => rival.Node.Name));
            Set(OutdatedKind, $"runs a revision that conflicts with that of {rivals}, and leaves its VIPs to them");
        }
        else
        {
            Set(OutdatedKind, isCurrent ? null : "does not run the latest cluster revision, and leaves its VIPs to the nodes that do");
        }
    }

    public void ReportFailure(string? failure) =>
        Set(FailureKind, failure is null ? null : $"cannot synchronize with the cluster's configuration: {failure}");

    public void ReportStorage(RevisionStore store)
    {
        Set(UnsavedKind, store.WriteError is { } error ? $"{error}. If this node restarts alone, it runs an earlier revision." : null);
        Set(RejectedKind, store.Rejected.FirstOrDefault() is { } file ? $"{file} was unreadable and was set aside. Delete it." : null);
        Set(UnusedKind, store.History.Revisions.IsEmpty && store.FindStoreOfOtherCluster() is { } other
            ? $"runs its own file, because the revisions in {other} belong to another ha.cluster.name. Rename or delete that folder."
            : null);
    }

    public void ReportIgnoredEdits(IgnoredEdits edits) => Set(EditKind, edits.Message);

    public void ReportChangedFiles(FileChanges changes)
    {
        Set(EditKind, changes.Message, "files");
        Set(EditKind, changes.ConflictMessage, "conflict");
        if (changes.Renewed.Count == 0)
            ReportRenewalFailure(null);
    }

    public void ReportRenewalFailure(string? failure) =>
        Set(EditKind, failure is null ? null : $"The other nodes lack a renewed certificate; this node keeps trying. {failure}", "renewal");

    public void ReportFailedStart(string node, string reason) => problems.Raise(
        StartKind, node, $"{node} cannot start with the cluster's revision: {reason.ReplaceLineEndings(" ")}",
        lifetime: StartFailureLifetime);

    public void Clear()
    {
        foreach (var kind in new[] { OutdatedKind, FailureKind, ForkKind, StartKind, EditKind, UnsavedKind, RejectedKind, UnusedKind })
            problems.Clear(kind, _ => true);
    }

    private void Set(string kind, string? text, string subject = "")
    {
        if (text is null)
            problems.Clear(kind, subject);
        else
            problems.Raise(kind, subject, text.ReplaceLineEndings(" "));
    }
}
