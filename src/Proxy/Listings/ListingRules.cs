using System.Collections.Immutable;
using System.Text;
using HaActors.Net.Model;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Listings;

/// <summary>
/// Finds the entries that written rules refuse to an unknown client: one in no listed network and within all rates, which sends a GET
/// with only Host and User-Agent. A refusal that applies to the folder too does not count, because the page's visitors have passed it.
/// Used by one disk thread.
/// </summary>
/// <param name="maxLength">Of a path.</param>
internal sealed class ListingRules(string host, int maxLength)
{
    // Every ordinary client sends one. This one is on no list of bots or browsers.
    private const string UserAgent = "unlisted/1.0";

    private readonly Dictionary<HttpCondition, TextCondition> _tests = new(ReferenceEqualityComparer.Instance);
    private readonly HashSet<string> _passed = [];
    private readonly byte[] _buffer = new byte[maxLength + host.Length];

    /// <summary>Where a condition has the wanted value.</summary>
    private enum Scope
    {
        NotForEntry,
        AlsoForFolder,
        OnlyForEntry,
    }

    /// <summary>Notes rules that the request for the folder has passed.</summary>
    public void Pass(ImmutableArray<HttpRule> rules) => _passed.UnionWith(rules.Select(rule => rule.Description));

    /// <param name="folder">A normalized path, like the entry's.</param>
    public bool Refuses(ImmutableArray<HttpRule> rules, string folder, string entry)
    {
        var reached = Scope.AlsoForFolder;
        foreach (var rule in rules.Where(rule => rule.Action.Has(ActionTraits.Exempts) || rule.Action.Refuses))
        {
            var isAllow = rule.Action.Has(ActionTraits.Exempts);
            var scope = Both(reached, FindScope(rule.When, wanted: !isAllow, folder, entry));
            if (isAllow)
                reached = scope;
            else if (scope == Scope.OnlyForEntry || (scope == Scope.AlsoForFolder && !_passed.Contains(rule.Description)))
                return true;
        }

        return false;
    }

    private static Scope Either(Scope first, Scope second) => first > second ? first : second;

    private static Scope Both(Scope first, Scope second) =>
        first == Scope.NotForEntry || second == Scope.NotForEntry ? Scope.NotForEntry : Either(first, second);

    private Scope FindScope(HttpCondition? condition, bool wanted, string folder, string entry)
    {
        return condition switch
        {
            HttpCondition.Not not => FindScope(not.Part, !wanted, folder, entry),
            HttpCondition.All all => Combine(all.Parts, needsAll: wanted),
            HttpCondition.Any any => Combine(any.Parts, needsAll: !wanted),
            _ when IsTrue(condition, entry, wanted) != wanted => Scope.NotForEntry,
            _ => IsTrue(condition, folder, wanted) == wanted ? Scope.AlsoForFolder : Scope.OnlyForEntry,
        };

        Scope Combine(ImmutableArray<HttpCondition> parts, bool needsAll)
        {
            var scopes = parts.Select(part => FindScope(part, wanted, folder, entry));
            return needsAll ? scopes.Aggregate(Scope.AlsoForFolder, Both) : scopes.Aggregate(Scope.NotForEntry, Either);
        }
    }

    /// <param name="isGuard">False for an exception, which does not cover the other spellings of its path.</param>
    private bool IsTrue(HttpCondition? leaf, string path, bool isGuard) => leaf switch
    {
        // A map can be loaded only with the configuration.
        HttpCondition.Text text when !text.Converters.Contains("map") => text.Subject switch
        {
            HttpSubject.Path or HttpSubject.Url => Matches(text, path) || (isGuard && Matches(text, path.ToLowerInvariant())),
            HttpSubject.Method => Matches(text, "GET"),
            HttpSubject.Host or HttpSubject.TerminatedServerName => Matches(text, host),
            HttpSubject.Header or HttpSubject.FullHeader => FindHeader(text.Name) is { } value && Matches(text, value),
            _ => false,
        },
        _ => leaf is null or HttpCondition.Tls,
    };

    private string? FindHeader(string name) => name.ToLowerInvariant() switch
    {
        "host" => host,
        "user-agent" => UserAgent,
        _ => null,
    };

    private bool Matches(HttpCondition.Text test, string text)
    {
        if (!_tests.TryGetValue(test, out var compiled))
            _tests[test] = compiled = new TextCondition(test, _buffer);
        return compiled.Matches(Encoding.Latin1.GetBytes(text));
    }
}
