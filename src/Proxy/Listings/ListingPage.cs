using System.Buffers;
using System.Globalization;
using System.Text;
using HaActors.Net.Folders;

namespace HaActors.Proxy.Listings;

/// <summary>
/// Writes the HTML of a listing. Programs parse it too: they need relative links, and no others than those of the entries and the parent.
/// lftp reads the time and the exact size from the rest of a link's line. A large folder gets preformatted text, because a browser takes
/// many seconds to lay out a table with thousands of rows.
/// </summary>
internal static class ListingPage
{
    public const int MaxTableRows = 1000;

    private const int PartLength = 16 * 1024;

    // The browser lays out only the blocks of text that are near the screen.
    private const int LinesPerBlock = 250;

    private const int NameWidth = 64;

    private const string Style = """
        :root { color-scheme: light dark; --text: #1f2328; --muted: #59636e; --link: #0969da; --line: #e4e8ec; --hover: #f6f8fa }
        @media (prefers-color-scheme: dark) {
          :root { --text: #e6edf3; --muted: #9ba5b0; --link: #6cb6ff; --line: #2a3038; --hover: #1c2128; background: #0d1117 }
        }
        body { max-width: 64rem; margin: 0 auto; padding: 1.5rem 1rem; font: 1rem/1.4 system-ui, sans-serif; color: var(--text) }
        h1 { margin: 0 .5rem 1rem; font-size: 1.35rem; font-weight: 600; overflow-wrap: anywhere }
        table { width: 100%; border-collapse: collapse; table-layout: fixed }
        th, td { padding: .45rem .5rem; border-bottom: 1px solid var(--line); text-align: left; vertical-align: baseline }
        th, td + td, p { color: var(--muted); font-size: .875rem; font-variant-numeric: tabular-nums }
        th + th { width: 8.5rem }
        th:last-child, td:last-child { text-align: right }
        tbody tr:hover { background: var(--hover) }
        a { display: block; color: var(--link); text-decoration: none; overflow-wrap: anywhere }
        a:hover { text-decoration: underline }
        a[href$="/"] { font-weight: 600 }
        p { margin: 1rem .5rem }
        @media (max-width: 40rem) {
          thead { display: none }
          tr { display: grid; grid-template-columns: 1fr auto; padding: .5rem; border-bottom: 1px solid var(--line) }
          td { padding: 0; border: 0 }
          td:first-child { grid-column: 1 / -1 }
        }
        """;

    // The height is that of a block's lines.
    private const string TextStyle = """
        pre { margin: 0 .5rem; font: .875rem/1.25rem monospace; color: var(--muted); overflow-x: auto }
        pre { content-visibility: auto; contain-intrinsic-height: auto 312.5rem }
        a { display: inline }
        """;

    private static readonly SearchValues<char> Unsafe =
        SearchValues.Create([.. Enumerable.Range(0, char.MaxValue).Select(code => (char)code).Where(each => Replace(each) is not null)]);

    /// <summary>Returns the relative URL of an entry. uscan does not find a version in which the plus sign is escaped.</summary>
    public static string LinkTo(FolderEntry entry) => Uri.EscapeDataString(entry.Name).Replace("%2B", "+") + (entry.IsFolder ? "/" : "");

    /// <summary>Returns the page in parts.</summary>
    /// <param name="url">See <see cref="ListingKey.Url"/>.</param>
    public static IEnumerable<string> Write(string url, IEnumerable<FolderEntry> entries, ListingFilter filter)
    {
        using var shown = entries.Select(entry => new Row(entry, LinkTo(entry))).Where(row => filter.Shows(row.Entry, row.Link))
            .GetEnumerator();
        var first = new Queue<Row>();
        while (first.Count <= MaxTableRows && shown.MoveNext())
            first.Enqueue(shown.Current);
        var isTable = first.Count <= MaxTableRows;
        var page = Begin(url, isTable);
        var count = 0;
        while (first.Count > 0 || shown.MoveNext())
        {
            var row = first.Count > 0 ? first.Dequeue() : shown.Current;
            if (isTable)
                AddRow(page, row);
            else
                AddLine(page, row, beginsBlock: count > 0 && count % LinesPerBlock == 0);
            count++;
            if (page.Length < PartLength)
                continue;
            yield return page.ToString();
            page.Clear();
        }

        page.Append(isTable ? "</tbody>\n</table>\n" : "</pre>\n");
        page.Append(CultureInfo.InvariantCulture, $"<p>{count:N0} {(count == 1 ? "entry" : "entries")}</p>\n");
        yield return page.Append("</body>\n</html>\n").ToString();
    }

    private static StringBuilder Begin(string url, bool isTable)
    {
        var title = $"Index of {Escape(Uri.UnescapeDataString(url))}";
        var style = isTable ? Style : $"{Style}\n{TextStyle}";
        var page = new StringBuilder("<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\">\n")
            .Append("<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\n")
            .Append(CultureInfo.InvariantCulture, $"<title>{title}</title>\n<style>\n{style}\n</style>\n</head>\n")
            .Append(CultureInfo.InvariantCulture, $"<body>\n<h1>{title}</h1>\n");
        if (isTable)
            page.Append("<table>\n<thead><tr><th>Name</th><th>Modified (UTC)</th><th>Bytes</th></tr></thead>\n<tbody>\n");
        else
            page.Append(CultureInfo.InvariantCulture, $"<pre>{"Name",-NameWidth} {"Modified (UTC)",-16} {"Bytes",14}\n");
        if (url != "/")
            page.Append(isTable ? "<tr><td><a href=\"../\">../</a></td><td></td><td></td></tr>\n" : "<a href=\"../\">../</a>\n");
        return page;
    }

    private static void AddRow(StringBuilder page, Row row)
    {
        AddLink(page.Append("<tr><td>"), row);
        AddTime(page.Append("</td><td> "), row.Entry);
        page.Append(" </td><td>").Append(FormatSize(row.Entry)).Append("</td></tr>\n");
    }

    private static void AddLine(StringBuilder page, Row row, bool beginsBlock)
    {
        AddLink(page.Append(beginsBlock ? "</pre><pre>" : ""), row);
        var width = row.Entry.Name.Length + (row.Entry.IsFolder ? 1 : 0);
        AddTime(page.Append(' ', Math.Max(NameWidth - width, 0) + 1), row.Entry);
        page.Append(CultureInfo.InvariantCulture, $" {FormatSize(row.Entry),14}\n");
    }

    private static void AddLink(StringBuilder page, Row row) => page.Append("<a href=\"").Append(row.Link).Append("\">")
        .Append(Escape(row.Entry.Name)).Append(row.Entry.IsFolder ? "/</a>" : "</a>");

    // A standard format is several times faster than a custom one.
    private static void AddTime(StringBuilder page, FolderEntry entry) => page.Append(
        DateTime.UnixEpoch.AddSeconds(entry.Modified).ToString("u", CultureInfo.InvariantCulture), 0, "yyyy-MM-dd HH:mm".Length);

    private static string FormatSize(FolderEntry entry) => entry.IsFolder ? "-" : entry.Length.ToString(CultureInfo.InvariantCulture);

    private static string Escape(string text) =>
        text.AsSpan().ContainsAny(Unsafe) ? string.Concat(text.Select(each => Replace(each) ?? $"{each}")) : text;

    private static string? Replace(char character) => character switch
    {
        '&' => "&amp;",
        '<' => "&lt;",
        '>' => "&gt;",
        '"' => "&quot;",
        '\'' => "&#39;",
        // A line break would end the row for a program, and a change of direction could disguise the ending of a name.
        < ' ' or (>= '\u007F' and <= '\u009F') or (>= '\u2028' and <= '\u202E') or (>= '\u2066' and <= '\u2069') => "\uFFFD",
        _ => null,
    };

    private readonly record struct Row(FolderEntry Entry, string Link);
}
