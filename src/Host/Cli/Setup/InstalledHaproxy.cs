using System.ComponentModel;
using System.Diagnostics;
using System.Text.RegularExpressions;
using HaActors.Import;
using HaActors.Net.Native.Quic;

namespace HaActors.Host.Cli.Setup;

/// <summary>Finds out what the meaning of HAProxy's files depends on, apart from their text.</summary>
internal static partial class InstalledHaproxy
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    // Debian leaves these folders out of an ordinary user's PATH.
    private static readonly string[] UsualFiles = ["/usr/local/sbin/haproxy", "/usr/sbin/haproxy"];

    public static ImportOptions Complete(ImportOptions options)
    {
        if (options.Haproxy.IsEmpty)
            return options;
        var program = InstalledPrograms.Find("haproxy") ?? Array.Find(UsualFiles, File.Exists);
        return options with { Machine = new(program is null ? null : ReadVersion(program), QuicLibraries.FindProblem() is null) };
    }

    /// <summary>Returns null unless <c>PROGRAM -v</c> prints a version in time.</summary>
    internal static Version? ReadVersion(string program)
    {
        try
        {
            var text = Process.RunAndCaptureText(program, ["-v"], Timeout).StandardOutput;
            return Version.TryParse(VersionPattern().Match(text).Groups[1].Value, out var version) ? version : null;
        }
        catch (Exception e) when (e is Win32Exception or TimeoutException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"^HA-?Proxy version ([0-9]+\.[0-9]+(\.[0-9]+)?)")]
    private static partial Regex VersionPattern();
}
