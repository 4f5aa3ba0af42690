using HaActors.Host.Admin.Commands;
using HaActors.Host.Revisions;

namespace HaActors.Host.Admin.Rollout;

/// <summary>
/// Makes a revision of the cluster's current text and the files that have changed on this node. One per process. Thread-safe.
/// </summary>
internal sealed class FilePublisher(
    Reloader reloader, RolloutAgent agent, RolloutCoordinator coordinator, IRolloutNetwork network, TimeProvider time)
{
    public const string Busy = "is publishing changed files; try again";

    public const string ListsEnded = "the changes of lists through the socket have ended";

    // Below the timeouts of a rollout request and of systemctl reload.
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(40);

    private static readonly TimeSpan RetryStep = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan RenewalRetryInterval = TimeSpan.FromMinutes(1);

    private (long Time, IReadOnlyList<ClusterNode> Members)? _failedRenewal;

    /// <summary>Completes when no automatic publication is running.</summary>
    public Task Renewal { get; private set; } = Task.CompletedTask;

    private RevisionStore Store => agent.Follower.Store;

    /// <summary>
    /// Reloads the node's own file and, unless that was rejected, publishes the changed files. The changes that scripts have made to lists
    /// end last, so that an entry which is also in the published file holds without a gap.
    /// </summary>
    public async Task<CommandResult> ReloadAsync(Func<Task<CommandResult>> reloadOwnFile, RolloutOptions options)
    {
        var result = await ReloadAndPublishAsync(reloadOwnFile, options);
        if (!result.Ok || reloader.Lists is not { HasChanges: true } access || !await access.RunAsync(lists => lists.EndChanges()))
            return result;
        reloader.Log(new CommandResult(true, ListsEnded));
        return result with { Text = result.Changed == false ? ListsEnded : $"{result.Text}\n{ListsEnded}", Changed = true };
    }

    private async Task<CommandResult> ReloadAndPublishAsync(Func<Task<CommandResult>> reloadOwnFile, RolloutOptions options)
    {
        var before = reloader.Loaded;
        var own = await reloadOwnFile();
        if (ReferenceEquals(reloader.Loaded, before) || reloader.Loaded.Overlay is null)
            return own;

        var files = await PublishAsync(options);
        // Only a reload that changes something lists the warnings of the configuration.
        if (own.Changed == false && reloader.Loaded.InternalCa?.UnusedFileWarning is { } unused)
            files = files with { Warning = $"{files.Warning}\nnote: {unused}".TrimStart() };
        // A failure would stop the jobs that reload for another file.
        if (agent.Follower.DescribeChangedIncludes(copiedFrom: null) is { } includes)
            files = files with { Warning = $"{files.Warning}\n{includes}".TrimStart() };
        if (files is { Ok: true, Changed: false })
            return own with { Warning = files.Warning };
        reloader.Log(files);
        return own is { Ok: true, Changed: false } ? files : files with { Ok = own.Ok && files.Ok, Text = $"{own.Text}\n{files.Text}" };
    }

    public async Task<CommandResult> PublishAsync(RolloutOptions options)
    {
        if (reloader.Loaded.Overlay is not null)
            await agent.RecordOriginalsAsync([]);
        var pending = (await FindChangesAsync()).Publishable.Select(file => file.Path);
        var result = await PublishWithRetryAsync(each => each.Publishable, options);
        var changes = await FindChangesAsync();
        if (changes.Errors.Count > 0)
            return new CommandResult(false, string.Join('\n', changes.Errors.Append(result.Text))) { Warning = result.Warning };
        // A merged file differs from the cluster's version although its change is in effect.
        var unused = changes.Stale.ExceptBy(pending, file => file.Path).ToList();
        if (unused.Count == 0)
            return result;
        var described = FileChanges.DescribeUnapplied(unused.Select(file => FileChanges.AddLeftOutEntries(file, Store.Versions)));
        var stale = $"note: not in use, because the cluster has a later version: {described}. {FileChanges.StaleAdvice}";
        return result with { Warning = $"{result.Warning}\n{stale}".TrimStart() };
    }

    /// <summary>Starts to publish the renewals that the last synchronization has found. Called by one thread at a time.</summary>
    public void PublishRenewals()
    {
        if (!Renewal.IsCompleted || !agent.Follower.HasRenewals)
            return;
        var isWaiting = _failedRenewal is { } failed
            && time.GetElapsedTime(failed.Time) < RenewalRetryInterval && failed.Members.SequenceEqual(network.Members);
        if (!isWaiting)
            Renewal = RenewAsync();
    }

    /// <summary>Runs an operator's change, and repeats it if a publication was in its way. A renewal can begin at any time.</summary>
    public async Task<CommandResult> BetweenPublicationsAsync(Func<Task<CommandResult>> change)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            await Renewal;
            var head = Store.History.Head.Id;
            var result = await change();
            if (result.Ok || result.Retry == Retry.Never || time.GetElapsedTime(start) > MaxWait)
                return result;
            var wasOvertaken = Store.History.Head.Id != head && Store.History.HasTextOf(head);
            if (!wasOvertaken && result.Retry != Retry.AfterPublication)
                return result;
            // Publishers wait for odd multiples.
            await Task.Delay(RetryStep * 2, time);
        }
    }

    private async Task RenewAsync()
    {
        var members = network.Members;
        var result = await PublishWithRetryAsync(each => each.Renewed, new RolloutOptions(Revision.RenewalIssuer, _ => { }));
        _failedRenewal = result.Ok ? null : (time.GetTimestamp(), members);
        agent.Status.ReportRenewalFailure(result.Ok ? null : result.Text);
    }

    private Task<FileChanges> FindChangesAsync() => agent.Originals.FindChangesAsync(reloader.Loaded);

    // Configuration management reloads all nodes at once, so their rollouts collide. Each node waits for a different time.
    private async Task<CommandResult> PublishWithRetryAsync(Func<FileChanges, List<OriginalFile>> select, RolloutOptions options)
    {
        var start = time.GetTimestamp();
        while (true)
        {
            var result = await TryPublishAsync(select, options);
            if (result.Ok || result.Retry == Retry.Never || time.GetElapsedTime(start) > MaxWait)
                return result;
            var rank = network.Members.Count(member => string.CompareOrdinal(member.Name, reloader.Current.Services.Node.Name) < 0);
            await Task.Delay(RetryStep * (1 + (2 * rank)), time);
        }
    }

    private async Task<CommandResult> TryPublishAsync(Func<FileChanges, List<OriginalFile>> select, RolloutOptions options)
    {
        var names = "the changed files";
        try
        {
            // A reload without changed files must not depend on the other nodes.
            if (select(await FindChangesAsync()).Count == 0)
                return CommandResult.NoChange;
            var history = await coordinator.GetLatestHistoryAsync();
            var files = select(await FindChangesAsync());
            if (files.Count == 0 || Store.ReadBundle(history.Head.Bundle) is not { } head)
                return CommandResult.NoChange;

            names = FileChanges.NamesOf(files);
            var result = await coordinator.ApplyFilesAsync(
                history, FileChanges.Apply(head, files), names, areOriginals: true, options, files);
            return result.Ok || result.Changed == true ? result : Fail(result.Text, result.Retry);
        }
        catch (Exception e)
        {
            return Fail(e.Message, RolloutAgent.RetryAfter(e));
        }

        CommandResult Fail(string reason, Retry retry) =>
            new(false, $"Cannot publish {names}: {FileCopies.ShowOriginalPaths(reason)}") { Retry = retry };
    }
}
