using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Syntax;

namespace HaActors.Config.Routing;

/// <summary>Builds the error messages for rules, conditions and log formats.</summary>
internal static class RuleErrors
{
    /// <summary>Runs a parser and reports its error against a value.</summary>
    /// <returns>Null after an error.</returns>
    public static T? ParseOrReport<T>(ConfigReadContext reading, ConfigScalar value, Func<T?> parse)
        where T : class
    {
        try
        {
            return parse();
        }
        catch (Exception error) when (error is FormatException or ArgumentException or NotSupportedException)
        {
            reading.Fail(value, error is KeywordException keyword ? Describe(keyword) : error.Message.ReplaceLineEndings(" "));
            return null;
        }
    }

    public static string FormatUsage(string word, SyntaxEntry entry) => $"{word}: expected {entry.Syntax}, for example: {entry.Example}";

    /// <summary>Returns "; did you mean NAME?", or null if no name is similar.</summary>
    public static string? SuggestKeyword(string word, IEnumerable<string> names) =>
        Spelling.Correct(word, names) is { } nearest ? $"; did you mean {nearest}?" : null;

    /// <summary>The error for a word that is not one of a few choices.</summary>
    public static FormatException UnexpectedWord(string word, params string[] choices) =>
        new($"{word}: unexpected word{SuggestKeyword(word, choices) ?? $"; expected {string.Join(" or ", choices)}"}");

    private static string Describe(KeywordException error)
    {
        if (error.Known.FirstOrDefault(entry => entry.Name == error.Word) is { } misused)
            return FormatUsage(error.Word, misused);
        var names = error.Known.Select(entry => entry.Name).Distinct().ToArray();
        return error.Message + (SuggestKeyword(error.Word, names) ?? $"; expected one of {string.Join(", ", names)}");
    }
}
