namespace HaActors.Net.Htaccess;

/// <summary>A Require line, or a group of them (mod_authz_core). Complete before its first evaluation.</summary>
/// <param name="needsAll">True for RequireAll.</param>
/// <param name="isNegated">True for Require not and RequireNone, which can only refuse.</param>
internal sealed class Requirement(bool needsAll = false, bool isNegated = false)
{
    private readonly List<Requirement> _parts = [];
    private NetworkList? _networks;

    /// <summary>True if it or one of its parts is a login, which no client passes.</summary>
    public bool HasLogin => IsLogin || _parts.Exists(part => part.HasLogin);

    /// <summary>Null for a group.</summary>
    private Condition? Test { get; init; }

    /// <summary>The methods of an enclosing Limit.</summary>
    private Condition Methods { get; init; } = Condition.Always;

    private bool IsLogin { get; init; }

    public Requirement AddGroup(bool needsAll, bool isNegated)
    {
        _parts.Add(new Requirement(needsAll, isNegated));
        return _parts[^1];
    }

    /// <summary>Adds a line. Returns its test; <see cref="Condition.Never"/> for a login.</summary>
    /// <param name="words">Those after Require.</param>
    /// <param name="line">The whole line, in which an expression still has its quotes.</param>
    public Condition AddLine(string[] words, string line, Condition methods)
    {
        var hasNot = words[0].Equals("not", StringComparison.OrdinalIgnoreCase) && words.Length > 1;
        var provider = words[hasNot ? 1 : 0].ToLowerInvariant();
        var values = words[(hasNot ? 2 : 1)..];
        if (provider == "ip" && hasNot == needsAll && methods == Condition.Always)
            return AddNetworks(values);
        var isLogin = NamesLogin(provider);
        var test = isLogin ? Condition.Never : ParseTest(provider, values, line);
        _parts.Add(new Requirement(isNegated: hasNot && !isLogin) { Test = test, Methods = methods, IsLogin = isLogin });
        return test;
    }

    /// <summary>Evaluates the group of all lines of a section. It admits the methods that none of them applies to.</summary>
    public Truth Admits(HtaccessTarget target) => !Evaluate(target).Denies;

    private static bool NamesLogin(string provider) =>
        provider is "valid-user" or "user" or "group" or "file-owner" or "claim" or "shibboleth" or "cas-attribute"
        || provider.EndsWith("-group", StringComparison.Ordinal) || provider.Split('-')[0] is "ldap" or "dbd" or "shib" or "pam";

    private static Condition ParseTest(string provider, string[] values, string line) => (provider, values) switch
    {
        ("all", [var choice, ..]) when choice.Equals("granted", StringComparison.OrdinalIgnoreCase) => Condition.Always,
        ("all", [var choice, ..]) when choice.Equals("denied", StringComparison.OrdinalIgnoreCase) => Condition.Never,
        ("ip", _) => NetworkList.ToCondition(values),
        ("local", _) or ("host", ["localhost"]) => NetworkList.ToCondition(NetworkList.Loopback),
        ("env", _) => values.Aggregate(Condition.Never, (any, name) => any | Condition.ForVariable(name)),
        ("expr", [var quoted]) => ApacheExpression.Parse(quoted),
        ("expr", _) => ApacheExpression.Parse(line[(line.IndexOf(provider, StringComparison.OrdinalIgnoreCase) + provider.Length)..]),
        _ => Condition.Unknown,
    };

    // A plugin's list of banned addresses has thousands of lines.
    private Condition AddNetworks(string[] words)
    {
        if (_networks is null)
        {
            var networks = _networks = new NetworkList();
            _parts.Add(new Requirement(isNegated: needsAll) { Test = new Condition(_ => networks.Value) });
        }

        _networks.Add(words);
        return new Condition(_ => _networks.Value);
    }

    private Truth Applies(HtaccessTarget target) =>
        Test is null ? Truth.Any(_parts.ConvertAll(part => part.Applies(target))) : Methods.Evaluate(target);

    /// <summary>A result that neither grants nor denies is neutral.</summary>
    private (Truth Grants, Truth Denies) Evaluate(HtaccessTarget target)
    {
        var matches = Test?.Evaluate(target);
        var (grants, denies) = matches is null ? EvaluateParts(target) : (matches, !matches);
        return isNegated ? (Truth.False, grants) : (grants, denies);
    }

    private (Truth Grants, Truth Denies) EvaluateParts(HtaccessTarget target)
    {
        List<Truth> grants = [], denials = [];
        foreach (var part in _parts)
        {
            var applies = part.Applies(target);
            var (granted, denied) = part.Evaluate(target);
            grants.Add(needsAll ? !applies | granted : applies & granted);
            denials.Add(applies & denied);
        }

        var (anyGrants, anyDenies) = (Truth.Any(grants), Truth.Any(denials));
        if (needsAll)
            return (anyGrants & !anyDenies, anyDenies);
        // An unknown exception does not open a login.
        if (HasLogin && Applies(target) == Truth.True)
            anyGrants = anyGrants.IfCertain;
        return (anyGrants, anyDenies & !anyGrants);
    }
}
