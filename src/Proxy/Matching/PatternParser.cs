using System.Collections.Immutable;
using System.Text.RegularExpressions;

namespace HaActors.Proxy.Matching;

internal enum PatternStepKind
{
    /// <summary>Consumes one byte of a set.</summary>
    Consume,

    /// <summary>Continues at two other steps, given as offsets. The first has priority.</summary>
    Fork,

    /// <summary>Records the position as a group boundary.</summary>
    SavePosition,

    /// <summary>Matches only at the start of the text.</summary>
    Begin,

    /// <summary>Matches only at the end of the text.</summary>
    End,

    Match,
}

/// <param name="First">For Fork, an offset from this step. For SavePosition, the capture slot.</param>
/// <param name="Bytes">Indexed by byte value: true if the step accepts it.</param>
internal readonly record struct PatternStep(PatternStepKind Kind, int First = 0, int Second = 0, bool[]? Bytes = null);

/// <summary>
/// Compiles a regular expression into the steps of a <see cref="CapturePattern"/>. Steps use relative offsets, so they can be copied for
/// repetitions.
/// </summary>
internal sealed partial class PatternParser
{
    /// <summary>Nested repetitions grow quickly. No realistic path pattern comes near this limit.</summary>
    private const int MaxSteps = 1000;

    private const int Unbounded = -1;

    private readonly string _pattern;
    private int _at;
    private int _groups;
    private int _alternatives;

    private PatternParser(string pattern) => _pattern = pattern;

    /// <param name="pattern">A pattern that .NET accepts.</param>
    public static (PatternStep[] Steps, int Groups) Parse(string pattern)
    {
        var parser = new PatternParser(pattern);
        var steps = parser.ParseGroup(0);
        return ([.. steps, new PatternStep(PatternStepKind.Match)], parser._groups);
    }

    private ImmutableArray<PatternStep> ParseGroup(int number) =>
        [new(PatternStepKind.SavePosition, 2 * number), .. ParseAlternation(), new(PatternStepKind.SavePosition, (2 * number) + 1)];

    private ImmutableArray<PatternStep> ParseAlternation()
    {
        // Each group and each alternative is one call, so this also limits the recursion.
        if (++_alternatives > MaxSteps / 2)
            throw new NotSupportedException($"the regular expression is too large: it has over {MaxSteps / 2} groups and alternatives");

        ImmutableArray<PatternStep> first = [];
        while (_at < _pattern.Length && _pattern[_at] is not ('|' or ')'))
            first = CheckSize([.. first, .. ParseQuantifier(ParseAtom())]);
        if (!TrySkip("|"))
            return first;
        var other = ParseAlternation();
        return CheckSize([CreateFork(1, first.Length + 2), .. first, CreateJump(other.Length + 1), .. other]);
    }

    private ImmutableArray<PatternStep> ParseAtom()
    {
        if (TrySkip("^"))
            return [new(PatternStepKind.Begin)];
        if (TrySkip("$"))
            return [new(PatternStepKind.End)];
        if (TrySkip("("))
        {
            var inner = TrySkip("?:") ? ParseAlternation() : _pattern[_at] == '?' ? throw UnsupportedSyntax() : ParseGroup(++_groups);
            TrySkip(")");
            return inner;
        }

        var word = SingleByteToken().Match(_pattern, _at);
        if (!word.Success)
            throw UnsupportedSyntax();
        var regex = new Regex($@"\A(?:{word.Value})\z", RegexOptions.CultureInvariant);
        var bytes = Enumerable.Range(0, 256).Select(value => regex.IsMatch($"{(char)value}")).ToArray();
        if (!bytes.Contains(true))
            throw UnsupportedSyntax();
        _at += word.Length;
        return [new(PatternStepKind.Consume, Bytes: bytes)];
    }

    private ImmutableArray<PatternStep> ParseQuantifier(ImmutableArray<PatternStep> one)
    {
        var times = QuantifierToken().Match(_pattern, _at);
        if (!times.Success)
            return one;
        _at += times.Length;
        var isLazy = times.Groups["lazy"].Length > 0;
        var (min, max) = times.Value[0] switch
        {
            '*' => (0, Unbounded),
            '+' => (1, Unbounded),
            '?' => (0, 1),
            _ => (Number("least", 0), Number("most", times.Groups["comma"].Success ? Unbounded : Number("least", 0))),
        };
        ImmutableArray<PatternStep> all = max == Unbounded
            ? [CreateOptionalFork(isLazy, one.Length + 2), .. one, CreateJump(-one.Length - 1)]
            : [];
        for (var i = min; i < max; i++)
            all = CheckSize([CreateOptionalFork(isLazy, one.Length + all.Length + 1), .. one, .. all]);
        for (var i = 0; i < min; i++)
            all = CheckSize([.. one, .. all]);
        return all;

        int Number(string group, int otherwise) => times.Groups[group] is { Success: true } found ? int.Parse(found.Value) : otherwise;
    }

    private static PatternStep CreateFork(int first, int second) => new(PatternStepKind.Fork, first, second);

    private static PatternStep CreateJump(int distance) => CreateFork(distance, distance);

    private static PatternStep CreateOptionalFork(bool isLazy, int skipDistance) =>
        isLazy ? CreateFork(skipDistance, 1) : CreateFork(1, skipDistance);

    private bool TrySkip(string text)
    {
        var isThere = string.CompareOrdinal(_pattern, _at, text, 0, text.Length) == 0;
        _at += isThere ? text.Length : 0;
        return isThere;
    }

    private static ImmutableArray<PatternStep> CheckSize(ImmutableArray<PatternStep> steps) =>
        steps.Length <= MaxSteps ? steps : throw new NotSupportedException("the regular expression is too large when its "
            + "repetitions are expanded");

    private NotSupportedException UnsupportedSyntax() =>
        new($"{_pattern[_at..]}: a regular expression for a path supports only groups, classes, alternatives, repetitions, ^ and $");

    // Matches a class, an escape or a literal character. .NET's engine then determines which bytes it accepts.
    [GeneratedRegex(@"\G(?:\[\^?\]?(?:\\.|[^\]\\])*\]|\\x[0-9A-Fa-f]{2}|\\[^0-9xucpPk]|[^\\()|*+?^$\[])", RegexOptions.Singleline)]
    private static partial Regex SingleByteToken();

    [GeneratedRegex(@"\G(?:[*+?]|\{(?<least>[0-9]{1,4})(?:(?<comma>,)(?<most>[0-9]{1,4})?)?\})(?<lazy>\??)")]
    private static partial Regex QuantifierToken();
}
