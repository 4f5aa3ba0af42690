using HaActors.Net.Link;
using HaActors.Net.Native.Processes;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>The Linux capabilities that the engine requires; see capabilities(7).</summary>
internal static class Privileges
{
    private static readonly (int Bit, string Name, string Use)[] Needed =
    [
        (12, "CAP_NET_ADMIN", "to add and remove virtual addresses"),
        (13, "CAP_NET_RAW", "to send and capture adverts"),
    ];

    /// <summary>Checks the calling thread.</summary>
    /// <exception cref="LinkException">A capability is missing. The message names the first one.</exception>
    public static void EnsureCapabilities() => EnsureCapabilities(File.ReadLines("/proc/thread-self/status"));

    /// <summary>Checks the lines of a /proc status file, proc_pid_status(5).</summary>
    internal static void EnsureCapabilities(IEnumerable<string> status)
    {
        var held = Capabilities.ParseEffective(status);
        foreach (var (bit, name, use) in Needed)
        {
            if ((held >> bit & 1) == 0)
                throw new LinkException($"The process lacks {name}, which it needs {use}: run it as root or grant the capability.");
        }
    }
}
