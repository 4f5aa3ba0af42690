using HaActors.Host.Commands;
using HaActors.Host.Revisions;

namespace HaActors.Host.Rollout;

/// <summary>Formats the progress and the results of configuration changes.</summary>
internal static class RolloutText
{
    public const string Unchanged = "Nothing was changed.";

    public static string NamesOf(IEnumerable<ClusterNode> nodes) => string.Join(", ", nodes.Select(member => member.Name));

    public static string FormatList(string title, IEnumerable<string> lines) => string.Join("\n  ", lines.Prepend($"{title}:"));

    /// <summary>Prints nothing if there are no nodes.</summary>
    public static void ReportNodes(string title, IEnumerable<ClusterNode> nodes, RolloutOptions options)
    {
        if (nodes.Select(each => each.Name).ToList() is [_, ..] names)
            options.Progress(FormatList(title, names));
    }

    public static CommandResult AddWarnings(CommandResult result, params IEnumerable<string?> warnings) =>
        warnings.Prepend(result.Warning).OfType<string>().ToList() is [_, ..] lines
            ? result with { Warning = string.Join('\n', lines) }
            : result;
}
