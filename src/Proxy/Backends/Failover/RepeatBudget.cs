namespace HaActors.Proxy.Backends.Failover;

/// <summary>
/// Limits a backend's second attempts. An attempt that succeeds is refunded, so the budget limits only those in progress and those that did
/// not help. The latter are forgiven at 2% of the request rate. Thread-safe.
/// </summary>
internal sealed class RepeatBudget
{
    // Amounts are in hundredths of an attempt.
    private const long Cost = 100;
    private const long MinLimit = 10 * Cost;
    private const long LimitPerRequest = 20;
    private const long ForgivenPerRequest = 2;
    private const long ForgivenPerSecond = 10;

    private long _spent;
    private long _limit = MinLimit;

    /// <param name="isDoubtful">True if such attempts have not helped recently. They leave half of the budget to the others.</param>
    public bool TryTake(bool isDoubtful)
    {
        if (Interlocked.Add(ref _spent, Cost) <= Volatile.Read(ref _limit) / (isDoubtful ? 2 : 1))
            return true;
        Interlocked.Add(ref _spent, -Cost);
        return false;
    }

    public void Refund() => Forgive(Cost);

    /// <param name="requests">The backend's requests in the last second.</param>
    public void OnSecond(long requests)
    {
        // The limit falls slowly, because requests that hang do not count until they end.
        Volatile.Write(ref _limit, Math.Max(MinLimit + (requests * LimitPerRequest), _limit * 7 / 8));
        Forgive(ForgivenPerSecond + (requests * ForgivenPerRequest));
    }

    private void Forgive(long amount)
    {
        long spent;
        do
        {
            spent = Volatile.Read(ref _spent);
        }
        while (spent > 0 && Interlocked.CompareExchange(ref _spent, Math.Max(spent - amount, 0), spent) != spent);
    }
}
