using System.Buffers;
using System.Collections.Immutable;
using System.Text;
using System.Text.Unicode;

namespace HaActors.Proxy.Matching;

/// <summary>
/// The regular expressions of a condition. One search for their <see cref="RequiredLiterals"/> selects those that can match a text, and
/// each of them is tested at most once. Immutable, so all loops share it.
/// </summary>
internal sealed class PatternList
{
    // Testing fewer expressions costs about as much as the search.
    public const int MinIndexed = 10;

    private readonly PatternOptions _options;
    private readonly SharedPattern[] _patterns;
    private readonly SharedPattern[] _alwaysTested;
    private readonly SubstringTable? _literals;
    private readonly int[][] _patternsByLiteral = [];

    public PatternList(ImmutableArray<string> patterns, bool ignoreCase)
    {
        _options = ignoreCase ? PatternOptions.IgnoreCase : PatternOptions.None;
        if (!patterns.All(pattern => Ascii.IsValid(pattern)))
            _options |= PatternOptions.Unicode;
        _patterns = _alwaysTested = [.. patterns.Select(pattern => SharedPattern.Get(pattern, _options))];
        if (patterns.Length < MinIndexed)
            return;

        var required = patterns.Select(FindLiterals).ToArray();
        var users = required.SelectMany(each => each?.Candidates ?? []).CountBy(literal => literal).ToDictionary();
        var chosen = Array.ConvertAll(required, each => each?.Choose(users));
        var groups = Enumerable.Range(0, chosen.Length)
            .SelectMany(number => chosen[number] ?? [], (number, literal) => (Number: number, Literal: literal))
            .ToLookup(each => each.Literal, each => each.Number);
        _alwaysTested = [.. _patterns.Where((_, number) => chosen[number] is null)];
        _patternsByLiteral = [.. groups.Select(group => group.ToArray())];
        if (groups.Count > 0)
            _literals = new SubstringTable([.. groups.Select(group => Encoding.Latin1.GetBytes(group.Key))], ignoreCase: true);
    }

    /// <summary>The number of expressions that every text is tested against.</summary>
    public int AlwaysTested => _alwaysTested.Length;

    /// <summary>Reads the text as Latin-1, and also as UTF-8 if an expression has a character outside ASCII.</summary>
    public bool Matches(ReadOnlySpan<byte> text) => Matches(text, decoded: default)
        || ((_options & PatternOptions.Unicode) != 0 && !Ascii.IsValid(text) && Utf8.IsValid(text) && MatchesAsUtf8(text));

    private static bool Test(SharedPattern pattern, ReadOnlySpan<byte> text, ReadOnlySpan<char> decoded) =>
        decoded.IsEmpty ? pattern.IsMatch(text) : pattern.IsMatch(decoded);

    private static bool TryMark(ulong[] marks, int index)
    {
        var isNew = (marks[index >> 6] & (1UL << index)) == 0;
        marks[index >> 6] |= 1UL << index;
        return isNew;
    }

    private RequiredLiterals? FindLiterals(string pattern) =>
        PatternParser.TryParseTest(pattern, _options) is { } steps ? new RequiredLiterals(steps) : null;

    private bool MatchesAsUtf8(ReadOnlySpan<byte> text)
    {
        var decoded = ArrayPool<char>.Shared.Rent(text.Length);
        var folded = ArrayPool<byte>.Shared.Rent(text.Length);
        var length = Encoding.UTF8.GetChars(text, decoded);
        for (var i = 0; i < length; i++)
            folded[i] = CharacterSet.Fold(decoded[i]);
        var isMatch = Matches(folded.AsSpan(0, length), decoded.AsSpan(0, length));
        ArrayPool<char>.Shared.Return(decoded);
        ArrayPool<byte>.Shared.Return(folded);
        return isMatch;
    }

    /// <param name="decoded">If it is not empty, the expressions read this, and the bytes only serve the search for literals.</param>
    private bool Matches(ReadOnlySpan<byte> text, ReadOnlySpan<char> decoded)
    {
        if (_literals is not null && _literals.OccursIn(text))
        {
            var words = ((_patterns.Length + _patternsByLiteral.Length) >> 6) + 1;
            var marks = ArrayPool<ulong>.Shared.Rent(words);
            marks.AsSpan(0, words).Clear();
            var isMatch = MatchesByLiteral(text, decoded, marks);
            ArrayPool<ulong>.Shared.Return(marks);
            if (isMatch)
                return true;
        }

        foreach (var pattern in _alwaysTested)
        {
            if (Test(pattern, text, decoded))
                return true;
        }

        return false;
    }

    /// <param name="marks">One bit for each expression that was tested, and then one for each literal that was found.</param>
    private bool MatchesByLiteral(ReadOnlySpan<byte> text, ReadOnlySpan<char> decoded, ulong[] marks)
    {
        for (var position = 0; _literals!.FindNext(text, ref position) is not AffixTable.None and var literal;)
        {
            for (; literal != AffixTable.None && TryMark(marks, _patterns.Length + literal); literal = _literals.Keys.FindShorter(literal))
            {
                foreach (var number in _patternsByLiteral[literal])
                {
                    if (TryMark(marks, number) && Test(_patterns[number], text, decoded))
                        return true;
                }
            }
        }

        return false;
    }
}
