using System.Globalization;
using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using HaActors.Net.Common;

namespace HaActors.Host.Admin.Commands;

/// <summary>Output formats for a table.</summary>
internal enum RowFormat
{
    /// <summary>Aligned columns, for a terminal.</summary>
    Table,

    /// <summary>An array of flat objects.</summary>
    Json,

    /// <summary>A table element of a web page.</summary>
    Html,
}

/// <summary>Renders rows. The columns are the row type's properties, in declaration order.</summary>
internal static class Rows
{
    private static readonly JsonSerializerOptions Json = new()
    {
        PropertyNamingPolicy = JsonNamingPolicy.CamelCase,
        // Relaxed escaping is safe because this JSON is read only by terminals and programs. Web pages use ToHtml instead.
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping,
    };

    public static string Render<T>(IReadOnlyCollection<T> rows, RowFormat format) => format switch
    {
        RowFormat.Json => ToJson(rows),
        RowFormat.Html => ToHtml(rows),
        _ => ToTable(rows),
    };

    /// <summary>An array of flat objects, one per line.</summary>
    public static string ToJson<T>(IReadOnlyCollection<T> rows) =>
        rows.Count == 0 ? "[]" : $"[\n{string.Join(",\n", rows.Select(r => "  " + JsonSerializer.Serialize(r, Json)))}\n]";

    /// <summary>Renders a single row for streaming output, as a JSON object or as cells.</summary>
    public static string FormatRow<T>(T row, RowFormat format) => format == RowFormat.Json
        ? JsonSerializer.Serialize(row, Json)
        : string.Join("  ", typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance).Select(c => FormatCell(c.GetValue(row))));

    /// <summary>Formats the rows as aligned columns with a header line.</summary>
    public static string ToTable<T>(IReadOnlyCollection<T> rows)
    {
        var columns = typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance);
        return AlignColumns(
            [.. columns.Select(c => JsonNamingPolicy.CamelCase.ConvertName(c.Name))],
            rows.Select(row => columns.Select(c => FormatCell(c.GetValue(row))).ToArray()));
    }

    /// <summary>Pads each column to the width of its widest cell.</summary>
    public static string AlignColumns(string[] head, IEnumerable<string[]> rows)
    {
        string[][] lines = [head, .. rows.Select(row => row.Select(PrintableText.From).ToArray())];
        var widths = head.Select((_, i) => lines.Max(l => l[i].Length)).ToArray();
        return string.Join('\n', lines.Select(line => string.Join("  ", line.Select((cell, i) => cell.PadRight(widths[i]))).TrimEnd()));
    }

    /// <summary>Renders an HTML table with encoded cells.</summary>
    public static string ToHtml<T>(IReadOnlyCollection<T> rows)
    {
        var columns = typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance);
        static string Line(string element, IEnumerable<string> cells) =>
            $"<tr>{string.Concat(cells.Select(cell => $"<{element}>{HtmlEncoder.Default.Encode(cell)}</{element}>"))}</tr>\n";
        var head = Line("th", columns.Select(c => JsonNamingPolicy.CamelCase.ConvertName(c.Name)));
        return "<table>\n"
            + $"{head}{string.Concat(rows.Select(row => Line("td", columns.Select(c => FormatCell(c.GetValue(row))))))}</table>\n";
    }

    private static string FormatCell(object? value) => value switch
    {
        null or "" => "-",
        true => "yes",
        false => "no",
        double number => number.ToString("0.0", CultureInfo.InvariantCulture),
        _ => PrintableText.From(Convert.ToString(value, CultureInfo.InvariantCulture)!),
    };
}
