using System.Collections.Immutable;
using HaActors.Actors.Barrier;

namespace HaActors.Host.Commands;

/// <summary>
/// Paces a command that waits for sessions to end. A reading without sessions counts only if it follows a barrier. There is no barrier
/// while sessions remain, because it makes every node read all its counters.
/// </summary>
internal sealed class IdleWatch(Func<Task<BarrierMessages.Settled>> settle, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500);

    // Where the barrier does not reach, counts are read once a second and replicated once a second.
    private static readonly TimeSpan MaxLag = TimeSpan.FromSeconds(3);

    private BarrierMessages.Settled? _settled;
    private long? _idleSince;

    /// <summary>True if the command also has effects that the barrier does not cover.</summary>
    public bool MayLag { get; init; }

    /// <summary>The nodes whose counts are unknown in the current reading.</summary>
    public ImmutableArray<string> Unconfirmed => _settled?.Unconfirmed ?? [];

    /// <summary>Records a reading. Returns true if the wait is over.</summary>
    public bool Confirm(bool isIdle)
    {
        if (!isIdle)
        {
            _idleSince = null;
            return false;
        }

        _idleSince ??= time.GetTimestamp();
        if (_settled is null)
            return false;
        return !(MayLag || _settled.MayLag) || time.GetElapsedTime(_idleSince.Value) >= MaxLag;
    }

    /// <summary>Completes when the next reading is due.</summary>
    public async Task WaitAsync(CancellationToken stop)
    {
        var isIdle = _idleSince is not null;
        if (!isIdle || _settled is not null)
            await Task.Delay(PollInterval, time, stop);
        _settled = isIdle || !Unconfirmed.IsEmpty ? await settle() : null;
    }
}
