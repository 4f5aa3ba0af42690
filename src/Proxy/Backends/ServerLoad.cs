using System.Runtime.CompilerServices;
using HaActors.Proxy.Backends.Failover;
using HaActors.Proxy.Tls;

namespace HaActors.Proxy.Backends;

/// <summary>
/// The state of one server that all loops share: its slots in use and its recent failures. One atomic operation when a session starts and
/// one when it ends keep maxconn exact for the node.
/// </summary>
/// <param name="isBackendUsed">Set when the first slot on any server of the backend is acquired.</param>
internal sealed class ServerLoad(int loops, StrongBox<bool> isBackendUsed)
{
    private long _invalidResponses;
    /// <summary>The value that means no limit for <see cref="TryAcquire"/>.</summary>
    public const int NoLimit = int.MaxValue;

    // With a waiting room, requests without a pass get at least a quarter of the slots that become free.
    private const int TurnsPerReservedTurn = 4;

    private int _turns;
    private int _abandoned;
    private long _open;
    private long _inactive;
    private long _pages;
    private long _oldSessions;
    private long _peak;
    private bool _wasUsed;

    /// <summary>The state of this server's own queue.</summary>
    public SharedQueueState Waiting { get; } = new(loops);

    /// <summary>
    /// The server's latest <c>LoopServer</c> on each loop; null if that loop has none yet. Each entry is written by its loop's thread.
    /// </summary>
    public LoopServer?[] Locals { get; } = new LoopServer?[loops];

    /// <summary>Used only with <c>server-failover</c>.</summary>
    public ServerRecord Record { get; } = new();

    public KeepAliveEvidence KeepAlive { get; } = new();

    /// <summary>Used only with <c>tls.sni-from-host</c>.</summary>
    public AcceptedHosts AcceptedHosts { get; } = new();

    /// <summary>Connections that were refused, reset or timed out.</summary>
    public ConsecutiveFailures ConnectionErrors { get; } = new();

    /// <summary>
    /// Consecutive requests that the server did not accept, or whose response had a failure status, was invalid or timed out.
    /// </summary>
    public ConsecutiveFailures BadResponses { get; } = new();

    /// <summary>The reason for the last failed TLS handshake, for the log; null if there was none.</summary>
    public string? HandshakeError { get; set; }

    /// <summary>What was wrong with the last response that violated HTTP; null if there was none.</summary>
    public string? ResponseFault { get; private set; }

    public long InvalidResponses => Volatile.Read(ref _invalidResponses);

    public void CountInvalidResponse(string reason)
    {
        ResponseFault = reason;
        Interlocked.Increment(ref _invalidResponses);
    }

    public long Open => Volatile.Read(ref _open);

    /// <summary>The slots in use without those of old workers. Read it under the data plane's lock.</summary>
    public long OwnSessions => Open - _oldSessions;

    /// <summary>The slots of requests that wait for the server.</summary>
    public long Active => Math.Max(0, Open - Volatile.Read(ref _inactive));

    /// <summary>Those of the <see cref="Active"/> slots that wait for a page.</summary>
    public long Pages => Volatile.Read(ref _pages);

    /// <summary>The slots of requests whose clients have left.</summary>
    public int Abandoned => Volatile.Read(ref _abandoned);

    /// <summary>See <see cref="Net.Model.ServerPool.Drained"/>. Set before the loops receive that pool.</summary>
    public bool IsDrained { get; set; }

    /// <summary>The peak number of slots in use.</summary>
    public long Peak => Volatile.Read(ref _peak);

    /// <summary>True once a slot has been acquired. Until then, all of the server's counters are 0.</summary>
    public bool WasUsed => Volatile.Read(ref _wasUsed);

    /// <summary>Resets the peaks to the current values. Callable from any thread.</summary>
    public void ResetPeaks()
    {
        Volatile.Write(ref _peak, Open);
        Waiting.ResetPeak();
    }

    /// <summary>
    /// Acquires a connection slot. A failed attempt never raises the count, even briefly. If it did, a loop that has just released a slot
    /// could see that slot as taken and not hand it to a waiting session, so the slot would stay unused.
    /// </summary>
    public bool TryAcquire(int max)
    {
        var open = max == NoLimit ? Interlocked.Increment(ref _open) : IncrementIfBelow(max);
        // Two loops may overwrite each other's peak. It is only informational, and off by at most one.
        if (open > _peak)
        {
            Volatile.Write(ref _wasUsed, true);
            Volatile.Write(ref isBackendUsed.Value, true);
            Volatile.Write(ref _peak, open);
        }

        return open > 0;
    }

    public void Release() => Interlocked.Decrement(ref _open);

    public void CountAbandoned(int change) => Interlocked.Add(ref _abandoned, change);

    /// <summary>Counts a slot that is handed to a waiter. Returns true if waiters without a pass come first this time.</summary>
    public bool TakeReservedTurn() => Interlocked.Increment(ref _turns) % TurnsPerReservedTurn == 0;

    /// <summary>Counts sessions of old workers as slots in use or, if negative, releases them.</summary>
    public void AddOldSessions(long change)
    {
        _oldSessions += change;
        CountWork(ServerWork.None, change);
        Interlocked.Add(ref _open, change);
    }

    /// <summary>Counts slots in use as this kind of work or, if negative, ends that. Any other slot counts as a request.</summary>
    public void CountWork(ServerWork work, long change)
    {
        if (work == ServerWork.None)
            Interlocked.Add(ref _inactive, change);
        else if (work == ServerWork.Page)
            Interlocked.Add(ref _pages, change);
    }

    // Returns the new count, or 0 if there is no free slot.
    private long IncrementIfBelow(int max)
    {
        var open = Volatile.Read(ref _open);
        while (open < max)
        {
            var seen = Interlocked.CompareExchange(ref _open, open + 1, open);
            if (seen == open)
                return open + 1;
            open = seen;
        }

        return 0;
    }
}
