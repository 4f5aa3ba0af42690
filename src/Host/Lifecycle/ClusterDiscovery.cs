using System.Collections.Immutable;
using System.Net.Sockets;
using HaActors.Actors.Cluster;
using HaActors.Config;
using HaActors.Host.State;
using HaActors.Net.Common;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>
/// Joins or forms a cluster for one run of the actor system (an incarnation), then keeps looking for other clusters with the same name.
/// Clusters that formed separately during a partition merge when it heals.
/// </summary>
/// <param name="outside">Updated with the nodes that run outside this cluster.</param>
/// <param name="wasRemoved">Whether the previous incarnation was removed from a cluster.</param>
internal sealed partial class ClusterDiscovery(
    HostSettings settings, ActorSystemHost incarnation, OutsideNodes outside, bool wasRemoved, NodeEnvironment environment, ILogger logger)
{
    private static readonly TimeSpan JoinInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan MergeInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan JoinTimeout = TimeSpan.FromSeconds(5);

    private readonly HostPort _own = new(settings.Services.Node.Address.ToString(), settings.Cluster.Port);
    private readonly HashSet<string> _known = [];
    private readonly Task _stop = environment.Requests.StopRequested;

    private SeedQueries Queries => field ??= new(incarnation.QueryMembersAsync, QueryOnNewConnectionAsync, environment.Time, logger);

    public required MemberRoster Roster { private get; init; }

    public required MemberContacts Contacts { private get; init; }

    private bool IsStopped => _stop.IsCompleted || Roster.Retired.IsCompleted || incarnation.IsTerminating;

    /// <summary>Runs until the incarnation terminates.</summary>
    /// <returns>Whether this node has left its cluster for another one.</returns>
    public async Task<bool> RunAsync()
    {
        using var queries = Queries;
        var ended = Task.WhenAny(_stop, incarnation.Terminated);
        var start = environment.Time.GetTimestamp();
        while (!IsStopped)
        {
            try
            {
                if (incarnation.Members is not { IsEmpty: false } own)
                    await JoinAsync(environment.Time.GetElapsedTime(start));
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

            await TimerGrid.WaitAsync(incarnation.Members.IsEmpty ? JoinInterval : MergeInterval, ended);
        }

        return false;
    }

    private async Task JoinAsync(TimeSpan waited)
    {
        var probes = await ProbeAsync([]);
        if (IsStopped || JoinPolicy.SelectJoinTarget(Roster.Nodes, _own, probes, waited, wasRemoved) is not { } target)
        {
            await RestartIfIgnoredAsync(probes);
            return;
        }

        if (target == _own && wasRemoved)
            LogFormingAgain(logger);
        else if (target == _own)
            LogForming(logger);
        await Task.WhenAny(incarnation.JoinAsync(target), environment.DelayAsync(JoinTimeout), _stop);
    }

    /// <summary>A node that may not form a cluster would otherwise wait forever for a seed that ignores its actor system.</summary>
    private async Task RestartIfIgnoredAsync(SeedProbeResult[] probes)
    {
        foreach (var probe in probes)
        {
            if (IsStopped || (await QuerySeparatelyAsync(probe.Seed)).IsEmpty || await Queries.QueryAsync(probe.Seed) is not null)
                continue;
            LogReconnecting(logger, probe.Seed);
            await incarnation.LeaveAsync();
        }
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
        var lacksMajority = own.Length == 1 || own.Length * 2 <= Roster.Nodes.Length;
        foreach (var probe in await ProbeAsync(own))
        {
            var other = probe.Members ?? (lacksMajority && probe.Listens ? await QuerySeparatelyAsync(probe.Seed) : []);
            if (JoinPolicy.ShouldMergeInto(own, other) && !IsStopped)
                return other;
        }

        return null;
    }

    private async Task<ImmutableArray<string>> QuerySeparatelyAsync(HostPort seed) =>
        await Queries.QuerySeparatelyAsync(seed, wasMember: _known.Contains(seed.ToString())) ?? [];

    private async Task<ImmutableArray<string>?> QueryOnNewConnectionAsync(HostPort seed, CancellationToken cancellation)
    {
        await using var client = new ClusterQueryClient(settings);
        var members = await client.QueryMembersAsync(seed, JoinPolicy.ReplyTimeout, cancellation);
        return members is not null && await Contacts.MayJoinAsync(seed, client) ? members : null;
    }

    /// <param name="members">Known members, which are skipped.</param>
    private async Task<SeedProbeResult[]> ProbeAsync(ImmutableArray<string> members)
    {
        var known = Roster.Contacts;
        var contacts = known.Union(Contacts.Guess(members.Length)).Where(seed => seed != _own && !members.Contains(seed.ToString()));
        var probes = await Task.WhenAll(contacts.Select(ProbeAsync));
        Queries.Retain(probes.Where(probe => probe.Listens).Select(probe => probe.Seed));
        // A guessed address counts only once a node has replied from it.
        probes = Array.FindAll(probes, probe => known.Contains(probe.Seed) || probe.Members is not null);
        outside.VacantSeeds = [.. probes.Where(probe => probe.Refuses).Select(probe => probe.Seed.Host)];
        outside.AreJoining = probes.Any(probe => probe.Members is { IsEmpty: true });
        outside.ArePresent = probes.Any(probe => probe.Listens && probe.Members is null);
        return probes;
    }

    private async Task<SeedProbeResult> ProbeAsync(HostPort seed)
    {
        // Probe with plain TCP first: after failing to reach a node, Akka does not retry for a while.
        var (listens, refuses) = await environment.ProbePortAsync(seed);
        if (!listens)
            Contacts.OnUnreachable(seed);
        var members = listens ? await Queries.QueryAsync(seed) : null;
        return members is null || await Contacts.MayJoinAsync(seed)
            ? new SeedProbeResult(seed, listens, members) { Refuses = refuses }
            : new SeedProbeResult(seed, Listens: false, Members: null);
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

    [LoggerMessage(LogLevel.Warning, "{Seed} replies only on a new connection; this node restarts its cluster connections")]
    private static partial void LogReconnecting(ILogger logger, HostPort seed);
}
