using HaActors.PbmProtocol;

namespace HaActors.Pbm;

/// <summary>
/// Converts the arguments that a user typed to the pairs of switch and value that nodes of every release accept. It supports required
/// arguments by position, <c>--name value</c>, <c>--name=value</c>, and a yes-or-no switch without a value.
/// </summary>
internal static class CommandLine
{
    /// <summary>
    /// True if the arguments are already pairs of switch and value. They can then be sent without first fetching the command's description
    /// from the node.
    /// </summary>
    public static bool AreNameValuePairs(IEnumerable<string> arguments) =>
        arguments.Chunk(2).All(pair => pair is [['-', not '-', ..] name, not ['-', ..]] && !name.Contains('='));

    /// <exception cref="FormatException">
    /// A switch has no value, or there are too many positional arguments. The node reports all other mistakes.
    /// </exception>
    public static List<string> ToNameValuePairs(CommandHelp command, IEnumerable<string> arguments)
    {
        var (rest, pairs, positional) = (new Queue<string>(arguments), new List<string>(), new List<string>());
        var unset = command.Arguments.ToList();
        while (rest.TryDequeue(out var word))
        {
            if (word is not ['-', _, ..])
            {
                positional.Add(word);
                continue;
            }

            var parts = word.Split('=', 2);
            var argument = command.Arguments.FirstOrDefault(known => MatchesSwitch(known, parts[0]));
            // Pass an unknown switch on unchanged. The node rejects it and lists the valid switches.
            if (argument is null)
                return [parts[0], ""];
            unset.Remove(argument);
            pairs.AddRange(argument.Switches[0], parts is [_, var value] ? value : TakeValue(argument, rest));
        }

        var open = GetPositionalArguments(command).Intersect(unset).ToList();
        while (open is [.., { Multiple: true } last] && open.Count < positional.Count)
            open.Add(last);
        if (positional.Count > open.Count)
            throw new FormatException($"Unexpected argument '{positional[open.Count]}'. Put a -switch before it, or see --help.");
        return [.. pairs, .. open.Zip(positional).SelectMany(each => new[] { each.First.Switches[0], each.Second })];
    }

    /// <summary>The arguments that can be given without their switches, in order.</summary>
    public static IEnumerable<ArgumentHelp> GetPositionalArguments(CommandHelp command) =>
        command.Arguments.Where(argument => argument.Mandatory || argument.Positional);

    public static bool MatchesSwitch(ArgumentHelp argument, string word) =>
        word == $"--{argument.Name}" || argument.Switches.Any(known => word == known || word == $"-{known}");

    private static string TakeValue(ArgumentHelp argument, Queue<string> rest)
    {
        // A flag without a value means "yes". A following "true" or "false" is taken as the flag's value, so that the node rejects it,
        // rather than as a positional argument.
        if (argument.Values.Contains("yes") && rest.FirstOrDefault() is not ("yes" or "no" or "true" or "false"))
            return "yes";
        return rest.TryDequeue(out var value) ? value : throw new FormatException($"Switch {argument.Switches[0]} needs a value.");
    }
}
