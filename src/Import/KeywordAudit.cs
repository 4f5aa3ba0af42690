using System.Collections.Immutable;
using System.IO.Enumeration;

namespace HaActors.Import;

/// <summary>The explanation for configuration keywords that the import cannot translate.</summary>
/// <param name="Grade">Null if the words have no effect and need no warning.</param>
/// <param name="Scope">
/// A pattern that limits where the note applies. For a line's keyword it matches the enclosing section; for an option it matches the
/// keyword of the line.
/// </param>
/// <param name="Phrases">
/// Phrases, separated by commas. In a word, <c>*</c> matches any text and <c>|</c> separates alternatives. A final <c>...</c> matches the
/// rest of the line.
/// </param>
/// <param name="Reason">Why the words have no effect, or what differs and what to do.</param>
internal sealed record KeywordNote(WarningGrade? Grade, string Scope, string Phrases, string Reason)
{
    private readonly string[] _scopes = Scope.Split('|');
    private readonly string[][][] _phrases =
        [.. Phrases.Split(',', StringSplitOptions.TrimEntries).Select(phrase => phrase.Split(' ').Select(w => w.Split('|')).ToArray())];

    /// <summary>True if clients or servers depend on the words.</summary>
    public bool IsLoss { get; private init; }

    public static KeywordNote Lost(string scope, string phrases, string reason) => Changed(scope, phrases, reason) with { IsLoss = true };

    public static KeywordNote NoEffect(string scope, string phrases, string reason) => new(null, scope, phrases, reason);

    public static KeywordNote Cosmetic(string scope, string phrases, string reason) => new(WarningGrade.Cosmetic, scope, phrases, reason);

    public static KeywordNote NeedsAction(string scope, string phrases, string reason) =>
        new(WarningGrade.NeedsAction, scope, phrases, reason);

    public static KeywordNote Changed(string scope, string phrases, string reason) =>
        new(WarningGrade.ChangesBehaviour, scope, phrases, reason);

    /// <summary>Returns how many words at the start of <c>words</c> this note matches; 0 if it does not apply.</summary>
    public int Match(string scope, ReadOnlySpan<string> words)
    {
        foreach (var phrase in Matches(_scopes, scope) ? _phrases : [])
        {
            var length = 0;
            while (length < phrase.Length && length < words.Length && Matches(phrase[length], words[length]))
                length++;
            if (length == phrase.Length)
                return length;
            if (phrase[length] is ["..."])
                return words.Length;
        }

        return 0;
    }

    private static bool Matches(string[] patterns, string word)
    {
        foreach (var pattern in patterns)
        {
            if (pattern == "*" || FileSystemName.MatchesSimpleExpression(pattern, word, ignoreCase: false))
                return true;
        }

        return false;
    }
}

/// <summary>
/// Reports the words of the input that were not translated. If no <c>KeywordNote</c> explains a word, dropping it is assumed to change
/// behaviour.
/// </summary>
/// <param name="notes">The first matching note applies.</param>
internal sealed class KeywordAudit(ImmutableArray<KeywordNote> notes, ImportWarnings warnings)
{
    private const string Unsupported = "not imported: unknown or unsupported here.";

    /// <summary>Decides which dropped words of a line block the switch. By default, all do that no note calls harmless.</summary>
    public Func<Statement, Range, bool>? Blocks { get; init; }

    /// <param name="section">The <c>KeywordNote</c> scope in which to look up the line's first word.</param>
    /// <param name="options">The scope in which to look up the line's other words.</param>
    public void ReportUnconsumed(Statement line, string section, string options)
    {
        for (int start = 0, end; start < line.Words.Length; start = end)
        {
            end = start + 1;
            if (line.IsConsumed(start))
                continue;
            while (end < line.Words.Length && !line.IsConsumed(end))
                end++;
            var (note, length) = Find(start == 0 ? section : options, line.Words.AsSpan()[start..end]);
            end = start + length;
            if (note is { Grade: null })
                continue;
            var subject = start == 0 ? $"{line}" : $"{line.Keyword} … {ImportSecrets.Hide(line.Words, start..end)}";
            var text = note is null ? Unsupported : $"not imported: {note.Reason}";
            if (Blocks?.Invoke(line, start..end) ?? note is null or { IsLoss: true })
                warnings.AddLoss(line, subject, text);
            else
                warnings.Add(note?.Grade ?? WarningGrade.ChangesBehaviour, line, subject, text);
        }
    }

    private (KeywordNote? Note, int Length) Find(string scope, ReadOnlySpan<string> words)
    {
        foreach (var note in notes)
        {
            if (note.Match(scope, words) is > 0 and var length)
                return (note, length);
        }

        return (null, words.Length);
    }
}
