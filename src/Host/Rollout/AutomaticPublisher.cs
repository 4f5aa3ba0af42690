using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.SharedFiles;

namespace HaActors.Host.Rollout;

/// <summary>
/// Makes the revisions that need no command: for renewed certificates, for the files that had changed before the start, and for variables
/// that all members have changed. One per process. Called by one thread at a time.
/// </summary>
internal sealed class AutomaticPublisher(
    Reloader reloader, RolloutAgent agent, RolloutCoordinator coordinator, IRolloutNetwork network, TimeProvider time)
{
    private const string StartIssuer = "start", VariablesIssuer = "environment";

    private static readonly TimeSpan RetryInterval = TimeSpan.FromMinutes(1);

    private (long Time, IReadOnlyList<ClusterNode> Members)? _failure;
    private HashSet<(string Path, string Digest)> _changedAtStart = [];

    /// <summary>Completes when no automatic publication is running.</summary>
    public Task Running { get; private set; } = Task.CompletedTask;

    /// <summary>Notes the changed files. An edit after this call waits for a reload, however long the node lacks a majority.</summary>
    public void RecordStart()
    {
        try
        {
            var running = reloader.Loaded;
            var files = running.Overlay is null ? [] : agent.Follower.FindChangedFiles(running).All;
            _changedAtStart =
                [.. from file in FileChanges.ExcludeDeployed(files, running) where file.HasBase select (file.Path, file.Digest)];
        }
        catch (Exception e) when (RevisionException.IsExpected(e))
        {
            // The first synchronization reports it.
        }
    }

    /// <summary>Starts to publish what the last synchronization has found.</summary>
    public void Poll()
    {
        var hasWork = agent.Follower.HasRenewals || agent.Follower.HasRotation || _changedAtStart.Count > 0;
        var isWaiting = _failure is { } failed
            && time.GetElapsedTime(failed.Time) < RetryInterval && failed.Members.SequenceEqual(network.Members);
        if (Running.IsCompleted && hasWork && !isWaiting)
            Running = RunAsync();
    }

    private static RolloutOptions CreateOptions(string issuer) => new(issuer, _ => { });

    private async Task RunAsync()
    {
        var members = network.Members;
        var renewal = await coordinator.Files.PublishWithRetryAsync(each => each.Renewed, CreateOptions(Revision.RenewalIssuer));
        agent.Status.ReportRenewalFailure(renewal.Ok ? null : renewal.Text);
        CommandResult[] others = [await PublishStartAsync(), await RotateAsync()];
        foreach (var result in others.Where(result => result is not { Ok: true, Changed: false }))
            reloader.Log(result);
        _failure = renewal.Ok && others.All(result => result.Ok) ? null : (time.GetTimestamp(), members);
    }

    private async Task<CommandResult> PublishStartAsync()
    {
        var changed = _changedAtStart;
        if (changed.Count == 0)
            return CommandResult.NoChange;
        var result = await coordinator.Files.PublishWithRetryAsync(
            each => each.Edited.FindAll(file => !file.IsEmptied && changed.Contains((file.Path, file.Digest))), CreateOptions(StartIssuer));
        if (result.Ok)
            _changedAtStart = [];
        return result;
    }

    private async Task<CommandResult> RotateAsync()
    {
        try
        {
            var result = await coordinator.Texts.RotateAsync(CreateOptions(VariablesIssuer));
            // The members may all try at once. The next synchronization shows whether anything is left to do.
            return result.Retry == Retry.Never ? result : CommandResult.NoChange;
        }
        catch (Exception e)
        {
            var isTransient = RolloutAgent.RetryAfter(e) != Retry.Never;
            return isTransient ? CommandResult.NoChange : new CommandResult(false, $"Cannot publish the changed variables: {e.Message}");
        }
    }
}
