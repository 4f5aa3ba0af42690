using HaActors.Config;

namespace HaActors.Host.Revisions;

/// <summary>
/// Reads the configuration that a node has to run: its own file, combined with the stored revision if that file enables
/// <c>config apply</c>. The start, <c>check</c>, a reload and <c>backup</c> all use it, so they cannot disagree.
/// </summary>
/// <param name="own">The node's own file.</param>
/// <param name="openStore">Opens the revisions of a cluster name. Returns null if there is no state folder.</param>
internal sealed class NodeLoader(ConfigSource own, Func<string, RevisionStore?> openStore) : IDisposable
{
    private readonly Dictionary<string, RevisionStore?> _stores = [];

    public ConfigSource Source => own with { Read = Load };

    /// <summary>The uncommitted bundle that takes the place of the stored revision during a rollout, or null.</summary>
    public string? TrialBundle { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <summary>Creates a loader that never writes to the state folder, which a running node may be using.</summary>
    public static NodeLoader CreateReadOnly(string file, string? stateFolder) =>
        new(ConfigSource.FromFile(file), cluster => stateFolder is null ? null : RevisionStore.OpenReadOnly(stateFolder, cluster));

    public RevisionStore? StoreOf(string cluster)
    {
        lock (_stores)
            return _stores.TryGetValue(cluster, out var store) ? store : _stores[cluster] = openStore(cluster);
    }

    /// <param name="number">The sequence number of this configuration since the process started.</param>
    public ConfigResult Load(HaConfigReader reader, int number = 1) => own.Read(reader.WithOverlays(FindOverlay), number);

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
