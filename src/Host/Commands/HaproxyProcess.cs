using System.Diagnostics;
using System.Globalization;
using HaActors.Host.Common;
using HaActors.Net.Traffic;

namespace HaActors.Host.Commands;

/// <summary>A field of HAProxy's <c>show info</c>.</summary>
/// <param name="Position">HAProxy's number for it.</param>
/// <param name="Tag">Its origin, nature and scope (HAProxy management.txt, section 9.2).</param>
/// <param name="Value">A string or a long.</param>
/// <param name="Metric">Its name in HAProxy's exporter, after <c>haproxy_process_</c>; null if it is not exported.</param>
internal sealed record HaproxyProcessField(int Position, string Name, string Tag, object Value, string? Metric = null);

/// <summary>The node in HAProxy's terms, for the socket, the metrics and the page. Fields without an equivalent are omitted.</summary>
internal static class HaproxyProcess
{
    // Far above HAProxy's own fields.
    private const int FirstOwnPosition = 1000;

    private static readonly DateTimeOffset Started = Process.GetCurrentProcess().StartTime.ToUniversalTime();

    /// <summary>Begins with the version whose socket the node follows, because tools choose their commands by it.</summary>
    public static string Version { get; } = $"2.6.0-haactors-{VersionInfo.Product}";

    public static string Uptime => Running.ToString(@"d\d\ h\hmm\mss\s", CultureInfo.InvariantCulture);

    // In UTC, which has no daylight saving.
    private static TimeSpan Running => TimeSpan.FromTicks(Math.Max(0, (DateTimeOffset.UtcNow - Started).Ticks));

    /// <summary>The share of the event loops' time in the last second that the workers did not spend on a CPU.</summary>
    public static long GetIdlePercent(DataPlaneCounters counters) => Math.Clamp(100 - counters.BusyPercent, 0, 100);

    public static IEnumerable<HaproxyProcessField> ListFields(DataPlaneCounters counters, string node)
    {
        var frontends = counters.Frontends;
        // Libraries such as haproxyadmin use no socket with another name. HaActors_release identifies a node.
        yield return new(0, "Name", "POS", "HAProxy");
        yield return new(1, "Version", "POS", Version);
        yield return new(2, "Release_date", "POS", VersionInfo.Built.ToString("yyyy/MM/dd", CultureInfo.InvariantCulture));
        yield return Of(3, "Nbthread", "CGS", counters.Loops, "nbthread");
        yield return Of(4, "Nbproc", "CGS", 1, "nbproc");
        yield return Of(5, "Process_num", "KGP", 1, "relative_process_id");
        yield return Of(6, "Pid", "SGP", Environment.ProcessId);
        yield return new(7, "Uptime", "MDP", Uptime);
        yield return Of(8, "Uptime_sec", "MDP", (long)Running.TotalSeconds, "uptime_seconds");
        yield return Of(9, "Memmax_MB", "CLP", counters.Resources.MemoryBudget >> 20);
        yield return Of(11, "PoolUsed_MB", "MGP", counters.Resources.MemoryUsed >> 20);
        yield return Of(13, "Ulimit-n", "CLP", counters.Descriptors, "max_fds");
        yield return Of(14, "Maxsock", "CLP", counters.Descriptors, "max_sockets");
        yield return Of(15, "Maxconn", "CLP", counters.Places, "max_connections");
        yield return Of(16, "Hard_maxconn", "CLP", counters.Places, "hard_max_connections");
        yield return Of(17, "CurrConns", "MGP", frontends.Sum(frontend => frontend.Sessions), "current_connections");
        yield return Of(18, "CumConns", "MCP", frontends.Sum(frontend => frontend.Total), "connections_total");
        yield return Of(19, "CumReq", "MCP", frontends.Sum(frontend => frontend.Requests), "requests_total");
        // Maxpipes is 0 because no pipes are reserved in advance. Each event loop creates and keeps its own pipes for splicing.
        yield return Of(23, "Maxpipes", "CLP", 0);
        yield return Of(24, "PipesUsed", "MGP", counters.Pipes, "pipes_used_total");
        // A limit of 0 means none. The node limits rates only per client.
        yield return Of(26, "ConnRate", "MRP", frontends.Sum(frontend => frontend.Rate), "current_connection_rate");
        yield return Of(27, "ConnRateLimit", "CLP", 0, "limit_connection_rate");
        yield return Of(29, "SessRate", "MRP", frontends.Sum(frontend => frontend.Rate), "current_session_rate");
        yield return Of(30, "SessRateLimit", "CLP", 0, "limit_session_rate");
        yield return Of(33, "SslRateLimit", "CLP", 0, "limit_ssl_rate");
        yield return Of(44, "CompressBpsRateLim", "CLP", 0, "limit_http_comp");
        yield return Of(47, "Tasks", "MGP", ThreadPool.ThreadCount);
        yield return Of(48, "Run_queue", "MGP", ThreadPool.PendingWorkItemCount);
        yield return Of(49, "Idle_pct", "MaP", GetIdlePercent(counters), "idle_time_percent");
        yield return new(50, "node", "COS", node);
        yield return Of(52, "Stopping", "MGP", counters.IsStopping ? 1 : 0, "stopping");
        yield return Of(55, "Listeners", "MGP", frontends.Count(frontend => frontend.IsOpen), "listeners");
        yield return Of(58, "DroppedLogs", "MGP", counters.LostLogLines, "dropped_logs_total");
        yield return Of(59, "BusyPolling", "MGP", 0, "busy_polling_enabled");
        yield return Of(61, "TotalBytesOut", "MCP", frontends.Sum(frontend => frontend.BytesOut), "bytes_out_total");
        yield return new(66, "Build info", "POS", Version);
        yield return Of(67, "Memmax_bytes", "CLP", counters.Resources.MemoryBudget, "max_memory_bytes");
        yield return Of(69, "PoolUsed_bytes", "MGP", counters.Resources.MemoryUsed, "pool_used_bytes");
        yield return Of(70, "Start_time_sec", "MDP", Started.ToUnixTimeSeconds(), "start_time_seconds");
        // Scripts search the output for "Version", also without regard to case.
        yield return new(FirstOwnPosition, "HaActors_release", "POS", VersionInfo.Product);
    }

    private static HaproxyProcessField Of(int position, string name, string tag, long value, string? metric = null) =>
        new(position, name, tag, value, metric);
}
