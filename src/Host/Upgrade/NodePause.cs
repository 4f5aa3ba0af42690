using System.Diagnostics;
using HaActors.Actors;
using HaActors.Host.Commands;
using HaActors.Net.Deferred;
using static HaActors.Actors.Messages.GuardianMessages;

namespace HaActors.Host.Upgrade;

/// <summary>What the next program needs to end a <see cref="NodePause"/>. Property names are JSON keys.</summary>
/// <param name="Vips">The VIPs to take back.</param>
/// <param name="Draining">The VIPs to which the node has connections.</param>
/// <param name="Descriptors">They must stay open until the rules of the relay are replaced.</param>
internal sealed record PauseHandoff(string[] Vips, string[] Draining, int[] Descriptors)
{
    /// <summary>Those of the VIPs that have stayed on the node. Null if there are none.</summary>
    public string[]? Stays { get; init; }
}

/// <summary>
/// The announced pause of a cluster member. Its VIPs move away while its program is replaced, and the peers relay the segments of its
/// connections to it. The pause exists only in the node's reports, so an interrupted upgrade leaves nothing behind.
/// </summary>
internal sealed class NodePause(NodeServices services, GuardianLink guardian, Func<bool> isStopping)
{
    /// <summary>Follows a node's name in the refusal while that node is being upgraded.</summary>
    public const string RivalSuffix = " is being upgraded; try again when it has finished";

    private const string NoRelay = "the nodes cannot pass segments to each other; see status, and check that no VIP has drain-timeout = 0s";

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan QueryTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReturnTimeout = TimeSpan.FromMinutes(1);

    // Some providers need more than a minute to move an address.
    private static readonly TimeSpan MoveTimeout = TimeSpan.FromMinutes(3);

    // The report that ends the previous node's upgrade may still be on its way.
    private static readonly TimeSpan RivalTimeout = TimeSpan.FromSeconds(5);

    private string[] _vips = [];

    /// <summary>Continues the pause of the previous program. Call it before the actors start.</summary>
    public void Inherit(PauseHandoff handoff)
    {
        _vips = handoff.Vips;
        services.Moves.Stays = handoff.Stays;
        services.Moves.IsPaused = true;
        services.Relay.Suspend();
    }

    /// <summary>Returns a message if another node is being upgraded, otherwise null.</summary>
    public Task<string?> FindRivalAsync() => WaitAsync(DescribeRival, RivalTimeout);

    /// <summary>Returns why a pause would harm clients, or null.</summary>
    public async Task<string?> FindObstacleAsync() =>
        (await WaitUntilSettledAsync()).Obstacle ?? (services.Relay.KeepsConnections ? null : NoRelay);

    public async Task<PauseOutlook> GetOutlookAsync()
    {
        try
        {
            return await guardian.AskAsync<PauseOutlook>(new GetPauseOutlook(), QueryTimeout);
        }
        catch (Exception e) when (e is RejoiningException or Akka.Actor.AskTimeoutException)
        {
            const string Reason = "the node is busy, or is rejoining its cluster";
            return new PauseOutlook { Obstacle = Reason, PendingDeparture = Reason, PendingReturn = Reason };
        }
    }

    /// <returns>The outlook that ended the wait. A later one may be unsettled again, and would name no VIP that must stay.</returns>
    public async Task<PauseOutlook> WaitUntilSettledAsync()
    {
        PauseOutlook last = new();
        await WaitAsync(outlook => (last = outlook).IsSettled ? null : outlook.Obstacle, JoinTimeout);
        return last;
    }

    /// <summary>Announces the pause and waits until the VIPs have moved. <see cref="EndAsync"/> must follow, also on failure.</summary>
    /// <returns>Null on success, otherwise the reason.</returns>
    public async Task<string?> BeginAsync()
    {
        var planned = await WaitUntilSettledAsync();
        _vips = [.. planned.Movable, .. planned.Stays];
        services.Moves.Stays = planned.Stays.IsEmpty ? null : [.. planned.Stays];
        services.Moves.IsPaused = true;

        // Two nodes that begin together see each other's pause no later than the acknowledgement, and both give up.
        string? rival = null;
        var pending = await WaitAsync(outlook => (rival = DescribeRival(outlook)) is null ? outlook.PendingDeparture : null, MoveTimeout);
        return rival ?? pending;
    }

    /// <summary>Freezes the relay for the next program.</summary>
    public async Task<PauseHandoff> SuspendRelayAsync()
    {
        await WhenRelayAppliedAsync().WaitAsync(QueryTimeout);
        services.Relay.Suspend();
        var descriptors = DeferredHandoverNetwork.Unwrap(services.Handover)?.RelayDescriptors ?? [];
        return new PauseHandoff(_vips, [.. services.Relay.Draining], [.. descriptors]) { Stays = services.Moves.Stays?.ToArray() };
    }

    /// <summary>Completes when the kernel has this program's rules.</summary>
    public Task ResumeRelayAsync(PauseHandoff handoff)
    {
        services.Relay.Resume(handoff.Draining);
        return WhenRelayAppliedAsync();
    }

    /// <summary>Ends the pause, if there is one, and takes the VIPs back.</summary>
    /// <returns>Null on success, otherwise what has not happened in time.</returns>
    public async Task<string?> EndAsync()
    {
        if (!services.Moves.IsPaused)
            return null;

        services.Relay.Resume([]);
        services.Moves.Reclaims = _vips;
        services.Moves.IsPaused = false;
        try
        {
            return await WaitAsync(outlook => outlook.PendingReturn, ReturnTimeout);
        }
        finally
        {
            services.Moves.Stays = null;
            services.Moves.Reclaims = null;
        }
    }

    private string? DescribeRival(PauseOutlook outlook) => (outlook.Rival ?? services.Relay.PausedPeers.FirstOrDefault()) is { } rival
        ? rival + RivalSuffix
        : null;

    private Task WhenRelayAppliedAsync()
    {
        var applied = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        services.Relay.WhenApplied(applied.SetResult);
        return applied.Task;
    }

    /// <returns>What is still pending at the timeout, or null.</returns>
    private async Task<string?> WaitAsync(Func<PauseOutlook, string?> findPending, TimeSpan timeout)
    {
        var start = Stopwatch.GetTimestamp();
        while (findPending(await GetOutlookAsync()) is { } pending)
        {
            if (isStopping() || Stopwatch.GetElapsedTime(start) > timeout)
                return pending;
            await Task.Delay(PollInterval);
        }

        return null;
    }
}
