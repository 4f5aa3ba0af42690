using System.Runtime.CompilerServices;

namespace HaActors.Net.Proxy;

/// <summary>
/// What all loops know of one server: the places that are taken, and how it has done of late. One atomic step at each end of a session keeps
/// maxconn exact for the node.
/// </summary>
/// <param name="isBackendUsed">Set with the first place that is taken at any server of the backend.</param>
internal sealed class ServerLoad(int loops, StrongBox<bool> isBackendUsed)
{
    private long _invalidResponses;
    /// <summary>What <see cref="TryEnter"/> takes for no limit.</summary>
    public const int NoLimit = int.MaxValue;

    private long _open;
    private long _most;
    private bool _wasUsed;

    /// <summary>Who waits for this server and no other.</summary>
    public WaitBoard Waiting { get; } = new(loops);

    /// <summary>The server as each loop uses it; null: that loop has not heard of it yet. Written by that loop's thread.</summary>
    public LoopServer?[] Locals { get; } = new LoopServer?[loops];

    /// <summary>Connections that it refused or reset, or left unanswered.</summary>
    public InARow Errors { get; } = new();

    /// <summary>Requests without a good answer.</summary>
    public InARow BadAnswers { get; } = new();

    /// <summary>Why the last handshake with it broke; null: none did. For the log.</summary>
    public string? HandshakeFault { get; set; }

    /// <summary>What was wrong with the last response that violated HTTP; null if there was none.</summary>
    public string? ResponseFault { get; private set; }

    public long InvalidResponses => Volatile.Read(ref _invalidResponses);

    public void CountInvalidResponse(string reason)
    {
        ResponseFault = reason;
        Interlocked.Increment(ref _invalidResponses);
    }

    public long Open => Volatile.Read(ref _open);

    /// <summary>Most that were open at once.</summary>
    public long Most => Volatile.Read(ref _most);

    /// <summary>Whether a place was ever taken. Until then no counter of the server has moved.</summary>
    public bool WasUsed => Volatile.Read(ref _wasUsed);

    /// <summary>From now on; any thread.</summary>
    public void ForgetMost()
    {
        Volatile.Write(ref _most, Open);
        Waiting.ForgetMost();
    }

    /// <summary>Takes a place. One that is refused was never counted: who gives a place back must not find it taken for a moment by somebody who
    /// then waits, or both would leave it to each other.</summary>
    public bool TryEnter(int most)
    {
        var open = most == NoLimit ? Interlocked.Increment(ref _open) : Enter(most);
        // Two loops may overwrite each other's maximum; it is for operators, and off by one at most.
        if (open > _most)
        {
            Volatile.Write(ref _wasUsed, true);
            Volatile.Write(ref isBackendUsed.Value, true);
            Volatile.Write(ref _most, open);
        }

        return open > 0;
    }

    public void Leave() => Interlocked.Decrement(ref _open);

    // 0: there is no place.
    private long Enter(int most)
    {
        var open = Volatile.Read(ref _open);
        while (open < most)
        {
            var seen = Interlocked.CompareExchange(ref _open, open + 1, open);
            if (seen == open)
                return open + 1;
            open = seen;
        }

        return 0;
    }
}
