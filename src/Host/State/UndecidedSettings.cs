using HaActors.Config;
using HaActors.Config.Mailboxes;
using HaActors.Net.Common;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.State;

/// <summary>
/// Reports and records the <see cref="ConfigResult.Undecided"/> settings with which the node runs. The record lets the node start with
/// them again, and with no others: a variable that is unset at a later start must not open a site. One per process, and called by one
/// thread at a time.
/// </summary>
/// <param name="file">Null if the node has no state folder.</param>
internal sealed partial class UndecidedSettings(StateFile<IReadOnlyCollection<string>>? file, NodeProblems problems, ILogger logger)
{
    /// <summary>A line of the record. The last release takes it for a key, and therefore drops it at each start.</summary>
    public const string ReleaseLine = $"written after release {UnsupportedReleases.Oldest}";

    private IReadOnlyCollection<string>? _stored = file?.Load();
    private IReadOnlyCollection<string> _reported = [];

    /// <summary>For a start: refuses the undecided settings with which neither this node nor its cluster has run.</summary>
    public static ConfigResult RefuseNew(ConfigResult read, string? stateFolder)
    {
        if (read.Undecided.IsEmpty || StoredState.ReadUndecided(stateFolder) is not { } known)
            return read;
        // The last release has not recorded the settings that only this one refuses.
        var isComplete = known.Contains(ReleaseLine);
        return read.RefuseUndecided(
            setting => known.Contains(setting.Path) || read.IsFromRevision(setting) || !(isComplete || setting.IsUnsetGuard));
    }

    public void Update(ConfigResult running)
    {
        string[] keys = [.. running.Undecided.Select(setting => setting.Path).Distinct()];
        foreach (var decided in _reported.Except(keys))
            problems.Clear(ProblemKind.Undecided, decided);
        foreach (var setting in running.Undecided.Where(setting => !_reported.Contains(setting.Path)))
        {
            LogUndecided(logger, $"{setting}");
            // The value and the rule may quote the file, which not every reader of the status may see.
            var text = $"{setting.Path} needs a decision; haactors check prints the line to write";
            // The only such setting that has lost its meaning.
            if (setting.Path == SocketMapRemoval.Path)
                problems.Raise(ProblemKind.Undecided, setting.Path, SocketMapRemoval.Problem, ProblemSeverity.Bad);
            else
                problems.Raise(ProblemKind.Undecided, setting.Path, text);
        }

        _reported = keys;
        string[] lines = [ReleaseLine, .. keys];
        if (_stored?.SequenceEqual(lines) == true)
            return;
        _stored = lines;
        _ = file?.SaveAsync(lines);
    }

    [LoggerMessage(LogLevel.Warning, "this setting blocks reloads and upgrades until you decide: {Error}")]
    private static partial void LogUndecided(ILogger logger, string error);
}
