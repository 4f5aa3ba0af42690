using HaActors.Actors.Alerts;
using HaActors.Actors.Findings;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Config.Values;
using HaActors.Host.Commands;
using HaActors.Net.Model;

namespace HaActors.Host.Alerts;

/// <summary>Executes the commands of the group <c>alerts</c>.</summary>
internal sealed class AlertCommands(NodeConsole console, AlertTable table)
{
    private static readonly TimeSpan MinSilence = TimeSpan.FromSeconds(1), MaxSilence = TimeSpan.FromDays(30);

    private string Node => console.Settings.Node.Name;

    public static async Task<CommandResult> TestAsync(NodeConfiguration settings)
    {
        var node = settings.Node.Name;
        var entry = new AlertEntry("test", AlertState.Closed, node, IsBad: false, "an operator is testing the alerts", "");
        var alert = new Alert(AlertEvent.Test, node, DateTimeOffset.UtcNow, [entry]);
        var attempts = AlertChannels.ListTargets(settings.Alerts)
            .ToDictionary(target => target.Name, target => target.TrySendAsync(alert));
        if (settings.Alerts.Ping.Length > 0)
            attempts["ping"] = AlertChannels.TryPingAsync(settings.Alerts.Ping);
        if (attempts.Count == 0)
            return new CommandResult(false, "No target is configured. Set mail, webhook, ntfy, pagerduty or program in ha.alerts.");

        var errors = await Task.WhenAll(attempts.Values);
        var lines = attempts.Keys.Zip(errors, (name, error) => error is null ? $"{name}: sent" : $"{name}: failed: {error}");
        return new CommandResult(errors.All(error => error is null), string.Join('\n', lines));
    }

    /// <summary>Lists the open and the undelivered alerts, the causes without an alert, and the silences.</summary>
    public static IEnumerable<AlertRow> ListRows(
        IReadOnlyList<Finding> causes, AlertTable table, List<AlertTarget> targets, Audience audience)
    {
        var entries = table.Read().Values;
        var silences = new Silences(entries, table.Now);
        var shown = Alert.Sort(entries.Where(entry => entry.State != AlertState.Closed || targets.Exists(each => each.Awaits(entry))));
        foreach (var entry in shown)
        {
            var state = entry.State switch
            {
                AlertState.Open => causes.Any(cause => cause.Key == entry.Key) ? "open" : "unconfirmed",
                AlertState.Unsent => "unsent",
                _ => "ended",
            };
            var undelivered = string.Join(", ", targets.Where(target => target.Awaits(entry)).Select(target => target.Name));
            var (since, until) = (Alert.FormatTime(entry.Since), Alert.FormatTime(entry.Until));
            yield return new(entry.Key, state, entry.IsBad ? "bad" : "warning", since, until, undelivered, TextOf(entry));
        }

        var open = shown.Where(entry => entry.State == AlertState.Open).Select(entry => entry.Key);
        foreach (var cause in causes.ExceptBy(open, each => each.Key))
        {
            var level = cause.Level == StatusLevel.Bad ? "bad" : "warning";
            var state = silences.Covers(cause) ? "silenced" : "unsent";
            yield return new(cause.Key, state, level, cause.Since, "", "", cause.For(audience).Text);
        }

        foreach (var entry in silences.Active.OrderBy(each => each.Until))
        {
            var (since, until) = (Alert.FormatTime(entry.Since), Alert.FormatTime(entry.Until));
            yield return new(entry.Text, "silence", "", since, until, "", Title(entry.Text));
        }

        // A message is written for operators, and that of a warning can name a request.
        string TextOf(AlertEntry entry) => audience == Audience.Operator || entry.IsBad || entry.Reason == AlertReason.Notice
            ? entry.Text
            : causes.FirstOrDefault(cause => cause.Key == entry.Key)?.Text ?? "";
    }

    public Task<CommandResult> ShowAsync(string output) => console.ExecuteAsync(output, async format =>
    {
        var targets = AlertChannels.ListTargets(console.Settings.Alerts).ToList();
        var view = AlertView.From(await console.GetStatusAsync());
        var entries = table.Read();
        var split = new SiteCauses().Split(view, entries.Values, new(entries.Values, table.Now));
        view = DegradedSites.AddCauses(split, view.Status, targets, entries);
        var rows = ListRows(view.Causes, table, targets, console.Audience).ToList();
        return console.Render(rows, format) with { Warning = targets.Count == 0 ? "ha.alerts has no target, so nothing is sent." : null };
    });

    /// <param name="name">Empty for all alerts.</param>
    public Task<CommandResult> SilenceAsync(string name, string time) => console.ExecuteAsync(async () =>
    {
        if (!Durations.TryParse(time, out var duration) || duration < MinSilence || duration > MaxSilence)
            return new(false, $"-for {time}: must be a duration with a unit, 1s-{Durations.Format(MaxSilence)}");

        name = ResolveAlias(name);
        if (name != Silences.All && !IsKnown(name, await console.GetStatusAsync()))
            return new(false, $"{name}: must be a site, service, frontend, backend, server address or host, VIP, node or alert id");

        var until = table.Now + (long)duration.TotalMilliseconds;
        table.Write([Silences.CreateEntry(name, Node, table.Now, until)]);
        return Confirm($"{Title(name)} are silenced until {DateTimeOffset.FromUnixTimeMilliseconds(until):u}");
    });

    /// <param name="name">Empty for all silences.</param>
    public Task<CommandResult> UnsilenceAsync(string name)
    {
        name = ResolveAlias(name);
        var ended = new Silences(table.Read().Values, table.Now).Active.FindAll(entry => name == Silences.All || entry.Text == name);
        if (ended.Count == 0)
            return Task.FromResult(new CommandResult(true, "no such silence is active") { Changed = false });

        table.Write(ended.Select(entry => Silences.CreateEntry(entry.Text, Node, entry.Since, until: 0)));
        return Task.FromResult(Confirm(string.Join('\n', ended.Select(entry => $"{Title(entry.Text)} are no longer silenced"))));
    }

    private static string Title(string name) => name == Silences.All ? "all alerts" : $"alerts about {name}";

    private string ResolveAlias(string name) =>
        console.Settings.Sites.FirstOrDefault(site => site.Hosts.Contains(name.ToLowerInvariant()))?.Name ?? name;

    private bool IsKnown(string name, StatusReport status)
    {
        var seen = status.Observations;
        var servers = seen.Service.Backends.SelectMany(backend => backend.Servers).Select(server => server.Address);
        return servers.Any(address => address == name || address.StartsWith($"{name}:", StringComparison.Ordinal))
            || status.Entries.Select(entry => entry.Name)
                .Concat(seen.Service.Backends.Where(backend => backend is { Site: "", Guards: [] }).Select(backend => backend.Title))
                .Concat(seen.Vips.Select(vip => vip.Name))
                .Concat(seen.Nodes.Select(node => node.Name))
                .Concat(seen.Problems.SelectMany(problem => problem.Nodes))
                .Concat(status.Causes.Select(cause => cause.Key))
                .Concat(table.Read().Keys)
                .Contains(name);
    }

    private CommandResult Confirm(string text)
    {
        console.RecordEvent("alerts", text);
        return new CommandResult(true, text);
    }
}
