using System.Collections.Immutable;
using System.Text.Encodings.Web;
using HaActors.Actors.Admin.Haproxy;

namespace HaActors.Host.Commands;

/// <summary>Renders the main columns of HAProxy's statistics as an HTML table.</summary>
internal static class ProxyStatsTable
{
    private static readonly (string Title, string Column)[] Columns =
    [
        ("proxy", "pxname"), ("server", "svname"), ("status", "status"), ("weight", "weight"), ("queued", "qcur"), ("open", "scur"),
        ("total", "stot"), ("bytes in", "bin"), ("bytes out", "bout"),
    ];

    public static string Render(IEnumerable<ImmutableArray<string>> lines) =>
        $"<table>\n{Row("th", Columns.Select(each => each.Title))}"
        + $"{string.Concat(lines.Select(line => Row("td", Columns.Select(each => line.GetValue(each.Column)))))}</table>\n";

    private static string Row(string tag, IEnumerable<string> cells) =>
        $"<tr>{string.Concat(cells.Select(cell => $"<{tag}>{HtmlEncoder.Default.Encode(cell)}</{tag}>"))}</tr>\n";
}
