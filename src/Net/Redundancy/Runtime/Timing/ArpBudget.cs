namespace HaActors.Net.Redundancy.Runtime.Timing;

/// <summary>The purpose of an ARP frame. The value is the part of the <see cref="ArpBudget"/> that it leaves to more urgent ones.</summary>
internal enum ArpUse
{
    /// <summary>Clients wait for it.</summary>
    Urgent = 0,
    PeerProbe = 2,
    Repetition = 4,
    Optional = 7,
}

/// <summary>
/// Limits the ARP frames that the engine sends on one interface in any second. With dynamic ARP inspection, Cisco's switches by default
/// disable a port above 15. Times are in ticks.
/// </summary>
internal sealed class ArpBudget
{
    /// <summary>How long a sender waits before it asks again.</summary>
    public static readonly long RetryDelay = Ticks.PerSecond / 20;

    // Leaves four frames to the kernel, which also replies to the peers' probes.
    private const int FramesPerVip = 11;
    private const int MinFramesPerAddress = 3;

    // The frames of each of the periods that overlap the last second.
    private readonly int[] _sent = new int[(Ticks.PerSecond / RetryDelay) + 1];
    private long _period;
    private int _used;
    private int _limit;

    public void ClearVips() => _limit = 0;

    public void AddVip(int addresses) => _limit += Math.Max(FramesPerVip, MinFramesPerAddress * addresses);

    public bool Allows(ArpUse use, int frames, long now)
    {
        Expire(now);
        var limit = Math.Max(_limit, FramesPerVip);
        return frames == 0 || (_used < limit - (int)use && _used + frames <= limit);
    }

    public bool TrySpend(ArpUse use, int frames, long now)
    {
        if (!Allows(use, frames, now))
            return false;
        Spend(frames, now);
        return true;
    }

    /// <summary>Counts frames that cannot wait.</summary>
    public void Spend(int frames, long now)
    {
        Expire(now);
        _sent[_period % _sent.Length] += frames;
        _used += frames;
    }

    private void Expire(long now)
    {
        var current = now / RetryDelay;
        _period = Math.Max(_period, current - _sent.Length);
        while (_period < current)
        {
            ref var expired = ref _sent[++_period % _sent.Length];
            _used -= expired;
            expired = 0;
        }
    }
}
