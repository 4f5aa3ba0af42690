using System.Diagnostics;
using System.Globalization;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic;
using HaActors.Host.Config;
using HaActors.Net.Model;
using HaActors.Net.Proxy;

namespace HaActors.Host.Commands;

/// <summary>
/// Carries out management commands by asking the guardian of this node; free of the tool that brings the commands in.
/// Never throws; safe from every thread.
/// </summary>
/// <param name="limit">How long the guardian may take to answer.</param>
/// <param name="reloader">Knows the configuration of the process.</param>
/// <param name="giver">Who gives the orders, for the events.</param>
internal sealed class NodeConsole(GuardianLink guardian, TimeSpan limit, Reloader reloader, string giver = "an operator")
{
    /// <summary>What there is to show.</summary>
    public static readonly string[] Subjects = ["status", "vip", "node", "lb", "traffic", "health", "track", "certificate", "limit", "counters"];

    private const int HistoryOfVip = 20;
    private const int MostEvents = 2000;

    // An order for a whole backend has a line for each server; who gave it must still fit in the event.
    private const int LongestOrder = 200;

    // Whoever bans more of the world has mistyped.
    private const int ShortestPrefix4 = 8;
    private const int ShortestPrefix6 = 16;

    private static readonly TimeSpan ShortestBan = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FollowInterval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan DrainPollInterval = TimeSpan.FromMilliseconds(500);

    /// <summary>Reports come once a second, and so do the counters in them: what is older says nothing.</summary>
    private static readonly TimeSpan EmptyFor = TimeSpan.FromSeconds(3);

    public NodeConsole(ICanTell guardian, TimeSpan limit, Reloader reloader)
        : this(GuardianLink.To(guardian), limit, reloader)
    {
    }

    /// <summary>The same console for another giver of orders.</summary>
    public NodeConsole By(string who) => new(guardian, limit, reloader, who);

    /// <summary>Shows a table.</summary>
    /// <param name="subject">One of <see cref="Subjects"/>.</param>
    /// <param name="output">table or json.</param>
    public Task<CommandResult> ShowAsync(string subject, string output) => AnswerAsync(output, format => ShowAsync(subject, format));

    /// <summary>Shows a table.</summary>
    /// <param name="subject">One of <see cref="Subjects"/>, or one that is no web page: config, which tells where everything is, and ban, which tells who clients are.</param>
    public Task<CommandResult> ShowAsync(string subject, RowFormat format) => AnswerAsync(async () => subject switch
    {
        "status" => Render((await FindingsAsync()).Select(StatusRow.Of).ToArray(), format),
        "vip" => Render((await Ask<AdminMessages.VipTable>(AdminMessages.GetVips.Instance)).Rows, format),
        "node" => Render((await Ask<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows, format),
        "lb" => Render((await Ask<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance)).Rows, format),
        "traffic" => Render((await Ask<AdminMessages.TrafficTable>(AdminMessages.GetTraffic.Instance)).Rows, format),
        "health" => Render(await Ask<AdminMessages.HealthTable>(AdminMessages.GetHealth.Instance), format),
        "config" => reloader.Show(format),
        "track" => Render((await Ask<AdminMessages.TrackTable>(AdminMessages.GetTracks.Instance)).Rows, format),
        "certificate" => Render((await Ask<AdminMessages.CertificateTable>(AdminMessages.GetCertificates.Instance)).Rows, format),
        "limit" => Render((await Ask<ClientMessages.LimitTable>(ClientMessages.GetLimits.Instance)).Rows, format),
        "ban" => Render((await Ask<ClientMessages.BanTable>(ClientMessages.GetBans.Instance)).Rows, format),
        "counters" => Render((await Ask<AdminMessages.CounterTable>(AdminMessages.GetCounters.Instance)).Rows, format),
        _ => Refusal($"{subject}: nothing to show"),
    });

    /// <summary>Shows status as a table, or as the output of a Nagios plugin.</summary>
    /// <param name="check">yes or no.</param>
    public Task<CommandResult> StatusAsync(string check, string output) => (check, output) switch
    {
        ("no", _) => ShowAsync("status", output),
        ("yes", "table") => AnswerAsync(async () => new CommandResult(true, NagiosText.Of(await FindingsAsync()))),
        ("yes", _) => Refused($"-o {output}: cannot be combined with -check yes"),
        _ => Refused($"-check {check}: must be yes or no"),
    };

    private async Task<IReadOnlyList<Finding>> FindingsAsync()
    {
        try
        {
            return await ObservedFindingsAsync();
        }
        catch (RejoiningException e)
        {
            return [new Finding(VerdictLevel.Warning, "node", e.Message, "", reloader.Current.Services.Node.Name)];
        }
    }

    private async Task<IReadOnlyList<Finding>> ObservedFindingsAsync() => Verdict.Of(
        (await Ask<AdminMessages.VipTable>(AdminMessages.GetVips.Instance)).Rows,
        (await Ask<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows,
        (await Ask<AdminMessages.ServerTable>(AdminMessages.GetServers.Instance)).Rows,
        (await Ask<AdminMessages.TrafficTable>(AdminMessages.GetTraffic.Instance)).Rows,
        (await Ask<StatusMessages.ProblemTable>(StatusMessages.GetProblems.Instance)).Rows);

    public Task<CommandResult> MoveVipAsync(string vip, string node) => ChangeAsync(vip, new AdminMessages.MoveVip(vip, node));

    public Task<CommandResult> ReleaseVipAsync(string vip) => ChangeAsync(vip, new AdminMessages.ReleaseVip(vip));

    public Task<CommandResult> ReloadAsync() => reloader.ReloadAsync();

    /// <summary>Sets the admin state or the weight of a server, or with an empty name of all of the backend, on all nodes.</summary>
    /// <param name="state">ready, drain, maint; empty: as it is.</param>
    /// <param name="weight">0-256, or configured; empty: as it is.</param>
    public Task<CommandResult> SetServerAsync(string backend, string server, string state, string weight)
    {
        var admin = AdminStates.Of(state);
        if (state.Length > 0 && admin is null)
            return Refused($"-state {state}: must be one of ready, drain, maint");
        var number = TrafficOverride.AsConfigured;
        if (weight.Length > 0 && weight != "configured" && !Endpoints.TryNumber(weight, 0, 256, out number))
            return Refused($"-weight {weight}: must be 0-256, or configured");
        return ChangeAsync(Named(backend, server), new AdminMessages.SetServer(backend, server, admin, weight.Length == 0 ? null : number));
    }

    /// <summary>Shows the open sessions of this node.</summary>
    /// <param name="frontend">Only those of a frontend; empty: of any. Likewise the others.</param>
    public Task<CommandResult> SessionsAsync(string frontend, string backend, string server, string output) => AnswerAsync(output, async format =>
    {
        var which = new SessionFilter(null, Given(frontend), Given(backend), Given(server));
        return Render((await Ask<AdminMessages.SessionTable>(new AdminMessages.GetSessions(which))).Rows, format);
    });

    /// <summary>Ends open sessions of this node.</summary>
    public Task<CommandResult> KillAsync(string id, string frontend, string backend, string server)
    {
        var number = 0L;
        if (id.Length > 0 && !(long.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number > 0))
            return Refused($"-id {id}: must be the number of a session, as lb sessions shows it");
        var which = new SessionFilter(id.Length == 0 ? null : number, Given(frontend), Given(backend), Given(server));
        if (which == new SessionFilter())
            return Refused("say which sessions: -id, -frontend, -backend or -server");
        var subject = id.Length > 0 ? $"session {id}" : Named(backend.Length > 0 ? backend : frontend, server);
        return ChangeAsync(subject, new AdminMessages.KillSessions(which));
    }

    /// <summary>Turns the clients of a network away on all nodes.</summary>
    /// <param name="time">How long, a duration.</param>
    /// <param name="reason">For whoever asks; empty: an operator's word.</param>
    public Task<CommandResult> AddBanAsync(string network, string time, string reason)
    {
        if (Networks.Parse(network) is not { } parsed)
            return Refused($"-network {network}: {NetworkListReader.Rule}");
        if (parsed.PrefixLength < (parsed.BaseAddress.GetAddressBytes().Length == 4 ? ShortestPrefix4 : ShortestPrefix6))
            return Refused($"-network {network}: must be /{ShortestPrefix4} or longer, of IPv6 /{ShortestPrefix6}");
        if (!Durations.TryParse(time, out var duration) || duration < ShortestBan || duration > Ban.Longest)
            return Refused($"-time {time}: must be a duration with a unit, {Durations.Format(ShortestBan)}-{Durations.Format(Ban.Longest)}");
        if (reason.Length > Ban.LongestCause || reason.Any(char.IsControl))
            return Refused($"-reason: must have {Ban.LongestCause} characters at most, and no control characters");
        var order = new ClientMessages.AddBan(parsed, duration, reason.Length == 0 ? "an operator" : reason);
        return ChangeAsync("ban", order, $"set for {Durations.Format(duration)}");
    }

    /// <summary>Lets them in again.</summary>
    public Task<CommandResult> RemoveBanAsync(string network) => Networks.Parse(network) is { } parsed
        ? ChangeAsync("ban", new ClientMessages.RemoveBan(parsed), "lifted")
        : Refused($"-network {network}: {NetworkListReader.Rule}");

    /// <summary>All metrics in Prometheus' text format.</summary>
    public Task<CommandResult> MetricsAsync() => AnswerAsync(async () => new CommandResult(true, await NodeMetrics.TextAsync(this)));

    /// <summary>The counters of this node in HAProxy's CSV format.</summary>
    public Task<CommandResult> CsvAsync() => AnswerAsync(async () =>
        new CommandResult(true, (await Ask<AdminMessages.TrafficCsv>(AdminMessages.GetTrafficCsv.Instance)).Text));

    private static string? Given(string value) => value.Length == 0 ? null : value;

    /// <summary>Has a frontend listen or not, on all nodes.</summary>
    /// <param name="state">ready or drain.</param>
    public Task<CommandResult> SetFrontendAsync(string frontend, string state) => AdminStates.Of(state) is { } admin and not AdminState.Maint
        ? ChangeAsync(frontend, new AdminMessages.SetFrontend(frontend, admin))
        : Refused($"-state {state}: must be ready or drain");

    public Task<CommandResult> UndrainAsync(string node) => ChangeAsync(node, new AdminMessages.DrainNode(node, false));

    public Task<CommandResult> ForgetAsync(string node) => ChangeAsync(node, new AdminMessages.ForgetNode(node));

    /// <summary>Drains a node, and on request waits until it has neither VIPs nor connections.</summary>
    /// <param name="wait">yes or no.</param>
    /// <param name="timeout">How long to wait, as a duration with a unit.</param>
    /// <param name="progress">Takes a line whenever something has changed.</param>
    public async Task<CommandResult> DrainAsync(string node, string wait, string timeout, Action<string> progress, CancellationToken stop)
    {
        if (wait is not ("yes" or "no"))
            return Refusal($"-wait {wait}: must be yes or no");
        if (!Durations.TryParse(timeout, out var longest) || longest <= TimeSpan.Zero)
            return Refusal($"-timeout {timeout}: must be a duration with a unit, such as 5m");
        var drained = await ChangeAsync(node, new AdminMessages.DrainNode(node, true));
        if (!drained.Ok || wait == "no")
            return drained;
        progress(drained.Text);
        return await AnswerAsync(() => EmptyAsync(node, longest, progress, stop));
    }

    private async Task<CommandResult> EmptyAsync(string node, TimeSpan longest, Action<string> progress, CancellationToken stop)
    {
        var (start, empty, last) = (Stopwatch.GetTimestamp(), (long?)null, "");
        while (true)
        {
            if ((await Ask<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows.FirstOrDefault(row => row.Name == node && row.Status != "down") is not { } row)
                return new CommandResult(true, $"{node} has left the cluster");
            var left = $"{node}: {row.Vips} VIPs, {row.Sessions} connections left";
            if (left != last)
                progress(left);
            last = left;
            empty = row is { Vips: 0, Sessions: 0 } ? empty ?? Stopwatch.GetTimestamp() : null;
            if (empty is { } since && Stopwatch.GetElapsedTime(since) >= EmptyFor)
                return new CommandResult(true, $"{node} is empty");
            if (Stopwatch.GetElapsedTime(start) >= longest)
                return Refusal($"{left} after {Durations.Format(longest)}; the node stays drained");
            await Task.Delay(DrainPollInterval, stop);
        }
    }

    /// <summary>The rule that decided where a VIP is, every node with why it is not there, and what happened to it lately.</summary>
    public Task<CommandResult> ExplainAsync(string vip, string output) => AnswerAsync(output, async format =>
    {
        var explained = await Ask<AdminMessages.ExplainTable>(new AdminMessages.ExplainVip(vip));
        if (explained.Failure is { } failure)
            return Refusal(failure);
        var history = await Ask<EventMessages.EventTable>(new EventMessages.GetEvents(HistoryOfVip, vip, 0));
        return Render<AdminMessages.ExplainRow>(
            [
                .. explained.Rows,
                .. history.Rows.Select(row => new AdminMessages.ExplainRow("event", row.Time, row.Node, null, row.GapMs, row.Text)),
            ],
            format);
    });

    /// <summary>The stick tables, or with a backend what is in its own.</summary>
    /// <param name="key">Only this one; empty: all. Likewise <paramref name="server"/>.</param>
    public Task<CommandResult> StickTableAsync(string backend, string key, string server, string output) => AnswerAsync(output, async format =>
    {
        if (backend.Length == 0 && (key.Length > 0 || server.Length > 0))
            return Refusal("-key and -server: must come with -backend");
        if (backend.Length == 0)
            return Render((await Ask<AdminMessages.StickTables>(AdminMessages.GetStickTables.Instance)).Rows, format);
        var entries = await Ask<AdminMessages.StickEntries>(new AdminMessages.GetStickEntries(backend, Given(key), Given(server)));
        return entries.Failure is { } failure ? Refusal(failure) : Render(entries.Rows, format);
    });

    /// <summary>What would move if a node was lost, drained or joined; at most one of the names may be given.</summary>
    public Task<CommandResult> PlanAsync(string lose, string drain, string join, string output) => AnswerAsync(output, async format =>
    {
        var changes = new[] { ("lose", lose), ("drain", drain), ("join", join) }.Where(change => change.Item2.Length > 0).ToArray();
        if (changes.Length > 1)
            return Refusal("-lose, -drain and -join: must be one of them at a time");
        var (change, node) = changes.FirstOrDefault(("", ""));
        var imagined = await Ask<AdminMessages.WhatIfTable>(new AdminMessages.WhatIf(change, node));
        return imagined.Failure is { } failure ? Refusal(failure) : Render(imagined.Rows, format);
    });

    /// <summary>The newest events of the cluster, and on request those to come.</summary>
    /// <param name="subject">Only what concerns this VIP, node or server; empty: all.</param>
    /// <param name="follow">yes: goes on until the client leaves.</param>
    /// <param name="progress">Takes the lines before the last.</param>
    public Task<CommandResult> EventsAsync(
        string last, string subject, string follow, string output, Action<string> progress, CancellationToken stop) => AnswerAsync(output, async format =>
    {
        if (!int.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out var count) || count is < 1 or > MostEvents)
            return Refusal($"-last {last}: must be a whole number, 1-{MostEvents}");
        if (follow is not ("yes" or "no"))
            return Refusal($"-follow {follow}: must be yes or no");
        var events = await Ask<EventMessages.EventTable>(new EventMessages.GetEvents(count, subject, 0));
        if (follow == "no")
            return Render(events.Rows, format);
        while (true)
        {
            foreach (var row in events.Rows)
                progress(Rows.Line(row, format));
            await Task.Delay(FollowInterval, stop);
            events = await NextEventsAsync(subject, events.Cursor);
        }
    });

    /// <summary>Waits out a rejoin, after which the event log numbers its events from the start again.</summary>
    private async Task<EventMessages.EventTable> NextEventsAsync(string subject, long cursor)
    {
        try
        {
            var events = await Ask<EventMessages.EventTable>(new EventMessages.GetEvents(MostEvents, subject, cursor));
            return events.Cursor < cursor ? await NextEventsAsync(subject, 0) : events;
        }
        catch (RejoiningException)
        {
            return new EventMessages.EventTable([], 0);
        }
    }

    private static CommandResult Refusal(string rule) => new(false, rule);

    private static Task<CommandResult> Refused(string rule) => Task.FromResult(Refusal(rule));

    private static string Named(params string[] names) => string.Join('/', names.Where(name => name.Length > 0));

    /// <summary>Has an order carried out, and the cluster remember who gave it.</summary>
    /// <param name="subject">What the event is about.</param>
    /// <param name="said">What the event says, if not the answer: whoever sees how things are sees events, but not who the clients are.</param>
    private Task<CommandResult> ChangeAsync(string subject, INodeQuery order, string? said = null) => AnswerAsync(async () =>
    {
        var result = await Ask<AdminMessages.ChangeResult>(order);
        if (result.Accepted)
        {
            var text = (said ?? result.Text).Replace("\n", "; ", StringComparison.Ordinal);
            if (text.Length > LongestOrder)
                text = $"{text[..LongestOrder]}…";
            guardian.Tell(new EventMessages.Ordered(subject, $"{text}, by {giver}"));
        }

        return new CommandResult(result.Accepted, result.Text);
    });

    /// <summary>What a command answers in the form that the operator asked for, table or json; another form is refused.</summary>
    private Task<CommandResult> AnswerAsync(string output, Func<RowFormat, Task<CommandResult>> command) => output switch
    {
        "table" => AnswerAsync(() => command(RowFormat.Table)),
        "json" => AnswerAsync(() => command(RowFormat.Json)),
        _ => Refused($"-o {output}: must be table or json"),
    };

    /// <summary>What a command answers; whatever it throws is an answer as well.</summary>
    private async Task<CommandResult> AnswerAsync(Func<Task<CommandResult>> command)
    {
        try
        {
            return await command();
        }
        catch (OperationCanceledException)
        {
            return Refusal("nobody waits for the answer any longer");
        }
        catch (RejoiningException e)
        {
            return Refusal(e.Message);
        }
        catch (AskTimeoutException)
        {
            return Refusal($"this node did not answer within {limit.TotalSeconds:0.#} s");
        }
        catch (Exception e)
        {
            return Refusal($"this node failed to answer: {e.Message}");
        }
    }

    /// <summary>The answer itself, for who makes more of it than a text.</summary>
    /// <exception cref="AskTimeoutException">There was none in time.</exception>
    public Task<T> Ask<T>(INodeQuery query) => guardian.AskAsync<T>(query, limit);

    private static CommandResult Render(AdminMessages.HealthTable table, RowFormat format) =>
        format == RowFormat.Table ? new CommandResult(true, HealthMatrix.ToTable(table.Rows)) : Render(table.Rows, format);

    private static CommandResult Render<T>(IReadOnlyCollection<T> rows, RowFormat format) => new(true, Rows.Render(rows, format));
}
