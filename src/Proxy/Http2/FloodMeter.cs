namespace HaActors.Proxy.Http2;

/// <summary>
/// A token bucket for frames that are cheap for a peer to send and that cost the proxy work. Tokens are added slowly over time and also for
/// useful traffic, so a peer is limited only when it sends such frames out of proportion to its useful traffic. Used by the loop's thread.
/// </summary>
internal struct FloodMeter
{
    /// <summary>
    /// The token cost of an expensive frame. An idle peer may send 1000 of them in a burst and then 33 per second, as in nghttp2.
    /// </summary>
    public const int Expensive = 30;

    /// <summary>The token cost of a cheap frame. An idle peer may send 30,000 of them in a burst and then 1000 per second.</summary>
    public const int Cheap = 1;

    private const int Burst = 1000 * Expensive;

    // The maximum number of tokens in the bucket. It keeps a peer from saving up tokens for a flood. It is larger than one burst, because a
    // peer may react to our frames long after they were written and earned their tokens.
    private const int MaxBalance = 10 * Burst;

    private long _refilledAt;
    private int _balance;

    /// <param name="now">The loop's clock, in milliseconds.</param>
    public void Begin(long now) => (_refilledAt, _balance) = (now, Burst);

    /// <summary>Adds tokens for useful traffic: enough for the given number of <see cref="Expensive"/> frames.</summary>
    public void EarnTokens(int frames) => _balance = Math.Min(_balance + (frames * Expensive), MaxBalance);

    /// <returns>False if the peer has exceeded the limit.</returns>
    public bool TrySpend(int cost, long now)
    {
        if (_balance < Burst)
            _balance = (int)Math.Min(Burst, _balance + (now - _refilledAt));
        _refilledAt = now;
        return (_balance -= cost) >= 0;
    }
}
