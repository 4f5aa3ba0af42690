using System.Text.RegularExpressions;

namespace HaActors.Config.Syntax;

/// <summary>The environment variables that a configuration uses.</summary>
internal static partial class EnvironmentVariables
{
    /// <summary>Returns the names in the substitutions that the configuration does not define itself.</summary>
    public static IEnumerable<string> Find(ConfigText text) => text.Files.SelectMany(file => Substitutions.FindPaths(file.Text))
        .Where(path => path is [var name] && NamePattern().IsMatch(name)).Select(path => path[0])
        .Distinct().Where(name => !text.Defines([name]));

    /// <summary>Adds advice to the parser's message about a missing variable. Returns null for any other message.</summary>
    public static string? ExplainMissing(string message) => MissingPattern().Match(message) is { Success: true } match
        ? $"{match.Value}. If it is in the service's environment, run this command as root while the node runs, or set the variable for "
            + "the command. If the node lacks it, add it to the service's environment and restart the node first"
        : null;

    [GeneratedRegex(@"^[\w-]+\z")]
    private static partial Regex NamePattern();

    [GeneratedRegex(@"\$\{[\w-]+\} is defined neither here nor in the environment")]
    private static partial Regex MissingPattern();
}
