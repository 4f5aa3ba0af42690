using System.Globalization;
using HaActors.Actors.Common;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model.Alerts;
using HaActors.Config.Values;
using HaActors.Host.Admin.Commands;

namespace HaActors.Host.Admin.Alerts;

/// <summary>Executes <c>haactors incidents</c>.</summary>
internal sealed class IncidentCommands(NodeConsole console)
{
    private static readonly string[] TimeFormats = ["yyyy-MM-dd", "yyyy-MM-dd HH:mmK", "yyyy-MM-dd HH:mm:ss.FFFFFFFK"];

    public static async Task<IncidentHistory> ReadAsync(NodeConsole console) =>
        new(await console.Ask<IncidentMessages.History>(new IncidentMessages.GetHistory()));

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

    /// <param name="name">Empty for all incidents.</param>
    public static List<IncidentRow> ListRows(IncidentHistory history, string name, long since)
    {
        var selected = history.Incidents.Where(incident => history.EndOf(incident) >= since)
            .Where(incident => name.Length == 0 || Names(incident, name) || ConcernsAll(incident));
        return [.. HostIncidents.Combine(selected).Select(incident => ToRow(incident, history.EndOf(incident) - incident.Start))];
    }

    public Task<CommandResult> ShowAsync(string name, string since, string output) => console.ExecuteAsync(output, async format =>
    {
        var history = await ReadAsync(console);
        if (ParseSince(since, history.Now) is not { } from)
            return new(false, $"-since {since}: must be a duration such as 12h, or a time in UTC such as 2026-03-01 or 2026-03-01T22:00");
        name = console.Settings.Sites.FirstOrDefault(site => site.Hosts.Contains(name.ToLowerInvariant()))?.Name ?? name;
        if (name.Length > 0 && !history.Incidents.Exists(incident => Names(incident, name)) && !await IsConfiguredAsync(name))
            return new(false, $"{name}: must be a site, service, frontend, server address or host, VIP or node");
        return console.Render(ListRows(history, name, from), format);
    });

    private static bool Names(Incident incident, string name) => incident.ListAffected().Contains(name) || incident.Nodes.Contains(name)
        || incident.Key.EndsWith($" {name}", StringComparison.Ordinal) || incident.Key.Contains($" {name}:", StringComparison.Ordinal);

    private static bool ConcernsAll(Incident incident) =>
        incident is { IsTruncated: true } or { Kind: IncidentKind.Offline or IncidentKind.Crash or IncidentKind.Edit, Spans: [] };

    private static IncidentRow ToRow(Incident incident, long milliseconds)
    {
        var affected = incident.ListAffected().ToList();
        var hasDuration = incident.Kind is IncidentKind.Outage or IncidentKind.Warning or IncidentKind.Offline;
        var duration = Alert.FormatDuration(milliseconds) + (incident.IsOpen ? " so far" : "");
        var cause = incident.Returns > 0 ? $"{incident.Returns + 1} times: {incident.Cause}" : incident.Cause;
        if (hasDuration && affected.Count > 0 && !affected.Exists(cause.Contains))
            cause += $" (affects {NameList.Format(affected, Finding.MaxNames)})";
        return new IncidentRow(
            Alert.FormatTime(incident.Start),
            incident.IsOpen ? "" : Alert.FormatTime(incident.End),
            hasDuration ? duration : "",
            Math.Max(0, milliseconds) / 1000,
            incident.Kind.ToString().ToLowerInvariant(),
            cause,
            string.Join(' ', affected));
    }

    private async Task<bool> IsConfiguredAsync(string name) => console.Names.Entries.Any(entry => entry.Name == name)
        || console.Names.SelectAddress(name).Count > 0 || console.Settings.Vips.Any(vip => vip.Name == name)
        || (await console.Ask<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows.Any(node => node.Name == name);
}
