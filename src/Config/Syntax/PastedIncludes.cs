using System.Collections.Immutable;
using HaActors.Net.Files;

namespace HaActors.Config.Syntax;

/// <summary>
/// Joins files whose braces balance only together, such as a header that opens a block and a footer that closes it. HOCON requires each
/// file to be complete, but releases before 0.3 pasted the text of an include.
/// </summary>
internal static class PastedIncludes
{
    /// <summary>Returns the text itself unless it needs pasting. Wildcards are excluded, so that two typos cannot cancel out.</summary>
    public static ConfigText JoinIfNeeded(ConfigText main)
    {
        if (main.Files.Skip(1).All(file => file.Scanned.IsBalanced) || main.IncludePatterns.Any())
            return main;

        List<(string Text, string Source)> lines = [];
        Paste(main, lines);
        ImmutableArray<string> sources = [.. lines.Select(line => line.Source)];
        var joined = new ConfigText(string.Join('\n', lines.Select(line => line.Text)), sources, [])
        {
            FullPath = main.FullPath,
            PastedPaths = [.. main.Paths.Skip(1)],
        };
        return joined.Scanned.IsBalanced ? joined : main;
    }

    private static void Paste(ConfigText file, List<(string Text, string Source)> lines)
    {
        var done = 0;
        foreach (var statement in file.Scanned.Statements.Where(statement => statement.Include is not null))
        {
            Append(statement.Start);
            foreach (var included in file.Includes[statement.Start])
                Paste(included, lines);
            done = file.Text.AsSpan(statement.End).StartsWith(',') ? statement.End + 1 : statement.End;
        }

        Append(file.Text.Length);

        void Append(int end) => lines.AddRange(file.Text[done..end].Split('\n').Zip(file.Lines.Skip(FileText.LineAt(file.Text, done) - 1)));
    }
}
