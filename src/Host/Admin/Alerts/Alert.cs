using System.Text.Json.Nodes;
using HaActors.Actors.Common;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Common;

namespace HaActors.Host.Admin.Alerts;

/// <summary>The names appear in lower case in the webhook's JSON.</summary>
internal enum AlertEvent
{
    Alert,
    Recovery,
    Test,
}

/// <summary>One message to the operator.</summary>
/// <param name="Entries">The causes that have begun or ended, worst first. Never empty.</param>
internal sealed record Alert(AlertEvent Event, string Node, DateTimeOffset Time, IReadOnlyList<AlertEntry> Entries, string Command)
{
    private const int MaxTitleLength = 150;

    // With these limits a message stays below the 4,096 bytes that ntfy accepts.
    private const int MaxCauses = 6;
    private const int MaxStillOpen = 3;
    private const int MaxLineLength = 330;

    /// <summary>The causes of earlier messages that have not ended.</summary>
    public IReadOnlyList<AlertEntry> StillOpen { get; init; } = [];

    public string EventName => Event.ToString().ToLowerInvariant();

    public string Level => Event switch
    {
        AlertEvent.Alert => Entries.Any(entry => entry.IsBad) ? "bad" : "warning",
        _ => "good",
    };

    public string Title => Shorten($"{Label}: {Entries[0].Text.Split(". ")[0]}", MaxTitleLength)
        + (Entries.Count > 1 ? $" (and {Entries.Count - 1} more)" : "");

    public string Message => string.Join('\n', ListLines().Select(line => Shorten(line, MaxLineLength)));

    private string Label => Event switch
    {
        AlertEvent.Recovery => "RESOLVED",
        AlertEvent.Test => "TEST",
        _ => Level == "bad" ? "CRITICAL" : "WARNING",
    };

    private IEnumerable<string> Sites =>
        Entries.SelectMany(entry => entry.Sites.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Distinct();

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
        ["causes"] = new JsonArray([.. Entries.Take(100).Select(entry => new JsonObject { ["id"] = entry.Key, ["text"] = entry.Text })]),
        ["sites"] = new JsonArray([.. Sites.Take(100).Select(site => JsonValue.Create(site))]),
        ["command"] = Command,
    };

    // A code block turns off markup and @mentions, but not Slack's <!channel>.
    private static string EscapeForChat(string text) =>
        text.Replace("&", "&amp;").Replace("<", "&lt;").Replace(">", "&gt;").Replace('`', '\'');

    private static string Shorten(string text, int length) => PrintableText.From(text.Length > length ? $"{text[..length]}..." : text);

    private static IEnumerable<string> List(string label, IReadOnlyList<AlertEntry> entries, int max)
    {
        var lines = entries.Take(max).Select(entry => $"{label}: {entry.Text}");
        return entries.Count > max ? lines.Append($"{label}: {entries.Count - max} more") : lines;
    }

    private IEnumerable<string> ListLines()
    {
        foreach (var line in List(Event == AlertEvent.Recovery ? "Resolved" : "Cause", Entries, MaxCauses))
            yield return line;
        if (Sites.Any())
            yield return $"Sites: {NameList.Format(Sites)}";
        foreach (var line in List("Still open", StillOpen, MaxStillOpen))
            yield return line;
        yield return $"Next: {Command}";
        yield return $"Reported by {Node} at {Time:u}";
    }
}
