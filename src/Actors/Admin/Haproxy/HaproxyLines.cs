using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Admin.Haproxy;

/// <summary>
/// Maps one node's counters to the columns of HAProxy's statistics (HAProxy management.txt, section 9.1). Columns without a value are
/// empty, as in HAProxy.
/// </summary>
public static class HaproxyLines
{
    private static readonly string[] StatusClassColumns = ["hrsp_1xx", "hrsp_2xx", "hrsp_3xx", "hrsp_4xx", "hrsp_5xx", "hrsp_other"];

    private static readonly string[] TimerColumns = ["qtime", "ctime", "rtime", "ttime"];

    private static readonly string[] MaxTimerColumns = ["qtime_max", "ctime_max", "rtime_max", "ttime_max"];

    private static readonly ImmutableDictionary<BalanceAlgorithm, string> Algorithms = ImmutableDictionary<BalanceAlgorithm, string>.Empty
        .Add(BalanceAlgorithm.RoundRobin, "roundrobin")
        .Add(BalanceAlgorithm.StaticRoundRobin, "static-rr")
        .Add(BalanceAlgorithm.LeastConnections, "leastconn")
        .Add(BalanceAlgorithm.LeastBusy, "leastconn")
        .Add(BalanceAlgorithm.First, "first")
        .Add(BalanceAlgorithm.Random, "random")
        .Add(BalanceAlgorithm.Source, "source")
        .Add(BalanceAlgorithm.Uri, "uri")
        .Add(BalanceAlgorithm.User, "hash")
        .Add(BalanceAlgorithm.UrlParameter, "url_param")
        .Add(BalanceAlgorithm.Header, "hdr");

    // The values of the "type" column, from HAProxy's management.txt: 0 frontend, 1 backend, 2 server.
    private const int FrontendType = 0;
    private const int BackendType = 1;
    private const int ServerType = 2;

    /// <summary>
    /// Returns a line for every frontend, server and backend, with values in the order of <see cref="HaproxyColumns.All"/>.
    /// </summary>
    /// <param name="tables">The health state, by backend.</param>
    /// <param name="time">The clock of the server histories in the tables.</param>
    public static ImmutableArray<ImmutableArray<string>> Build(
        NodeConfiguration settings,
        DataPlaneCounters counters,
        IReadOnlyDictionary<string, HealthMessages.BackendChanged> tables,
        TimeProvider time)
    {
        var lines = ImmutableArray.CreateBuilder<ImmutableArray<string>>();
        var frontends = counters.Frontends.ToLookup(each => each.Frontend);
        foreach (var (frontend, i) in settings.Frontends.Select((each, i) => (each, i)))
            lines.Add(BuildFrontendLine(frontend, i, frontends[frontend.Name].FirstOrDefault()).ToLine());

        var all = counters.Servers.ToLookup(each => each.Backend);
        var backends = counters.Backends.ToLookup(each => each.Backend);
        var httpBackends = settings.Frontends.Where(each => each.Http is not null).SelectMany(each => each.ServedBackends()).ToHashSet();
        foreach (var (backend, i) in settings.Backends.Select((each, i) => (each, i)))
        {
            var id = settings.Frontends.Length + i + 1;
            var isHttp = httpBackends.Contains(backend.Name);
            var servers = all[backend.Name].ToDictionary(each => each.Server);
            var table = tables.GetValueOrDefault(backend.Name);
            var states = table?.Servers.ToDictionary(each => each.Server) ?? [];
            foreach (var (server, n) in backend.Servers.Select((each, n) => (each, n)))
            {
                var state = states.GetValueOrDefault(server.Name);
                lines.Add(BuildServerLine(backend, server, id, n + 1, servers.GetValueOrDefault(server.Name), state, isHttp)
                    .With(HaproxyChecks.Of(backend, server, state, time)).ToLine());
            }

            var whole =
                BuildBackendLine(backend, id, servers.Values, backends[backend.Name].FirstOrDefault(), table?.Servers ?? [], isHttp);
            whole["slim"] = LimitOf(backend, states, ServiceMap.Of(settings));
            lines.Add(whole.With(HaproxyChecks.Of(table?.History, time)).ToLine());
        }

        return lines.ToImmutable();
    }

    private static HaproxyLineBuilder BuildFrontendLine(FrontendSettings frontend, int index, FrontendCounters? read) =>
        new HaproxyLineBuilder
        {
            ["pxname"] = frontend.Name,
            ["svname"] = "FRONTEND",
            ["scur"] = read?.Sessions ?? 0,
            ["smax"] = read?.PeakSessions ?? 0,
            ["slim"] = frontend.MaxConnections,
            ["stot"] = read?.Total ?? 0,
            ["bin"] = read?.BytesIn ?? 0,
            ["bout"] = read?.BytesOut ?? 0,
            ["dreq"] = read?.Denied ?? 0,
            ["dresp"] = 0,
            ["ereq"] = read is null ? 0 : read.GetOutcomeCount(SessionOutcome.BadHeader) + read.BadRequests,
            ["status"] = read is { IsOpen: true } ? "OPEN" : "STOP",
            ["pid"] = 1,
            ["iid"] = index + 1,
            ["sid"] = 0,
            ["type"] = FrontendType,
            ["mode"] = frontend.Http is null ? "tcp" : "http",
            ["rate"] = read?.Rate ?? 0,
            ["rate_lim"] = 0,
            ["rate_max"] = read?.PeakRate ?? 0,
            ["conn_rate"] = read?.Rate ?? 0,
            ["conn_rate_max"] = read?.PeakRate ?? 0,
            ["conn_tot"] = read?.Total ?? 0,
            ["dcon"] = read?.DeniedConnections ?? 0,
            ["dses"] = 0,
            ["eint"] = read?.GetOutcomeCount(SessionOutcome.NoResources) ?? 0,
            ["-"] = "-",
        }.With(frontend.Http is null || read is null ? [] :
        [
            ("req_rate", read.RequestRate),
            ("req_rate_max", read.PeakRequestRate),
            ("req_tot", read.Requests),
            ("intercepted", read.Intercepted),
            .. StatusClassColumns.Zip(read.Answers, (column, count) => (column, (object)count)),
        ]);

    private static HaproxyLineBuilder BuildServerLine(
        BackendSettings backend,
        ServerSettings server,
        int id,
        int number,
        ServerCounters? read,
        HealthMessages.BackendServer? state,
        bool isHttp) =>
        new HaproxyLineBuilder
        {
            ["pxname"] = backend.Name,
            ["svname"] = server.Name,
            ["qcur"] = read?.Waiting ?? 0,
            ["qmax"] = read?.PeakWaiting ?? 0,
            ["scur"] = read?.Sessions ?? 0,
            ["smax"] = read?.PeakSessions ?? 0,
            ["slim"] = LimitOf(server, state) is > 0 and var limit ? limit : "",
            ["stot"] = read?.Total ?? 0,
            ["bin"] = read?.BytesIn ?? 0,
            ["bout"] = read?.BytesOut ?? 0,
            ["dresp"] = 0,
            ["econ"] = read?.ConnectErrors ?? 0,
            ["wretr"] = read?.Retries ?? 0,
            ["wredis"] = read?.Redispatches ?? 0,
            ["status"] = StatusOf(backend.IsChecked(server), state),
            ["weight"] = state?.Weight ?? server.Weight,
            ["act"] = server.Backup ? 0 : 1,
            ["bck"] = server.Backup ? 1 : 0,
            ["pid"] = 1,
            ["iid"] = id,
            ["sid"] = number,
            ["lbtot"] = read?.Total ?? 0,
            ["type"] = ServerType,
            ["rate"] = read?.Rate ?? 0,
            ["rate_max"] = read?.PeakRate ?? 0,
            ["uweight"] = state?.Weight ?? server.Weight,
            ["-"] = "-",
            ["used_conn_cur"] = read?.Sessions ?? 0,
            ["eint"] = read?.NoPorts ?? 0,
            ["cookie"] = server.Cookie,
            ["addr"] = server.IsUnixSocket ? "unix" : $"{server.Host}:{server.Port}",
            ["mode"] = isHttp ? "http" : "tcp",
        }.With(Exchanges(read?.Exchanges ?? new(), isHttp));

    private static HaproxyLineBuilder BuildBackendLine(
        BackendSettings backend,
        int id,
        IEnumerable<ServerCounters> servers,
        BackendCounters? read,
        ImmutableArray<HealthMessages.BackendServer> states,
        bool isHttp)
    {
        var all = servers.ToArray();
        var exchanges = read?.Exchanges ?? new();
        var open = states.Where(AcceptsNewSessions).ToDictionary(state => state.Server, state => state.Weight);
        var usable =
            backend.Servers.Where(server => open.ContainsKey(server.Name)).ToLookup(server => server.Backup, server => open[server.Name]);
        // Backup servers count towards the backend's weight only while they serve, that is, while no active server is usable. Even then,
        // only the first backup counts unless all-backups is set.
        var weight = usable[false].Any()
            ? usable[false].Sum()
            : backend.Balancing.AllBackups ? usable[true].Sum() : usable[true].FirstOrDefault();
        return new HaproxyLineBuilder
        {
            ["pxname"] = backend.Name,
            ["svname"] = "BACKEND",
            ["qcur"] = (read?.Waiting ?? 0) + all.Sum(server => server.Waiting),
            ["qmax"] = read?.PeakWaiting ?? 0,
            ["rate"] = read?.Rate ?? 0,
            ["rate_max"] = read?.PeakRate ?? 0,
            ["-"] = "-",
            ["scur"] = all.Sum(server => server.Sessions),
            ["stot"] = all.Sum(server => server.Total),
            ["bin"] = all.Sum(server => server.BytesIn),
            ["bout"] = all.Sum(server => server.BytesOut),
            ["dreq"] = exchanges.Denied,
            ["dresp"] = 0,
            ["econ"] = all.Sum(server => server.ConnectErrors) + exchanges.NoServer,
            ["wretr"] = all.Sum(server => server.Retries),
            ["wredis"] = all.Sum(server => server.Redispatches),
            ["status"] = open.Count > 0 || !backend.NeedsServers ? "UP" : "DOWN",
            ["weight"] = weight,
            ["uweight"] = weight,
            ["act"] = usable[false].Count(),
            ["bck"] = usable[true].Count(),
            ["pid"] = 1,
            ["iid"] = id,
            ["sid"] = 0,
            ["lbtot"] = all.Sum(server => server.Total),
            ["type"] = BackendType,
            ["mode"] = isHttp ? "http" : "tcp",
            ["algo"] = Algorithms[backend.Balance],
        }.With(Exchanges(exchanges, isHttp));
    }

    private static int LimitOf(ServerSettings server, HealthMessages.BackendServer? state) =>
        state?.MaxConnections ?? server.MaxConnections;

    /// <summary>The sessions that the servers may have in all or, if one has no limit, that the frontends admit. Null if neither.</summary>
    private static long? LimitOf(BackendSettings backend, Dictionary<string, HealthMessages.BackendServer> states, ServiceMap map)
    {
        var limits = backend.Servers.Select(server => (long)LimitOf(server, states.GetValueOrDefault(server.Name))).ToList();
        var sum = limits.Count > 0 && !limits.Contains(0)
            ? limits.Sum()
            : map.FrontendsOf(backend.Name).Sum(each => (long)each.MaxConnections);
        return sum > 0 ? sum : null;
    }

    private static IEnumerable<(string Column, object Value)> Exchanges(ExchangeCounters read, bool isHttp) =>
    [
        ("eresp", read.BadAnswers),
        ("cli_abrt", read.ClientAborts),
        ("srv_abrt", read.ServerAborts),
        ("connect", read.Connects),
        ("reuse", read.Reuses),
        ("lastsess", read.SinceLast is { } since ? (long)since.TotalSeconds : -1),
        .. TimerColumns.Zip(read.Times, (timer, time) => (timer, (object)time.Average)),
        .. MaxTimerColumns.Zip(read.Times, (timer, time) => (timer, (object)time.Longest)),
        .. isHttp
            ? StatusClassColumns.Zip(read.Answers, (column, count) => (column, (object)count)).Append(("req_tot", read.Requests))
            : [],
    ];

    private static bool AcceptsNewSessions(HealthMessages.BackendServer state) =>
        state.State.AcceptsNewSessions() && state.Admin == AdminState.Ready && state.Weight > 0;

    /// <summary>Returns HAProxy's status text, without the check count that HAProxy adds during a transition ("UP 1/3").</summary>
    private static string StatusOf(bool isChecked, HealthMessages.BackendServer? state) => state switch
    {
        null => "no check",
        { Admin: AdminState.Maint } => "MAINT",
        { State: HealthState.Down or HealthState.GoingUp } => "DOWN",
        { Admin: AdminState.Drain } => "DRAIN",
        _ when !isChecked => "no check",
        { State: HealthState.Starting } => "no check",
        { State: HealthState.Draining or HealthState.Standby } => "NOLB",
        _ => "UP",
    };
}
