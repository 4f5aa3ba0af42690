using System.Collections.Immutable;
using System.Net;
using System.Numerics;
using HaActors.Config.Values;
using HaActors.Net.Files;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Limits;
using HaActors.Proxy.Matching;
using HaActors.Proxy.Rules;

namespace HaActors.Config.Routing;

/// <summary>The words of one condition: <c>KEYWORD[-MATCH][(ARGUMENT)][,CONVERTER...] [FLAG...] [VALUE...]</c>.</summary>
internal sealed class ConditionSyntax
{
    private static readonly Dictionary<string, HttpMatch> Matches = new()
    {
        ["str"] = HttpMatch.Exact,
        ["beg"] = HttpMatch.Begin,
        ["end"] = HttpMatch.End,
        ["sub"] = HttpMatch.Contains,
        ["dir"] = HttpMatch.Directory,
        ["dom"] = HttpMatch.Domain,
        ["ip"] = HttpMatch.Address,
        ["int"] = HttpMatch.Integer,
        ["reg"] = HttpMatch.Regex,
        ["found"] = HttpMatch.Present,
    };

    private readonly string _converters;

    // The file and line of the first values. The inline values follow them.
    private readonly List<(string File, int Line)> _origins = [];
    private HttpMatch? _match;

    /// <param name="readFile">Returns the entries of a list file.</param>
    public ConditionSyntax(string[] words, Func<string, List<FileLine>> readFile)
    {
        var calls = TextFormat.SplitAtCommas(words[0]);
        (Word, Argument) = RuleTokenizer.SplitCall(calls[0]);
        Keyword = Word.Replace('_', '-');
        if (Keyword.LastIndexOf('-') is > 0 and var dash && Matches.TryGetValue(Keyword[(dash + 1)..], out var match))
            (Keyword, _match) = (Keyword[..dash], match);
        _converters = string.Join(',', calls.Skip(1));
        ReadsMap = calls.Count > 1 && TextFormat.Parse($"%[src,{_converters}]").HasMap;
        Values = [.. ReadValues(new Queue<string>(words.Skip(1)), readFile)];
    }

    /// <summary>The keyword as written.</summary>
    public string Word { get; }

    /// <summary>The keyword with hyphens, and without a suffix such as <c>-beg</c>.</summary>
    public string Keyword { get; }

    public string? Argument { get; }

    public ImmutableArray<string> Values { get; }

    /// <summary>The list files, in order.</summary>
    public List<string> Files { get; } = [];

    /// <summary>The files after <c>-M</c>, of which only the keys count.</summary>
    public List<string> KeyFiles { get; } = [];

    public bool HasFile => Files.Count > 0;

    /// <summary>True if one of the converters is a map.</summary>
    public bool ReadsMap { get; }

    public bool IgnoresCase { get; private set; }

    /// <summary>True if the condition has options that are valid only for text comparisons.</summary>
    public bool HasTextOptions => _match is not null || _converters.Length > 0 || (IgnoresCase && Values.IsEmpty);

    /// <summary>
    /// Parses a condition on a part of the message that needs no name argument, such as the path. Returns null if the syntax does not
    /// match.
    /// </summary>
    public HttpCondition? ParseText(HttpSubject subject, bool ignoreCase = false) =>
        Argument is null ? CreateComparison(subject, _match ?? HttpMatch.Exact, ignoreCase) : null;

    /// <summary>
    /// Parses a condition that compares a named part of the message, such as a header, or tests that it exists. Returns null if the syntax
    /// does not match.
    /// </summary>
    public HttpCondition? ParseNamedText(HttpSubject subject)
    {
        if (Argument is null)
            return null;
        // Allow square brackets in query parameter names, because names such as filter[id] are common.
        var name = subject == HttpSubject.QueryParameter ? Argument.Replace('[', '-').Replace(']', '-') : Argument;
        if (!(subject is HttpSubject.RawCookie or HttpSubject.RawQueryParameter ? IsRawName(name) : HttpNames.IsToken(name)))
            throw new FormatException($"{Argument}: must be a name without spaces or separators");
        return CreateComparison(subject, _match ?? (Values.IsEmpty ? HttpMatch.Present : HttpMatch.Exact), ignoreCase: false);
    }

    /// <summary>Parses a condition on the request value that the keyword names. Returns null if the syntax does not match.</summary>
    public HttpCondition? ParseValue()
    {
        var call = Argument is null ? Keyword : $"{Keyword}({Argument})";
        var kind = RequestValue.Parse(call).Value.Kind;
        if (kind == ValueKind.Number && !HasTextOptions)
            return ParseRanges(0, LeadingNumber.Max, (first, last) => new HttpCondition.Number(call, first, last));
        var usual = kind == ValueKind.Address && _converters.Length == 0 ? HttpMatch.Address : HttpMatch.Exact;
        var match = _match ?? (Values.IsEmpty ? HttpMatch.Present : usual);
        return CreateComparison(HttpSubject.Value, match, ignoreCase: false, call);
    }

    /// <summary>True if <c>query-raw</c> and <c>cookie-raw</c> accept the name.</summary>
    public static bool IsRawName(string name) => name.Length > 0 && !name.AsSpan().ContainsAny(" \t\"'(){},;=?&");

    /// <summary>Reads numbers, ranges or a comparison such as <c>gt 1</c>. Null if there are no values.</summary>
    public HttpCondition? ParseRanges<T>(T min, T max, Func<T, T, HttpCondition> within)
        where T : struct, IBinaryInteger<T>
    {
        return Values switch
        {
            [] => null,
            ["eq", var value] => Range(value),
            ["ge", var value] => within(Number(value), max),
            ["gt", var value] => within(Number(value) + T.One, max),
            ["le", var value] => within(min, Number(value)),
            ["lt", var value] => within(min, Number(value) - T.One),
            [var value] => Range(value),
            _ => new HttpCondition.Any([.. Values.Select(Range)]),
        };

        T Number(string text)
        {
            try
            {
                return RuleTokenizer.ParseNumber(text, min, max);
            }
            catch (FormatException) when (HasFile)
            {
                throw Reject(text, $"must be a number, {min}-{max}");
            }
        }

        HttpCondition Range(string text) => text.Split('-', ':') is { Length: <= 2 } ends
            ? within(Number(ends[0]), Number(ends[^1]))
            : throw new FormatException($"{text}: must be a number or FIRST-LAST");
    }

    /// <summary>Like <see cref="ParseRanges"/>, for a <see cref="LeadingNumber"/>, which may be negative.</summary>
    public HttpCondition? ParseIntegers(Func<long, long, HttpCondition> within) =>
        ParseRanges(0, LeadingNumber.Max, (first, last) => within(Values is ["le" or "lt", _] ? long.MinValue : first, last));

    /// <summary>Reads networks. Host bits are accepted in files, which other programs write, but are a likely typo in a rule.</summary>
    public IEnumerable<IPNetwork> ParseNetworks()
    {
        foreach (var line in Values.Take(_origins.Count))
        {
            if (!NetworkListReader.TryParseLine(line, out var network))
                throw Reject(line, NetworkListReader.LineMessage);
            if (network is not null)
                yield return network.Value;
        }

        foreach (var text in Values.Skip(_origins.Count))
        {
            yield return Networks.Parse(text)
                ?? throw Reject(text, "must be an address, or a network without host bits such as 10.0.0.0/8");
        }
    }

    /// <summary>Creates the error for an invalid value, with its file and line if it comes from a list.</summary>
    public FormatException Reject(string value, string rule) => Values.IndexOf(value) is >= 0 and var index && index < _origins.Count
        ? new FormatException($"{_origins[index].File}:{_origins[index].Line}: {value}: {rule}")
        : new FormatException($"{value}: {rule}");

    /// <param name="name">Replaces the <see cref="Argument"/>.</param>
    private HttpCondition? CreateComparison(HttpSubject subject, HttpMatch match, bool ignoreCase, string? name = null)
    {
        if (Values.IsEmpty != (match == HttpMatch.Present))
            return null;
        var test = new HttpCondition.Text(subject, name ?? Argument ?? "", match, Values, ignoreCase || IgnoresCase)
        {
            Converters = _converters,
        };
        if (match == HttpMatch.Integer)
            return ParseIntegers((first, last) => test with { Values = [FormattableString.Invariant($"{first}"), $"{last}"] });
        if (_match is null && !HasFile && subject != HttpSubject.Method && NumberComparison.IsComparison(Values))
            return test with { Match = HttpMatch.Number };
        foreach (var value in match == HttpMatch.Regex ? Values : [])
        {
            try
            {
                Patterns.Validate(value, IgnoresCase);
            }
            catch (Exception error) when (HasFile && error is ArgumentException or NotSupportedException)
            {
                throw Reject(value, error.Message);
            }
        }

        return match == HttpMatch.Address ? test with { Values = [.. ParseNetworks().Select(network => $"{network}")] } : test;
    }

    private List<string> ReadValues(Queue<string> words, Func<string, List<FileLine>> readFile)
    {
        var values = new List<string>();
        var isMap = false;
        while (words.TryPeek(out var flag) && (flag == "-i" || (flag is "-m" or "-M" or "-f" && words.Count > 1)))
        {
            words.Dequeue();
            IgnoresCase |= flag == "-i";
            isMap |= flag == "-M";
            if (flag == "-m")
            {
                var method = words.Dequeue();
                _match = Matches.TryGetValue(method, out var match) ? match : throw RuleErrors.UnexpectedWord(method, [.. Matches.Keys]);
            }
            else if (flag == "-f")
            {
                var file = words.Dequeue();
                Files.Add(file);
                if (isMap)
                    KeyFiles.Add(file);
                foreach (var line in readFile(file))
                {
                    values.Add(isMap ? line.Text.Split([' ', '\t'], 2)[0] : line.Text);
                    _origins.Add((file, line.Number));
                }
            }
        }

        values.AddRange(words);
        return _match == HttpMatch.Regex ? values.ConvertAll(PosixClasses.Expand) : values;
    }
}
