using System.Collections.Concurrent;
using System.Collections.Immutable;
using HaActors.Config;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>Returns the members of a node's cluster: empty if it has not joined one, and null without a reply.</summary>
internal delegate Task<ImmutableArray<string>?> MemberQuery(HostPort node, CancellationToken cancellation);

/// <summary>
/// Queries seeds for their members. A round of discovery waits only briefly, but its query stays open, so that a later round gets the
/// reply of a slow seed. Calls for the same seed must not overlap.
/// </summary>
/// <param name="direct">Uses the node's actor system.</param>
/// <param name="separate">Uses a new connection.</param>
internal sealed partial class SeedQueries(MemberQuery direct, MemberQuery separate, TimeProvider time, ILogger logger) : IDisposable
{
    private static readonly TimeSpan DirectWait = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SeparateWait = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan FormerMemberInterval = TimeSpan.FromSeconds(5);

    // Such a seed may have another key, and never reply.
    private static readonly TimeSpan StrangerInterval = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<HostPort, Silence> _silent = [];
    private long? _lastSeparateQuery;

    /// <returns>Null if the seed has not replied yet.</returns>
    public async Task<ImmutableArray<string>?> QueryAsync(HostPort seed)
    {
        var silence = _silent.GetOrAdd(seed, _ => new Silence(time.GetTimestamp()));
        var query = silence.Direct ??= direct(seed, silence.End.Token);
        if (await Task.WhenAny(query, Task.Delay(DirectWait, time)) == query)
        {
            silence.Direct = null;
            if (await query is { } members)
            {
                Forget(seed);
                return members;
            }
        }

        if (!silence.IsLong && time.GetElapsedTime(silence.Since) >= JoinPolicy.ReplyTimeout)
        {
            silence.IsLong = true;
            LogSilent(logger, seed, JoinPolicy.ReplyTimeout.TotalSeconds);
        }

        return null;
    }

    /// <summary>
    /// Queries a silent seed over a new connection. Two running actor systems ignore each other permanently after a quarantine.
    /// They also do if they connect to each other at the same time, and Akka stops reading the connection on which the peer sends.
    /// </summary>
    /// <returns>Null if no query is due, or the seed has not replied yet.</returns>
    public async Task<ImmutableArray<string>?> QuerySeparatelyAsync(HostPort seed, bool wasMember)
    {
        if (!_silent.TryGetValue(seed, out var silence) || !(wasMember || silence.IsLong))
            return null;
        if (silence.Separate is null && HasElapsed(_lastSeparateQuery, FormerMemberInterval)
            && (wasMember || HasElapsed(silence.LastSeparateQuery, StrangerInterval)))
        {
            _lastSeparateQuery = silence.LastSeparateQuery = time.GetTimestamp();
            silence.Separate = separate(seed, silence.End.Token);
            await Task.WhenAny(silence.Separate, Task.Delay(SeparateWait, time));
        }

        if (silence.Separate is not { IsCompleted: true } query)
            return null;
        silence.Separate = null;
        return await query;
    }

    /// <summary>Ends the queries to all other seeds, whose replies would be outdated when they are next needed.</summary>
    public void Retain(IEnumerable<HostPort> seeds)
    {
        foreach (var seed in _silent.Keys.Except(seeds))
            Forget(seed);
    }

    public void Dispose() => Retain([]);

    private bool HasElapsed(long? since, TimeSpan interval) => since is not { } start || time.GetElapsedTime(start) >= interval;

    private void Forget(HostPort seed)
    {
        if (_silent.TryRemove(seed, out var silence))
            silence.End.Cancel();
    }

    [LoggerMessage(LogLevel.Information, "{Seed} accepts connections but has not replied for {Seconds:0} s. It keeps its VIPs, and this "
        + "node keeps trying. If it is not overloaded, compare the cluster's name and key on both nodes.")]
    private static partial void LogSilent(ILogger logger, HostPort seed, double seconds);

    /// <summary>The open queries to a seed.</summary>
    private sealed record Silence(long Since)
    {
        public CancellationTokenSource End { get; } = new();

        public Task<ImmutableArray<string>?>? Direct { get; set; }

        public Task<ImmutableArray<string>?>? Separate { get; set; }

        public long? LastSeparateQuery { get; set; }

        public bool IsLong { get; set; }
    }
}
