using System.Globalization;

namespace HaActors.Net.Native.Processes;

/// <summary>A thread's capabilities(7) as a bit mask, numbered as in linux/capability.h.</summary>
public static class Capabilities
{
    /// <summary>The mask of CAP_NET_ADMIN.</summary>
    public const ulong NetAdmin = 1UL << 12;

    /// <summary>The effective capabilities of the calling thread.</summary>
    public static ulong Effective => ParseEffective(File.ReadLines("/proc/thread-self/status"));

    /// <summary>The capabilities that a program would inherit from the calling thread, whichever user runs it.</summary>
    public static ulong Ambient => Parse(File.ReadLines("/proc/thread-self/status"), "CapAmb:");

    /// <param name="status">Lines of a /proc status file, proc_pid_status(5).</param>
    public static ulong ParseEffective(IEnumerable<string> status) => Parse(status, "CapEff:");

    /// <param name="status">Lines of a /proc status file.</param>
    public static ulong ParsePermitted(IEnumerable<string> status) => Parse(status, "CapPrm:");

    private static ulong Parse(IEnumerable<string> status, string field)
    {
        var line = status.First(line => line.StartsWith(field, StringComparison.Ordinal));
        return ulong.Parse(line.AsSpan(field.Length).Trim(), NumberStyles.HexNumber, CultureInfo.InvariantCulture);
    }
}
