using System.Text.RegularExpressions;

namespace HaActors.Host.Import.Keepalived;

/// <summary>
/// Detects keepalived checks that monitor a program that HaActors replaces, such as HAProxy. Such checks would always fail after the
/// migration. A script is recognised by its contents or, if it cannot be read, by its file name, but never by its directory.
/// </summary>
internal static partial class ReplacedPrograms
{
    private static readonly string[] Replaced = ["haproxy", "keepalived"];

    /// <param name="script">The command line of a <c>vrrp_script</c>; empty if there is none.</param>
    /// <param name="process">The process of a <c>vrrp_track_process</c>; empty if there is none.</param>
    public static string? Find(string script, string process)
    {
        if (process.Split(' ', 2)[0].Split('/')[^1] is var name && Replaced.Contains(name))
            return name;
        if (script.Length == 0)
            return null;
        if (FindCheckedProgram(script) is { } program)
            return program;
        var path = script.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .FirstOrDefault(word => word.StartsWith('/') && !word.StartsWith("/bin/", StringComparison.Ordinal))
            ?? script.Split(' ')[0];
        try
        {
            if (File.Exists(path) && ImportFile.Read(path) is var text && text.StartsWith("#!", StringComparison.Ordinal))
            {
                return text.Split('\n')
                    .Where(line => !line.TrimStart().StartsWith('#'))
                    .Select(FindCheckedProgram)
                    .FirstOrDefault(found => found is not null);
            }
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // The script cannot be read, so it is recognised by its file name instead.
        }

        return Replaced.FirstOrDefault(program => path.Split('/')[^1].Contains(program, StringComparison.OrdinalIgnoreCase));
    }

    /// <summary>Returns the program that a command line checks by signal, process id or service status.</summary>
    private static string? FindCheckedProgram(string line) =>
        ProcessCheckPattern().Match(line) is { Success: true } match ? match.Groups["program"].Value : null;

    [GeneratedRegex(
        @"(?:\b(?:killall|pidof|pgrep|pkill|systemctl|service|rc-service|ps|supervisorctl)\b[^|;&]*|/init\.d/"
        + @"|\|\s*grep\b[^|;&]*|\.?/?run/(?:\w+/)?)(?<![\w-])(?<program>haproxy|keepalived)(?![\w-])")]
    private static partial Regex ProcessCheckPattern();
}
