using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;
using static HaActors.Host.Rollout.RolloutText;

namespace HaActors.Host.Rollout;

/// <summary>Applies the configuration of an earlier revision as a new revision. Errors throw <see cref="RevisionException"/>.</summary>
internal sealed class Rollbacks(
    RolloutAgent agent, RolloutSteps steps, IRolloutNetwork network, RevisionHistory history, RolloutOptions options)
{
    private RevisionStore Store => agent.Follower.Store;

    private RollbackTargets Targets => new(Store.Versions, history);

    private ConfigBundle? Head => field ??= Store.Versions.TryRead(history.Head.Bundle);

    /// <param name="number">Null to undo the last change; 0 for the nodes' own files.</param>
    public async Task<CommandResult> RunAsync(int? number, RollbackFiles files)
    {
        var target = FindTarget(number, files);
        var change = new RolloutChange(history, options with { AllowsRemoval = true, Comment = Revision.RollbackComment + target.Number })
        {
            IsRollback = true,
        };
        if (Store.ReadBundle(target.Bundle) is not { } stored)
            return await RestoreOwnFilesAsync(target, files, change);

        var earlier = options.RestoresVariables ? stored : await KeepVariablesAsync(stored, target, files);
        var plan = RollbackPlan.Create(Store, history, target, earlier, files);
        if (files == RollbackFiles.Default && FindReadmissions(plan.Bundle) is [_, ..] readmissions)
            throw CreateReadmissionError(readmissions, target, stored);
        options.Progress($"Restoring cluster revision {target.Number}");
        Report("These files return to their earlier content", plan.Restored);
        Report("These files were published since and are kept; --files restores them too", plan.Kept);
        Report("These variables return to their earlier values", [.. TextVariables.ListChanged(Head, plan.Bundle)]);

        var result = await steps.OfferAsync(plan.Bundle, change);
        return result.Ok ? AddWarnings(result, DescribeKeptVariables(stored, earlier, target, files), DescribeKeptText(stored)) : result;
    }

    private Revision FindTarget(int? number, RollbackFiles files)
    {
        if (number is { } given)
            return history.Find(given) ?? throw new RevisionException($"there is no revision {given}; see config history");
        var target = Targets.Find(files, options.RestoresVariables)
            ?? throw new RevisionException("there is no previous revision; see config history");
        return target.Bundle != history.Head.Bundle
            ? target
            : throw new RevisionException(
                $"the previous revision, {target.Number}, has the current configuration; see config history and choose one with -to");
    }

    private async Task<CommandResult> RestoreOwnFilesAsync(Revision target, RollbackFiles files, RolloutChange change)
    {
        if (files == RollbackFiles.Keep)
            throw new RevisionException($"-keep-files: in revision {target.Number}, each node reads its own files; choose another");
        var variables = options.RestoresVariables ? [] : await agent.Follower.Variables.ListDisputedAsync();
        var readmissions = files == RollbackFiles.Default ? await FindOwnReadmissionsAsync() : [];
        if (variables.Count + readmissions.Count == 0)
        {
            options.Progress("Restoring each node's own file, and its own versions of the files that it names");
            return await steps.RollOutAsync(change);
        }

        // A flag does not help if a node cannot run its own file.
        var preview = await steps.RollOutAsync(change with { Options = change.Options with { IsDryRun = true, Progress = _ => { } } });
        if (!preview.Ok)
            return preview;
        List<string> reasons = [];
        if (readmissions.Count > 0)
            reasons.Add(FormatList("The rollback would admit these again", readmissions));
        if (variables.Count > 0)
            reasons.Add(FormatList("The rollback would give these variables each node's own value", variables));
        var command = FormatCommand(target, readmissions.Count > 0 ? RollbackFiles.Restore : files, variables.Count > 0);
        throw new RevisionException($"{string.Join('\n', reasons)}\nIf that is intended, run {command}.\n{Unchanged}");
    }

    private async Task<ConfigBundle> KeepVariablesAsync(ConfigBundle stored, Revision target, RollbackFiles files)
    {
        var values = await agent.Follower.Variables.FindCurrentAsync(stored.Variables ?? []);
        return BundleBuilder.Reevaluate(stored, values, Head) ?? throw new RevisionException(
            $"The text of revision {target.Number} does not work with the current values of its variables. To restore their earlier "
            + $"values too, run {FormatCommand(target, files, withVariables: true)}.\n{Unchanged}");
    }

    private string? DescribeKeptVariables(ConfigBundle stored, ConfigBundle next, Revision target, RollbackFiles files) =>
        string.Join(", ", TextVariables.ListChanged(stored, next)) is { Length: > 0 } names
            ? $"note: these variables keep their current values: {names}. To restore those of revision {target.Number}, run "
                + $"{FormatCommand(target, files, withVariables: true)}."
            : null;

    /// <summary>A job may have published a list after the deployment that the operator means.</summary>
    private string? DescribeKeptText(ConfigBundle stored) =>
        HasCurrentText(stored) && OfferLastText() is { } offer ? $"note: the text stays as it is. {offer}" : null;

    private bool HasCurrentText(ConfigBundle bundle) => Head is { } head && RollbackTargets.HaveSameText(bundle, head);

    private string? OfferLastText() => Targets.Find(RollbackFiles.Keep, restoresVariables: false) is { Bundle.Length: > 0 } last
        ? $"To undo the last change of the text and keep the current files, run {FormatCommand(last, RollbackFiles.Keep)}."
        : null;

    private RevisionException CreateReadmissionError(List<string> lines, Revision target, ConfigBundle stored)
    {
        var alternative = HasCurrentText(stored)
            ? OfferLastText()
            : $"To restore only its text and keep the current files, run {FormatCommand(target, RollbackFiles.Keep)}.";
        var restore = $"To restore all files of revision {target.Number}, run {FormatCommand(target, RollbackFiles.Restore)}.";
        string?[] parts = [FormatList("The rollback would admit these again", lines), restore, alternative, Unchanged];
        return new RevisionException(string.Join('\n', parts.OfType<string>()));
    }

    /// <summary>Repeats the consent that the operator has given already.</summary>
    private string FormatCommand(Revision target, RollbackFiles files, bool withVariables = false)
    {
        (string Flag, bool IsSet)[] flags =
        [
            (" --files", files == RollbackFiles.Restore),
            (" --keep-files", files == RollbackFiles.Keep),
            (" --variables", withVariables || options.RestoresVariables),
            (" --allow-minority", options.AllowsMinority),
        ];
        return $"haactors config rollback --to {target.Number}{string.Concat(flags.Where(each => each.IsSet).Select(each => each.Flag))}";
    }

    private void Report(string title, IReadOnlyList<string> lines)
    {
        if (lines.Count > 0)
            options.Progress(FormatList(title, lines));
    }

    private List<string> FindReadmissions(ConfigBundle bundle)
    {
        var readmissions = new Readmissions(Store, bundle);
        return [.. bundle.ListFiles().SelectMany(file => readmissions.Describe(file.Key, file.Value))];
    }

    /// <summary>Each node would read its own version of the files. Only those that a revision has changed can be outdated.</summary>
    private async Task<List<string>> FindOwnReadmissionsAsync()
    {
        if (Head is not { } head)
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
