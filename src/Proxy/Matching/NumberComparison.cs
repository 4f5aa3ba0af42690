using System.Collections.Immutable;
using System.Globalization;
using HaActors.Net.Model;

namespace HaActors.Proxy.Matching;

/// <summary>The values of a condition that compares numbers. Immutable; a comparison allocates nothing.</summary>
public sealed class NumberComparison
{
    private const NumberStyles OperandStyle = NumberStyles.AllowLeadingSign | NumberStyles.AllowDecimalPoint;

    private readonly (string Operator, decimal Operand)[] _tests = [];
    private readonly (long First, long Last)? _integers;

    /// <param name="test">Has <see cref="HttpMatch.Number"/> or <see cref="HttpMatch.Integer"/>.</param>
    internal NumberComparison(HttpCondition.Text test)
    {
        if (test.Match == HttpMatch.Integer)
            _integers = (Bound(0), Bound(1));
        else
            _tests = TryParse(test.Values)!;

        long Bound(int index) => long.Parse(test.Values[index], CultureInfo.InvariantCulture);
    }

    /// <summary>True if the values begin with an operator, and only numbers follow each operator.</summary>
    public static bool IsComparison(ImmutableArray<string> values) => TryParse(values) is not null;

    /// <summary>True if one of the comparisons holds.</summary>
    internal bool Matches(ReadOnlySpan<byte> text)
    {
        if (_integers is var (first, last))
            return !text.IsEmpty && ReadInteger(text) is var integer && integer >= first && integer <= last;
        if (!TryReadStart(text.TrimStart(" \t\r\n\v\f"u8), out var number))
            return false;
        foreach (var (name, operand) in _tests)
        {
            var holds = name switch
            {
                "gt" => number > operand,
                "ge" => number >= operand,
                "lt" => number < operand,
                "le" => number <= operand,
                _ => number == operand,
            };
            if (holds)
                return true;
        }

        return false;
    }

    private static bool IsOperator(string word) => word is "eq" or "ge" or "gt" or "le" or "lt";

    private static (string, decimal)[]? TryParse(ImmutableArray<string> values)
    {
        if (values is not [var current, .., var last] || !IsOperator(current) || IsOperator(last))
            return null;
        List<(string, decimal)> tests = [];
        foreach (var word in values)
        {
            if (IsOperator(word))
                current = word;
            else if (decimal.TryParse(word, OperandStyle, CultureInfo.InvariantCulture, out var operand))
                tests.Add((current, operand));
            else
                return null;
        }

        return [.. tests];
    }

    private static long ReadInteger(ReadOnlySpan<byte> text) =>
        LeadingNumber.Read(text is [(byte)'+', not (byte)'-', ..] ? text[1..] : text);

    // Servers accept signs, fractions, exponents and trailing text, so none of those may get a large number past a guard.
    private static bool TryReadStart(ReadOnlySpan<byte> text, out decimal number)
    {
        var end = SkipSignedDigits(text, 0);
        if (text[end..] is [(byte)'.', ..])
            end = SkipDigits(text, end + 1);
        number = 0;
        if (!text[..end].ContainsAnyInRange((byte)'0', (byte)'9'))
            return false;
        var afterExponent = text[end..] is [(byte)'e' or (byte)'E', ..] ? SkipSignedDigits(text, end + 1) : end;
        if (char.IsAsciiDigit((char)text[afterExponent - 1]))
            end = afterExponent;
        if (!decimal.TryParse(text[..end], NumberStyles.Float, CultureInfo.InvariantCulture, out number))
            number = text[0] == '-' ? decimal.MinValue : decimal.MaxValue;
        return true;
    }

    private static int SkipSignedDigits(ReadOnlySpan<byte> text, int at) =>
        SkipDigits(text, text[at..] is [(byte)'+' or (byte)'-', ..] ? at + 1 : at);

    private static int SkipDigits(ReadOnlySpan<byte> text, int at) =>
        text[at..].IndexOfAnyExceptInRange((byte)'0', (byte)'9') is >= 0 and var count ? at + count : text.Length;
}
