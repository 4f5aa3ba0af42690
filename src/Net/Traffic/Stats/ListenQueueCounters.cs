using System.Globalization;

namespace HaActors.Net.Traffic.Stats;

/// <summary>
/// Counts the incoming connections for which the kernel had no SYN queue space or memory, across all sockets of the host or container,
/// since this process began to monitor them.
/// </summary>
/// <param name="Cookies">Clients that got a SYN cookie because a socket's SYN queue was full.</param>
/// <param name="Drops">SYNs dropped for the same reason while SYN cookies were off.</param>
public sealed record ListenQueueCounters(long Cookies, long Drops)
{
    public static readonly ListenQueueCounters None = new(0, 0);

    /// <summary>Returns the increase since an earlier snapshot.</summary>
    public ListenQueueCounters Since(ListenQueueCounters earlier) =>
        new(Math.Max(0, Cookies - earlier.Cookies), Math.Max(0, Drops - earlier.Drops));

    /// <summary>Reads the totals since the host or container started. Performs file I/O.</summary>
    public static ListenQueueCounters Read()
    {
        try
        {
            var counts = Parse(File.ReadLines("/proc/net/netstat"));
            // With tcp_syncookies = 2, every client gets a SYN cookie, so the cookie count does not indicate a full queue
            // (Documentation/networking/ip-sysctl.rst).
            return File.ReadAllText("/proc/sys/net/ipv4/tcp_syncookies").Trim() == "2" ? counts with { Cookies = 0 } : counts;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return None;
        }
    }

    /// <summary>Parses /proc/net/netstat, which has a line of names and a line of values for each group.</summary>
    public static ListenQueueCounters Parse(IEnumerable<string> lines)
    {
        string[][] group = [.. lines.Where(line => line.StartsWith("TcpExt: ", StringComparison.Ordinal)).Select(line => line.Split(' '))];
        return new ListenQueueCounters(Of("TCPReqQFullDoCookies"), Of("TCPReqQFullDrop"));

        long Of(string name) =>
            group is [var names, var values] && Array.IndexOf(names, name) is var at and > 0 && at < values.Length
                ? long.Parse(values[at], CultureInfo.InvariantCulture)
                : 0;
    }
}
