namespace HaActors.Net.Model;

/// <summary>A row of <see cref="SiteKeys"/>.</summary>
/// <param name="Name">A key of a site or path, or <c>backend.KEY</c>.</param>
public sealed record SiteKey(string Name, KeyType Type, KeyPlace Place, KeyMerge Merge, KeyTraits Traits = KeyTraits.None)
{
    /// <summary>What responds where the key is written; <see cref="RouteTarget.None"/> for a key that is not a target.</summary>
    public RouteTarget Target { get; init; }

    public GuardKinds Guard { get; init; }

    public bool Has(KeyTraits trait) => (Traits & trait) != 0;
}

/// <summary>The shape of a <see cref="SiteKey"/>'s value.</summary>
public enum KeyType
{
    Value,

    /// <summary>A path or URL, whose query may hold a secret.</summary>
    Url,
    List,

    /// <summary>A list to which <c>+=</c> adds no item twice.</summary>
    Set,
    Block,

    /// <summary>A block of headers, whose values may be secrets.</summary>
    Headers,
}

/// <summary>Where a <see cref="SiteKey"/> may stand. From <see cref="WithServers"/> on, the site or path needs a certain target.</summary>
public enum KeyPlace
{
    Anywhere,
    Site,
    Path,
    WithServers,        // to, to-nodes, php or fastcgi
    WithFolder,         // root, also beside servers
    WithFolderOrPhp,    // root, alone or with php
    WithOnlyFolder,
    WithPhp,
    WithFastCgi,
}

/// <summary>The result if several entries that match a request set a <see cref="SiteKey"/>.</summary>
public enum KeyMerge
{
    /// <summary>The key belongs to the whole site.</summary>
    None,

    /// <summary>The last entry with a target wins.</summary>
    Target,

    /// <summary>The values of all entries apply.</summary>
    AddsUp,

    /// <summary>The last entry wins. The proxy takes the value from that entry, so it needs no backend.</summary>
    PerRequest,

    /// <summary>The last entry wins, whatever the target is. Each combination needs a backend.</summary>
    PerBackend,

    /// <summary>The key describes the servers or folder beside it, so an overlapping entry with another target does not get it.</summary>
    PerTarget,
}

/// <summary>What else follows from a <see cref="SiteKey"/>.</summary>
[Flags]
public enum KeyTraits
{
    None = 0,

    /// <summary>The backend gets the value under the same name, and validates it.</summary>
    Copied = 1,

    /// <summary>A path that sets it has its own connection slots.</summary>
    OwnPool = 2,

    /// <summary>It decides which clients or requests are admitted.</summary>
    Access = 4,

    /// <summary>It selects a file for a client, so an internal path has no use for it.</summary>
    SelectsFile = 8,

    /// <summary>It is no access key, but clients could do more without it, so no empty variable may remove it.</summary>
    Restricts = 16,
}
