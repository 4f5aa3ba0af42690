using HaActors.PbmProtocol;

namespace HaActors.Pbm;

/// <summary>Tab completion for command lines.</summary>
internal static class Completion
{
    /// <summary>Queries the node for the possible values of an argument, such as VIP names.</summary>
    public delegate Task<IReadOnlyList<string>> NameProvider(string argument);

    /// <param name="builtIns">The client's built-in commands, which do not belong to any of the node's command groups (palettes).</param>
    /// <param name="line">Text up to the cursor.</param>
    /// <returns>The sorted completions for the last word of the line.</returns>
    public static async Task<IReadOnlyList<string>> FindAsync(
        IReadOnlyList<PaletteHelp> palettes, string[] builtIns, string line, NameProvider names)
    {
        var words = Prompt.Split(line).ToList();
        if (line.Length == 0 || char.IsWhiteSpace(line[^1]))
            words.Add("");
        var last = words.Count - 1;
        var help = words.Count > 1 && words[0] == "help";
        if (help)
            (words, last) = (words[1..], last - 1);

        var palette = palettes.FirstOrDefault(candidate => candidate.Name == words[0]);
        var command = words.Count > 1 ? palette?.Commands.FirstOrDefault(candidate => candidate.Name == words[1]) : null;
        var candidates = last switch
        {
            0 => palettes.Select(candidate => candidate.Name).Concat(help ? [] : builtIns),
            1 => palette?.Commands.Select(candidate => candidate.Name) ?? [],
            _ when help || command == null => [],
            _ when command.Arguments.FirstOrDefault(argument => CommandLine.MatchesSwitch(argument, words[last - 1])) is { } argument
                && !words[last].StartsWith('-') => await ListValuesAsync(argument, names).ConfigureAwait(false),
            _ when words[last] is ['-', '-', ..] => command.Arguments.Select(argument => $"--{argument.Name}"),
            _ when words[2..].TrueForAll(word => word is [not '-', ..]) =>
                await ListValuesAsync(CommandLine.GetPositionalArguments(command).ElementAtOrDefault(last - 2), names)
                    .ConfigureAwait(false),
            _ => command.Arguments.Select(argument => argument.Switches[0]),
        };
        return candidates.Where(proposal => proposal.StartsWith(words[last], StringComparison.Ordinal))
            .Order(StringComparer.Ordinal)
            .ToList();
    }

    private static async Task<IReadOnlyList<string>> ListValuesAsync(ArgumentHelp? argument, NameProvider names) =>
        argument is null ? [] : argument.Values.Count > 0 ? argument.Values : await names(argument.Name).ConfigureAwait(false);

    /// <summary>Extends the last word to the common prefix of all completions, and appends a space if there is only one.</summary>
    public static string Apply(string line, IReadOnlyList<string> candidates)
    {
        if (candidates.Count == 0)
            return line;
        var common = candidates[0];
        foreach (var proposal in candidates)
        {
            while (!proposal.StartsWith(common, StringComparison.Ordinal))
                common = common[..^1];
        }
        var start = line.LastIndexOf(' ') + 1;
        return line[..start] + common + (candidates.Count == 1 ? " " : "");
    }
}
