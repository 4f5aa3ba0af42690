using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Host.Preflight;

/// <summary>Finds maps that were saved as CSV. They load, but the separator becomes part of each key.</summary>
internal static class MapWarnings
{
    public static IEnumerable<string> Find(NodeConfiguration services)
    {
        try
        {
            var maps = FileSnapshot.Record(() =>
            {
                foreach (var frontend in services.Frontends)
                    RuleMaps.Read(frontend);
                foreach (var backend in services.Backends)
                    RuleMaps.Read(backend.Http, backend.Balancing.Stick);
            });
            return [.. maps.Contents.Keys.Select(FindWarning).OfType<string>()];
        }
        catch (FormatException)
        {
            // The validation has already reported or skipped a map that cannot be read.
            return [];
        }
    }

    private static string? FindWarning(string file)
    {
        var lines = ListFile.Read(file);
        var suspects = lines.FindAll(line => KeyOf(line).AsSpan().ContainsAny(',', ';'));
        var hasValues = lines.Exists(HasValue);
        // A URL may contain a comma, so a line with a value needs more evidence. A map without any values is a list of keys.
        var isWholeFile = suspects.Count == lines.Count && !lines.TrueForAll(HasValue);
        if (!isWholeFile)
            suspects = suspects.FindAll(line => HasValue(line) ? KeyOf(line)[^1] is ',' or ';' : hasValues);
        return suspects is [var first, ..]
            ? $"{file}:{first.Number}: a comma or semicolon does not separate the columns of a map, and counts as part of the key "
                + $"({suspects.Count} of {lines.Count} entries). Separate each key from its value with a space or a tab."
            : null;
    }

    private static string KeyOf(FileLine line) => line.Text.Split([' ', '\t'], 2)[0];

    private static bool HasValue(FileLine line) => line.Text.AsSpan().ContainsAny(' ', '\t');
}
