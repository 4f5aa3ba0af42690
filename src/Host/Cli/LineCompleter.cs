using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Parsing;
using HaActors.Host.Cli.Syntax;

namespace HaActors.Host.Cli;

/// <summary>Finds the completions for the last word of a command line.</summary>
internal static class LineCompleter
{
    /// <param name="line">The text before the cursor, including the program's name.</param>
    /// <returns>Whole words, or only <see cref="ShellScripts.Files"/>.</returns>
    public static IEnumerable<string> Complete(string line)
    {
        string[] words = [.. CommandLineParser.SplitCommandLine(line.Replace('\'', '"')).Skip(1)];
        if (words is [] || line.EndsWith(' '))
            words = [.. words, ""];
        var (before, last, prefix) = (words[..^1], words[^1], "");
        if (last.Split('=', 2) is [['-', ..] option, var value])
            (before, last, prefix) = ([.. before, option], value, $"{option}=");
        if (before is ["help", ..] && !last.StartsWith('-'))
            before = before[1..];

        var found = ListCandidates(before, last).ToList();
        if (found is [ShellScripts.Files])
            return found;
        return found.Where(word => word.StartsWith(last, StringComparison.Ordinal) && !word.Any(char.IsControl))
            .Distinct()
            .Order(StringComparer.Ordinal)
            .Select(word => prefix + word);
    }

    private static IEnumerable<string> ListCandidates(string[] before, string last)
    {
        var hasOption = before.Append(last).Any(word => word.StartsWith('-'));
        var line = ParsedLine.Parse(before, TextWriter.Null, TextWriter.Null, addsDefaults: hasOption);
        var command = line.Command;
        if (line.Result.UnmatchedTokens.Count > 0)
            return [];
        if (line.Words is [.., var previous] && command.FindOption(previous) is { Arity.MinimumNumberOfValues: > 0 } option)
            return ListValues(option, option.HelpName);

        var options = command.Options.Where(each => !each.Hidden).Select(each => each.Name).Append("--help");
        if (last.StartsWith('-'))
            return options;
        if (command.Subcommands.Count > 0)
            return command.Subcommands.Where(each => !each.Hidden).Select(each => each.Name);
        var next = command.Arguments.FirstOrDefault(each => line.Result.GetResult(each) is not { Tokens.Count: > 0 });
        return next is null ? options : ListValues(next, next.Name);
    }

    private static IEnumerable<string> ListValues(Symbol symbol, string? placeholder) => placeholder switch
    {
        "FILE" or "FOLDER" or "PATH" => [ShellScripts.Files],
        not null when placeholder.Contains('|') => placeholder.Split('|'),
        _ => symbol.GetCompletions(CompletionContext.Empty).Select(item => item.Label),
    };
}
