using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Config.Routing;

namespace HaActors.Host.Revisions;

/// <summary>Finds the lists in valid rules and ACLs whose entries admit clients, as in <c>deny unless { src -f FILE }</c>.</summary>
internal static partial class AdmittingRules
{
    private const string Acls = ".acls.";

    /// <summary>Returns each list with the path of the value that names it.</summary>
    public static IEnumerable<(string Key, string Name, FileKind Kind)> FindLists(IReadOnlyList<WrittenValue> values)
    {
        var uses = ListUses(values);
        var blockLists = FindBlockLists(values, uses);
        return from use in uses
               let mayAdmit = !RequestProperty().IsMatch(use.Test.Words[0]) && !blockLists.Contains(use.Name)
               where use.Admits ?? mayAdmit
               select (use.Test.Key, use.Name, use.Kind);
    }

    /// <summary>Returns the names of the lists whose entries are refused.</summary>
    public static HashSet<string> FindBlockLists(IReadOnlyList<WrittenValue> values) => FindBlockLists(values, ListUses(values));

    private static HashSet<string> FindBlockLists(IReadOnlyList<WrittenValue> values, List<Use> uses) =>
    [
        .. uses.Where(use => use is { Refuses: true, Admits: false }).Select(use => use.Name),
        .. values.Where(value => BlockListKey().IsMatch(value.Path)).Select(value => value.Value),
    ];

    private static List<Use> ListUses(IReadOnlyList<WrittenValue> values)
    {
        var acls = values.Where(value => value.Path.Contains(Acls, StringComparison.Ordinal))
            .ToLookup(value => value.Path.Split(Acls)[^1].Split('[')[0]);
        var tests = (from rule in values
                     where RuleKey().IsMatch(rule.Path)
                     let words = RuleTokenizer.Scan(rule.Value)
                     from test in ListTests(rule.Path, words[RuleTokenizer.FindCondition(words)..], acls)
                     select (Rule: words, Test: test)).ToList();
        return
        [
            .. from each in tests
               from list in ListFiles(each.Test.Words)
               let blocks = SetsBlockingFlag(each.Rule, tests) || SelectsRefusingBackend(each.Rule, values)
               let admits = blocks ? each.Test.IsNegated : Admits(each.Rule, each.Test)
               select new Use(each.Test, list.Name, list.Kind, admits, blocks || IsRefusal(each.Rule)),
        ];
    }

    /// <summary>Whether a rule sets a variable that other rules use only to refuse the clients that have it.</summary>
    private static bool SetsBlockingFlag(Match[] rule, List<(Match[] Rule, Test Test)> tests)
    {
        if (rule is not [{ Value: "set-var" or "set_var" }, var name, ..])
            return false;
        var readers = tests.FindAll(each => each.Test.Words is [var subject, ..] && subject.Contains($"({name.Value})"));
        return readers.Count > 0
            && readers.TrueForAll(each => each.Test.Words is [_] or [_, "-m", "found"] && Admits(each.Rule, each.Test) == false);
    }

    /// <summary>Whether a rule sends its clients to a backend whose first rule refuses every request.</summary>
    private static bool SelectsRefusingBackend(Match[] rule, IReadOnlyList<WrittenValue> values)
    {
        if (rule is not [{ Value: "use-backend" or "use_backend" }, var name, ..])
            return false;
        var key = $"ha.backends.{name.Value}.rules";
        var first = values.Where(value => value.Path.StartsWith(key, StringComparison.Ordinal) && RuleKey().IsMatch(value.Path)).Take(1);
        return first.Select(value => RuleTokenizer.Scan(value.Value))
            .Any(words => RuleTokenizer.FindCondition(words) == words.Length && IsRefusal(words));
    }

    private static bool IsRefusal(Match[] rule) =>
        rule is [{ Value: "deny" or "reject" }, ..] or [{ Value: "return" }, { Value: ['4' or '5', ..] }, ..];

    /// <summary>Null if the action does not show it, as with <c>use-backend</c>.</summary>
    private static bool? Admits(Match[] rule, Test test) => rule[0].Value.Replace('_', '-') switch
    {
        "allow" or "accept" => !test.IsNegated,
        "deny" or "reject" or "basic-auth" or "forward-auth" or "jwt" or "redirect" or "track-src" => test.IsNegated,
        "return" when !rule[1].Value.StartsWith('2') => test.IsNegated,
        _ => null,
    };

    /// <param name="words">The condition, from its <c>if</c> or <c>unless</c>.</param>
    private static List<Test> ListTests(string rule, Match[] words, ILookup<string, WrittenValue> acls)
    {
        List<Test> tests = [];
        var isNegated = words is [{ Value: "unless" }, ..];
        var groups = new Stack<bool>([isNegated]);
        for (var at = 1; at < words.Length; at++)
        {
            foreach (var token in Token().Matches(RuleTokenizer.TextOf(words[at])).Select(token => token.Value))
            {
                if (token == "(")
                    groups.Push(isNegated);
                else if (token == ")" && groups.Count > 1)
                    groups.Pop();
                else if (token == "{")
                    at += AddInline(words[(at + 1)..]);
                else
                    tests.AddRange(acls[token].Where(acl => IsInScope(acl.Path, rule)).Select(ToTest));
                isNegated = token is "!" or "not" ? !isNegated : groups.Peek();
            }
        }

        return tests;

        Test ToTest(WrittenValue acl) => new(acl.Path, [.. RuleTokenizer.Split(acl.Value) ?? []], isNegated);

        int AddInline(Match[] rest)
        {
            string[] inline = [.. rest.TakeWhile(word => !RuleTokenizer.ClosesBrace(word)).Select(RuleTokenizer.TextOf)];
            tests.Add(new Test(rule, inline, isNegated));
            return inline.Length;
        }
    }

    /// <summary>Blocks inherit rules and ACLs from the defaults, and from the site and the paths around them.</summary>
    private static bool IsInScope(string acl, string rule)
    {
        string[] owners = [Owner().Match(acl).Value, Owner().Match(rule).Value];
        return owners[0] == owners[1] || owners.Any(owner => owner.EndsWith("-defaults", StringComparison.Ordinal));
    }

    private static IEnumerable<(string Name, FileKind Kind)> ListFiles(string[] test)
    {
        foreach (var (_, name) in test.Zip(test.Skip(1)).Where(pair => pair.First == "-f"))
        {
            if (test.Contains("-M"))
                yield return (name, FileKind.KeyMap);
            else
                yield return (name, AddressTest().IsMatch(string.Join(' ', test)) ? FileKind.AllowList : FileKind.KeyList);
        }

        // A map in which a rule only looks for a key serves as a list.
        if (test is [_] or [_, "-m", "found"] && MapFile().Match(test[0]) is { Success: true } map)
            yield return (map.Groups[1].Value, FileKind.KeyMap);
    }

    [GeneratedRegex(@"\.(connection-)?rules(\[\d+\])?\z")]
    private static partial Regex RuleKey();

    [GeneratedRegex(@"\.(deny|banned)(\[\d+\])?\z")]
    private static partial Regex BlockListKey();

    [GeneratedRegex(@"^.*?(?=\.(paths\.|(backend\.|frontend\.)?(acls\.|(connection-)?rules\b)))")]
    private static partial Regex Owner();

    [GeneratedRegex(@"[()!]|[^()!\s]+")]
    private static partial Regex Token();

    [GeneratedRegex(
        @"^(first\.)?(host|path|url(?!p|.param)|method|alpn|dst|[\w.-]*sni|[\w.-]*hdr\S*\((host|user-agent|referer)\))",
        RegexOptions.IgnoreCase)]
    private static partial Regex RequestProperty();

    [GeneratedRegex(@"^src |^[\w.]+[-_]ip\b| -m ip ")]
    private static partial Regex AddressTest();

    [GeneratedRegex(@",map[\w-]*\(([^,()]+)")]
    private static partial Regex MapFile();

    /// <param name="Key">The path of the rule or ACL that has the test.</param>
    private sealed record Test(string Key, string[] Words, bool IsNegated);

    /// <param name="Refuses">True if the rule refuses the clients that it matches.</param>
    private sealed record Use(Test Test, string Name, FileKind Kind, bool? Admits, bool Refuses);
}
