using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using static HaActors.Host.Rollout.RolloutText;

namespace HaActors.Host.Rollout;

/// <summary>Applies the configuration of an earlier revision as a new revision. Errors throw <see cref="RevisionException"/>.</summary>
internal sealed class Rollbacks(RolloutAgent agent, RolloutSteps steps, IRolloutNetwork network)
{
    private RevisionStore Store => agent.Follower.Store;

    /// <param name="number">Null for the previous revision; 0 for the nodes' own files.</param>
    public async Task<CommandResult> RunAsync(RevisionHistory history, int? number, RollbackFiles files, RolloutOptions options)
    {
        var target = (number is { } given ? history.Find(given) : history.Previous)
            ?? throw new RevisionException(
                $"there is no {(number is null ? "previous revision" : $"revision {number}")}; see config history");
        if (number is null && target.Bundle == history.Head.Bundle)
        {
            throw new RevisionException(
                $"the previous revision, {target.Number}, has the current configuration; see config history and choose one with -to");
        }

        var plan = RollbackPlan.Create(Store, history, target, files);
        var head = Store.Versions.TryRead(history.Head.Bundle);
        if (files == RollbackFiles.Default)
            RefuseReadmissions(plan.Bundle is null ? await FindOwnReadmissionsAsync(head) : FindReadmissions(plan.Bundle), target);
        options.Progress(target.Bundle.Length == 0
            ? "Restoring each node's own file, and its own versions of the files that it names"
            : $"Restoring cluster revision {target.Number}");
        if (plan.Restored.Count > 0)
            options.Progress(FormatList("These files return to their earlier content", plan.Restored));
        if (plan.Kept.Count > 0)
            options.Progress(FormatList("These files were published since and are kept; --files restores them too", plan.Kept));
        if (TextVariables.ListChanged(head, plan.Bundle).ToList() is [_, ..] variables)
            options.Progress(FormatList("These variables return to their earlier values", variables));

        var comment = $"{Revision.RollbackComment}{target.Number}";
        var change = new RolloutChange(history, options with { AllowsRemoval = true, Comment = comment }) { IsRollback = true };
        return await (plan.Bundle is null ? steps.RollOutAsync(change) : steps.OfferAsync(plan.Bundle, change));
    }

    private static void RefuseReadmissions(List<string> lines, Revision target)
    {
        if (lines.Count == 0)
            return;
        var command = $"haactors config rollback --to {target.Number}";
        var alternative = target.Bundle.Length > 0 ? $" To keep the current files, run {command} --keep-files." : "";
        throw new RevisionException(
            $"{FormatList("The rollback would admit these again", lines)}\nIf that is intended, run {command} --files.{alternative}\n"
            + Unchanged);
    }

    private List<string> FindReadmissions(ConfigBundle bundle)
    {
        var readmissions = new Readmissions(Store, bundle);
        return [.. bundle.ListFiles().SelectMany(file => readmissions.Describe(file.Key, file.Value))];
    }

    /// <summary>Each node would read its own version of the files. Only those that a revision has changed can be outdated.</summary>
    private async Task<List<string>> FindOwnReadmissionsAsync(ConfigBundle? head)
    {
        if (head is null)
            return [];
        var readmissions = new Readmissions(Store, head);
        var changed = head.ListDigests().Where(file => readmissions.IsGuard(file.Key) && !Store.Versions.Logs.Of(file.Key).Changes.IsEmpty)
            .Select(file => (Path: file.Key, Digest: file.Value)).ToList();
        List<string> lines = [];
        foreach (var (path, _) in changed.Where(file => File.Exists(file.Path)))
            lines.AddRange(readmissions.Describe(path, new OriginalFile(path, OriginalState.Stale, Digest: "", Seen: "").Read()));
        foreach (var member in changed.Count > 0 ? network.Members : [])
        {
            var same = await agent.Originals.CompareAsync(member, changed);
            var others = changed.Where(file => !same.ContainsKey(file.Path));
            lines.AddRange(others.Select(file => $"{file.Path}: {member.Name} has another version"));
        }

        return lines;
    }
}
