using System.Collections.Immutable;

namespace HaActors.Import.Haproxy.Syntax;

/// <summary>
/// Parses an HAProxy file into statements. Variables are taken from the importer's environment, as HAProxy takes them from its environment
/// at startup.
/// </summary>
internal static class HaproxyParser
{
    // A line with one of these keywords is kept even if it cannot be parsed, so that the import denies access instead of dropping the
    // restriction.
    private static readonly string[] AccessControlKeywords =
        ["acl", "http-request", "http-response", "tcp-request", "tcp-response", "use_backend", "redirect", "stats", "mode"];

    public static ImmutableArray<Statement> Read(IEnumerable<(string File, string Text)> files, ImportWarnings warnings)
    {
        var statements = ImmutableArray.CreateBuilder<Statement>();
        var variables = new Dictionary<string, string?>();
        var (file, number) = ("", 0);
        var section = "";
        var blocks = new ConditionalBlocks(Value);
        var lines = files.SelectMany(each => each.Text.ReplaceLineEndings("\n").Split('\n').Select((text, i) => (each.File, i + 1, text)));
        foreach (var source in lines)
        {
            (file, number, var line) = source;
            var words = HaproxyTokenizer.Split(line, Value);
            if (words.Comment is { } comment && blocks.IsActive)
                warnings.Comments.Add(file, number, comment);
            else if (words.Words.IsEmpty)
                warnings.Comments.EndParagraph();
            // A word in brackets declares a scope, which has no effect in the main configuration.
            if (words.Words.IsEmpty || words.Words[0].StartsWith('['))
                continue;
            var statement = LegacySyntax.Modernize(new Statement(file, number, words.Words) { Sequence = statements.Count });
            var isDirective = statement.Keyword.StartsWith('.');
            var isKept = AccessControlKeywords.Contains(statement.Keyword) || HaproxySection.StartsSection(statement);
            if (statement.Keyword is ".if" or ".elif")
                ImportFile.CheckDepth(statement.Words.Sum(word => word.Count(c => c is '(' or '!')), statement);
            if (words.HasNoBreakSpace)
                Typography.WarnAboutSpace(statement, warnings);
            if (statement.Keyword is ".if" or ".elif" && blocks.IsAssumed(string.Join(' ', statement.Arguments)))
            {
                warnings.AddNeedsAction(
                    statement, "evaluated for the latest HAProxy with all features, in this environment. Check the result.");
            }

            // HAProxy expands an unset variable to nothing, which could turn a specific address into the wildcard address.
            var error = words.Error ?? DescribeUnset(words.UnsetVariables);
            if (error is not null && blocks.IsActive)
                warnings.AddBlocker(statement, statement.Keyword, isKept || isDirective ? error : $"not imported: {error}");
            if (!words.UnsetVariables.All(PredefinedFormats.IsUnsupported))
                warnings.SetCause(statement, BlockerCause.UnsetVariable);
            else if (words.UnsetVariables.Count > 0)
                warnings.SetCause(statement, BlockerCause.CommonLogFormat);
            if (blocks.TryProcessDirective(statement.Keyword, string.Join(' ', statement.Arguments)) || !blocks.IsActive)
                continue;
            if (error is not null && !isKept)
                continue;
            statements.Add(statement with { HasParseError = error is not null });
            warnings.Comments.AddStatement(statement, HaproxySection.StartsSection(statement));
            section = HaproxySection.StartsSection(statement) ? statement[1].Length > 0 ? statement[1] : statement.Keyword : section;
            switch (statement.Keyword)
            {
                case "setenv":
                case "presetenv" when Value(statement[1]) is null:
                    variables[statement[1]] = statement[2];
                    break;
                case "unsetenv":
                    foreach (var name in statement.Arguments)
                        variables[name] = null;
                    break;
            }
        }

        return statements.ToImmutable();

        string? Value(string name) => name switch
        {
            ".FILE" => file,
            ".LINE" => $"{number}",
            ".SECTION" => section,
            _ when variables.TryGetValue(name, out var value) => value,
            _ => PredefinedFormats.Find(name) ?? Environment.GetEnvironmentVariable(name),
        };
    }

    private static string? DescribeUnset(IReadOnlyCollection<string> variables)
    {
        if (variables.FirstOrDefault(PredefinedFormats.IsUnsupported) is { } format)
            return $"{format} is not supported.";
        return variables.Count == 0
            ? null
            : $"{string.Join(", ", variables.Distinct())} is not set. Run the import with HAProxy's environment.";
    }
}
