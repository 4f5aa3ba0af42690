using System.Globalization;
using HaActors.Actors.Messages;
using HaActors.Config.Values;
using HaActors.Host.Commands;

namespace HaActors.Host.Alerts;

/// <summary>Executes <c>haactors incidents</c>.</summary>
internal sealed class IncidentCommands(NodeConsole console)
{
    private static readonly string[] TimeFormats = ["yyyy-MM-dd", "yyyy-MM-dd HH:mmK", "yyyy-MM-dd HH:mm:ss.FFFFFFFK"];

    /// <summary>Returns Unix milliseconds, or null if the text is neither a duration before now nor a time. Empty text is 0.</summary>
    public static long? ParseSince(string text, long now)
    {
        if (text.Length == 0)
            return 0;
        if (Durations.TryParse(text, out var duration) && duration >= TimeSpan.Zero)
            return now - (long)duration.TotalMilliseconds;
        var isTime = DateTimeOffset.TryParseExact(
            text.Replace('T', ' '), TimeFormats, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time);
        return isTime ? time.ToUnixTimeMilliseconds() : null;
    }

    public Task<CommandResult> ShowAsync(string name, string since, string output) => console.ExecuteAsync(output, async format =>
    {
        var history = await console.GetHistoryAsync(console.Audience);
        if (ParseSince(since, history.Now) is not { } from)
            return new(false, $"-since {since}: must be a duration such as 12h, or a time in UTC such as 2026-03-01 or 2026-03-01T22:00");
        name = console.Settings.Sites.FirstOrDefault(site => site.Hosts.Contains(name.ToLowerInvariant()))?.Name ?? name;
        var rows = new IncidentRows(history, name);
        if (name.Length > 0 && !rows.IsNameOnRecord && !await IsConfiguredAsync(name))
            return new(false, $"{name}: must be a site, service, frontend, server address or host, VIP or node");
        return console.Render(rows.List(from), format);
    });

    private async Task<bool> IsConfiguredAsync(string name) => console.Names.Entries.Any(entry => entry.Name == name)
        || console.Names.SelectAddress(name).Count > 0 || console.Settings.Vips.Any(vip => vip.Name == name)
        || (await console.Ask<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows.Any(node => node.Name == name);
}
