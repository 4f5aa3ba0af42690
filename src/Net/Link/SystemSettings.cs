using System.Globalization;

namespace HaActors.Net.Link;

/// <summary>Reads and writes numeric sysctls below /proc/sys. Those below net belong to the calling thread's network namespace.</summary>
internal static class SystemSettings
{
    /// <exception cref="IOException">The setting does not exist or is not a number.</exception>
    public static int Read(string path)
    {
        var text = File.ReadAllText("/proc/sys/" + path).Trim();
        return int.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : throw new IOException($"/proc/sys/{path} is not a number: {text}");
    }

    /// <exception cref="IOException">The setting does not exist, or the kernel rejects the value.</exception>
    /// <exception cref="UnauthorizedAccessException">Permission was denied.</exception>
    public static void Write(string path, int value) =>
        File.WriteAllText("/proc/sys/" + path, value.ToString(CultureInfo.InvariantCulture));

    /// <summary>
    /// Reverts a setting that this process changed. The setting is left unchanged if another program has changed it since, or if the
    /// machine's sysctl files now ask for the current value.
    /// </summary>
    /// <param name="written">The value that this process wrote.</param>
    /// <param name="original">The value before that.</param>
    public static void Revert(string path, int written, int original, SysctlFiles? files = null)
    {
        try
        {
            if (Read(path) == written && (files ?? new SysctlFiles()).FindValue(path) != written)
                Write(path, original);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The setting no longer exists because its interface was removed, or it is read-only in a container.
        }
    }

    public static bool Exists(string path) => File.Exists("/proc/sys/" + path);

    /// <summary>Whether the setting can be written. That is not the case in a container, where /proc/sys is mounted read-only.</summary>
    public static bool IsWritable(string path)
    {
        try
        {
            File.OpenHandle("/proc/sys/" + path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite).Dispose();
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }
}
