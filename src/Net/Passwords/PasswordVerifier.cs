using System.Collections.Concurrent;
using HaActors.Net.Native.Processes;

namespace HaActors.Net.Passwords;

/// <summary>
/// Verifies passwords on one thread for the whole process, so that password guessing can occupy at most one processor. The client with the
/// fewest waiting checks goes first. The thread starts with the first check.
/// </summary>
internal sealed class PasswordVerifier
{
    // The limit is high because, after a failover, many users behind one address may log in at the same time.
    public const int MaxWaitingPerClient = 256;

    private const int MaxWaiting = 4096;

    private static readonly Lazy<PasswordVerifier> Instance = new(() => new PasswordVerifier());

    private readonly ConcurrentQueue<(PasswordCheck Check, int Rank)> _added = new();
    private readonly AutoResetEvent _wake = new(false);
    private readonly int[] _waitingByClient = new int[ushort.MaxValue + 1];
    private int _waiting;

    public PasswordVerifier() => NamedThread.Create("ha-passwords", Run).Start();

    public static PasswordVerifier Shared => Instance.Value;

    /// <summary>Queues a check without waiting. Returns false if too many are queued.</summary>
    public bool TryAdd(PasswordCheck check)
    {
        var rank = Interlocked.Increment(ref _waitingByClient[check.Client]);
        var waiting = Interlocked.Increment(ref _waiting);
        // Half of the queue is reserved for clients that have no other check waiting.
        if (rank > MaxWaitingPerClient || waiting > (rank == 1 ? MaxWaiting : MaxWaiting / 2))
        {
            DecrementWaiting(check);
            return false;
        }

        _added.Enqueue((check, rank));
        _wake.Set();
        return true;
    }

    private void Run()
    {
        var queue = new PriorityQueue<PasswordCheck, (int Rank, long Arrival)>();
        for (long arrivals = 0; ;)
        {
            while (_added.TryDequeue(out var added))
                queue.Enqueue(added.Check, (added.Rank, arrivals++));
            if (queue.TryDequeue(out var check, out _))
            {
                check.Run();
                DecrementWaiting(check);
            }
            else
            {
                _wake.WaitOne();
            }
        }
    }

    private void DecrementWaiting(PasswordCheck check)
    {
        Interlocked.Decrement(ref _waitingByClient[check.Client]);
        Interlocked.Decrement(ref _waiting);
    }
}
