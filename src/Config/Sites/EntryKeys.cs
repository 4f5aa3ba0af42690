using System.Collections.Immutable;
using HaActors.Config.Syntax;
using HaActors.Net.Model;

namespace HaActors.Config.Sites;

/// <summary>Selects the keys that a site or path has written, by their rows in <see cref="SiteKeys"/>.</summary>
internal static class EntryKeys
{
    /// <summary>Omits <c>routes</c>, whose result a trace shows in a step of its own.</summary>
    public static ImmutableArray<string> List(ConfigObject block) =>
        [.. ListNames(block).Where(name => MergeOf(name) != KeyMerge.None && SiteKeys.Find(name)?.Name != "routes")];

    /// <summary>Returns the keys that become settings of a backend.</summary>
    /// <param name="mergesCompression">False if <c>compress</c> can be left to the proxy.</param>
    public static ConfigObject SelectForBackend(ConfigObject block, bool mergesCompression) => Select(block, name =>
        MergeOf(name) is KeyMerge.PerBackend or KeyMerge.PerTarget && (mergesCompression || name != "compress")
        && (name != "backend.acls" || UsesAcls(block)));

    /// <summary>Returns the keys that also apply to another target.</summary>
    public static ConfigObject SelectPortable(ConfigObject block) => Select(block, name => MergeOf(name) == KeyMerge.PerBackend);

    /// <summary>True if a key of the entry makes it use its servers in its own way.</summary>
    public static bool ChangesPool(ConfigObject block) =>
        !Select(block, name => SiteKeys.Find(name)?.Has(KeyTraits.OwnPool) == true).Fields.IsEmpty;

    /// <param name="isKept">Gets a key of the block, or <c>backend.KEY</c>.</param>
    public static ConfigObject Select(ConfigObject block, Func<string, bool> isKept)
    {
        var selected = new BlockBuilder(block);
        foreach (var (key, value) in block.Fields)
        {
            if (key != "backend" || value is not ConfigObject backend)
                selected.Set(key, isKept(key) ? value : null);
            else if (backend.Fields.RemoveAll(field => !isKept($"backend.{field.Key}")) is [_, ..] kept)
                selected.Set(key, backend with { Fields = kept });
        }

        return selected.Build();
    }

    /// <summary>Returns a text that is equal for blocks with equal values.</summary>
    public static string Describe(ConfigValue value) => value switch
    {
        ConfigObject block => $"{{{string.Concat(block.Fields.Select(DescribeField).Order(StringComparer.Ordinal))}}}",
        ConfigList list => $"[{string.Concat(list.Items.Select(Describe))}]",
        _ => Quote(((ConfigScalar)value).Text),
    };

    private static bool UsesAcls(ConfigObject block) =>
        (block.Find(["backend", "rules"]) ?? block.Find(["backend", "response-rules"]) ?? block.Find("routes")) is not null;

    private static string DescribeField(KeyValuePair<string, ConfigValue> field) => Quote(field.Key) + Describe(field.Value);

    private static string Quote(string text) => $"{text.Length}:{text}";

    // An unknown key is kept, so that the reader reports it.
    private static KeyMerge MergeOf(string name) => SiteKeys.Find(name)?.Merge ?? KeyMerge.PerTarget;

    private static IEnumerable<string> ListNames(ConfigObject block) => block.Fields.SelectMany(field =>
        field.Value is ConfigObject { Fields.IsEmpty: false } inner && MergeOf(field.Key) is not (KeyMerge.None or KeyMerge.Target)
            ? ListNames(inner).Select(name => $"{field.Key}.{name}")
            : [field.Key]);
}
