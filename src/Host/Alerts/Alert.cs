using System.Text.Json.Nodes;
using HaActors.Actors.Common;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Common;

namespace HaActors.Host.Alerts;

/// <summary>The names appear in lower case in the webhook's JSON.</summary>
internal enum AlertEvent
{
    Alert,
    Recovery,
    Test,
}

/// <summary>One message to the operator.</summary>
/// <param name="Node">The sender.</param>
/// <param name="Entries">The causes that have begun or ended, worst first. Never empty.</param>
internal sealed record Alert(AlertEvent Event, string Node, DateTimeOffset Time, IReadOnlyList<AlertEntry> Entries)
{
    private const int MaxTitleLength = 150;
    private const int MaxJsonItems = 100;

    // With these limits a message stays below the 4,096 bytes that ntfy accepts.
    private const int MaxCauses = 6;
    private const int MaxStillOpen = 3;
    private const int MaxSites = 6;
    private const int MaxLineLength = 330;
    private const int MaxEndedLength = 250;

    /// <summary>The causes of earlier messages that have not ended.</summary>
    public IReadOnlyList<AlertEntry> StillOpen { get; init; } = [];

    /// <summary>True to only resolve the incident of a warning about this outage's cause. See <see cref="Escalation"/>.</summary>
    public bool EndsWarning { get; init; }

    public string EventName => Event.ToString().ToLowerInvariant();

    public string Level => Event switch
    {
        AlertEvent.Alert => Entries.Any(entry => entry.IsBad) ? "bad" : "warning",
        _ => "good",
    };

    public string Label => Event switch
    {
        AlertEvent.Recovery => "RESOLVED",
        AlertEvent.Test => "TEST",
        _ => Level == "bad" ? "CRITICAL" : "WARNING",
    };

    public string Title => Shorten($"{Label}: {PrefixOf(Entries[0])}{FirstSentenceOf(Entries[0])}", MaxTitleLength)
        + (Entries.Count > 1 ? $" (and {Entries.Count - 1} more)" : "");

    public string Message => string.Join('\n', ListLines().Select(line => Shorten(line, MaxLineLength)));

    private string Command => Entries[0].Command ?? "haactors status";

    private IEnumerable<string> Sites => Entries.SelectMany(entry => entry.ListSites()).Distinct();

    public static AlertEvent EventOf(AlertEntry entry) =>
        entry.Reason is AlertReason.Recovered or AlertReason.Withdrawn or AlertReason.Removed ? AlertEvent.Recovery : AlertEvent.Alert;

    /// <param name="entries">All of one event.</param>
    /// <param name="table">The entries of the table that are for the same target.</param>
    public static Alert Create(string node, DateTimeOffset time, List<AlertEntry> entries, IEnumerable<AlertEntry> table)
    {
        var others = table.Where(entry => entry.State == AlertState.Open).ExceptBy(entries.Select(entry => entry.Key), entry => entry.Key);
        return new Alert(EventOf(entries[0]), node, time, Sort(entries)) { StillOpen = Sort(others) };
    }

    public static List<AlertEntry> Sort(IEnumerable<AlertEntry> entries) =>
    [
        .. entries.OrderByDescending(entry => entry.IsBad)
            .ThenBy(entry => entry.Reason == AlertReason.Notice)
            .ThenByDescending(entry => entry.Key.StartsWith(AlertView.KeyOfNode(""), StringComparison.Ordinal))
            .ThenByDescending(entry => entry.FailsService)
            .ThenByDescending(entry => entry.ListSites().Length)
            .ThenBy(entry => entry.Key, StringComparer.Ordinal),
    ];

    /// <summary>ISO 8601, or empty for zero.</summary>
    public static string FormatTime(long unixMilliseconds) =>
        unixMilliseconds > 0 ? DisplayText.Format(DateTimeOffset.FromUnixTimeMilliseconds(unixMilliseconds)) : "";

    /// <summary>The keys are a public interface. None but <c>text</c> may be one that Slack or Mattermost interprets.</summary>
    public JsonObject ToJson() => new()
    {
        ["text"] = $"HaActors {Label}\n```\n{EscapeForChat(Message)}\n```",
        ["title"] = Title,
        ["message"] = Message,
        ["event"] = EventName,
        ["level"] = Level,
        ["node"] = Node,
        ["time"] = DisplayText.Format(Time),
        ["causes"] = new JsonArray([.. Entries.Take(MaxJsonItems).Select(ToJson)]),
        ["sites"] = new JsonArray([.. Sites.Take(MaxJsonItems).Select(site => JsonValue.Create(site))]),
        ["command"] = Command,
    };

    private static JsonObject ToJson(AlertEntry entry) => new()
    {
        ["id"] = entry.Key,
        ["text"] = entry.Text,
        ["reason"] = entry.Reason.ToString().ToLowerInvariant(),
        ["since"] = FormatTime(entry.Since),
        ["until"] = FormatTime(entry.Until),
    };

    // A code block turns off markup and @mentions, but not Slack's <!channel>.
    private static string EscapeForChat(string text) =>
        text.Replace("&", "&amp;").Replace("<", "&lt;").Replace(">", "&gt;").Replace('`', '\'');

    private static string Shorten(string text, int length) => PrintableText.From(text.Length > length ? $"{text[..length]}..." : text);

    // The following sentences are advice.
    private static string FirstSentenceOf(AlertEntry entry) => entry.Text.Split(". ")[0].TrimEnd('.');

    private static string PrefixOf(AlertEntry entry) => entry.Reason switch
    {
        AlertReason.Reminder => "still open: ",
        AlertReason.Eased => "no longer critical: ",
        AlertReason.Withdrawn => "taken out of service: ",
        AlertReason.Removed => "removed: ",
        _ => "",
    };

    public static string FormatDuration(long milliseconds) => TimeSpan.FromMilliseconds(Math.Max(0, milliseconds)) switch
    {
        { Days: > 0 } time => $"{time.Days}d {time.Hours}h",
        { Hours: > 0 } time => $"{time.Hours}h {time.Minutes}m",
        { Minutes: > 0 } time => $"{time.Minutes}m {time.Seconds}s",
        var time => $"{time.Seconds}s",
    };

    private static string DescribeEnd(AlertEntry entry)
    {
        var ending = entry.Reason switch
        {
            AlertReason.Withdrawn => "Taken out of service",
            AlertReason.Removed => "Removed from the configuration",
            _ => "Recovered",
        };
        var duration = entry.Since > 0 ? $" after {FormatDuration(entry.Until - entry.Since)}" : "";
        return $"{Shorten(FirstSentenceOf(entry), MaxEndedLength)}. {ending}{duration}.";
    }

    private static IEnumerable<string> List(string label, IReadOnlyList<AlertEntry> entries, int max, Func<AlertEntry, string> describe)
    {
        var lines = entries.Take(max).Select(entry => $"{label}: {describe(entry)}");
        return entries.Count > max ? lines.Append($"{label}: {entries.Count - max} more") : lines;
    }

    private string ListSites()
    {
        var more = Sites.Count() - MaxSites + Entries.Max(entry => entry.OmittedSites);
        return string.Join(", ", Sites.Take(MaxSites)) + (more > 0 ? $" and {more} more" : "");
    }

    private IEnumerable<string> ListLines()
    {
        var causes = Event == AlertEvent.Recovery
            ? List("Resolved", Entries, MaxCauses, DescribeEnd)
            : List("Cause", Entries, MaxCauses, entry => PrefixOf(entry) + entry.Text);
        foreach (var line in causes)
            yield return line;
        if (Sites.Any())
            yield return $"Sites: {ListSites()}";
        if (Entries[0].Since > 0)
            yield return $"Since: {DateTimeOffset.FromUnixTimeMilliseconds(Entries[0].Since):u}";
        foreach (var line in List("Still open", StillOpen, MaxStillOpen, FirstSentenceOf))
            yield return line;
        yield return $"Next: {Command}";
        yield return $"Reported by {Node}{(Entries[0].Node == Node ? "" : $" for {Entries[0].Node}")} at {Time:u}";
    }
}
