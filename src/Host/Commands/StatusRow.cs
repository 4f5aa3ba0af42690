using HaActors.Actors.Findings;
using HaActors.Net.Common;

namespace HaActors.Host.Commands;

/// <summary>A <see cref="StatusLine"/> as a row of <c>status show</c>.</summary>
/// <param name="Level">One of "bad", "warning", "wanted" (requested by an operator, or transient) and "good".</param>
/// <param name="About">Names of the affected objects, separated by spaces.</param>
/// <param name="Command">What to run next; empty if nothing is wrong.</param>
[BriefColumns("level text since?")]
internal sealed record StatusRow(string Level, string Text, string Since, string About, string Command)
{
    /// <summary>A table has the counts directly after an outage. JSON stays worst first and keeps the generated names.</summary>
    public static StatusRow[] From(IEnumerable<StatusLine> lines, RowFormat format) => format == RowFormat.Json
        ? [.. lines.Select(line => From(line, line.Subjects))]
        : [.. lines.OrderByDescending(line => line.Level == StatusLevel.Bad || line.IsCount).Select(line => From(line, line.Titles))];

    private static StatusRow From(StatusLine line, string about) =>
        new(StatusLine.NameOf(line.Level), line.Text, line.Since, about, line.Command);
}
