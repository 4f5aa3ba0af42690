using System.Text.RegularExpressions;

namespace HaActors.Net.Htaccess;

/// <summary>A RewriteRule with its conditions. Only its refusal, or its effect on later rules, is followed. Immutable.</summary>
internal sealed class RewriteRule
{
    private readonly Regex? _pattern;
    private readonly bool _isNegated;
    private readonly string _substitution;
    private readonly RewriteCondition[] _conditions;
    private readonly Condition _scope;

    /// <param name="words">Those after RewriteRule; at least two.</param>
    /// <param name="scope">That of the enclosing sections.</param>
    public RewriteRule(string[] words, RewriteCondition[] conditions, Condition scope)
    {
        var flags = ParseFlags(words);
        _isNegated = words[0].StartsWith('!');
        _pattern = ApacheSyntax.Compile(words[0][(_isNegated ? 1 : 0)..], ignoresCase: Has("nc", "nocase"));
        _substitution = words[1].Split('?')[0];
        _conditions = conditions;
        _scope = scope;
        var redirect = Find("r", "redirect");
        Status = int.TryParse(redirect, out var status) && status >= 400 ? status : 0;
        if (Has("f", "forbidden") || Has("g", "gone"))
            Status = Has("g", "gone") ? 410 : 403;
        IsRedirect = redirect is not null || _substitution.Contains("://", StringComparison.Ordinal);
        IsEnd = Has("end", "end");
        IsLast = IsEnd || Has("l", "last") || Has("pt", "passthrough") || Has("n", "next");
        IsChained = Has("c", "chain");
        SkipsSubrequests = redirect is not null || Has("ns", "nosubreq");
        Skips = ushort.TryParse(Find("s", "skip"), out var count) ? count : 0;

        string? Find(string name, string longName) => flags.GetValueOrDefault(name) ?? flags.GetValueOrDefault(longName);
        bool Has(string name, string longName) => Find(name, longName) is not null;
    }

    /// <summary>Of a refusal; otherwise 0.</summary>
    public int Status { get; }

    public bool IsRedirect { get; }

    public bool IsLast { get; }

    /// <summary>True if the rules are not run again for the file that stands in for the path.</summary>
    public bool IsEnd { get; }

    public bool IsChained { get; }

    public int Skips { get; }

    /// <summary>True if Apache ignores it for a folder's index. That includes the flag R with the status of a refusal.</summary>
    public bool SkipsSubrequests { get; }

    public bool IsKnown => _pattern is not null && _scope.IsKnown && Array.TrueForAll(_conditions, condition => condition.IsKnown);

    /// <summary>True if it can keep a later rule from refusing a file.</summary>
    public bool IsException =>
        Status == 0 && (IsChained || Skips > 0 || (IsLast && !IsRedirect && _substitution is "-" or ['$' or '%', _]));

    /// <summary>Returns the flags of a rule or condition in lower case, with their values.</summary>
    public static Dictionary<string, string> ParseFlags(string[] words)
    {
        Dictionary<string, string> flags = [];
        foreach (var flag in string.Concat(words.Skip(2)).ToLowerInvariant().Trim('[', ']').Split(','))
            flags[flag.Split('=')[0]] = flag.Split('=')[^1];
        return flags;
    }

    /// <param name="path">Below the folder of the rules.</param>
    /// <param name="keepsPath">False if Apache would respond with something else than the target.</param>
    public Truth Match(HtaccessTarget target, string path, out bool keepsPath)
    {
        keepsPath = _substitution == "-" && !IsRedirect;
        var match = _pattern?.Match(path);
        if (match?.Success == _isNegated)
            return Truth.False;
        List<Truth> all = [match is null ? Truth.Unknown : Truth.True, _scope.Evaluate(target)], any = [];
        Match? last = null;
        foreach (var condition in _conditions)
        {
            any.Add(condition.Evaluate(target, match, ref last));
            if (condition.HasAlternative)
                continue;
            all.Add(Truth.Any(any));
            any.Clear();
        }

        if (!keepsPath && !IsRedirect && ServerVariables.AreKnown(_substitution))
        {
            var result = ServerVariables.Expand(_substitution, target, match, last);
            keepsPath = result == path || result == target.Url;
        }

        return Truth.All(all);
    }
}

/// <summary>A RewriteCond. Immutable.</summary>
internal sealed class RewriteCondition
{
    private readonly string _template;
    private readonly bool _isNegated;
    private readonly Regex? _pattern;       // null unless it tests a text that may have references to groups
    private readonly Condition _other = Condition.Always;

    /// <param name="words">Those after RewriteCond; at least two.</param>
    public RewriteCondition(string[] words)
    {
        var flags = RewriteRule.ParseFlags(words);
        var ignoresCase = flags.ContainsKey("nc") || flags.ContainsKey("nocase");
        HasAlternative = flags.ContainsKey("or") || flags.ContainsKey("ornext");
        _template = words[0];
        if (_template.Equals("expr", StringComparison.OrdinalIgnoreCase))
        {
            _other = ApacheExpression.Parse(words[1]);
            return;
        }

        _isNegated = words[1].StartsWith('!');
        var test = words[1][(_isNegated ? 1 : 0)..];
        var pattern = test switch
        {
            ['-', _] or ['<' or '>', _, ..] or ['-', 'e' or 'n' or 'l' or 'g', 'q' or 'e' or 't', ..] => null,
            ['=', _, ..] => ApacheSyntax.CompileLiteral(test == "=\"\"" ? "" : test[1..], ignoresCase),
            _ => ApacheSyntax.Compile(test, ignoresCase),
        };
        if (test is "-f" or "-d")
            _other = ApacheExpression.Parse($"{test} {_template}");
        else if (pattern is not null && ServerVariables.AreKnown(_template))
            _pattern = pattern;
        else
            _other = Condition.Matching(pattern, _template);
    }

    /// <summary>True for the flag OR.</summary>
    public bool HasAlternative { get; }

    public bool IsKnown => _other.IsKnown;

    /// <param name="last">The latest condition that has matched.</param>
    public Truth Evaluate(HtaccessTarget target, Match? rule, ref Match? last)
    {
        var match = _pattern?.Match(ServerVariables.Expand(_template, target, rule, last));
        if (match is { Success: true } && !_isNegated)
            last = match;
        var value = match is null ? _other.Evaluate(target) : Truth.Of(match.Success);
        return _isNegated ? !value : value;
    }
}
