namespace HaActors.Import;

/// <summary>
/// Describes, for use in warnings, the typographic characters that appear when a configuration is copied from a web page or a word
/// processor.
/// </summary>
internal static class Typography
{
    public const string QuoteProblem = "the line has typographic quotes (“ ” or ‘ ’). Replace them with straight quotes.";

    public static bool HasCurlyQuotes(string text) => text.AsSpan().IndexOfAny("“”„‘’") >= 0;

    public static bool IsNoBreakSpace(char character) => character is '\u00A0' or '\u2007' or '\u202F';

    public static void WarnAboutSpace(Statement at, ImportWarnings warnings) =>
        warnings.AddNeedsAction(at, "no-break space", "read as an ordinary space. Check that this is the file used in production.");
}
