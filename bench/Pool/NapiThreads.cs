using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Bench.Pool;

/// <summary>
/// Moves the kernel's receive processing for one host to dedicated threads, whose CPU time can be read in nanoseconds. Without such
/// threads, the kernel charges the sender for a packet's whole path through the other hosts, and that time cannot be separated from the
/// sender's own work.
/// </summary>
internal sealed class NapiThreads
{
    private readonly int[] _threads;

    public NapiThreads(string host)
    {
        var before = FindThreads();
        // The switch processes the packets that the host sends, so it needs a thread too.
        EnableThreadedNapi("switch", host);
        EnableThreadedNapi(host, "eth0");
        var made = FindThreads().ExceptBy(before.Keys, thread => thread.Key).ToDictionary();
        _threads = [.. made.Where(thread => thread.Value.StartsWith("napi/eth0-", StringComparison.Ordinal)).Select(thread => thread.Key)];
        if (_threads.Length == 0)
            throw new BenchException($"{host}: the kernel did not create a NAPI thread for eth0");
        // Like the interrupts that they replace, these threads take priority over all programs.
        Shell.Run("renice", ["-n", "-20", "-p", .. made.Keys.Select(thread => $"{thread}")]);
    }

    /// <summary>The CPU time spent receiving and forwarding so far.</summary>
    public TimeSpan CpuTime => CpuSchedulingStats.Read(_threads).Ran;

    private static void EnableThreadedNapi(string host, string device)
    {
        // A veth interface has a NAPI queue only if GRO is on, and uses that queue only if the sender has segmentation offload turned off.
        Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(host), "ethtool", "-K", device, "tso", "off", "gro", "on");
        Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(host), "sh", "-c", $"echo 1 >/sys/class/net/{device}/threaded");
    }

    /// <summary>Returns the kernel's NAPI threads with their names.</summary>
    private static Dictionary<int, string> FindThreads() => Directory.GetDirectories("/proc")
        .Where(folder => char.IsAsciiDigit(Path.GetFileName(folder)[0]))
        .Select(folder => (Id: int.Parse(Path.GetFileName(folder)), Name: ReadThreadName(folder)))
        .Where(thread => thread.Name.StartsWith("napi/", StringComparison.Ordinal))
        .ToDictionary();

    private static string ReadThreadName(string folder)
    {
        try
        {
            return File.ReadAllText($"{folder}/comm");
        }
        catch (IOException)
        {
            return "";      // The thread has exited.
        }
    }
}
