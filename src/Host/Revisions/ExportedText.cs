using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Config.Syntax;

namespace HaActors.Host.Revisions;

/// <summary>The text of <c>config export</c>. Its first line names its revision, so that an apply can notice that it is outdated.</summary>
/// <param name="Header">That line, with its line break.</param>
/// <param name="Number">The number of the revision.</param>
internal sealed partial record ExportedText(string Header, int Number, string Id)
{
    private const int OriginLength = 16;

    /// <summary>Returns null for a text that was not exported.</summary>
    public static ExportedText? Find(string text) => HeaderLine().Match(text) is { Success: true } match
        ? new ExportedText(match.Value, int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture), match.Groups[2].Value)
        : null;

    /// <summary>Writes the shared keys of the latest revision, or of the node's own file if there is none.</summary>
    /// <param name="store">Null if <c>config apply</c> is off.</param>
    public static string Write(ConfigResult running, RevisionStore? store)
    {
        var head = store?.History.Head ?? Revision.OwnFiles;
        var own = running.Own!;
        if (store?.ReadBundle(head.Bundle) is not { } bundle)
            return HeaderOf(head) + WriteShared(own.Root, own.LoadText());

        // An apply refuses a local key that differs from this node's value.
        var values = bundle.ToOverlay("", _ => "").Written;
        var effective = WrittenValue.FromTree(ConfigOverlay.Merge(values, own.Root)).Select(value => (value.Path, value.Value));
        var overridden = WrittenValue.FromTree(values).Where(value => value.Value != "{ }")
            .ExceptBy(effective, value => (value.Path, value.Value)).Select(value => value.Path.Split('[')[0]).ToHashSet();
        var source = bundle.Text is null ? null : ConfigLoader.FromText("", bundle.Text).WithVariables(bundle.Variables ?? []);
        if (source is not null && bundle.Variables is not null)
            values = ConfigTree.Parse(source, []) ?? values;
        return HeaderOf(head) + SourceText.Write(values, source, path => overridden.Contains(string.Join('.', path)));
    }

    /// <summary>The text without the blocks that describe one machine, and without a header.</summary>
    /// <param name="marks">See <see cref="CopiedIncludes.Mark"/>.</param>
    public static string WriteShared(ConfigObject values, ConfigText? source, Dictionary<int, (string Begin, string End)>? marks = null) =>
        HeaderLine().Replace(SourceText.Write(values, source, IsOfMachine, marks), "");

    /// <summary>Identifies one copy of this export. See <see cref="Revision.Origin"/>.</summary>
    /// <param name="file">Empty for a text that is not from a file. Two such texts never count as the same copy.</param>
    public string OriginOf(string node, string file) =>
        ConfigBundle.IdOf(Encoding.UTF8.GetBytes($"{Header}{node} {(file.Length > 0 ? file : Guid.NewGuid())}"))[..OriginLength];

    /// <summary>True unless a revision from another text has followed the export.</summary>
    public bool IsCurrent(RevisionHistory history, string origin) =>
        history.HasTextOf(Id) || history.Head.Origin == origin || history.Head.Number == 0;

    private static bool IsOfMachine(string[] path) => ConfigSchema.MachineBlocks.Intersect([path[0], string.Join('.', path.Take(2))]).Any();

    private static string HeaderOf(Revision head) =>
        $"# Based on cluster revision {head.Number}{(head.Number > 0 ? $" ({head.Id})" : "")}. Keep this line.\n";

    [GeneratedRegex(@"^# Based on cluster revision ([0-9]{1,9})(?: \(([0-9a-f]+)\))?\. Keep this line\.\n", RegexOptions.Multiline)]
    private static partial Regex HeaderLine();
}
