using System.Globalization;

namespace HaActors.PbmProtocol.Terminal;

/// <summary>
/// Fits a table to a terminal. Shows ages instead of timestamps and then, as needed, drops empty columns, wraps cells and drops more
/// columns.
/// </summary>
public static class TableLayout
{
    private const string Gap = "  ";

    // Longer words, such as paths and URLs, are broken before a column is dropped.
    private const int MaxUnbrokenLength = 16;

    public static string Fit(TextTable table, Screen screen, DateTimeOffset now)
    {
        List<string[]> columns =
            [.. table.Head.Select(
                (name, i) => (string[])[name, .. table.Rows.Select(row => FormatCell(name, row[i], now))])];
        if (TotalWidth(columns, NaturalWidth) > screen.Width)
            columns.RemoveAll(column => column.Length > 1 && column.Skip(1).All(cell => cell is "-" or "" or "0" or "0.0" or "no"));
        var omitted = new Stack<string>();
        while (columns.Count > 1 && TotalWidth(columns, MinWidth) > screen.Width)
        {
            omitted.Push(columns[^1][0]);
            columns.RemoveAt(columns.Count - 1);
        }

        var text = Render(columns, FitColumnWidths(columns, screen.Width), screen);
        return omitted.Count == 0 ? text : $"{text}\nOmitted columns: {string.Join(", ", omitted)}. Use -o wide to see them.";
    }

    /// <summary>Formats a timestamp as an age in its largest unit. Other text is returned unchanged.</summary>
    public static string FormatAge(string text, DateTimeOffset now)
    {
        if (!DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time))
            return text;
        var age = now - time;
        return age.TotalSeconds < 1 ? "now"
            : age.TotalMinutes < 2 ? $"{(int)age.TotalSeconds} s"
            : age.TotalHours < 2 ? $"{(int)age.TotalMinutes} min"
            : age.TotalDays < 2 ? $"{(int)age.TotalHours} h"
            : $"{(int)age.TotalDays} days";
    }

    private static string FormatCell(string column, string text, DateTimeOffset now) => column switch
    {
        "since" or "downSince" or "last" => FormatAge(text, now),
        "ends" or "until" or "time" when DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time) =>
            time.UtcDateTime.ToString(time.UtcDateTime.Date == now.UtcDateTime.Date ? "HH:mm:ss'Z'" : "u", CultureInfo.InvariantCulture),
        _ => text,
    };

    private static int TotalWidth(List<string[]> columns, Func<string[], int> width) =>
        columns.Sum(width) + (Gap.Length * (columns.Count - 1));

    private static int NaturalWidth(string[] column) => column.Max(cell => cell.Length);

    private static int MinWidth(string[] column) => Math.Min(WordWidth(column), MaxUnbrokenLength);

    private static int WordWidth(string[] column) => column.Max(cell => cell.Split(' ').Max(word => word.Length));

    /// <summary>Shrinks the widest columns until the table fits.</summary>
    private static int[] FitColumnWidths(List<string[]> columns, int width)
    {
        var widths = columns.Select(NaturalWidth).ToArray();
        int[] minWidths = [.. columns.Select<string[], int>(TotalWidth(columns, WordWidth) <= width ? WordWidth : MinWidth)];
        for (var excess = TotalWidth(columns, NaturalWidth) - width; excess > 0; excess--)
        {
            var widest = Enumerable.Range(0, widths.Length)
                .Where(i => widths[i] > minWidths[i])
                .DefaultIfEmpty(-1)
                .MaxBy(i => i < 0 ? 0 : widths[i]);
            if (widest < 0)
                break;
            widths[widest]--;
        }

        return widths;
    }

    private static string Render(List<string[]> columns, int[] widths, Screen screen)
    {
        var lines = new List<string>();
        var wrapped = columns.Select((column, i) => column.Select(cell => Wrap(cell, widths[i])).ToArray()).ToArray();
        // Recompute the widths, because wrapping at word boundaries can leave unused space.
        widths = [.. wrapped.Select(column => column.Max(cell => cell.Max(line => line.Length)))];
        for (var row = 0; row < columns[0].Length; row++)
        {
            var cells = wrapped.Select(column => column[row]).ToArray();
            for (var line = 0; line < cells.Max(cell => cell.Count); line++)
            {
                var shown =
                    cells.Select((cell, i) => (Text: cell.ElementAtOrDefault(line) ?? "", Width: i == cells.Length - 1 ? 0 : widths[i]));
                lines.Add(string.Join(Gap, shown.Select(cell => row == 0
                    ? screen.Bold(cell.Text.PadRight(cell.Width))
                    : screen.ColourByState(cell.Text, cell.Text.PadRight(cell.Width)))).TrimEnd());
            }
        }

        return string.Join('\n', lines);
    }

    private static List<string> Wrap(string text, int width)
    {
        var lines = new List<string> { "" };
        foreach (var word in text.Split(' ').SelectMany(word => word.Chunk(Math.Max(width, 1)), (_, part) => new string(part)))
        {
            if (lines[^1].Length == 0)
                lines[^1] = word;
            else if (lines[^1].Length + 1 + word.Length <= width)
                lines[^1] += $" {word}";
            else
                lines.Add(word);
        }

        return lines;
    }
}
