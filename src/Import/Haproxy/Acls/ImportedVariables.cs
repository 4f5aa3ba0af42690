using System.Collections.Immutable;
using System.Text.RegularExpressions;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>Tracks which variables the rules of a file set, and which of those assignments could not be imported.</summary>
internal sealed partial class ImportedVariables(IEnumerable<HaproxySection> sections)
{
    private readonly HashSet<string> _assigned =
    [
        .. from section in sections
           from line in section.Lines
           where line.Keyword is "http-request" or "http-response" or "http-after-response" or "tcp-request"
           from word in line.Words
           where word.StartsWith("set-var", StringComparison.Ordinal)
           select NameOf(word),
    ];

    private readonly HashSet<string> _changes =
    [
        .. sections.SelectMany(section => section.Lines).SelectMany(line => line.Words)
            .Where(word => word.Split('(')[0] is "add-acl" or "del-acl" or "set-map" or "del-map" || word.Contains(",set-var(")),
    ];

    private readonly HashSet<string> _readers =
    [
        .. sections.SelectMany(section => section.Lines).Where(line => !line.Keyword.Contains("log-format") && line[1] != "capture")
            .SelectMany(line => line.Words).Where(word => word.Split('(') is [not ("set-var" or "set-var-fmt" or "unset-var"), _, ..]),
    ];

    private readonly HashSet<string> _resolved =
    [
        .. sections.SelectMany(section => section.Lines).SelectMany(line => line.Words)
            .Where(word => word.StartsWith("do-resolve(", StringComparison.Ordinal)).Select(NameOf),
    ];

    private readonly bool _hasScripts = sections.SelectMany(section => section.Lines).Any(RunsScript);

    private readonly HashSet<string> _unsupported = [];

    /// <summary>The lines with a script or filter that may set any variable. A service ends its request, so no route reads those.</summary>
    public ImmutableArray<Statement> Scripts { get; } =
        [.. sections.SelectMany(section => section.Lines).Where(line => RunsScript(line) && !IsOnlyService(line)).Distinct()];

    public static bool CallsLua(string word) => LuaCallPattern().IsMatch(word);

    /// <summary>True if anything but a log may read the variable.</summary>
    public bool IsRead(string name) => _hasScripts || _readers.Any(word => word.Contains(name, StringComparison.Ordinal));

    /// <summary>True if a rule modifies the pattern file or map at run time.</summary>
    public bool IsModified(string file) =>
        _changes.Overlaps([$"add-acl({file})", $"del-acl({file})", $"set-map({file})", $"del-map({file})"]);

    /// <summary>The name in <c>set-var(NAME)</c> or <c>set-var-fmt(NAME,CONDITION)</c>.</summary>
    public static string NameOf(string word) => word[(word.IndexOf('(') + 1)..].TrimEnd(')').Split(',')[0];

    /// <summary>Records that a line that sets the variable was dropped, so that tests of the variable cannot be imported.</summary>
    public void MarkUnsupported(string name) => _unsupported.Add(name);

    /// <summary>True if only imported rules set the variable, and it does not outlive the request.</summary>
    public bool IsAvailable(string name) => Scripts.IsEmpty && IsSetByRules(name);

    /// <summary>Returns the reason if the variable would be available without <see cref="Scripts"/>; otherwise null.</summary>
    public string? BlameScript(string name) => Scripts.IsEmpty || !IsSetByRules(name) ? null : $"{NameScripts()} may change {name}";

    /// <summary>Returns the reason if no imported rule sets the variable; otherwise null.</summary>
    public string? ExplainUnset(string name)
    {
        if (_resolved.Contains(name))
            return $"do-resolve sets {name}, and that action is not supported";
        if (_unsupported.Contains(name))
            return $"a rule that sets {name} is not imported";
        return Scripts.IsEmpty || _assigned.Contains(name) ? null : $"only {NameScripts()} can set {name}";
    }

    /// <summary>True if a rule fills the variable from a map that has a value with a question mark.</summary>
    public bool MayHoldMappedQuery(string name) => sections.SelectMany(section => section.Lines)
        .Where(line => line[1].StartsWith("set-var(", StringComparison.Ordinal) && NameOf(line[1]) == name)
        .SelectMany(line => Sample.Parse(line[2])?.Converters ?? [])
        .Where(ListImport.IsMap)
        .SelectMany(map => (PatternFile.TryReadLines(map[0]) ?? []).Select(entry => entry.Split(' ', '\t')[^1]).Append(map[1]))
        .Any(value => value.Contains('?'));

    private static bool RunsScript(Statement line) => line.Words.Any(CallsLua)
        || line.Words is ["filter", not ("compression" or "cache" or "bwlim-in" or "bwlim-out" or "trace"), ..];

    private static bool IsOnlyService(Statement line) =>
        line.Words.Index().All(word => !CallsLua(word.Item) || line[Math.Max(word.Index - 1, 0)] == "use-service")
        && line.Keyword != "filter";

    private string NameScripts() => string.Join(" or ", Scripts.Select(NameScript).Distinct());

    private static string NameScript(Statement line) =>
        line.Words.FirstOrDefault(CallsLua) is { } call ? $"the Lua call {LuaCallPattern().Match(call)}" : $"the filter {line[1]}";

    private bool IsSetByRules(string name) =>
        _assigned.Contains(name) && !_unsupported.Contains(name) && name.Split('.')[0] is "txn" or "req" or "res"
        && !_changes.Any(word => word.Contains($",set-var({name}", StringComparison.Ordinal));

    [GeneratedRegex(@"(?<=^|[,\[])lua\.[\w.-]*")]
    private static partial Regex LuaCallPattern();
}
