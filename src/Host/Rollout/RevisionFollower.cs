using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;
using HaActors.Host.State;

namespace HaActors.Host.Rollout;

/// <summary>
/// Keeps this node on the latest committed descendant of its revision, and reports what prevents that. <see cref="RolloutAgent"/> calls the
/// methods that change something one at a time.
/// </summary>
internal sealed class RevisionFollower(Reloader reloader, IRolloutNetwork network, IRolloutNode node, RevisionStatus status)
{
    private HistoryComparison _comparison = new("", [], []);
    private ConfigResult? _examined;
    private volatile FileChangeFinder? _changes;
    private IgnoredEdits _edits = IgnoredEdits.None;

    /// <exception cref="RevisionException">This node does not accept <c>config apply</c>.</exception>
    public RevisionStore Store => reloader.Current switch
    {
        { Admin.Apply: null } => throw new RevisionException("config apply is off; set ha.admin.apply.enabled = on in each node's file"),
        { Cluster.IsUnauthenticated: true } => throw new RevisionException(
            "config apply needs an authenticated cluster; configure the cluster key or TLS, then restart the node"),
        var settings => reloader.Loader.StoreOf(settings.Cluster.Name)
            ?? throw new RevisionException($"config apply needs a state folder; set {StateFolder.Variable}, as systemd does"),
    };

    /// <summary>The id of the configuration bundle that this node runs. Empty if the node runs its own configuration file.</summary>
    public string Running => reloader.Loaded.Overlay?.Id ?? "";

    /// <summary>Whether the last synchronization has found a renewed certificate that the cluster lacks.</summary>
    public bool HasRenewals { get; private set; }

    /// <summary>Whether it has found a <see cref="VariableValues.HasRotation"/>.</summary>
    public bool HasRotation { get; private set; }

    public VariableValues Variables => field ??= new(reloader, this, network, node);

    public RevisionFetcher Fetcher => new(Store, network);

    /// <summary>
    /// Returns a configuration source that combines a stored bundle with the node's own file as it was last loaded. Later edits of that
    /// file take effect only with a reload.
    /// </summary>
    public ConfigSource SourceOf(string bundle)
    {
        if (bundle.Length == 0 && reloader.Loaded is { Overlay: not null, Own: { Enrollment: not null, HasSharedKeys: false } })
            throw new RevisionException("this node's own file has only local keys, so it would serve nothing; choose a later revision");

        var overlay = Store.Unpack(bundle);
        return new ConfigSource(
            "the cluster's configuration", (reader, number) => reader.ReadDocument(reloader.Loaded.Own!, overlay, number));
    }

    /// <inheritdoc cref="FileChangeFinder.Find"/>
    public FileChanges FindChangedFiles(ConfigResult running, Deployment? deployment = null)
    {
        if (_changes is not { } finder || finder.Store != Store)
            _changes = finder = new FileChangeFinder(Store);
        return finder.Find(running, deployment);
    }

    public Task<HistoryComparison> CompareAsync() => Fetcher.CompareAsync(
        reloader.Current, network.Members, Store.History, isBlank: reloader.Loaded is { Overlay: null, Own.HasSharedKeys: false });

    /// <summary>Stores what the peers have committed, runs the head, and updates the status.</summary>
    /// <param name="comparison">Null to use the previous one.</param>
    /// <param name="beforeTrial">The configuration that was active before the rollout that has just ended, or null.</param>
    /// <returns>Null on success, otherwise the error.</returns>
    public async Task<string?> FollowAsync(HistoryComparison? comparison, ConfigResult? beforeTrial = null)
    {
        _comparison = comparison ?? _comparison;
        var next = _comparison.Follow(Store.History);
        var fetchError = await TryAsync(() => SaveAsync(next, comparison?.Peers ?? []));
        var error = await TryAsync(() => RunHeadAsync(beforeTrial)) ?? fetchError;
        status.Update(next, _comparison, Running == next.Head.Bundle, error);
        UpdateIgnoredEdits();
        UpdateChangedFiles();
        Store.Prune(reloader.Loaded.Overlay);
        await Variables.RecordAsync();
        HasRotation = Variables.HasRotation;
        status.ReportVariables(Variables.Differing);
        status.ReportStorage(Store);
        return error;
    }

    public async Task SaveAsync(RevisionHistory next, IReadOnlyList<PeerHistory> sources)
    {
        var before = Store.History;
        await Fetcher.FetchBundlesAsync(next, sources);
        if (next.Digest != before.Digest || next.Nodes != before.Nodes)
            Store.Save(next);
        foreach (var fork in next.Forks.ExceptBy(before.Forks.Select(fork => fork.Head.Id), fork => fork.Head.Id))
            node.RecordEvent(RevisionStatus.Describe(fork, next));
    }

    /// <summary>Records which versions this machine has, so that a change right afterward is known to begin from them.</summary>
    /// <param name="supplied">The digests of the files that the cluster has just read here. They may have changed again already.</param>
    public void RecordOriginals(Dictionary<string, string> supplied)
    {
        if (supplied.Count > 0)
            Store.SaveSeenFiles(supplied.UnionBy(Store.SeenFiles, file => file.Key).ToDictionary());
        // The files of a trial are not the cluster's version yet.
        if (Running == Store.History.Head.Bundle)
            UpdateChangedFiles();
    }

    /// <inheritdoc cref="CopiedIncludes.DescribeChanges"/>
    public string? DescribeChangedIncludes(string? copiedFrom) =>
        Running.Length == 0 ? null : CopiedIncludes.DescribeChanges(Store.Versions.FindManifest(Running)?.Includes ?? [], copiedFrom);

    private async Task RunHeadAsync(ConfigResult? beforeTrial)
    {
        var head = Store.History.Head.Bundle;
        if (Running != head)
        {
            // When returning to the node's own file, restore the earlier settings from memory. Files that the configuration refers to, such
            // as ACL lists, may already have been edited for the abandoned rollout.
            var canRestore = head.Length == 0 && beforeTrial is { Overlay: null } && ReferenceEquals(beforeTrial.Own, reloader.Loaded.Own);
            var result = await reloader.ReloadAsync(canRestore ? ConfigSource.FromPrevious(beforeTrial!) : SourceOf(head));
            if (!result.Ok)
                throw new RevisionException(result.Text);
        }
    }

    private void UpdateIgnoredEdits()
    {
        var loaded = reloader.Loaded;
        if (!ReferenceEquals(loaded, _examined))
        {
            // Prefer the file on disk to the loaded one, because the operator may have edited it and then applied it without a reload.
            var onDisk = loaded.Overlay is null ? loaded : reloader.Loader.Load(reloader.CreateReader());
            var baseline = Store.Baseline ?? reloader.Loader.FindIgnoredEdits(loaded).Baseline;
            var isUsable = onDisk.Settings is not null && onDisk.Overlay?.Id == loaded.Overlay?.Id;
            _edits = loaded.Overlay is null ? IgnoredEdits.None : IgnoredEdits.Find(isUsable ? onDisk : loaded, baseline, Store);
            Store.SaveBaseline(_edits.Baseline);
            _examined = loaded;
        }

        status.ReportIgnoredEdits(_edits);
    }

    private void UpdateChangedFiles()
    {
        var changes = FindChangedFiles(reloader.Loaded);
        Store.SaveSeenFiles(changes.Seen);
        Store.SaveSeenRevisions(changes.SeenRevisions);
        var unchanged = changes.All.Where(file => file.Digest.Length > 0 && file.Digest == file.Seen && file.Kind.HasEntries());
        Store.SeenContents.Update(changes.Seen.Values, unchanged.Select(file => (file.Digest, new Func<byte[]>(file.Read))));
        HasRenewals = changes.Renewed.Count > 0;
        status.ReportChangedFiles(changes);
        status.ReportChangedIncludes(DescribeChangedIncludes(reloader.Current.Services.Node.Name));
    }

    private static async Task<string?> TryAsync(Func<Task> step)
    {
        try
        {
            await step();
            return null;
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            return e.Message;
        }
    }
}
