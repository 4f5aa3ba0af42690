using System.Collections.Immutable;
using System.Globalization;
using System.Text.Json;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Messages;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>The commands of the statistics socket that show tables.</summary>
internal sealed class StatsSocketShowCommands(StatsSocketContext source)
{
    private const string NoBackend = "Can't find backend.";

    // Maps the type column of the statistics to its bit in the filter of "show stat <iid> <type> <sid>" (HAProxy's management.txt): 1
    // selects frontends, 2 backends and 4 servers.
    private static readonly Dictionary<string, (int Bit, string Word)> Types =
        new() { ["0"] = (1, "Frontend"), ["1"] = (2, "Backend"), ["2"] = (4, "Server") };

    /// <summary>Parses a session id in the format of <c>show sess</c>. Returns null if it is invalid.</summary>
    public static long? ParseSessionId(string id) => id.StartsWith("0x", StringComparison.Ordinal)
        ? long.TryParse(id.AsSpan(2), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var number) ? number : null
        : null;

    public async Task<string> ShowStatAsync(string[] words, StatsSocketSessionState session)
    {
        var lines = FilterLines(source.Drains.Mark((await source.ReadFreshStatsAsync()).Lines), WithBackendName(words)).ToList();
        if (words.Contains("typed"))
        {
            return string.Concat(lines.Select(line => string.Concat(HaproxyFields.NonEmpty(HaproxyColumns.All, line).Select(
                field => HaproxyFields.FormatTyped(
                    $"{Types[line.GetValue("type")].Word[0]}.{line.GetValue("iid")}.{line.GetValue("sid")}.", field)))));
        }

        if (words.Contains("json"))
        {
            return JsonSerializer.Serialize(
                lines.Select(line => HaproxyFields.NonEmpty(HaproxyColumns.All, line).Select(field => HaproxyFields.ToJson(
                    field,
                    ("objType", Types[line.GetValue("type")].Word),
                    ("proxyId", ParseColumn(line, "iid")),
                    ("id", ParseColumn(line, "sid")))))) + "\n";
        }

        return HaproxyCsv.Render(lines);
    }

    public async Task<string> ShowBackendsAsync(string[] words, StatsSocketSessionState session) =>
        "# name\n"
        + string.Concat((await source.ReadStatsAsync()).Lines
            .Where(line => line.GetValue("svname") == "BACKEND")
            .Select(line => $"{line.GetValue("pxname")}\n"));

    /// <summary>Writes version 1 of HAProxy's server state format.</summary>
    public async Task<string> ShowServersStateAsync(string[] words, StatsSocketSessionState session)
    {
        var read = await source.ReadStatsAsync();
        var states =
            SelectServers(read.Lines, WithBackendName(words))
                .Select(line => HaproxyServerState.FormatLine(line, read.Servers[new(line.GetValue("pxname"), line.GetValue("svname"))]));
        return "1\n# be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight "
            + "srv_time_since_last_change srv_check_status "
            + "srv_check_result srv_check_health srv_check_state srv_agent_state bk_f_forced_id srv_f_forced_id srv_fqdn srv_port "
            + "srvrecord srv_use_ssl "
            + $"srv_check_port srv_check_addr srv_agent_addr srv_agent_port\n{string.Concat(states)}";
    }

    /// <summary>Implements <c>show servers conn</c>. HAProxy columns that have no equivalent in this product are shown as a dash.</summary>
    public async Task<string> ShowConnectionsAsync(string[] words, StatsSocketSessionState session) =>
        "# bkname/svname bkid/svid addr port - purge_delay used_cur used_max need_est unsafe_nb safe_nb idle_lim idle_cur idle_per_thr\n"
        + string.Concat(SelectServers((await source.ReadFreshStatsAsync()).Lines, WithBackendName(words)).Select(line =>
        {
            var (host, port) = HaproxyServerState.Split(line.GetValue("addr"));
            return $"{line.GetValue("pxname")}/{line.GetValue("svname")} {line.GetValue("iid")}/{line.GetValue("sid")} "
                + $"{host} {port} - - {line.GetValue("scur")} {line.GetValue("smax")} - - - - - -\n";
        }));

    public async Task<string> ShowSessionsAsync(string[] words, StatsSocketSessionState session)
    {
        var filter = words.FirstOrDefault() is { } word
            ? new SessionFilter(ParseSessionId(word) ?? throw new StatsSocketCommandException("Session not found."))
            : new SessionFilter();
        var sessions = await source.RequiredConsole.Ask<AdminMessages.SessionTable>(new AdminMessages.GetSessions(filter));
        if (words.Length > 0 && sessions.Rows.IsEmpty)
            throw new StatsSocketCommandException("Session not found.");
        return string.Concat(sessions.Rows.Select(row =>
            $"0x{row.Id:x}: proto={(row.Client.StartsWith('[') ? "tcpv6" : "tcpv4")} src={row.Client} fe={row.Frontend} "
            + $"be={DefaultIfEmpty(row.Backend, "<NONE>")} srv={DefaultIfEmpty(row.Server, "<none>")} "
            + $"age={(long)row.Age}s phase={row.Phase} in={row.BytesIn} out={row.BytesOut}\n")) + FormatFooter(sessions);
    }

    private string[] WithBackendName(string[] words) => words.Length == 0 ? words : [source.ResolveBackend(words[0]), .. words[1..]];

    private static string FormatFooter(RowLimitedReply listing) => listing.Warning is { } warning ? $"# {warning}\n" : "";

    private static string DefaultIfEmpty(string text, string none) => text.Length == 0 ? none : text;

    private static long ParseColumn(ImmutableArray<string> line, string column) =>
        long.Parse(line.GetValue(column), CultureInfo.InvariantCulture);

    private static List<ImmutableArray<string>> SelectServers(ImmutableArray<ImmutableArray<string>> lines, string[] words)
    {
        if (words.Length > 0 && !lines.Any(line => line.GetValue("svname") == "BACKEND" && line.GetValue("pxname") == words[0]))
            throw new StatsSocketCommandException(NoBackend);
        return [.. lines.Where(line => line.GetValue("type") == "2" && (words.Length == 0 || line.GetValue("pxname") == words[0]))];
    }

    /// <summary>Filters by proxy, type and server; -1 matches all. <c>up</c> and <c>no-maint</c> exclude servers by state.</summary>
    private static IEnumerable<ImmutableArray<string>> FilterLines(ImmutableArray<ImmutableArray<string>> lines, string[] words)
    {
        IEnumerable<ImmutableArray<string>> left = lines;
        if (words.Length >= 3
            && int.TryParse(words[1], CultureInfo.InvariantCulture, out var kinds)
            && int.TryParse(words[2], CultureInfo.InvariantCulture, out var server))
        {
            left = left.Where(line => words[0] == "-1" || words[0] == line.GetValue("iid") || words[0] == line.GetValue("pxname"))
                .Where(line => kinds < 0 || (kinds & Types[line.GetValue("type")].Bit) != 0)
                .Where(line => server < 0 || line.GetValue("type") != "2" || ParseColumn(line, "sid") == server);
        }

        if (words.Contains("up"))
        {
            left = left.Where(line =>
                line.GetValue("type") != "2"
                || !line.GetValue("status").StartsWith("DOWN", StringComparison.Ordinal) && !IsInMaintenance(line));
        }

        return words.Contains("no-maint") ? left.Where(line => !IsInMaintenance(line)) : left;
    }

    private static bool IsInMaintenance(ImmutableArray<string> line) => line.GetValue("status") is "MAINT" or AwaitedDrains.Status;
}
