using System.Buffers;
using HaActors.Net.Files;
using HaActors.Net.Traffic;

namespace HaActors.Config.Routing;

/// <summary>
/// Finds the lines of a map that load but cannot match as intended, because they were pasted or saved as CSV. They are undecided settings,
/// so a node that has run with one still starts.
/// </summary>
internal static class MapLines
{
    private const string Advice = "write the key, a space or a tab, and the value";

    // The joiners are missing, because Persian text and emoji need them.
    private static readonly SearchValues<char> ZeroWidth =
        SearchValues.Create("\u00AD\u200B\u200E\u200F\u202A\u202B\u202C\u202D\u202E\u2060\uFEFF");

    /// <summary>The caller reports an unreadable file.</summary>
    public static void Validate(ConfigReadContext reading, string path, string file)
    {
        if (FindFault(file) is not { } fault)
            return;
        var original = reading.OriginalOf(file);
        var rule = $"line {fault.Line} of {original} {fault.Reason}; {Advice}";
        if (!fault.IsCertain)
        {
            reading.Warnings.Add(rule);
            return;
        }

        reading.FailUndecided(new ConfigError(path, null, rule, $"{original}:{fault.Line}")
        {
            IsCorrectedHere = original != file && File.Exists(original) && FindFault(original) is not { IsCertain: true },
        });
    }

    /// <summary>Returns null unless <see cref="Validate"/> would refuse the map.</summary>
    public static string? DescribeFault(string file) =>
        FindFault(file) is { IsCertain: true } fault ? $"line {fault.Line} {fault.Reason}" : null;

    private static Fault? FindFault(string file)
    {
        try
        {
            return ListScope.Once(file, () => FindFault(ListSource.Of(file).ReadLines()));
        }
        catch (InputFileException)
        {
            return null;
        }
    }

    private static Fault? FindFault(List<FileLine> lines)
    {
        var entries = lines.ConvertAll(line => (line.Number, Entry: MapEntry.Parse(line.Text)));
        foreach (var (number, entry) in entries)
        {
            if (FindInvisible(entry) is { } character)
                return new Fault(number, $"has the invisible character U+{(int)character:X4} in its key", IsCertain: true);
        }

        // A URL may contain a comma, so a line with a value needs more evidence. A map without any values is a list of keys.
        var suspects = entries.FindAll(line => line.Entry.Key.AsSpan().ContainsAny(',', ';'));
        var isWholeFile = suspects.Count == entries.Count;
        var hasValues = entries.Exists(line => line.Entry.Value.Length > 0);
        const string Reason = "has a comma or semicolon, which counts as part of the key";
        if ((isWholeFile || hasValues) && suspects.FindAll(line => line.Entry.Value.Length == 0) is [var joined, ..])
            return new Fault(joined.Number, Reason, IsCertain: true);
        var trailing = suspects.FindAll(line => line.Entry is { Key: [.., ',' or ';'], Value.Length: > 0 });
        return trailing is [var first, ..] ? new Fault(first.Number, Reason, trailing.Count == entries.Count && entries.Count > 1) : null;
    }

    /// <summary>A wide or no-break space may be a part of a key, unless it takes the place of the separator.</summary>
    private static char? FindInvisible(MapEntry entry)
    {
        var (key, value) = entry;
        if (key.AsSpan().IndexOfAny(ZeroWidth) is >= 0 and var at)
            return key[at];
        return value.Length == 0 && key.Any(char.IsWhiteSpace) ? key.First(char.IsWhiteSpace) : null;
    }

    private sealed record Fault(int Line, string Reason, bool IsCertain);
}
