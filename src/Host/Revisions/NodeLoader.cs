using System.Net;
using HaActors.Config;
using HaActors.Config.Nodes;
using HaActors.Host.State;

namespace HaActors.Host.Revisions;

/// <summary>
/// Reads the configuration that a node has to run: its own file, combined with the stored revision if that file or the record of
/// its membership enables <c>config apply</c>. The start, <c>check</c>, a reload and <c>backup</c> all use it, so they cannot disagree.
/// </summary>
/// <param name="own">The node's own file.</param>
/// <param name="openStore">Opens the revisions of a cluster name. Returns null if there is no state folder.</param>
internal sealed class NodeLoader(ConfigSource own, Func<string, RevisionStore?> openStore) : IDisposable
{
    private readonly Dictionary<string, RevisionStore?> _stores = [];

    public ConfigSource Source => own with { Read = Load };

    /// <summary>The state folder that holds the record of the members, or null.</summary>
    public string? MemberFolder { get; init; }

    /// <summary>
    /// True if the file need not be the node's own. One at another path that has shared keys is then read without the membership.
    /// </summary>
    public bool AcceptsOtherFile { get; set; }

    /// <summary>The uncommitted bundle that takes the place of the stored revision during a rollout, or null.</summary>
    public string? TrialBundle { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Creates a loader that never writes to the state folder, which a running node may be using.</summary>
    public static NodeLoader CreateReadOnly(string file, string? stateFolder) => CreateReadOnly(ConfigSource.FromFile(file), stateFolder);

    /// <inheritdoc cref="CreateReadOnly(string, string?)"/>
    public static NodeLoader CreateReadOnly(ConfigSource source, string? stateFolder) =>
        new(source, cluster => stateFolder is null ? null : RevisionStore.OpenReadOnly(stateFolder, cluster))
        {
            MemberFolder = stateFolder,
        };

    public RevisionStore? StoreOf(string cluster)
    {
        lock (_stores)
            return _stores.TryGetValue(cluster, out var store) ? store : _stores[cluster] = openStore(cluster);
    }

    /// <summary>Keeps the <see cref="ConfigResult.Undecided"/> settings. A caller that changes or starts a node must refuse them.</summary>
    /// <param name="number">The sequence number of this configuration since the process started.</param>
    public ConfigResult Load(HaConfigReader reader, int number = 1)
    {
        var members = StoredState.ReadMembers(MemberFolder);
        var name = members?.Self?.Node ?? members?.Name;
        reader = reader.WithUndecided().WithOverlays(FindOverlay).WithEnrollment(file => FindEnrollment(file, members?.Self), name);
        var key = new KeyRequirement(MemberFolder, members, StoredState.ReadAuthentication(MemberFolder));
        return StoredMailMap.RequireHashDomain(key.ApplyTo(own.Read(reader, number), AcceptsOtherFile), MemberFolder);
    }

    /// <summary>Returns a warning if the node has a revision, but runs its own file although that file does not ask for it.</summary>
    public string? FindUnusedRevision(ConfigResult read) =>
        read is { Settings.Admin.Apply: null, Own: { Files.Count: > 0 } file }
        && file.Root.Find(["ha", "admin", "apply", "enabled"]) is null
        && StoreOf(read.Settings.Cluster.Name) is { IsReadable: true, History.Head: { Bundle.Length: > 0 } head }
            ? $"runs its own file instead of cluster revision {head.Number}. Set ha.admin.apply.enabled to on to use it, or to off."
            : null;

    /// <summary>Compares the node's file with the revision in a valid result of <see cref="Load"/>.</summary>
    public IgnoredEdits FindIgnoredEdits(ConfigResult read) =>
        read.Overlay is not null && StoreOf(read.Settings!.Cluster.Name) is { } store
            ? IgnoredEdits.Find(read, store.Baseline, store)
            : IgnoredEdits.None;

    public void Dispose()
    {
        lock (_stores)
        {
            foreach (var store in _stores.Values)
                store?.Dispose();
        }
    }

    private Enrollment? FindEnrollment(ConfigDocument file, Enrollment? self)
    {
        if (self is null)
            return RecoverEnrollment(file);
        return AcceptsOtherFile && !file.Files.Contains(self.File) && file.HasSharedKeys ? null : self;
    }

    /// <summary>Recognizes a joined node by its history. Release 0.4 kept its membership only in the node's file.</summary>
    private Enrollment? RecoverEnrollment(ConfigDocument file) =>
        ApplyReader.ReadClusterName(file.Root) is { } cluster && File.Exists(Path.Combine(file.Folder, ClusterKeyReader.DefaultFileName))
        && StoreOf(cluster) is { IsReadable: true, History: { Nodes: [var node, ..] } history }
        && history.Revisions.Any(revision => revision.Issuer == Revision.JoinIssuer) && IPEndPoint.TryParse(node.Endpoint, out var nearby)
            ? new Enrollment(cluster, nearby.Port, Node: "", Interface: "", $"{nearby.Address}", File: "", KeyFile: "")
            : null;

    private ConfigOverlay? FindOverlay(string cluster, out string? error)
    {
        error = null;
        try
        {
            return StoreOf(cluster) is { } store ? store.Unpack(TrialBundle ?? store.History.Head.Bundle) : null;
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            error = $"{e.Message.TrimEnd('.')}. Start another node first, restore a backup, or set this key to off to use the node's file";
            return null;
        }
    }
}
