namespace HaActors.Host.Revisions;

/// <summary>What has happened to an entry in a node's file, compared with that file's earlier content.</summary>
internal enum LocalChange
{
    Added,

    /// <summary>The key has another value, or one more line.</summary>
    Rewritten,

    Kept,

    Removed,

    /// <summary>Neither content has it.</summary>
    Absent,

    /// <summary>The file has it, and the earlier content is unknown.</summary>
    InNewFile,

    /// <summary>The file lacks it, and the earlier content is unknown.</summary>
    NotInNewFile,
}

/// <summary>The input of <see cref="MergeTable"/>, for one entry that differs between a node's file and the cluster's.</summary>
internal readonly record struct EntryFacts(LocalChange Change)
{
    public bool IsUser { get; init; }

    public bool IsReload { get; init; }

    /// <summary>The node has never had the file.</summary>
    public bool IsFirstFile { get; init; }

    /// <summary>Some other entry is the same on both sides.</summary>
    public bool SharesEntry { get; init; }

    public bool IsLogComplete { get; init; }

    public bool IsKeyInCluster { get; init; }

    /// <summary>A revision has added or removed the key.</summary>
    public bool IsKeyLogged { get; init; }

    /// <summary>The command is a deployment that <see cref="Deployment.Overrides"/> the last change of the key.</summary>
    public bool IsOverridden { get; init; }

    /// <summary>The cluster once had the node's entry, with this value.</summary>
    public bool IsRevoked { get; init; }

    /// <summary>The file is older than the revocation, or comes from a repository that cannot know of a manual one.</summary>
    public bool MayMissRevocation { get; init; }

    /// <summary>The cluster's entry has replaced one that the node replaces too, as in a second rotation of a key.</summary>
    public bool IsSuperseded { get; init; }

    /// <summary>A deployment has made the same change, and was rolled back.</summary>
    public bool RepeatsDeployment { get; init; }

    /// <summary>The node's earlier content was part of the key's last change, which was rolled back.</summary>
    public bool RepeatsOwnChange { get; init; }
}
