using System.CommandLine;

namespace HaActors.Host.Cli.Syntax;

/// <summary>Navigates commands and their groups.</summary>
internal static class CommandTree
{
    /// <summary>The words that select the command, such as "vip move".</summary>
    public static string GetPath(this Command command) =>
        command.Parents.FirstOrDefault() is Command group and not RootCommand ? $"{group.Name} {command.Name}" : command.Name;

    public static string GetFullName(this Command command) => command is RootCommand ? "haactors" : $"haactors {command.GetPath()}";

    /// <summary>The commands of a group, or else the command itself.</summary>
    public static IEnumerable<Command> GetLeaves(this Command command) =>
        command.Subcommands.Count > 0 ? command.Subcommands.SelectMany(GetLeaves) : [command];

    public static Command? FindSubcommand(this Command command, string? word) =>
        command.Subcommands.FirstOrDefault(each => each.Name == word);

    /// <summary>The command that runs if only its group is given.</summary>
    public static Command? FindDefault(this Command group) => group.Subcommands is [var only] ? only : group.FindSubcommand("show");

    public static Option? FindOption(this Command command, string word) =>
        command.Options.FirstOrDefault(option => option.Name == word || option.Aliases.Contains(word));
}
