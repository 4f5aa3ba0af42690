using System.Text.RegularExpressions;

namespace HaActors.Import.Keepalived;

/// <summary>A check that monitors a program that HaActors replaces.</summary>
/// <param name="Doubt">Why the check may also test something else; null if it tests only the program.</param>
internal sealed record ReplacedCheck(string Program, string? Doubt = null);

/// <summary>
/// Detects keepalived checks that monitor a program that HaActors replaces, such as HAProxy. Such checks would always fail after the
/// migration. A script is recognised by its contents or, if it cannot be read, by its file name, but never by its directory.
/// </summary>
internal static partial class ReplacedPrograms
{
    private static readonly string[] Replaced = ["haproxy", "keepalived"];

    private static readonly string[] OtherProxies = ["nginx", "openresty", "caddy", "traefik", "envoy"];

    /// <param name="script">The command line of a <c>vrrp_script</c>; empty if there is none.</param>
    /// <param name="process">The process of a <c>vrrp_track_process</c>; empty if there is none.</param>
    public static ReplacedCheck? FindCheck(string script, string process)
    {
        if (process.Split(' ', 2)[0].Split('/')[^1] is var name && Replaced.Contains(name))
            return new(name);
        var commands = SplitCommands(script);
        if (FindIn(commands) is { } program)
            return new(program, commands.Length > 1 ? "The command may also test something else." : null);
        if (TryReadCommands(script) is { } contents)
            return FindIn(contents) is { } found ? new(found, "The script may also test something else.") : null;

        // A script that is named after keepalived is named after its caller, not after the program that it checks.
        return IsNamedAfter(script, "haproxy") ? new("haproxy", "Only the name suggests this, because the script cannot be read.") : null;

        // Many scripts check another service and stop keepalived if it has failed.
        static string? FindIn(IEnumerable<string> commands) =>
            commands.Where(command => !ControlPattern().IsMatch(command)).Select(FindCheckedProgram).FirstOrDefault(each => each != null);
    }

    /// <summary>Returns a replaced program that a command line appears to check or control; null if there is none.</summary>
    public static string? FindMentioned(string script) => FindCheckedProgram(script) ?? (TryReadCommands(script) is { } contents
        ? contents.Select(FindCheckedProgram).FirstOrDefault(found => found is not null)
        : Replaced.FirstOrDefault(program => IsNamedAfter(script, program)));

    /// <summary>
    /// Returns a proxy that a check appears to watch or restart; null if there is none. It may stay in use as a server, so only the
    /// operator knows whether HaActors replaces it.
    /// </summary>
    /// <inheritdoc cref="FindCheck" path="/param"/>
    public static string? FindOtherProxy(string script, string process)
    {
        var path = PathOf(script);
        var contents = TryReadCommands(script) ?? [path.Split('/')[^1]];
        string[] texts = [process, .. script.Split(' ').Where(word => word != path), .. contents];
        return OtherProxies.FirstOrDefault(proxy => texts.Any(text => text.Contains(proxy, StringComparison.OrdinalIgnoreCase)));
    }

    private static bool IsNamedAfter(string script, string program) =>
        PathOf(script).Split('/')[^1].Contains(program, StringComparison.OrdinalIgnoreCase);

    private static string PathOf(string script) => script.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        .FirstOrDefault(word => word.StartsWith('/') && !word.StartsWith("/bin/", StringComparison.Ordinal))
        ?? script.Split(' ')[0];

    private static string[] SplitCommands(string line) => line.Split([";", "&&", "||"], StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Returns the commands in the script that a command line runs; null if it is not a readable script.</summary>
    private static IReadOnlyList<string>? TryReadCommands(string script) =>
        ShellProgram.Read(script) is { HasScript: true } program ? program.Commands : null;

    /// <summary>Returns the program that a command line checks by signal, process id or service status.</summary>
    private static string? FindCheckedProgram(string line) =>
        ProcessCheckPattern().Match(line) is { Success: true } match ? match.Groups["program"].Value : null;

    [GeneratedRegex(
        @"(?:\b(?:killall|pidof|pgrep|pkill|systemctl|service|rc-service|ps|supervisorctl)(?![\w/])[^|;&]*|/init\.d/"
        + @"|\|\s*grep\b[^|;&]*|\.?/?run/(?:\w+/)?)(?<![\w-])(?<program>haproxy|keepalived)(?![\w-])")]
    private static partial Regex ProcessCheckPattern();

    [GeneratedRegex(@"\b(?:start|stop|restart|reload)\b|\b(?:killall|pkill|kill)\b(?!.*\s(?:-s\s*|-)0\b)")]
    private static partial Regex ControlPattern();
}
