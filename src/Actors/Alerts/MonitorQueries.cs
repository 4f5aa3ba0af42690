using System.Text.RegularExpressions;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Actors.Alerts;

/// <summary>Removes a monitor's query, which may hold a token, from the alerts and incidents that release 0.12 wrote.</summary>
internal static partial class MonitorQueries
{
    public static AlertEntry Remove(AlertEntry entry) => HasQuery(entry.Text) ? entry with { Text = Remove(entry.Text) } : entry;

    // The monitor is named in the evidence, which follows the parts that the layout measures.
    public static Incident Remove(Incident entry) => HasQuery(entry.Cause) || entry.Spans.Any(span => HasQuery(span.Cause))
        ? entry with { Cause = Remove(entry.Cause), Spans = [.. entry.Spans.Select(Remove)] }
        : entry;

    private static IncidentSpan Remove(IncidentSpan span) => span.Cause is null ? span : span with { Cause = Remove(span.Cause) };

    private static bool HasQuery(string? text) => text?.Contains('?') == true;

    private static string Remove(string text) => QueryPattern().Replace(text, "$1");

    [GeneratedRegex(@"(for the monitor /[^\s?]*)\?\S*")]
    private static partial Regex QueryPattern();
}
