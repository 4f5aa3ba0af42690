using System.Text.RegularExpressions;
using HaActors.Config.Syntax;

namespace HaActors.Import;

/// <summary>
/// The commands of a command line and of the scripts that it calls, as far as their text shows them. Nothing is executed. Arguments and
/// plain variables are replaced by their values; comments, messages and redirections are left out.
/// </summary>
internal sealed partial class ShellProgram
{
    /// <summary>The track for a test that cannot be extracted from its script.</summary>
    private const string TrackOfCopy =
        "type = script, command = \"/COPY/THAT/ONLY/TESTS/AND/EXITS/WITH/1\", timeout = 5s, script-user = root";

    private const int MaxScripts = 8;
    private const int MaxLineLength = 1000;

    private const string Name = @"(?<![\w/.-])(?<program>haproxy|keepalived)(?:\.service)?(?![\w/.-])";
    private const string CaseLabel = @"(?:case\s+\S+\s+in\s+)?[\w""'*]+(?:\s*\|\s*[\w""'*]+)*\s*\)";
    private const string CommandStart = @"^(?:[\s({!]|" + CaseLabel + @"|(?:if|elif|then|else|do|exec|nohup|\S*sudo|\S*/env)\s)*";
    private const string Word = @"[""']?(?<name>[A-Za-z][\w.@-]*)";

    private readonly Dictionary<string, string> _variables = [];
    private readonly Dictionary<string, string> _loopItems = [];
    private readonly HashSet<string> _scripts = [];
    private readonly List<string> _lines = [];
    private readonly List<string> _commands = [];

    public IReadOnlyList<string> Commands => _commands;

    /// <summary>True if the command line runs a script that could be read.</summary>
    public bool HasScript => _scripts.Count > 0;

    public static ShellProgram Read(string commandLine)
    {
        var program = new ShellProgram();
        program.AddText(commandLine);
        return program;
    }

    /// <summary>Returns the first command that starts, stops, reloads or signals keepalived or haproxy; null if there is none.</summary>
    public string? FindControlOf(string program) => _commands.Find(command => Controls(Expand(command, _loopItems), program));

    /// <summary>Returns the keys of a track for what the program tests apart from keepalived and HAProxy; null if nothing shows.</summary>
    /// <param name="includesPorts">False if a test of a port is probably a test of HAProxy.</param>
    public string? FindOtherTest(bool includesPorts)
    {
        if (FindName(ProcessTestPattern()) is { } process)
            return $"type = process, process = {HoconText.Quote(process)}";
        if (FindName(UnitTestPattern()) is { } unit)
            return FormatScript($"systemctl is-active --quiet {unit}");
        var probes = _commands.Exists(command => ClientPattern().IsMatch(command) || (includesPorts && PortPattern().IsMatch(command)));
        return probes ? TrackOfCopy : null;
    }

    /// <summary>Returns the keys of a track that fails when the program would stop keepalived.</summary>
    public string FindEquivalentTrack()
    {
        var stop = FindControlOf("keepalived") ?? FindControlOf("haproxy") ?? "";
        var beforeStop = _lines.Take(_lines.FindIndex(line => line.Contains(stop, StringComparison.Ordinal)) + 1);
        var condition = beforeStop.Select(line => ConditionPattern().Match(line)).LastOrDefault(match => match.Success)?.Groups["test"];
        if (condition is null || condition.Value.Contains('$') || ProcessTestPattern().IsMatch(condition.Value))
            return FindOtherTest(includesPorts: true) ?? TrackOfCopy;
        return FormatScript(condition.Value.Trim());
    }

    private static string FormatScript(string test) =>
        $"type = script, command = \"/bin/sh\", arguments = [\"-c\", {HoconText.Quote(test)}], timeout = 5s, script-user = root";

    private static string Expand(string text, Dictionary<string, string> values)
    {
        var expanded = VariablePattern().Replace(text, match => values.GetValueOrDefault(match.Groups["name"].Value, match.Value));
        return expanded[..Math.Min(expanded.Length, MaxLineLength)].Trim();
    }

    private static bool Controls(string command, string program) =>
        (Names(ManagerPattern(), command, program) && !QueryPattern().IsMatch(command))
        || (KillPattern().IsMatch(command) && Names(TargetPattern(), command, program))
        || Names(LaunchPattern(), command, program);

    private static bool Names(Regex pattern, string command, string program) =>
        pattern.Matches(command).Any(match => match.Groups["program"].Value == program);

    private string? FindName(Regex pattern) => _commands
        .SelectMany(command => pattern.Matches(command.Replace("[", "").Replace("]", "")), (_, match) => match.Groups["name"].Value)
        .FirstOrDefault(name => !name.StartsWith("haproxy", StringComparison.Ordinal)
            && !name.StartsWith("keepalive", StringComparison.Ordinal));

    private void AddText(string text)
    {
        foreach (var written in text.Replace("\\\n", " ").Split('\n').Where(line => line.Length <= MaxLineLength))
        {
            var line = Expand(NoisePattern().Replace(written, ""), _variables);
            _lines.Add(line);
            foreach (var command in line.Split([";", "&&", "||"], StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries))
                AddCommand(command);
        }
    }

    private void AddCommand(string command)
    {
        if (LoopPattern().Match(command) is { Success: true } loop)
            _loopItems[loop.Groups["name"].Value] = loop.Groups["items"].Value;
        if (AssignmentPattern().Match(command) is { Success: true } assignment)
        {
            var value = assignment.Groups["value"].Value;
            _variables[assignment.Groups["name"].Value] = value.Trim('"', '\'');
            if (!value.AsSpan().ContainsAny("(`"))
                return;
        }

        if (MessagePattern().IsMatch(command))
            return;
        if (CallPattern().Match(command) is not { Success: true } call || TryRead(call.Groups["path"].Value) is not { } script)
        {
            _commands.Add(command);
            return;
        }

        foreach (var (index, argument) in command[call.Length..].Split(' ', StringSplitOptions.RemoveEmptyEntries).Index())
            _variables[$"{index + 1}"] = argument;
        AddText(script);
    }

    private string? TryRead(string path)
    {
        // The system's own wrappers, such as service, are recognised by name.
        if (_scripts.Count >= MaxScripts || _scripts.Contains(path) || SystemScriptPattern().IsMatch(path) || !File.Exists(path))
            return null;
        try
        {
            var text = ImportFile.Read(path);
            var isScript = text is ['#', '!', ..] || Path.HasExtension(path);
            return isScript && _scripts.Add(path) ? text : null;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    [GeneratedRegex(@"(?:^|\s)#.*|\s*(?:\b\d|&)?>>?\s*(?:&\d|[""$/][^\s;|&)`]*)")]
    private static partial Regex NoisePattern();

    [GeneratedRegex(@"\$(?:(?<name>\w+)|\{(?<name>\w+)\})")]
    private static partial Regex VariablePattern();

    [GeneratedRegex(@"^(?:(?:export|local|readonly)\s+)?(?<name>\w+)=(?<value>[""'`$].*|\S*)$")]
    private static partial Regex AssignmentPattern();

    [GeneratedRegex(CommandStart + @"for\s+(?<name>\w+)\s+in\s+(?<items>.+)")]
    private static partial Regex LoopPattern();

    [GeneratedRegex(CommandStart + @"(?:\S*/)?(?:echo|printf?|log\w*|mailx?)[\s(]")]
    private static partial Regex MessagePattern();

    [GeneratedRegex(CommandStart + @"(?:(?:\S*/)?(?:sh|bash|dash|python3?|perl|source|\.)\s+(?:-\w+\s+)*)?[""']?(?<path>/[^\s""']+)[""']?")]
    private static partial Regex CallPattern();

    [GeneratedRegex(@"/(?:init\.d/|lsb/|(?:systemctl|service|invoke-rc\.d|supervisorctl|[ef]grep)$)")]
    private static partial Regex SystemScriptPattern();

    [GeneratedRegex(Name + @"(?<=(?<![\w.])(?:systemctl|service|invoke-rc\.d|supervisorctl|monit|initctl|sv|docker|podman)\b[^|]*)"
        + @"|/init\.d/(?<program>haproxy|keepalived)\b")]
    private static partial Regex ManagerPattern();

    [GeneratedRegex(@"[\s""'](?:status|is-\w+|show|list-units|ps|inspect|exec|top|logs)\b")]
    private static partial Regex QueryPattern();

    [GeneratedRegex(@"\b(?:killall|pkill|kill)\b(?!.*\s(?:-s\s*|--signal[ =]|-)0\b)")]
    private static partial Regex KillPattern();

    [GeneratedRegex(Name + @"|(?<program>haproxy|keepalived)\.pid|bin/(?<program>haproxy|keepalived)\b")]
    private static partial Regex TargetPattern();

    [GeneratedRegex(CommandStart + @"(?:\S*/)?(?<program>haproxy|keepalived)(?:$|(?=\s+-)(?!.*\s-[ctv]+\b))")]
    private static partial Regex LaunchPattern();

    [GeneratedRegex(@"\b(?:(?:pidof|pgrep)(?:\s+-[uU]\s+\S+|\s+-\w+)*|(?:killall|pkill)\s+-0|ps\s[^|]*?-C"
        + @"|ps\s[^|]*(?:\|\s*grep\s+-v[^|]*)*\|\s*grep(?:\s+-[cwiq]+)*)\s+(?:/\S*/)?" + Word)]
    private static partial Regex ProcessTestPattern();

    [GeneratedRegex(@"\bsystemctl(?:\s+-\S+)*\s+(?:is-active|status)(?:\s+-\S+)*\s+" + Word)]
    private static partial Regex UnitTestPattern();

    [GeneratedRegex(@"\b(?:ping|mysql|mysqladmin|mariadb|psql|pg_isready|redis-cli|dig|mountpoint)\s")]
    private static partial Regex ClientPattern();

    [GeneratedRegex(@"\b(?:curl|wget|nc|nmap|ss|netstat|lsof)\s|/dev/tcp/")]
    private static partial Regex PortPattern();

    [GeneratedRegex(@"^if\s+!\s+(?<test>[^;]+)|^(?!if\s)(?<test>[^;]+?)\|\|")]
    private static partial Regex ConditionPattern();
}
