using System.Text.RegularExpressions;

namespace HaActors.Net.Htaccess;

/// <summary>Reads the lines of an .htaccess file that decide about access, in the syntax of Apache 2.2 and 2.4.</summary>
internal sealed partial class HtaccessParser
{
    // Bounds the recursion. The lines of deeper sections are not followed.
    private const int MaxDepth = 32;

    // A compiled pattern takes a few kilobytes.
    private const int PatternSize = 4096;

    private readonly HtaccessFile _file;
    private readonly Stack<Scope> _scopes = [];
    private readonly List<RewriteCondition> _conditions = [];
    private readonly List<(int Line, string Name)> _testedVariables = [];
    private Condition _noBranchTaken = Condition.Unknown;       // of the latest If and its ElseIf sections
    private bool _followsUnknownException, _runsCgi = true;
    private int _number, _skippedRefusal;

    private HtaccessParser(byte[] content)
    {
        _file = new HtaccessFile { Content = content, Size = 4L * content.Length };
        _scopes.Push(new Scope(AddSection(SectionKind.Folder, Condition.Always), Condition.Always));
    }

    private Scope Current => _scopes.Peek();

    /// <summary>Never fails.</summary>
    public static HtaccessFile Parse(byte[] content) => new HtaccessParser(content).ReadAll();

    private static bool NamesScripts(string[] extensions) => Array.Exists(extensions, extension => extension is ".php" or "php");

    private HtaccessFile ReadAll()
    {
        var lines = ApacheSyntax.ReadLines(_file.Content).ToList();
        _runsCgi = !lines.Exists(line => line.Text.Contains("-ExecCGI", StringComparison.OrdinalIgnoreCase));
        foreach (var (number, text) in lines)
        {
            _number = number;
            Read(text);
        }

        var variables = _file.Variables.ToLookup(change => change.Name, change => change.When.IsKnown, StringComparer.OrdinalIgnoreCase);
        var known = variables.Where(changes => !changes.Contains(false)).Select(changes => changes.Key.ToLowerInvariant()).ToHashSet();
        _file.UnfollowedLines.UnionWith(_testedVariables.Where(each => !known.Contains(each.Name)).Select(each => each.Line));
        if (!_file.Restricts && _skippedRefusal != 0)
            _file.UnfollowedLines.Add(_skippedRefusal);
        return _file;
    }

    private void Read(string line)
    {
        if (line.StartsWith("</", StringComparison.Ordinal))
        {
            if (_scopes.Count > 1)
                _noBranchTaken = _scopes.Pop().NoBranchTaken ?? _noBranchTaken;
        }
        else if (line[0] == '<')
        {
            var words = ApacheSyntax.SplitWords(SectionEnd().Replace(line[1..], ""));
            _scopes.Push(words.Length == 0 ? Current : Enter(words[0].ToLowerInvariant(), words[1..]));
        }
        else if (Current.IsSkipped)
        {
            _skippedRefusal = _skippedRefusal == 0 && PlainRefusal().IsMatch(line) ? _number : _skippedRefusal;
        }
        else if (ApacheSyntax.SplitWords(line) is [_, _, ..] words)
        {
            ReadDirective(Array.ConvertAll(words, word => word.ToLowerInvariant()), words[1..], line);
        }
    }

    private Scope Enter(string name, string[] words)
    {
        var outer = Current with { NoBranchTaken = null };
        if (outer.IsSkipped || _scopes.Count > MaxDepth)
            return outer with { IsSkipped = true };
        return name switch
        {
            "ifmodule" => outer with { IsSkipped = !SectionSyntax.HasModule(string.Concat(words)) },
            "ifversion" when SectionSyntax.HasVersion(words) is { } isMet => outer with { IsSkipped = !isMet },
            "limit" or "limitexcept" => outer with { Methods = SectionSyntax.ParseMethods(words, isException: name != "limit") },
            "requireall" or "requireany" or "requirenone" =>
                outer with { Group = GetGroup().AddGroup(needsAll: name == "requireall", isNegated: name == "requirenone") },
            "files" or "filesmatch" => EnterSection(SectionKind.Files, SectionSyntax.ParseFiles(words, isPattern: name != "files")),
            "if" => EnterBranch(Condition.Always, ApacheExpression.Parse(string.Join(' ', words))),
            "elseif" => EnterBranch(_noBranchTaken, ApacheExpression.Parse(string.Join(' ', words))),
            "else" => EnterBranch(_noBranchTaken, Condition.Always),
            _ => EnterSection(SectionKind.If, Condition.Unknown),
        };
    }

    private Scope EnterBranch(Condition isReached, Condition test) =>
        EnterSection(SectionKind.If, isReached & test) with { NoBranchTaken = isReached & !test };

    private Scope EnterSection(SectionKind kind, Condition when) =>
        new(AddSection(kind > Current.Section.Kind ? kind : Current.Section.Kind, Current.Section.When & when), Current.Methods);

    private AccessSection AddSection(SectionKind kind, Condition when)
    {
        _file.Size += PatternSize;
        _file.Sections.Add(new AccessSection(kind, when));
        return _file.Sections[^1];
    }

    private Requirement GetGroup() => Current.Group ?? (Current.Section.Requirements ??= new Requirement());

    /// <param name="lower">All words, in lower case.</param>
    /// <param name="values">Those after the first, as they are written.</param>
    private void ReadDirective(string[] lower, string[] values, string line)
    {
        var section = Current.Section;
        switch (lower)
        {
            case ["require", ..]:
                var test = GetGroup().AddLine(values, line, Current.Methods);
                NoteVariables(lower.SkipWhile(word => word != "env").Skip(1));
                Note(restricts: test != Condition.Always || lower[1] == "not" || Current.Group is not null, test.IsKnown);
                break;
            case ["order" or "allow" or "deny" or "satisfy", ..]:
                var isKnown = (section.Hosts ??= new HostRules()).Add(lower, Current.Methods);
                NoteVariables(from word in lower where word is ['e', 'n', 'v', '=', ..] select word[4..].TrimStart('!'));
                Note(restricts: lower is ["deny", ..] or ["order", not ['d', ..], ..], isKnown);
                break;
            case ["authmerging", var merging]:
                section.Merging = merging;
                break;
            case ["setenvif" or "setenvifnocase" or "setenvifexpr" or "browsermatch" or "browsermatchnocase", _, _, ..]:
                ReadVariables(lower, values);
                break;
            case ["redirect" or "redirectmatch", "gone" or ['4' or '5', >= '0' and <= '9', >= '0' and <= '9'], ..]:
                ReadRefusedUrl(lower[1] == "gone" ? 410 : int.Parse(lower[1]), values, isPattern: lower[0] != "redirect");
                break;
            case [['r', 'e', 'w', 'r', 'i', 't', 'e', .. var name], ..]:
                ReadRewrite(name, values, _file.Rewrites ??= new RewriteRules());
                break;
            case ["php_flag" or "php_value" or "php_admin_flag" or "php_admin_value", "engine", var value, ..]:
                section.HasEngine = value is "on" or "1" or "true" or "yes";
                Note(restricts: section.HasEngine == false, isKnown: true);
                break;
            case ["sethandler" or "addhandler" or "addtype" or "removehandler" or "removetype", ..] when FindHandler(lower) is { } runs:
                section.HasHandler = runs;
                Note(restricts: !runs, isKnown: true);
                break;
        }
    }

    /// <summary>Returns whether .php files run after a line; null if it does not concern them.</summary>
    private bool? FindHandler(string[] lower) => lower switch
    {
        [not "sethandler", ..] when !NamesScripts(lower[1..]) => null,
        ["removehandler" or "removetype", ..] or [_, "text/plain", ..] => false,
        [_, "cgi-script", ..] => _runsCgi,
        _ when PhpHandler().IsMatch(lower[1]) => true,
        _ => lower[0] == "addtype" ? null : false,
    };

    private void Note(bool restricts, bool isKnown)
    {
        if (restricts)
            _file.RestrictingLines.Add(_number);
        var hasKnownMethods = Current.Methods.IsKnown || !restricts;
        if (!isKnown || !Current.Section.When.IsKnown || !hasKnownMethods)
            _file.UnfollowedLines.Add(_number);
    }

    private void NoteVariables(IEnumerable<string> names) =>
        _testedVariables.AddRange(names.Select(name => (_number, name.Replace("redirect_", ""))));

    private void ReadVariables(string[] lower, string[] values)
    {
        var hasAttribute = lower[0] is "setenvif" or "setenvifnocase";
        var ignoresCase = lower[0].EndsWith("nocase", StringComparison.Ordinal);
        var when = lower[1] switch
        {
            "request_uri" when hasAttribute => Condition.Matching(ApacheSyntax.Compile(values[1], ignoresCase), ServerVariables.Url),
            "remote_addr" when hasAttribute => Condition.Matching(ApacheSyntax.Compile(values[1], ignoresCase), ServerVariables.Address),
            _ => lower[0] == "setenvifexpr" ? ApacheExpression.Parse(values[0]) : Condition.Unknown,
        };
        _file.Size += when.IsKnown ? PatternSize : 0;
        foreach (var name in values[(hasAttribute ? 2 : 1)..].Select(value => value.Split('=')[0]))
            _file.Variables.Add(new VariableChange(name.TrimStart('!'), IsSet: !name.StartsWith('!'), Current.Section.When & when));
    }

    private void ReadRefusedUrl(int status, string[] values, bool isPattern)
    {
        var url = values.ElementAtOrDefault(1) ?? "/";
        var pattern = isPattern ? url : $"^{Regex.Escape(url)}{(url.EndsWith('/') ? "" : "(/|$)")}";
        var when = Condition.Matching(ApacheSyntax.Compile(pattern), ServerVariables.Url);
        _file.RefusedUrls.Add(new RefusedUrl(status, Current.Section.When & when));
        _file.Size += PatternSize;
        Note(restricts: true, when.IsKnown);
    }

    /// <param name="name">What follows "rewrite" in the directive's name.</param>
    private void ReadRewrite(string name, string[] values, RewriteRules rewrites)
    {
        _file.Size += PatternSize;
        if (name == "engine")
            rewrites.IsOn = values[0].Equals("on", StringComparison.OrdinalIgnoreCase);
        else if (name == "options")
            rewrites.Options = Array.ConvertAll(values, value => value.ToLowerInvariant());
        else if (name == "cond" && values.Length > 1)
            _conditions.Add(new RewriteCondition(values));
        if (name != "rule" || values.Length < 2)
            return;
        var rule = new RewriteRule(values, [.. _conditions], Current.Section.When);
        _conditions.Clear();
        rewrites.Rules.Add(rule);
        _followsUnknownException |= rule is { IsException: true, IsKnown: false };
        if (rule.Status == 0)
            return;
        _file.RefusingRules.Add(_number);
        Note(restricts: true, rule.IsKnown && !_followsUnknownException);
    }

    [GeneratedRegex(@">(\s+#.*)?\z")]
    private static partial Regex SectionEnd();

    [GeneratedRegex(@"^(deny\s+from\s+all|require\s+all\s+denied)", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex PlainRefusal();

    [GeneratedRegex(@"^(?!.*source).*(php|proxy:|fcgi|fastcgi)")]
    private static partial Regex PhpHandler();

    /// <param name="Methods">Those of an enclosing Limit.</param>
    private sealed record Scope(AccessSection Section, Condition Methods)
    {
        /// <summary>Null outside RequireAll, RequireAny and RequireNone.</summary>
        public Requirement? Group { get; init; }

        /// <summary>True in a section for another module or version.</summary>
        public bool IsSkipped { get; init; }

        /// <summary>For an If or ElseIf: the condition of the Else that may follow.</summary>
        public Condition? NoBranchTaken { get; init; }
    }
}
