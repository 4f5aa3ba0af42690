using System.Text;
using System.Text.RegularExpressions;
using HaActors.Actors.Common;
using HaActors.Config;
using HaActors.Config.Syntax;

namespace HaActors.Host.Revisions;

/// <summary>
/// An include in the draft of <c>haactors edit</c> is replaced by its files, and no file keeps the statement. Two comments enclose the
/// copy, so that the node can report later changes for as long as the operator leaves them in the text.
/// </summary>
internal static partial class CopiedIncludes
{
    private const string Advice = "run haactors edit and replace the marked copy with the include again, "
        + "or keep the include in a file from config export and run haactors config apply FILE";

    private const int DigestLength = 12;

    /// <summary>The comments around the copy of each include, by the position of its statement.</summary>
    public static Dictionary<int, (string Begin, string End)> Mark(ConfigText draft, string node) => ListTargets(draft).ToDictionary(
        include => include.Key,
        include => (
            $"# Copy of include \"{include.Value}\" from {node} ({DigestOf(include.Value)})\n",
            $"# End of the copy of \"{include.Value}\"\n"));

    /// <summary>Null if the draft has no include.</summary>
    public static string? DescribeCopying(ConfigText draft) => draft.Includes.Count == 0
        ? null
        : $"note: the include of {NameList.Format(ListTargets(draft).Values)} is read once: its files are copied into the cluster's text. "
            + $"To apply later changes of them, {Advice}.";

    /// <summary>Returns the comments that begin the copies in a text.</summary>
    public static Match[] Find(string? text) => BeginLine().Matches(text ?? "").ToArray();

    /// <summary>Null unless this machine has other files than those that were copied.</summary>
    /// <param name="node">Only copies from this node count. Null for all.</param>
    public static string? DescribeChanges(Match[] copies, string? node)
    {
        var changed = from copy in copies
                      where node is null || copy.Groups["node"].Value == node
                      group copy.Groups["digest"].Value by copy.Groups["target"].Value into digests
                      where DigestOf(digests.Key) is { } digest && !digests.Contains(digest)
                      select digests.Key;
        return NameList.Format(changed) is { Length: > 0 } targets
            ? $"Not applied: the include of {targets} was copied by an edit, and its files have changed since. To apply them, {Advice}."
            : null;
    }

    private static Dictionary<int, string> ListTargets(ConfigText draft) =>
        draft.Scanned.Statements.Where(statement => statement.Include is not null).ToDictionary(
            statement => statement.Start,
            statement => Path.Combine(Path.GetDirectoryName(draft.FullPath)!, statement.Include!.Target).ReplaceLineEndings(" "));

    /// <summary>Null if this machine lacks the file or folder.</summary>
    private static string? DigestOf(string target)
    {
        try
        {
            var isPattern = Wildcards.IsPattern(target);
            if (!isPattern && !File.Exists(target))
                return null;
            // The loader would wait for a pipe, which has no length.
            var files = (isPattern ? Wildcards.FindFiles(target) : [target]).Where(file => new FileInfo(file).Length > 0);
            var texts = files.SelectMany(file => ConfigLoader.Load(file).Files).Select(file => file.Text);
            return ConfigBundle.IdOf(Encoding.UTF8.GetBytes(string.Join('\0', texts)))[..DigestLength];
        }
        catch (Exception e) when (RevisionException.IsExpected(e) || e is ArgumentException)
        {
            return null;
        }
    }

    [GeneratedRegex("""# Copy of include "(?<target>/.*)" from (?<node>\S+) \((?<digest>[0-9a-f]+)\)""")]
    private static partial Regex BeginLine();
}
