namespace HaActors.Import;

internal enum WarningGrade
{
    /// <summary>Only logs, statistics, performance or the form of equivalent messages differ.</summary>
    Cosmetic,

    /// <summary>The operator has to complete or confirm something.</summary>
    NeedsAction,

    /// <summary>Clients, servers or other routers can see a difference.</summary>
    ChangesBehaviour,
}

/// <summary>
/// Collects the warnings of an import. A warning without a subject quotes its whole input line and marks the line as handled. A warning
/// with a subject (the words that it is about) concerns only a part of the line and marks nothing as handled.
/// </summary>
internal sealed class ImportWarnings
{
    public const string BuiltInSubject = "built-in difference";

    private readonly HashSet<(string File, int Line, WarningGrade Grade, string Text)> _all = [];
    private readonly HashSet<string> _builtIn = [];

    public string Summary =>
        $"Summary: changes behaviour {Count(WarningGrade.ChangesBehaviour)}, needs action {Count(WarningGrade.NeedsAction)}, "
        + $"cosmetic {Count(WarningGrade.Cosmetic)}.";

    public int Count(WarningGrade grade) => _all.Count(warning => warning.Grade == grade);

    public void AddChanged(Statement line, string text) => AddChanged(line.Consume(), $"{line}", text);

    public void AddChanged(Statement at, string subject, string text) => Add(WarningGrade.ChangesBehaviour, at, subject, text);

    public void AddNeedsAction(Statement line, string text) => AddNeedsAction(line.Consume(), $"{line}", text);

    public void AddNeedsAction(Statement at, string subject, string text) => Add(WarningGrade.NeedsAction, at, subject, text);

    public void AddCosmetic(Statement line, string text) => AddCosmetic(line.Consume(), $"{line}", text);

    public void AddCosmetic(Statement at, string subject, string text) => Add(WarningGrade.Cosmetic, at, subject, text);

    /// <summary>
    /// Reports a built-in difference between HaActors and the original program, which no particular setting in the input causes. Each
    /// difference is reported once, at the first line that it affects. The operator can only acknowledge it, so it does not fail a strict
    /// import.
    /// </summary>
    public void AddDifference(Statement at, string text, WarningGrade grade = WarningGrade.NeedsAction)
    {
        if (_builtIn.Add(text))
            Add(grade, at, BuiltInSubject, text);
    }

    public void Add(WarningGrade grade, Statement at, string subject, string text) =>
        _all.Add((at.File, at.Line, grade, $"{subject}: {text}".ReplaceLineEndings(@"\n")));

    /// <summary>
    /// Writes the warnings as <c>FILE:LINE: [GRADE] SUBJECT: TEXT</c>. The most serious come last, where they stay visible in a terminal.
    /// </summary>
    public void Write(TextWriter errors)
    {
        var sorted = _all.OrderBy(w => w.Grade).ThenByDescending(w => w.Text.StartsWith(BuiltInSubject, StringComparison.Ordinal))
            .ThenBy(w => w.File, StringComparer.Ordinal).ThenBy(w => w.Line).ThenBy(w => w.Text, StringComparer.Ordinal);
        foreach (var (file, line, grade, text) in sorted)
            errors.WriteLine($"{file}:{line}: [{LabelOf(grade)}] {text}");
    }

    private static string LabelOf(WarningGrade grade) => grade switch
    {
        WarningGrade.Cosmetic => "cosmetic",
        WarningGrade.NeedsAction => "needs action",
        _ => "changes behaviour",
    };
}
