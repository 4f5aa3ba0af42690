using System.Text.RegularExpressions;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Proxy.Actions;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Routing;

/// <summary>Parses the conditions that name downloaded lists, and finds those whose match refuses a client.</summary>
internal static partial class DownloadedConditions
{
    // A sample entry for each kind of value: texts and addresses, then numbers and bytes.
    private static readonly string[] Samples = ["0.0.0.0", "200", "00"];

    /// <summary>Notes a use for <see cref="ListDownload.Uses"/>, and returns it.</summary>
    public static ListUse Register(ListUse use) => ListScope.Once(use.File, () => use);

    /// <summary>Notes the use of a map, if it is downloaded.</summary>
    /// <param name="call">The converter, with the comma before it.</param>
    public static void RegisterMap(string source, string call)
    {
        if (ListSource.IsDownload(source))
            Register(new ListUse(source, ListForm.Map) { Words = [call] });
    }

    /// <summary>Returns one part for each downloaded list, and one for all other values. Null if no list is downloaded.</summary>
    /// <exception cref="FormatException">The condition is invalid.</exception>
    public static HttpCondition? TryParse(string[] words, Action<string> onFile)
    {
        if (!Enumerable.Range(0, words.Length).Any(StartsDownload))
            return null;
        var call = new ConditionSyntax(words, _ => []);
        List<HttpCondition> parts = [];
        foreach (var source in call.Files.Where(ListSource.IsDownload).Distinct())
        {
            onFile(source);
            parts.Add(Parse(words, source, call.KeyFiles.Contains(source)));
        }

        if (parts.Count == 0)
            return null;
        if (!call.Values.IsEmpty || !call.Files.TrueForAll(ListSource.IsDownload))
            parts.Insert(0, ConditionTable.Parse([.. words.Where((_, i) => !StartsDownload(i) && !StartsDownload(i - 1))], onFile));
        return parts is [var only] ? only : new HttpCondition.Any([.. parts]);

        bool StartsDownload(int i) => i > 0 && i + 1 < words.Length && words[i] == "-f" && ListSource.IsDownload(words[i + 1]);
    }

    /// <summary>Parses the condition of a use with the entries of a copy.</summary>
    /// <exception cref="FormatException">An entry is invalid.</exception>
    public static HttpCondition Parse(ListUse use, List<FileLine> entries) =>
        ConditionTable.ParseWith([.. use.Words], file => file == use.Source ? entries : []);

    /// <summary>Marks the lists whose entries make a rule refuse a client, or keep it from admitting one.</summary>
    public static IEnumerable<HttpRule> MarkBlockLists(IEnumerable<HttpRule> rules)
    {
        List<VariableMap> variables = [];
        foreach (var rule in rules)
        {
            if (rule.Action is SetVariableAction set)
                variables.AddRange(MapCall().Matches(set.Value).Select(call => new VariableMap(set.Name, call.Groups[1].Value)));
            yield return rule is { When: { } when } && rule.Action.Has(ActionTraits.Blocks | ActionTraits.Exempts)
                ? rule with { When = Mark(when, blocks: rule.Action.Has(ActionTraits.Blocks), variables) }
                : rule;
        }
    }

    private static HttpCondition Mark(HttpCondition condition, bool blocks, List<VariableMap> variables) => condition switch
    {
        HttpCondition.All all => all with { Parts = [.. all.Parts.Select(part => Mark(part, blocks, variables))] },
        HttpCondition.Any { Origin: null } any => any with { Parts = [.. any.Parts.Select(part => Mark(part, blocks, variables))] },
        HttpCondition.Not not => not with { Part = Mark(not.Part, !blocks, variables) },
        HttpCondition.FirstRequest { Test: { } test } first => first with { Test = Mark(test, blocks, variables) },
        HttpCondition.Downloaded list when blocks =>
            GuardMaps(list with { Use = Register(list.Use with { Blocks = true }) }, blocks, variables),
        HttpCondition.Text text when blocks && FindClientMap(text) is { } keys => new HttpCondition.All(
            [new HttpCondition.Downloaded(Register(keys), new HttpCondition.Any([])), GuardMaps(text, blocks, variables)]),
        _ => GuardMaps(condition, blocks, variables),
    };

    /// <summary>A test that needs the client's entry in a downloaded map blocks only its keys, and so can spare what a list does.</summary>
    private static ListUse? FindClientMap(HttpCondition.Text test)
    {
        if (test is not { Subject: HttpSubject.Value, Name: "src", Converters.Length: > 0 })
            return null;
        var calls = TextFormat.SplitAtCommas(test.Converters);
        if (RuleTokenizer.SplitCall(calls[0]) is not ("map_ip" or "map-ip", { } source))
            return null;

        // A default value, or a later converter, can also block the clients without an entry.
        return ListSource.IsDownload(source) && !source.Contains(',') && calls.Skip(1).All(call => call is "lower" or "upper")
            ? new ListUse(source, ListForm.Networks) { ReadsKeys = true, Blocks = true }
            : null;
    }

    /// <summary>A map without a copy yields its default value, which must not admit a client.</summary>
    private static HttpCondition GuardMaps(HttpCondition test, bool blocks, List<VariableMap> variables)
    {
        var texts = test.Leaves.OfType<HttpCondition.Text>().ToList();
        var direct = from text in texts
                     where text.Converters.Length > 0
                     from call in TextFormat.SplitAtCommas(text.Converters).Select(RuleTokenizer.SplitCall)
                     where call.Name.StartsWith("map", StringComparison.Ordinal)
                     select call.Argument?.Split(',')[0] ?? "";
        var indirect = from text in texts
                       where text.Subject == HttpSubject.Variable
                       from variable in variables
                       where variable.Name.Equals(text.Name, StringComparison.OrdinalIgnoreCase)
                       select variable.Source;
        var absent = new HttpCondition.Any(
        [
            .. from source in direct.Concat(indirect)
               where ListSource.IsDownload(source)
               select new HttpCondition.Downloaded(ListUse.AbsenceOf(source), new HttpCondition.Any([])),
        ]);
        if (absent.Parts.IsEmpty)
            return test;
        return blocks ? new HttpCondition.Any([absent, test]) : new HttpCondition.All([new HttpCondition.Not(absent), test]);
    }

    private static HttpCondition.Downloaded Parse(string[] words, string source, bool readsKeys)
    {
        var use = new ListUse(source, ListForm.Values) { Words = [.. words], ReadsKeys = readsKeys };
        var sample = ParseSample(use);
        use = sample switch
        {
            HttpCondition.Source => use with { Form = ListForm.Networks, Words = [] },
            HttpCondition.Text { Match: HttpMatch.Address } => use with { Form = ListForm.AddressValues },
            HttpCondition.Text or HttpCondition.Any or HttpCondition.Port or HttpCondition.Status or HttpCondition.HeaderCount
                or HttpCondition.HeaderNumber or HttpCondition.Number => use,
            _ => throw new FormatException($"{words[0]}: cannot take its values from a downloaded list"),
        };
        return new HttpCondition.Downloaded(Register(use), sample is HttpCondition.Text text ? text with { Values = [] } : sample);
    }

    private static HttpCondition ParseSample(ListUse use)
    {
        FormatException? first = null;
        foreach (var sample in Samples)
        {
            try
            {
                return Parse(use, [new FileLine(sample, Number: 1)]);
            }
            catch (FormatException error)
            {
                first ??= error;
            }
        }

        throw first!;
    }

    [GeneratedRegex(@",map[\w-]*\(([^,)]+)")]
    private static partial Regex MapCall();

    /// <summary>A variable that an earlier rule fills from a map.</summary>
    private sealed record VariableMap(string Name, string Source);
}
