using HaActors.Config.Syntax;

namespace HaActors.Config;

/// <summary>A parsed configuration file.</summary>
/// <param name="Folder">The folder of the file. Empty if the text is not from a file.</param>
internal sealed record ConfigDocument(ConfigObject Root, string Folder);

/// <summary>Returns the overlay that a node of the cluster has to run, or null if there is none or it cannot be loaded.</summary>
internal delegate ConfigOverlay? FindOverlay(string cluster, out string? error);

/// <summary>
/// The settings distributed by <c>config apply</c>. They replace everything in a node's own file except its local keys, which are the keys
/// that may differ between nodes.
/// </summary>
/// <param name="Id">Identifies the content.</param>
/// <param name="Written">The values as the operator wrote them.</param>
/// <param name="Effective">The same values, with the names of files replaced by those of this node's copies.</param>
internal sealed record ConfigOverlay(string Id, ConfigObject Written, ConfigObject Effective)
{
    /// <summary>The number of segments in the path of a VIP, frontend, backend or track, such as <c>ha.vips.web</c>.</summary>
    private const int EntryDepth = 3;

    public IReadOnlyList<CopiedFile> Files { get; init; } = [];

    /// <summary>Takes the local keys from <paramref name="own"/> and all others from <paramref name="shared"/>.</summary>
    public static ConfigObject Merge(ConfigObject shared, ConfigObject own) =>
        (ConfigObject)Merge(shared, own, SharedConfig.LocalKeysOf(own), depth: 0)!;

    private static ConfigValue? Merge(ConfigValue? shared, ConfigValue? own, Func<string, bool> isLocal, int depth)
    {
        var either = (shared ?? own)!;
        if (isLocal(either.Path))
            return own;

        // If a VIP, frontend, backend or track exists in only one of the two configurations, the shared configuration decides. An entry
        // that is missing from the shared configuration is removed, even if the node's file has local keys for it. An entry that exists
        // only in the shared configuration is copied completely.
        var isOneSidedEntry = depth == EntryDepth && (shared is null || own is null)
            && either.Path.Split('.')[1] is "vips" or "frontends" or "backends" or "track";
        if (either is not ConfigObject block || isOneSidedEntry)
            return shared;

        var (sharedFields, ownFields) = (FieldsOf(shared), FieldsOf(own));
        var fields = from key in sharedFields.Keys.Union(ownFields.Keys)
                     let value = Merge(sharedFields.GetValueOrDefault(key), ownFields.GetValueOrDefault(key), isLocal, depth + 1)
                     where value is not null
                     select KeyValuePair.Create(key, value);
        var merged = block with { Fields = [.. fields] };
        // Drop a block that the merge has left empty. Keep it if the operator wrote it empty, because that can turn a feature on.
        return merged.Fields.IsEmpty && depth > 0 && shared is not ConfigObject { Fields.IsEmpty: true } ? null : merged;
    }

    private static OrderedDictionary<string, ConfigValue> FieldsOf(ConfigValue? value) => new((value as ConfigObject)?.Fields ?? []);
}
