using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Acls;

/// <summary>Tracks which variables the rules of a file set, and which of those assignments could not be imported.</summary>
internal sealed class ImportedVariables(IEnumerable<HaproxySection> sections)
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

    // Scripts and filters may set any variable.
    private readonly bool _hasScripts = sections.SelectMany(section => section.Lines).Any(line =>
        line.Words is ["filter", not ("compression" or "cache"), ..]
        || line.Words.Any(word => word.Contains("lua.", StringComparison.Ordinal)));

    private readonly HashSet<string> _unsupported = [];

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
    public bool IsAvailable(string name) =>
        !_hasScripts && _assigned.Contains(name) && !_unsupported.Contains(name) && name.Split('.')[0] is "txn" or "req" or "res"
        && !_changes.Any(word => word.Contains($",set-var({name}", StringComparison.Ordinal));
}
