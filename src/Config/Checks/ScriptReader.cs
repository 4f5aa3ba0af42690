using System.Collections.Immutable;
using System.Text;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Checks;

/// <summary>Reads the steps of a send-expect check, which use the keywords of HAProxy's <c>tcp-check</c>.</summary>
internal static class ScriptReader
{
    private const string SyntaxMessage =
        "must be one of: send TEXT, send-binary HEX, expect string TEXT, expect binary HEX, expect rstring REGEX";

    public static ImmutableArray<ScriptStep> Read(Section section, bool isRequired)
    {
        var steps = section.GetList("script");
        if (isRequired && steps.IsEmpty)
            section.Reading.Fail($"{section.Path}.script", null, "must have at least one step", section.Source);
        return [.. steps.Select(step => ReadStep(section, step)).OfType<ScriptStep>()];
    }

    private static ScriptStep? ReadStep(Section section, ConfigScalar scalar)
    {
        var step = Parse(scalar.Text);
        if (step is null)
            section.Reading.Fail(scalar, SyntaxMessage);
        return step;
    }

    private static ScriptStep? Parse(string text)
    {
        if (After("send ") is { } sent)
            return new SendStep([.. Encoding.UTF8.GetBytes(sent)]);
        if (After("send-binary ") is { } sentHex)
            return ParseHex(sentHex) is { IsEmpty: false } bytes ? new SendStep(bytes) : null;
        if (After("expect string ") is { } expected)
            return new ExpectStep([.. Encoding.UTF8.GetBytes(expected)], expected);
        if (After("expect binary ") is { } expectedHex)
            return ParseHex(expectedHex) is { IsEmpty: false } bytes ? new ExpectStep(bytes, expectedHex) : null;
        return After("expect rstring ") is { } pattern && CheckPatterns.Parse(pattern) is { } regex ? new ExpectLineStep(regex) : null;

        string? After(string word) =>
            text.StartsWith(word, StringComparison.Ordinal) && text.Length > word.Length ? text[word.Length..] : null;
    }

    private static ImmutableArray<byte> ParseHex(string text)
    {
        try
        {
            return [.. Convert.FromHexString(text.Replace(" ", ""))];
        }
        catch (FormatException)
        {
            return [];
        }
    }
}
