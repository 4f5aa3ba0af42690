using System.Collections.Immutable;
using System.Text;

namespace HaActors.Actors.Admin.Haproxy;

/// <summary>HAProxy's statistics as text (HAProxy management.txt, section 9.1), for the tools that read it.</summary>
public static class HaproxyCsv
{
    private static readonly string HeaderLine = $"# {string.Join(',', HaproxyColumns.All.Select(column => column.Name))},\n";

    /// <summary>Renders the header line and the data lines.</summary>
    /// <param name="lines">Values in the order of <see cref="HaproxyColumns.All"/>.</param>
    public static string Render(IEnumerable<ImmutableArray<string>> lines)
    {
        var text = new StringBuilder(HeaderLine);
        foreach (var line in lines)
        {
            foreach (var value in line)
                text.Append(QuoteIfNeeded(value)).Append(',');
            text.Append('\n');
        }

        return text.ToString();
    }

    // Quotes as RFC 4180 specifies and as HAProxy does.
    private static string QuoteIfNeeded(string value) =>
        value.AsSpan().ContainsAny(",\"\r\n") ? $"\"{value.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : value;
}
