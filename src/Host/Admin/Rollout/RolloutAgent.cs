using System.Collections.Concurrent;
using HaActors.Config;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Preflight;
using HaActors.Host.Revisions;
using HaActors.Host.State;
using HaActors.Net.Status;
using static HaActors.Host.Admin.Rollout.RolloutRequest;

namespace HaActors.Host.Admin.Rollout;

/// <summary>
/// This node's side of <c>config apply</c>. The node normally runs the latest revision that any member has committed. During a rollout it
/// temporarily runs the uncommitted revision, which is called a trial. A trial is never persisted, and it expires unless the coordinating
/// node keeps renewing it. All nodes therefore converge on one revision, even if the coordinator fails at any step. One per process.
/// Thread-safe.
/// </summary>
/// <param name="store">Null if the node has no state folder.</param>
internal sealed class RolloutAgent(
    Reloader reloader, RevisionStore? store, IRolloutNetwork network, IRolloutNode node, NodeProblems problems, TimeProvider time)
{
    /// <summary>
    /// How long this node keeps running an uncommitted configuration after the last request from the rollout's coordinator.
    /// </summary>
    public static readonly TimeSpan Lease = TimeSpan.FromSeconds(15);

    // The chunk size is chosen so that a Base64-encoded chunk stays below the 128,000-byte limit of a cluster message.
    private const int ChunkBytes = 64 * 1024;
    private const string ProblemKind = "revision";

    private readonly SemaphoreSlim _changeLock = new(1, 1);
    private volatile PendingRollout? _trial;

    /// <summary>
    /// Configuration bundles that this node has built as a rollout's coordinator and that no node has stored yet, keyed by bundle id.
    /// </summary>
    public ConcurrentDictionary<string, byte[]> Offers { get; } = [];

    public bool HasExpiredTrial => _trial is { } trial && time.GetElapsedTime(trial.RenewedAt) > Lease;

    /// <exception cref="RevisionException">This node does not accept <c>config apply</c>.</exception>
    public RevisionStore Store => reloader.Current switch
    {
        { Admin.Apply: null } => throw new RevisionException("config apply is off; set ha.admin.apply.enabled = on in each node's file"),
        { Cluster.IsUnauthenticated: true } => throw new RevisionException(
            "config apply needs an authenticated cluster; configure the cluster key or TLS, then restart the node"),
        _ => store ?? throw new RevisionException($"config apply needs a state folder; set {StateFolder.Variable}, as systemd does"),
    };

    /// <summary>The id of the configuration bundle that this node runs. Empty if the node runs its own configuration file.</summary>
    public string Running => reloader.Loaded.Overlay?.Id ?? "";

    private RevisionFetcher Fetcher => new(Store, network);

    /// <summary>Handles an encoded request. Never throws.</summary>
    public async Task<byte[]> HandleAsync(byte[] request)
    {
        try
        {
            return RevisionJson.Encode(await HandleAsync(RevisionJson.Decode<RolloutRequest>(request, "the request")));
        }
        catch (Exception e)
        {
            return RevisionJson.Encode(new RolloutResponse { Error = e.Message });
        }
    }

    /// <summary>
    /// Ends the trial of an uncommitted configuration if it has expired, and switches to the latest revision that any member has. A failure
    /// is reported as a problem in the node's status.
    /// </summary>
    public async Task SynchronizeAsync()
    {
        try
        {
            if (reloader.Current.Admin.Apply is null)
                _trial = null;
            else
                await CatchUpAsync();
            problems.Clear(ProblemKind, "");
        }
        catch (Exception e)
        {
            problems.Raise(ProblemKind, "", $"cannot synchronize with the cluster's configuration: {e.Message.ReplaceLineEndings(" ")}");
        }
    }

    /// <summary>
    /// Returns a configuration source that combines a stored bundle with the node's own file as it was last loaded. Later edits of that
    /// file take effect only with a reload.
    /// </summary>
    public ConfigSource SourceOf(string bundle)
    {
        var overlay = Store.Unpack(bundle);
        return new ConfigSource(
            "the cluster's configuration", (reader, number) => reader.ReadDocument(reloader.Loaded.Own!, overlay, number));
    }

    private async Task<RolloutResponse> HandleAsync(RolloutRequest request) => request switch
    {
        Reload { IsDryRun: true } => new() { Text = FormatDiff(Validate(reloader.Source)) },
        Reload => new() { Text = EnsureSuccess(await reloader.ReloadAsync()) },
        GetHistory get => new() { History = Store.History is var history && history.Head.Supersedes(get.Known) ? history : null },
        GetChunk get => new() { Chunk = ReadChunk(Store, get) },
        Prepare prepare => await RunExclusiveAsync(() => PrepareAsync(prepare)) with { Text = RenewLease(prepare.Rollout).Differences },
        Renew renew => new() { Text = RenewLease(renew.Rollout).Bundle },
        Activate activate => await RunExclusiveAsync(() => ActivateAsync(RenewLease(activate.Rollout))),
        Observe observe => await ObserveAsync(RenewLease(observe.Rollout)),
        Commit commit => await RunExclusiveAsync(() => Fetcher.FetchHistoryAsync(RenewLease(commit.Rollout).Coordinator, commit.History)),
        End end => await RunExclusiveAsync(() => _trial?.Id == end.Rollout ? ActivateHeadRevisionAsync() : Task.CompletedTask),
        _ => RolloutResponse.Done,
    };

    private async Task CatchUpAsync()
    {
        // Query the peers before ending an expired trial, because its coordinator may have committed it on another node.
        var newer = await Fetcher.FindNewerAsync(network.Members, Store.History.Head);
        await RunExclusiveAsync(async () =>
        {
            if (_trial is not null && !HasExpiredTrial)
                return;
            try
            {
                if (newer is var (peer, history) && history.Head.Supersedes(Store.History.Head))
                    await Fetcher.FetchHistoryAsync(peer, history);
            }
            finally
            {
                if (_trial is not null || Running != Store.History.Head.Bundle)
                {
                    var cause = _trial is { } trial ? $"{trial.Coordinator.Name} did not finish its rollout" : "caught up";
                    await ActivateHeadRevisionAsync();
                    node.RecordEvent($"{cause}; running cluster revision {Store.History.Head.Number}");
                }
            }
        });
    }

    private async Task PrepareAsync(Prepare request)
    {
        if (_trial is { } other)
            throw new RevisionException($"a rollout from {other.Coordinator.Name} is in progress; try again when it has ended");
        if (Store.History.Head.Supersedes(request.Base))
            throw new RevisionException($"cluster revision {Store.History.Head.Number} was applied meanwhile; review it and try again");

        var trial = _trial = new PendingRollout(request.Rollout, request.Coordinator, request.Bundle) { RenewedAt = time.GetTimestamp() };
        await Fetcher.DownloadAsync(request.Coordinator, request.Bundle);
        var next = Validate(SourceOf(request.Bundle));
        var current = reloader.Current.Services;
        RevisionException.ThrowIfAny(MissingPrograms.FindWarnings(next.Settings!.Services).Except(MissingPrograms.FindWarnings(current)));
        trial.Differences = FormatDiff(next);
        trial.Served =
            [.. (await node.GetServiceStatesAsync(current)).Where(each => each.Value == ServiceState.Served).Select(each => each.Key)];
    }

    private async Task ActivateAsync(PendingRollout trial)
    {
        trial.Before = reloader.Loaded;
        EnsureSuccess(await reloader.ReloadAsync(SourceOf(trial.Bundle)));
    }

    private async Task<RolloutResponse> ObserveAsync(PendingRollout trial)
    {
        var lost = (await node.GetServiceStatesAsync(reloader.Current.Services))
            .Where(service => service.Value != ServiceState.Served && trial.Served.Contains(service.Key)).ToList();
        var worst = lost.Select(service => service.Value).DefaultIfEmpty(ServiceState.Served).Max();
        return new() { State = worst, Text = string.Join(", ", lost.Where(each => each.Value == worst).Select(each => each.Key)) };
    }

    /// <summary>Ends any trial of an uncommitted configuration and runs the latest committed revision.</summary>
    private async Task ActivateHeadRevisionAsync()
    {
        var before = _trial?.Before;
        _trial = null;
        var head = Store.History.Head.Bundle;
        if (Running != head)
        {
            // When returning to the node's own file, restore the earlier settings from memory. Files that the configuration refers to, such
            // as ACL lists, may already have been edited for the abandoned rollout.
            var canRestore = head.Length == 0 && before is { Overlay: null } && ReferenceEquals(before.Own, reloader.Loaded.Own);
            EnsureSuccess(await reloader.ReloadAsync(canRestore ? ConfigSource.FromPrevious(before!) : SourceOf(head)));
        }

        Store.Prune(Running);
    }

    private ConfigResult Validate(ConfigSource source)
    {
        var (read, errors) = reloader.Validate(source);
        RevisionException.ThrowIfAny(errors);
        return read;
    }

    private string FormatDiff(ConfigResult next) => string.Join('\n', ConfigDiff.Between(reloader.Loaded, next));

    private byte[] ReadChunk(RevisionStore from, GetChunk request)
    {
        using var bundle = Offers.TryGetValue(request.Bundle, out var offer) ? new MemoryStream(offer) : from.OpenBundle(request.Bundle);
        bundle.Position = request.Offset;
        var chunk = new byte[ChunkBytes];
        return chunk[..bundle.ReadAtLeast(chunk, chunk.Length, throwOnEndOfStream: false)];
    }

    private PendingRollout RenewLease(Guid rollout)
    {
        if (_trial is not { } trial || trial.Id != rollout)
            throw new RevisionException("the node has left the rollout, because it restarted or lost contact with the coordinator");
        trial.RenewedAt = time.GetTimestamp();
        return trial;
    }

    private async Task<RolloutResponse> RunExclusiveAsync(Func<Task> change)
    {
        await _changeLock.WaitAsync();
        try
        {
            await change();
            return RolloutResponse.Done;
        }
        finally
        {
            _changeLock.Release();
        }
    }

    private static string EnsureSuccess(CommandResult result) => result.Ok ? result.Text : throw new RevisionException(result.Text);

    /// <summary>The state of one rollout on this node.</summary>
    private sealed record PendingRollout(Guid Id, RolloutPeer Coordinator, string Bundle)
    {
        public long RenewedAt { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

        public string Differences { get; set; } = "";

        /// <summary>The names of the VIPs, frontends and backends that were working before the rollout changed any node.</summary>
        public HashSet<string> Served { get; set; } = [];

        /// <summary>
        /// The configuration that was active before this rollout's configuration was activated. Null until that activation.
        /// </summary>
        public ConfigResult? Before { get; set; }
    }
}
