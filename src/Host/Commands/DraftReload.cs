using HaActors.Actors.Common;
using HaActors.Config;
using HaActors.Host.Revisions;
using HaActors.Net.Model;

namespace HaActors.Host.Commands;

/// <summary>Validates and activates a draft of one of the node's own files. <c>haactors edit</c> stores it afterward.</summary>
internal sealed class DraftReload(Reloader reloader, ConfigDraft draft, Action<string> progress)
{
    public bool IsDryRun { get; init; }

    /// <summary>True to accept, without activating it, a valid draft that needs a restart.</summary>
    public bool AllowsRestart { get; init; }

    /// <summary>Returns the sessions of mail users that this node would close, or null if it cannot tell.</summary>
    public Func<MailboxSettings, Task<int?>> CountClosures { get; init; } = _ => Task.FromResult<int?>(null);

    public async Task<CommandResult> RunAsync()
    {
        var source = reloader.Source with { Read = (reader, number) => reloader.Source.Read(reader.WithDraft(draft), number) };
        var (next, errors) = reloader.Validate(source);
        if (next.Own?.Files.Contains(draft.Replaces) == false)
            return Refuse($"the running node does not read {draft.Replaces}; use --config {reloader.Source.Name}");
        if (errors.Except(reloader.FindRestartReasons(next)).Any())
            return Refuse(string.Join('\n', errors));
        if (errors.Count > 0 && !AllowsRestart)
            return Refuse(string.Join('\n', errors.Append("Use haactors edit --local, then restart the node.")));
        if (FindNewIgnoredKeys(next) is [_, ..] shared)
            return Refuse($"{NameList.Format(shared)}: shared by all nodes; use haactors edit without --local");

        if (await reloader.Downloads.LoadNewAsync(next.Settings!.Services) is [_, ..] unloaded)
            return Refuse(string.Join('\n', unloaded));

        var needsRestart = errors.Count > 0;
        if (IsDryRun)
            return await PreviewAsync(next, needsRestart);
        var lines = errors.Append("The edit takes effect with: systemctl restart haactors");
        return needsRestart
            ? new CommandResult(true, string.Join('\n', lines)) { NeedsRestart = true }
            : await reloader.ReloadAsync(source);
    }

    private static CommandResult Refuse(string reason) => new(false, $"{reason}\n{CommandResult.NoChange.Text}");

    private async Task<CommandResult> PreviewAsync(ConfigResult next, bool needsRestart)
    {
        if (ConfigDiff.Between(reloader.Loaded, next).ToList() is not [_, ..] differences)
            return CommandResult.NoChange;
        progress(string.Join("\n  ", differences.Prepend($"Changes on {reloader.Current.Services.Node.Name}:")));
        if (next.Settings?.Services.Mailboxes is { } mailboxes && await CountClosures(mailboxes) is { } count)
            progress($"The change closes {MoveWatch.FormatSessions(count)} on this node.");
        foreach (var note in PreviewNotes.List(reloader.Loaded, next))
            progress(note);
        return new CommandResult(true, "The draft is valid.")
        {
            Changed = false,
            Differs = true,
            Changes = differences,
            NeedsRestart = needsRestart,
        };
    }

    private List<string> FindNewIgnoredKeys(ConfigResult next) =>
        [.. reloader.Loader.FindIgnoredEdits(next).Keys.Except(reloader.Loader.FindIgnoredEdits(reloader.Loaded).Keys)];
}
