using System.Globalization;
using Akka.Actor;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Barrier;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Config;
using HaActors.Config.Routing;
using HaActors.Config.Values;
using HaActors.Host.Commands.Metrics;
using HaActors.Host.Downloads;
using HaActors.Host.History;
using HaActors.Host.ListedNames;
using HaActors.Host.Lists;
using HaActors.Host.Peers;
using HaActors.Net.GeoIp;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Host.Commands;

/// <summary>
/// Executes management commands by querying this node's guardian, independently of the interface that received them. Never throws.
/// Thread-safe.
/// </summary>
/// <param name="limit">Timeout for the guardian's reply.</param>
/// <param name="reloader">Holds the configuration of the process.</param>
/// <param name="issuer">The issuer of the commands, as recorded in events.</param>
internal sealed class NodeConsole(GuardianLink guardian, TimeSpan limit, Reloader reloader, string issuer = "an operator")
{
    private const int VipHistoryLength = 20;
    private const int MaxEvents = 2000;

    // Limits the text of the event that records a command, so that the issuer's name still fits in the event. The text can be long, because
    // a command for a whole backend returns one line per server.
    private const int MaxCommandTextLength = 200;

    // A ban with a shorter prefix than this is assumed to be a typo.
    private const int MinPrefixLengthV4 = 8;
    private const int MinPrefixLengthV6 = 16;

    private static readonly TimeSpan MinBanDuration = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan FollowInterval = TimeSpan.FromMilliseconds(500);

    public NodeConsole(ICanTell guardian, TimeSpan timeout, Reloader reloader)
        : this(GuardianLink.CreateFixed(guardian), timeout, reloader)
    {
    }

    /// <summary>Null if the node has no cluster transport.</summary>
    public ClusterPort? ClusterPort { get; init; }

    /// <summary>Null if the node has no worker process.</summary>
    public WorkerLink? Worker { get; init; }

    /// <inheritdoc cref="Reloader.Lists"/>
    public IListAccess? Lists => reloader.Lists;

    public ListDownloads Downloads => reloader.Downloads;
    /// <inheritdoc cref="Reloader.ListedNames"/>
    public NameService? ListedNames => reloader.ListedNames;

    /// <inheritdoc cref="Reloader.Loaded"/>
    public ConfigResult Loaded => reloader.Loaded;

    /// <inheritdoc cref="Reloader.FindGeoIpTable"/>
    public Func<GeoIpKinds, GeoIpTable?> FindGeoIpTable => reloader.FindGeoIpTable;

    public AdminSettings Admin => reloader.Current.Admin;

    /// <summary>The readers of the results. Reading it can be slow, because it identifies a TCP client.</summary>
    public Audience Audience => LazyAudience.Value;

    private Lazy<Audience> LazyAudience { get; init; } = new(Audience.Operator);

    /// <summary>Returns a console that attributes commands to another issuer, and has another audience if one is given.</summary>
    public NodeConsole WithIssuer(string newIssuer, Lazy<Audience>? audience = null) =>
        new(guardian, limit, reloader, newIssuer) { ClusterPort = ClusterPort, Worker = Worker, LazyAudience = audience ?? LazyAudience };

    public NodeConsole For(Audience audience) => WithIssuer(issuer, new(audience));

    public Task<CommandResult> ShowConfigAsync(string output) => ExecuteAsync(output, format => Task.FromResult(reloader.Show(format)));

    public async Task<CommandResult> ShowStatusAsync(RowFormat format) =>
        Render(StatusRow.From(await GetStatusLinesAsync(), format), format);

    /// <summary>Shows status as a table, or as the output of a Nagios plugin.</summary>
    /// <param name="check">yes or no.</param>
    public Task<CommandResult> ShowStatusAsync(string check, string output) => (check, output) switch
    {
        ("no", _) => ExecuteAsync(output, ShowStatusAsync),
        ("yes", "table") => ExecuteAsync(async () => new CommandResult(true, NagiosText.Format(await GetStatusLinesAsync()))),
        ("yes", _) => FailureTask($"-o {output}: cannot be combined with -check yes"),
        _ => FailureTask($"-check {check}: must be yes or no"),
    };

    private async Task<IReadOnlyList<StatusLine>> GetStatusLinesAsync()
    {
        try
        {
            var status = await GetStatusAsync();
            var findings = status.Findings.Any(finding => finding.HasPrivateData) ? status.For(Audience).Findings : status.Findings;
            return [.. StatusLine.From(findings), .. StatusLine.From(await GetSourcesAsync()), .. GetNotices()];
        }
        catch (RejoiningException e)
        {
            return [new StatusLine(StatusLevel.Warning, "node", e.Message, "", reloader.Current.Services.Node.Name)];
        }
    }

    // Monitoring must not alert on a permanent choice, so a notice is normally good.
    private StatusLine[] GetNotices() => ClusterPort?.Notice is { } text
        ? [new(ClusterPort.IsUnsafe ? StatusLevel.Warning : StatusLevel.Good, "node", text, "", reloader.Current.Services.Node.Name)]
        : [];

    /// <exception cref="AskTimeoutException">No reply arrived in time.</exception>
    public async Task<StatusReport> GetStatusAsync()
    {
        var vips = await Ask<AdminMessages.VipTable>(AdminMessages.GetVips.Instance);
        var service = await GetServiceAsync();
        return StatusReport.Evaluate(new Observations(service)
        {
            Vips = vips.Rows,
            Nodes = (await Ask<AdminMessages.NodeTable>(AdminMessages.GetNodes.Instance)).Rows,
            Traffic = (await Ask<AdminMessages.TrafficTable>(AdminMessages.GetTraffic.WithoutServers)).Rows,
            Problems = (await Ask<StatusMessages.ProblemTable>(StatusMessages.GetProblems.Instance)).Rows,
            Certificates =
                service.Sites.IsEmpty ? new([]) : await Ask<AdminMessages.CertificateTable>(AdminMessages.GetCertificates.Instance),
        });
    }

    /// <summary>The settings that the actors use, including the servers that were discovered or added at run time.</summary>
    public NodeConfiguration Settings => reloader.Active.Effective;

    /// <summary>Translates between generated names and those that the operator wrote.</summary>
    public ServiceMap Names => ServiceMap.Of(Settings);

    /// <summary>Returns the site that serves a host as a listed name, or null.</summary>
    public SiteSettings? FindListingSite(string host) => ListedNames?.CatalogOf(reloader.Current.Services).FindServed(host) is { } claim
        ? Settings.Sites.FirstOrDefault(site => site.Name == claim.Site)
        : null;

    /// <summary>Returns the status of the discovery sources, which supply servers that are not listed in the configuration.</summary>
    public async Task<IReadOnlyCollection<ServerMessages.SourceRow>> GetSourcesAsync() => ReferenceEquals(Settings, reloader.Active.Current)
        ? []
        : (await Ask<ServerMessages.SourceTable>(new ServerMessages.GetDiscoverySources())).Rows;

    public Task<CommandResult> MoveVipAsync(string vip, string node) => ApplyChangeAsync(vip, new AdminMessages.MoveVip(vip, node));

    public Task<CommandResult> ReleaseVipAsync(string vip) => ApplyChangeAsync(vip, new AdminMessages.ReleaseVip(vip));

    public Task<CommandResult> ReloadAsync(Func<Reloader, Task<CommandResult>> reload) =>
        Worker?.ReloadAsync(() => ReloadAndRecordAsync(reload)) ?? ReloadAndRecordAsync(reload);

    private async Task<CommandResult> ReloadAndRecordAsync(Func<Reloader, Task<CommandResult>> reload)
    {
        var before = reloader.Current;
        var result = await reload(reloader);
        if (!ReferenceEquals(reloader.Current, before))
            RecordEvent("config", $"reloaded {before.Services.Node.Name}");
        return result;
    }

    /// <summary>Sets a server's admin state or weight on all nodes. See <see cref="ServiceMap.SelectServers"/>.</summary>
    /// <param name="state">ready, drain or maint; empty leaves it unchanged.</param>
    /// <param name="weight">0-256, or the word "configured" for the weight in the configuration; empty leaves it unchanged.</param>
    public Task<CommandResult> SetServerAsync(string backend, string server, string state, string weight)
    {
        var admin = AdminStates.Parse(state);
        if (state.Length > 0 && admin is null)
            return FailureTask($"-state {state}: must be one of ready, drain, maint");
        var number = TrafficOverride.AsConfigured;
        if (weight.Length > 0 && weight != "configured" && !Endpoints.TryParseNumber(weight, 0, 256, out number))
            return FailureTask($"-weight {weight}: must be 0-256, or configured");
        return ApplyChangeAsync(
            JoinNames(backend, server), new AdminMessages.SetServer(backend, server, admin, weight.Length == 0 ? null : number));
    }

    /// <summary>Shows the open sessions of this node.</summary>
    /// <param name="frontend">Filters by frontend; empty matches all. The other filters work the same way.</param>
    public Task<CommandResult> ShowSessionsAsync(string frontend, string backend, string server, string output) =>
        ExecuteAsync(output, async format =>
        {
            var filter = new SessionFilter(null, NullIfEmpty(frontend), NullIfEmpty(backend), NullIfEmpty(server));
            List<AdminMessages.SessionTable> tables = [];
            foreach (var each in Expand(filter))
                tables.Add(await Ask<AdminMessages.SessionTable>(new AdminMessages.GetSessions(each)));
            var rows = tables.SelectMany(table => table.Rows).OrderByDescending(row => row.Age).ToList();
            var all = new AdminMessages.SessionTable([.. rows.Take(RowLimitedReply.MaxRows)])
            {
                IsTruncated = rows.Count > RowLimitedReply.MaxRows || tables.Exists(table => table.IsTruncated),
            };
            return Render(all.Rows, format) with { Warning = all.Warning };
        });

    /// <summary>Kills open sessions of this node.</summary>
    public Task<CommandResult> KillSessionsAsync(string id, string frontend, string backend, string server)
    {
        var number = 0L;
        if (id.Length > 0 && !(long.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out number) && number > 0))
            return FailureTask($"-id {id}: must be a session ID from lb sessions");
        var filter = new SessionFilter(id.Length == 0 ? null : number, NullIfEmpty(frontend), NullIfEmpty(backend), NullIfEmpty(server));
        if (filter == new SessionFilter())
            return FailureTask("specify the sessions with -id, -frontend, -backend or -server");
        var subject = id.Length > 0 ? $"session {id}" : JoinNames(backend.Length > 0 ? backend : frontend, server);
        var parts = Expand(filter).ToList();
        return ApplyChangeAsync(subject, new AdminMessages.KillSessions(filter) { Parts = parts.Contains(filter) ? null : [.. parts] });
    }

    /// <summary>Replaces a filter by site, address or host with one for each backend or server that it selects.</summary>
    private IEnumerable<SessionFilter> Expand(SessionFilter filter)
    {
        var backends = Names.SelectBackends(filter.Backend ?? "");
        if (filter.Server is null && backends.Count > 0)
            return backends.Select(backend => filter with { Backend = backend });

        var servers = filter.Backend is null
            ? Names.SelectAddress(filter.Server ?? "")
            : Names.SelectServers(filter.Backend, filter.Server ?? "");

        // A name wins over a host of the same spelling.
        return filter.Backend is null && Settings.Backends.Any(backend => backend.Servers.Any(server => server.Name == filter.Server))
            ? [filter]
            : servers.Select(each => filter with { Backend = each.Backend, Server = each.Server.Name }).DefaultIfEmpty(filter);
    }

    /// <summary>Bans a client network on all nodes.</summary>
    /// <param name="time">The duration of the ban.</param>
    /// <param name="reason">Shown with the ban; if empty, the text "an operator" is shown.</param>
    public Task<CommandResult> AddBanAsync(string network, string time, string reason)
    {
        if (Networks.Parse(network) is not { } parsed)
            return FailureTask($"-network {network}: {NetworkListReader.SyntaxMessage}");
        if (parsed.PrefixLength < (parsed.BaseAddress.GetAddressBytes().Length == 4 ? MinPrefixLengthV4 : MinPrefixLengthV6))
            return FailureTask($"-network {network}: must be /{MinPrefixLengthV4} or longer (IPv6: /{MinPrefixLengthV6} or longer)");
        if (!Durations.TryParse(time, out var duration) || duration < MinBanDuration || duration > Ban.MaxDuration)
        {
            return FailureTask(
                $"-time {time}: must be a duration with a unit, {Durations.Format(MinBanDuration)}-{Durations.Format(Ban.MaxDuration)}");
        }

        if (reason.Length > Ban.MaxCauseLength || reason.Any(char.IsControl))
            return FailureTask($"-reason: must have {Ban.MaxCauseLength} characters at most, and no control characters");
        var command = new ClientMessages.AddBan(parsed, duration, reason.Length == 0 ? "an operator" : reason);
        return ApplyChangeAsync("ban", command, $"set for {Durations.Format(duration)}");
    }

    /// <summary>Lifts the ban with a reason or, if that is empty, all bans of the network.</summary>
    public Task<CommandResult> RemoveBanAsync(string network, string reason) => Networks.Parse(network) is { } parsed
        ? ApplyChangeAsync("ban", new ClientMessages.RemoveBan(parsed, reason.Length == 0 ? null : reason), "lifted")
        : FailureTask($"-network {network}: {NetworkListReader.SyntaxMessage}");

    public Task<CommandResult> RetryOrdersAsync() => ApplyChangeAsync("certificate", new AdminMessages.RetryOrders(), "orders retried");

    /// <summary>Adds all metrics to the Prometheus output. If the result is a failure, that output is incomplete.</summary>
    public Task<CommandResult> CollectMetricsAsync(PrometheusText text) => ExecuteAsync(async () =>
    {
        await NodeMetrics.AddAsync(text, this);
        return new CommandResult(true, "");
    });

    /// <summary>The counters of this node in HAProxy's CSV format.</summary>
    public Task<CommandResult> GetStatsCsvAsync() => ExecuteAsync(async () =>
        new CommandResult(true, HaproxyCsv.Render((await Ask<AdminMessages.TrafficCsv>(AdminMessages.GetTrafficCsv.Instance)).Lines)));

    /// <summary>The counters of some frontends and backends, in HAProxy's CSV format or as an HTML table (HAProxy stats scope).</summary>
    public Task<CommandResult> GetProxyStatsAsync(string[] proxies, bool asCsv) => ExecuteAsync(async () =>
    {
        var all = await Ask<AdminMessages.TrafficCsv>(AdminMessages.GetTrafficCsv.Instance);
        var lines = all.Lines.Where(line => proxies.Contains(line.GetValue("pxname")));
        return new CommandResult(true, asCsv ? HaproxyCsv.Render(lines) : ProxyStatsTable.Render(lines));
    });

    private static string? NullIfEmpty(string value) => value.Length == 0 ? null : value;

    /// <summary>Enables or disables a frontend's listeners on all nodes.</summary>
    /// <param name="state">ready or drain.</param>
    public Task<CommandResult> SetFrontendAsync(string frontend, string state) =>
        AdminStates.Parse(state) is { } admin and not AdminState.Maint
            ? ApplyChangeAsync(frontend, new AdminMessages.SetFrontend(frontend, admin))
            : FailureTask($"-state {state}: must be ready or drain");

    public Task<CommandResult> UndrainAsync(string node) => ApplyChangeAsync(node, new AdminMessages.DrainNode(node, false));

    public Task<CommandResult> ForgetNodeAsync(string node) => new NodeRemoval(this, reloader).ForgetAsync(node);

    /// <inheritdoc cref="NodeRemoval.RetireAsync"/>
    public Task<CommandResult> RetireAsync(string timeout, string force, Action<string> progress, CancellationToken stop) =>
        ExecuteAsync(() => new NodeRemoval(this, reloader).RetireAsync(timeout, force, progress, stop));

    /// <summary>Drains a node and optionally waits until it has no VIPs or connections.</summary>
    /// <param name="wait">yes or no.</param>
    /// <param name="timeout">How long to wait, as a duration with a unit.</param>
    /// <param name="progress">Receives a line on every change.</param>
    public async Task<CommandResult> DrainAsync(string node, string wait, string timeout, Action<string> progress, CancellationToken stop)
    {
        if (wait is not ("yes" or "no"))
            return Failure($"-wait {wait}: must be yes or no");
        if (!Durations.TryParse(timeout, out var maxWait) || maxWait <= TimeSpan.Zero)
            return Failure($"-timeout {timeout}: must be a duration with a unit, such as 5m");
        return await ExecuteAsync(() => new NodeDrain(this, node, progress).RunAsync(wait == "yes" ? maxWait : null, stop));
    }

    /// <exception cref="AskTimeoutException">No reply arrived in time.</exception>
    public Task<StatusMessages.ServiceReport> GetServiceAsync() => Ask<StatusMessages.ServiceReport>(new StatusMessages.GetService());

    /// <exception cref="AskTimeoutException">No reply arrived in time.</exception>
    public async Task<IncidentHistory> GetHistoryAsync(Audience audience = Audience.Viewer) =>
        new((await Ask<IncidentMessages.History>(new IncidentMessages.GetHistory())).For(audience));

    /// <summary>Explains a VIP's placement: the deciding rule, why each other node was not chosen, and recent events.</summary>
    public Task<CommandResult> ExplainVipAsync(string vip, string output) => ExecuteAsync(output, async format =>
    {
        var explained = await Ask<AdminMessages.ExplainTable>(new AdminMessages.ExplainVip(vip));
        if (explained.Failure is { } failure)
            return Failure(failure);
        var history = await Ask<EventMessages.EventTable>(new EventMessages.GetEvents(VipHistoryLength, vip, 0, Audience));
        return Render<AdminMessages.ExplainRow>(
            [
                .. explained.Rows,
                .. history.Rows.Select(row => new AdminMessages.ExplainRow("event", row.Time, row.Node, null, row.GapMs, row.Text)),
            ],
            format);
    });

    /// <summary>Lists the stick tables or, if a backend is given, the entries of its table.</summary>
    /// <param name="key">Filters by key; empty matches all. <paramref name="server"/> works the same way.</param>
    public Task<CommandResult> ShowStickTableAsync(string backend, string key, string server, string output) =>
        ExecuteAsync(output, async format =>
        {
            if (backend.Length == 0 && (key.Length > 0 || server.Length > 0))
                return Failure("-key and -server require -backend");
            if (backend.Length == 0)
                return Render((await Ask<AdminMessages.StickTables>(AdminMessages.GetStickTables.Instance)).Rows, format);
            backend = Names.ResolveBackend(backend);
            server = Names.ResolveServer(backend, server);
            var entries =
                await Ask<AdminMessages.StickEntries>(new AdminMessages.GetStickEntries(backend, NullIfEmpty(key), NullIfEmpty(server)));
            return entries.Failure is { } failure ? Failure(failure) : Render(entries.Rows, format) with { Warning = entries.Warning };
        });

    /// <summary>Simulates which VIPs would move if a node failed, was drained or joined. At most one node name may be given.</summary>
    public Task<CommandResult> SimulateMovesAsync(string lose, string drain, string join, string output) =>
        ExecuteAsync(output, async format =>
        {
            var changes = new[] { ("lose", lose), ("drain", drain), ("join", join) }.Where(change => change.Item2.Length > 0).ToArray();
            if (changes.Length > 1)
                return Failure("-lose, -drain and -join cannot be combined");
            var (change, node) = changes.FirstOrDefault(("", ""));
            var simulated = await Ask<AdminMessages.WhatIfTable>(new AdminMessages.WhatIf(change, node));
            return simulated.Failure is { } failure ? Failure(failure) : Render(simulated.Rows, format);
        });

    /// <summary>Shows the cluster's latest events and optionally follows new ones.</summary>
    /// <param name="subject">Filters by VIP, node or server; empty matches all.</param>
    /// <param name="follow">"yes" keeps showing new events until the client disconnects.</param>
    /// <param name="progress">Receives the lines that precede the final result.</param>
    public Task<CommandResult> ShowEventsAsync(
        string last, string subject, string follow, string output, Action<string> progress, CancellationToken stop) =>
            ExecuteAsync(output, async format =>
        {
            if (!int.TryParse(last, NumberStyles.None, CultureInfo.InvariantCulture, out var count) || count is < 1 or > MaxEvents)
                return Failure($"-last {last}: must be a whole number, 1-{MaxEvents}");
            if (follow is not ("yes" or "no"))
                return Failure($"-follow {follow}: must be yes or no");
            var events = await Ask<EventMessages.EventTable>(new EventMessages.GetEvents(count, subject, 0, Audience));
            if (follow == "no")
                return Render(events.Rows, format);
            while (true)
            {
                foreach (var row in events.Rows)
                    progress(Rows.FormatRow(row, format));
                await Task.Delay(FollowInterval, stop);
                events = await GetNextEventsAsync(subject, events.Cursor);
            }
        });

    /// <summary>
    /// Reads the events after the cursor. Also works after this node has rejoined the cluster, which restarts the numbering of its event
    /// log.
    /// </summary>
    private async Task<EventMessages.EventTable> GetNextEventsAsync(string subject, long cursor)
    {
        try
        {
            var events = await Ask<EventMessages.EventTable>(new EventMessages.GetEvents(MaxEvents, subject, cursor, Audience));
            return events.Cursor < cursor ? await GetNextEventsAsync(subject, 0) : events;
        }
        catch (RejoiningException)
        {
            return new EventMessages.EventTable([], 0);
        }
    }

    private static CommandResult Failure(string message) => new(false, message);

    private static Task<CommandResult> FailureTask(string message) => Task.FromResult(Failure(message));

    private static string JoinNames(params string[] names) => string.Join('/', names.Where(name => name.Length > 0));

    /// <summary>Executes a command and records it, with its issuer, in the cluster's events.</summary>
    /// <param name="subject">The subject of the event.</param>
    /// <param name="eventText">
    /// The text to record instead of the command's reply. Use it if the reply contains client addresses, because read-only users can see
    /// events but must not see those addresses.
    /// </param>
    public Task<CommandResult> ApplyChangeAsync(string subject, INodeQuery command, string? eventText = null) => ExecuteAsync(async () =>
    {
        var result = await new MailboxConsole(this).ApplyAsync(command);
        if (result.Accepted)
            RecordEvent(subject, eventText ?? result.Text);
        // The command actor runs the barrier itself, while it replicates the change.
        if (result.Accepted && command is (IBanQuery or INeedsWorker))
            result = await SettleAsync(command, result);

        var text = result.Unreached.IsEmpty
            ? result.Text
            : $"{result.Text}\nNot all nodes have confirmed the change. It applies on {string.Join(", ", result.Unreached)} once reached.";
        return new CommandResult(result.Accepted, text) { Changed = result.IsRedundant ? false : null, Unreached = result.Unreached };
    });

    /// <summary>Makes the counts in the tables newer than a change that has taken effect.</summary>
    /// <param name="skipped">The nodes that have just failed to reply.</param>
    /// <exception cref="AskTimeoutException">No reply arrived in time.</exception>
    public async Task<BarrierMessages.Settled> SettleAsync(params IEnumerable<string> skipped) =>
        Worker is null ? new() : await Ask<BarrierMessages.Settled>(new BarrierMessages.Settle { Skipped = [.. skipped] });

    private async Task<AdminMessages.ChangeResult> SettleAsync(INodeQuery command, AdminMessages.ChangeResult result)
    {
        var settled = await SettleAsync(result.Unreached);
        // The workers have confirmed these commands already.
        if (command is INeedsWorker)
            return result;
        return result with
        {
            Text = string.Join('\n', settled.Warnings.Prepend(result.Text)),
            Unreached = [.. result.Unreached.Union(settled.Unconfirmed)],
        };
    }

    /// <summary>Records a change, with its issuer, in the cluster's events.</summary>
    public void RecordEvent(string subject, string text)
    {
        text = text.Replace("\n", "; ", StringComparison.Ordinal);
        if (text.Length > MaxCommandTextLength)
            text = $"{text[..MaxCommandTextLength]}…";
        guardian.Tell(new EventMessages.CommandExecuted(subject, $"{text}, by {issuer}", $"{text}, by an operator"));
    }

    /// <summary>Runs a command with the requested output format. Rejects formats other than table and json.</summary>
    public Task<CommandResult> ExecuteAsync(string output, Func<RowFormat, Task<CommandResult>> command) => output switch
    {
        "table" => ExecuteAsync(() => command(RowFormat.Table)),
        "json" => ExecuteAsync(() => command(RowFormat.Json)),
        _ => FailureTask($"-o {output}: must be table, wide or json"),
    };

    /// <summary>Runs a command and converts any exception to a failed result.</summary>
    public async Task<CommandResult> ExecuteAsync(Func<Task<CommandResult>> command)
    {
        try
        {
            return await command();
        }
        catch (OperationCanceledException)
        {
            return Failure("the request was cancelled");
        }
        catch (Exception e) when (e is RejoiningException or WorkerSilentException)
        {
            return Failure(e.Message) with { IsTransient = true };
        }
        catch (AskTimeoutException)
        {
            return Failure($"this node did not respond within {limit.TotalSeconds:0.#} s") with { IsTransient = true };
        }
        catch (Exception e)
        {
            return Failure($"the command failed on this node: {e.Message}");
        }
    }

    /// <summary>Returns the raw reply, for callers that need more than text.</summary>
    /// <exception cref="AskTimeoutException">No reply arrived in time.</exception>
    public Task<T> Ask<T>(INodeQuery query) =>
        Worker?.AskAsync(query, () => guardian.AskAsync<T>(query, limit)) ?? guardian.AskAsync<T>(query, limit);

    /// <summary>Renders rows with the names that the operator wrote.</summary>
    public CommandResult Render<T>(IReadOnlyCollection<T> rows, RowFormat format) => Rows.ToResult(rows, format, Names);
}
