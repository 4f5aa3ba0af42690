using System.Text.RegularExpressions;

namespace HaActors.Pbm.Terminal;

/// <summary>A table in a node's text format: a header of names without spaces, and cells aligned below them.</summary>
internal sealed partial record TextTable(string[] Head, IReadOnlyList<string[]> Rows)
{
    /// <returns>Null if the text is not a table.</returns>
    public static TextTable? Parse(string text)
    {
        var lines = text.Split('\n');
        if (lines.Length < 2 || !HeaderLinePattern().IsMatch(lines[0]))
            return null;
        var starts = Regex.Matches(lines[0], @"\S+").Select(name => name.Index).ToArray();
        if (lines.Skip(1).Any(line => starts.Any(start => start > 0 && start <= line.Length && line[start - 1] != ' ')))
            return null;
        return new TextTable(Cells(lines[0]), [.. lines.Skip(1).Select(Cells)]);

        string[] Cells(string line) =>
            [.. starts.Select((start, i) => SliceColumn(line, start, i + 1 < starts.Length ? starts[i + 1] : line.Length).Trim())];
    }

    private static string SliceColumn(string line, int start, int end) =>
        start >= line.Length ? "" : line[start..Math.Min(end, line.Length)];

    [GeneratedRegex(@"^\S+( {2,}\S+)+$")]
    private static partial Regex HeaderLinePattern();
}
