using System.Collections.Immutable;
using System.Diagnostics;
using System.Net.Sockets;
using HaActors.Actors.Cluster;
using HaActors.Config;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>
/// Joins or forms a cluster for one run of the actor system (an incarnation), then keeps looking for other clusters with the same name.
/// Clusters that formed separately during a partition merge when it heals.
/// </summary>
/// <param name="outside">Updated with whether incompatible nodes are present.</param>
/// <param name="wasRemoved">Whether the previous incarnation was removed from a cluster.</param>
/// <param name="stop">Completes when the node must stop.</param>
internal sealed partial class ClusterDiscovery(
    HostSettings settings, ActorSystemHost incarnation, OutsideNodes outside, bool wasRemoved, Task stop, ILogger logger)
{
    private static readonly TimeSpan JoinInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MergeInterval = TimeSpan.FromSeconds(1);

    // Limits how often nodes that Akka has quarantined are queried. Each query needs a temporary actor system, which costs as much CPU time
    // as an idle node uses in a minute.
    private static readonly TimeSpan QuarantinedQueryInterval = TimeSpan.FromSeconds(5);

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ReplyTimeout = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan QuarantinedReplyTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(5);

    private readonly HostPort _own = new(settings.Services.Node.Address.ToString(), settings.Cluster.Port);
    private readonly HashSet<string> _known = [];
    private long _lastQuarantinedQuery;
    private long _silentSince;
    private bool _hasLoggedOutside;

    private bool IsStopped => stop.IsCompleted || incarnation.IsTerminating;

    /// <summary>Runs until the incarnation terminates.</summary>
    /// <returns>Whether this node has left its cluster for another one.</returns>
    public async Task<bool> RunAsync()
    {
        var start = Stopwatch.GetTimestamp();
        while (!IsStopped)
        {
            try
            {
                if (incarnation.Members is not { IsEmpty: false } own)
                    await JoinAsync(Stopwatch.GetElapsedTime(start));
                else if (await FindPreferredClusterAsync(own) is { } other)
                    return Leave(own, other);
            }
            catch (Exception) when (IsStopped)
            {
                break;
            }
            catch (Exception e)
            {
                // Keep searching after any error. If the search stopped, two separate clusters might never merge and would both keep
                // assigning the same VIPs.
                LogSearchFailed(logger, e.GetBaseException().Message);
            }

            await Task.WhenAny(stop, incarnation.Terminated, Task.Delay(incarnation.Members.IsEmpty ? JoinInterval : MergeInterval));
        }

        return false;
    }

    private async Task JoinAsync(TimeSpan waited)
    {
        var probes = await ProbeAsync([]);
        if (IsStopped || JoinPolicy.SelectJoinTarget(settings.Cluster.Seeds, _own, probes, waited, wasRemoved) is not { } target)
            return;
        if (target == _own && wasRemoved)
            LogFormingAgain(logger);
        else if (target == _own)
            LogForming(logger);
        await Task.WhenAny(incarnation.JoinAsync(target), Task.Delay(JoinTimeout), stop);
    }

    private bool Leave(ImmutableArray<string> own, ImmutableArray<string> other)
    {
        LogMerging(logger, string.Join(' ', other), string.Join(' ', own));
        _ = incarnation.LeaveAsync();
        return true;
    }

    private async Task<ImmutableArray<string>?> FindPreferredClusterAsync(ImmutableArray<string> own)
    {
        _known.UnionWith(own);
        var lacksMajority = own.Length == 1 || own.Length * 2 <= settings.Cluster.Seeds.Length;
        foreach (var probe in await ProbeAsync(own))
        {
            var other = probe.Members ?? (lacksMajority && probe.Listens ? await QueryQuarantinedAsync(probe.Seed) : []);
            if (JoinPolicy.ShouldMergeInto(own, other) && !IsStopped)
                return other;
        }

        return null;
    }

    /// <summary>
    /// Queries a node that Akka may have quarantined although it was alive. After a quarantine, the two nodes' actor systems ignore each
    /// other permanently, so the query is sent from a temporary actor system.
    /// </summary>
    private async Task<ImmutableArray<string>> QueryQuarantinedAsync(HostPort seed)
    {
        if (!_known.Contains(seed.ToString())
            || (_lastQuarantinedQuery != 0 && Stopwatch.GetElapsedTime(_lastQuarantinedQuery) < QuarantinedQueryInterval))
        {
            return [];
        }

        _lastQuarantinedQuery = Stopwatch.GetTimestamp();
        return await incarnation.QueryMembersWithTemporarySystemAsync(settings, seed, QuarantinedReplyTimeout) ?? [];
    }

    /// <param name="members">Known members, which are skipped.</param>
    private async Task<SeedProbeResult[]> ProbeAsync(ImmutableArray<string> members)
    {
        var probes =
            await Task.WhenAll(settings.Cluster.Seeds.Where(seed => seed != _own && !members.Contains(seed.ToString())).Select(ProbeAsync));
        outside.VacantSeeds = [.. probes.Where(probe => probe.Refuses).Select(probe => probe.Seed.Host)];
        outside.AreJoining = probes.Any(probe => probe.Members is { IsEmpty: true });
        UpdateOutsideNodes(probes.Any(probe => probe.Listens && probe.Members is null));
        return probes;
    }

    // Records whether nodes with an incompatible protocol are running outside this cluster. The flag is set immediately, so that no member
    // of this cluster takes over their VIPs. The warning is logged only if those nodes still do not reply after a timeout, because a
    // compatible node that is starting also accepts connections before it replies.
    private void UpdateOutsideNodes(bool areThere)
    {
        outside.ArePresent = areThere;
        var now = Stopwatch.GetTimestamp();
        _silentSince = !areThere ? 0 : _silentSince == 0 ? now : _silentSince;
        var isCertain = areThere && Stopwatch.GetElapsedTime(_silentSince, now) >= JoinPolicy.ReplyTimeout;
        if (isCertain == _hasLoggedOutside || (areThere && !isCertain))
            return;
        _hasLoggedOutside = isCertain;
        if (isCertain)
            LogIncompatibleNodes(logger);
        else
            LogNoIncompatibleNodes(logger);
    }

    private async Task<SeedProbeResult> ProbeAsync(HostPort seed)
    {
        // Probe with plain TCP first: after failing to reach a node, Akka does not retry for a while.
        var (listens, refuses) = await ProbePortAsync(seed);
        return new SeedProbeResult(
            seed, listens, listens ? await incarnation.QueryMembersAsync(seed, ReplyTimeout) : null)
        { Refuses = refuses };
    }

    public static async Task<(bool Listens, bool Refuses)> ProbePortAsync(HostPort seed)
    {
        using var client = new TcpClient();
        var connected = client.ConnectAsync(seed.Host, seed.Port);
        _ = connected.ContinueWith(failed => failed.Exception, TaskContinuationOptions.OnlyOnFaulted);
        await Task.WhenAny(connected, Task.Delay(ConnectTimeout));
        if (connected.IsCompleted)
        {
            return (connected.IsCompletedSuccessfully,
                connected.Exception?.GetBaseException() is SocketException { SocketErrorCode: SocketError.ConnectionRefused });
        }

        // Ask the kernel whether the connect succeeded, because in a CPU-starved process the timeout can fire before the completion is
        // handled. Mistaking a live seed for dead would create a second cluster.
        return (client.Client.Poll(0, SelectMode.SelectWrite) && !client.Client.Poll(0, SelectMode.SelectError), false);
    }

    [LoggerMessage(LogLevel.Warning, "cannot search for other clusters: {Reason}")]
    private static partial void LogSearchFailed(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Warning,
        "found another cluster with the same name ({OtherMembers}); this node leaves its current cluster ({OwnMembers}) to join it")]
    private static partial void LogMerging(ILogger logger, string otherMembers, string ownMembers);

    [LoggerMessage(LogLevel.Information, "no seed node is a member of a cluster; forming a new one")]
    private static partial void LogForming(ILogger logger);

    [LoggerMessage(LogLevel.Information, "a majority of the seeds is reachable and none belongs to a cluster; forming a new one")]
    private static partial void LogFormingAgain(ILogger logger);

    [LoggerMessage(LogLevel.Information,
        "found incompatible nodes (an older version or different cluster keys); they keep their VIPs until they stop")]
    private static partial void LogIncompatibleNodes(ILogger logger);

    [LoggerMessage(LogLevel.Information, "no incompatible nodes remain")]
    private static partial void LogNoIncompatibleNodes(ILogger logger);
}
