using System.ComponentModel;
using System.Globalization;
using System.Reflection;
using System.Text.Encodings.Web;
using System.Text.Json;
using HaActors.Actors.Model;
using HaActors.Net.Common;
using HaActors.PbmProtocol;

namespace HaActors.Host.Commands;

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

    /// <param name="names">
    /// Replaces the generated names in the columns Backend, Server and Name with those that the operator wrote. JSON keeps them.
    /// </param>
    public static CommandResult ToResult<T>(IReadOnlyCollection<T> rows, RowFormat format, ServiceMap? names = null) => format switch
    {
        RowFormat.Json => new(true, ToJson(rows)),
        RowFormat.Html => new(true, ToHtml(ToCells(rows, names))),
        _ => ToBriefResult(typeof(T), ToCells(rows, names)),
    };

    public static CommandResult ToResult(TextTable table) => new(true, AlignColumns(table)) { Table = table };

    /// <summary>An array of flat objects, one per line.</summary>
    public static string ToJson<T>(IReadOnlyCollection<T> rows) =>
        rows.Count == 0 ? "[]" : $"[\n{string.Join(",\n", rows.Select(r => "  " + JsonSerializer.Serialize(r, Json)))}\n]";

    /// <summary>Renders a single row for streaming output, as a JSON object or as cells.</summary>
    public static string FormatRow<T>(T row, RowFormat format) => format == RowFormat.Json
        ? JsonSerializer.Serialize(row, Json)
        : string.Join("  ", typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance).Select(c => FormatCell(c.GetValue(row))));

    /// <summary>Formats the rows as aligned columns with a header line.</summary>
    public static string ToTable<T>(IReadOnlyCollection<T> rows) => AlignColumns(ToCells(rows, null));

    private static CommandResult ToBriefResult(Type rowType, TextTable table)
    {
        if (rowType.GetCustomAttribute<BriefColumnsAttribute>() is not { } brief)
            return ToResult(table);

        var head = table.Head.ToList();
        var columns = (from name in brief.Names.Split(' ')
                       let column = head.IndexOf(name.TrimEnd('?'))
                       where !name.EndsWith('?') || table.Rows.Any(row => row[column] is not ("-" or "no"))
                       select column).ToList();
        return ToResult(table) with
        {
            Table = new(columns.ConvertAll(i => head[i]), [.. table.Rows.Select(row => columns.ConvertAll(i => row[i]))]),
        };
    }

    public static TextTable ToCells<T>(IReadOnlyCollection<T> rows, ServiceMap? names)
    {
        var columns = typeof(T).GetProperties(BindingFlags.Public | BindingFlags.Instance);
        var backendColumn = Array.Find(columns, column => column.Name == "Backend");
        return new([.. columns.Select(HeadingOf)], [.. rows.Select(CellsOf)]);

        string[] CellsOf(T row)
        {
            var backend = backendColumn?.GetValue(row) as string ?? "";
            return [.. columns.Select(column => FormatCell((column.Name, column.GetValue(row)) switch
            {
                ("Backend" or "Name", string name) when names is not null && name == backend => names.TitleOf(backend),
                ("Server" or "Name", string name) when names is not null => names.TitleOf(backend, name),
                (_, var value) => value,
            }))];
        }
    }

    internal static string HeadingOf(PropertyInfo column) =>
        column.GetCustomAttribute<DisplayNameAttribute>()?.DisplayName ?? JsonNamingPolicy.CamelCase.ConvertName(column.Name);

    /// <summary>Pads each column to the width of its widest cell.</summary>
    private static string AlignColumns(TextTable table)
    {
        IReadOnlyList<string>[] lines = [table.Head, .. table.Rows];
        var widths = table.Head.Select((_, i) => lines.Max(line => line[i].Length)).ToArray();
        return string.Join('\n', lines.Select(line => string.Join("  ", line.Select((cell, i) => cell.PadRight(widths[i]))).TrimEnd()));
    }

    /// <summary>Renders an HTML table with encoded cells.</summary>
    private static string ToHtml(TextTable table)
    {
        return $"<table>\n{Line("th", table.Head)}{string.Concat(table.Rows.Select(row => Line("td", row)))}</table>\n";

        static string Line(string element, IEnumerable<string> cells) =>
            $"<tr>{string.Concat(cells.Select(cell => $"<{element}>{HtmlEncoder.Default.Encode(cell)}</{element}>"))}</tr>\n";
    }

    private static string FormatCell(object? value) => value switch
    {
        null or "" => "-",
        Enum state => FormatCell(Words.Of(state)),
        true => "yes",
        false => "no",
        double number => number.ToString("0.0", CultureInfo.InvariantCulture),
        _ => PrintableText.From(Convert.ToString(value, CultureInfo.InvariantCulture)!),
    };
}
