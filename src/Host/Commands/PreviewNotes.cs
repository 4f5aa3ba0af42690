using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Host.Revisions;

namespace HaActors.Host.Commands;

/// <summary>Chooses the notes of <c>check</c> that the preview of a change shows: those about variables, and those that it adds.</summary>
internal static partial class PreviewNotes
{
    private const int MaxAdded = 10;

    public static IEnumerable<string> List(ConfigResult current, ConfigResult next)
    {
        var added = next.Warnings.Except(next.VariableWarnings).ExceptBy(current.Warnings.Select(WithoutSource), WithoutSource).ToList();
        var notes = next.VariableWarnings.Concat(added.Take(MaxAdded).Select(FileCopies.ShowOriginalPaths));
        if (added.Count > MaxAdded)
            notes = notes.Append($"after the change, haactors check lists {added.Count - MaxAdded} more");
        return notes.Select(note => $"note: {note}");
    }

    // A key's file and line change with every revision.
    private static string WithoutSource(string note) => SourcePattern().Replace(FileCopies.ShowOriginalPaths(note), "");

    [GeneratedRegex(@" \([^()]*\)$")]
    private static partial Regex SourcePattern();
}
