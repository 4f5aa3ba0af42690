using System.CommandLine;
using System.Text.RegularExpressions;
using HaActors.Config.Reference;

namespace HaActors.Host.Cli.Syntax;

/// <summary>Searches the names and descriptions of all commands and their options for the words of an unknown command.</summary>
internal static partial class CommandSearch
{
    private const int MaxMatches = 3;
    private const int MaxWords = 8;

    private const double NameWeight = 4, DescriptionWeight = 3, GroupWeight = 3, OptionWeight = 1.5;
    private const double SideFactor = 0.6, PositionPenalty = 0.001;

    /// <summary>Returns the best commands, with <c>edit</c> among them if the words name a setting.</summary>
    public static List<Command> Find(Command root, IEnumerable<string> typed)
    {
        var phrases = ListPhrases(typed);
        var words = phrases.SelectMany(Split).Distinct().Take(MaxWords).ToList();
        var commands = root.GetLeaves().Where(each => each.Description is { Length: > 0 }).DistinctBy(each => each.Description).ToList();
        var subjects = words.FindAll(word => root.FindSubcommand(word) is { Subcommands.Count: > 0 });
        var weights = commands.ToDictionary(command => command, command => words.ConvertAll(word => Weigh(word, command)));

        // A word that few commands use says more.
        var rarity = words.Select((_, i) => Math.Log(1.0 + (commands.Count / (1.0 + weights.Values.Count(each => each[i] > 0))))).ToList();
        var best = commands.Where(MentionsSubject).Where(command => Score(command) > 0).OrderByDescending(Score).Take(MaxMatches).ToList();
        if (root.FindSubcommand("edit") is { } edit && !best.Contains(edit) && phrases.Exists(NamesSetting))
            return [.. best.Take(MaxMatches - 1), edit];
        return best;

        double Score(Command command)
        {
            var sum = weights[command].Zip(rarity, (weight, factor) => weight * factor).Sum();
            return IsAdvanced(command) || HasOtherSubject(command, subjects) ? sum * SideFactor : sum;
        }

        // Otherwise a verb alone would lead from "site disable" to leave, which disables the service.
        bool MentionsSubject(Command command) =>
            subjects.Count == 0 || subjects.Exists(subject => weights[command][words.IndexOf(subject)] > OptionWeight);

        bool NamesSetting(string phrase) => root.FindSubcommand(phrase) is null
            && KeySearch.FindAnywhere(phrase).Exists(match => match.IsCertain || AllowsSimilarKey(phrase));

        bool AllowsSimilarKey(string phrase) => best.Count < MaxMatches && ForeignCommands.FindHint([phrase]) is null;
    }

    /// <summary>Leaves out options, addresses and file names, which do not say what is wanted.</summary>
    private static List<string> ListPhrases(IEnumerable<string> typed) =>
        [.. typed.TakeWhile(word => !word.StartsWith('-')).Where(word => !word.AsSpan().ContainsAny("./:")).Take(MaxWords)];

    private static bool IsAdvanced(Command command) => command.Hidden || command.Parents.Any(group => group.Hidden);

    /// <summary>True for "ban add" if the words are "site add".</summary>
    private static bool HasOtherSubject(Command command, List<string> subjects) =>
        subjects.Count > 0 && command.GetPath() != command.Name && !Split(command.GetPath()).Intersect(subjects).Any();

    private static double Weigh(string word, Command command)
    {
        if (Mentions(command.Name))
            return NameWeight;
        if (Mentions(command.GetPath()))
            return GroupWeight + (Mentions(command.Description) ? 0.5 : 0);

        // A description begins with what the command is for.
        if (Split(command.Description!).ToList().FindIndex(other => KeySearch.HaveSameStem(word, other)) is >= 0 and var position)
            return DescriptionWeight - (position * PositionPenalty);
        var inputs = command.Options.Concat<Symbol>(command.Arguments);
        return inputs.Any(each => Mentions($"{each.Name} {each.Description}")) ? OptionWeight : 0;

        bool Mentions(string? text) => Split(text ?? "").Any(other => KeySearch.HaveSameStem(word, other));
    }

    private static IEnumerable<string> Split(string text) => WordPattern().Matches(text.ToLowerInvariant())
        .Select(word => word.Value is [_, _, _, .., 's'] and not [.., 's' or 'u', _] ? word.Value[..^1] : word.Value);

    [GeneratedRegex("[a-z][a-z0-9]+")]
    private static partial Regex WordPattern();
}
