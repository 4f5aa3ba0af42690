using System.Diagnostics;
using System.Globalization;
using System.Text.Json;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Actors.Messages;
using HaActors.Host.Common;

namespace HaActors.Host.Admin.StatsSocket;

/// <summary>
/// <c>show info</c>: reports the node and its process with HAProxy's field names and numbers. Fields without an equivalent are omitted.
/// </summary>
internal sealed class HaproxyInfo(StatsSocketContext source)
{
    private static readonly DateTime Started = Process.GetCurrentProcess().StartTime;

    public async Task<string> ShowAsync(string[] words, StatsSocketSessionState session)
    {
        var fields = Fields(await source.ReadStatsAsync());
        return words.FirstOrDefault() switch
        {
            "typed" => string.Concat(fields.Select(field => HaproxyFields.FormatTyped("", field))),
            "json" => $"{JsonSerializer.Serialize(fields.Select(field => HaproxyFields.ToJson(field)))}\n",
            _ => string.Concat(fields.Select(field => $"{field.Column.Name}: {field.Value}\n")),
        };
    }

    private IEnumerable<(int Place, HaproxyColumn Column, string Value)> Fields(AdminMessages.TrafficCsv read)
    {
        var (frontends, up) = (read.Counters.Frontends, DateTime.Now - Started);
        yield return Of(0, "Name", "POS", "HaActors");
        yield return Of(1, "Version", "POS", VersionInfo.Product);
        yield return Of(2, "Release_date", "POS", VersionInfo.Built.ToString("yyyy/MM/dd", CultureInfo.InvariantCulture));
        yield return Of(3, "Nbthread", "CGS", Environment.ProcessorCount);
        yield return Of(4, "Nbproc", "CGS", 1);
        yield return Of(5, "Process_num", "KGP", 1);
        yield return Of(6, "Pid", "SGP", Environment.ProcessId);
        yield return Of(7, "Uptime", "MDP", $"{up.Days}d {up.Hours}h{up.Minutes:00}m{up.Seconds:00}s");
        yield return Of(8, "Uptime_sec", "MDP", (long)up.TotalSeconds);
        yield return Of(13, "Ulimit-n", "CLP", read.Counters.Descriptors);
        yield return Of(14, "Maxsock", "CLP", read.Counters.Descriptors);
        yield return Of(15, "Maxconn", "CLP", read.Counters.Places);
        yield return Of(16, "Hard_maxconn", "CLP", read.Counters.Places);
        yield return Of(17, "CurrConns", "MGP", frontends.Sum(frontend => frontend.Sessions));
        yield return Of(18, "CumConns", "MCP", frontends.Sum(frontend => frontend.Total));
        yield return Of(19, "CumReq", "MCP", frontends.Sum(frontend => frontend.Requests));
        // Maxpipes is 0 because no pipes are reserved in advance. Each event loop creates and keeps its own pipes for splicing.
        yield return Of(23, "Maxpipes", "CLP", 0);
        yield return Of(24, "PipesUsed", "MGP", read.Counters.Pipes);
        yield return Of(26, "ConnRate", "MRP", frontends.Sum(frontend => frontend.Rate));
        yield return Of(29, "SessRate", "MRP", frontends.Sum(frontend => frontend.Rate));
        yield return Of(47, "Tasks", "MGP", ThreadPool.ThreadCount);
        yield return Of(48, "Run_queue", "MGP", ThreadPool.PendingWorkItemCount);
        yield return Of(50, "node", "COS", source.Node);
        yield return Of(55, "Listeners", "MGP", frontends.Count(frontend => frontend.IsOpen));
        yield return Of(58, "DroppedLogs", "MGP", read.Counters.LostLogLines);
        yield return Of(61, "TotalBytesOut", "MCP", frontends.Sum(frontend => frontend.BytesOut));
        yield return Of(70, "Start_time_sec", "MDP", new DateTimeOffset(Started).ToUnixTimeSeconds());
    }

    private static (int Place, HaproxyColumn Column, string Value) Of(int position, string name, string tag, string value) =>
        (position, new HaproxyColumn(name, tag, "str"), value);

    private static (int Place, HaproxyColumn Column, string Value) Of(int position, string name, string tag, long value) =>
        (position, new HaproxyColumn(name, tag, value > uint.MaxValue ? "u64" : "u32"), value.ToString(CultureInfo.InvariantCulture));
}
