namespace HaActors.Lab.Explore.Probes;

/// <summary>
/// Simulates the client. For each VIP it makes five requests per second on new connections, and keeps sending requests on a few long-lived
/// connections.
/// </summary>
internal sealed class ClientProbe(IReadOnlyList<string> addresses)
{
    public static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(1);

    /// <summary>
    /// TCP doubles its retransmission timeout after each attempt, so a working connection can be silent for twice as long as the longest
    /// fault.
    /// </summary>
    private static readonly TimeSpan SilenceTimeout = TimeSpan.FromSeconds(40);

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RequestInterval = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan LongRequestInterval = TimeSpan.FromMilliseconds(400);

    /// <summary>
    /// The client keeps one long connection per address for each of these lifetimes. After a VIP move, the connections with short lifetimes
    /// reconnect to the new owner, while the others stay on the previous owner.
    /// </summary>
    private static readonly TimeSpan[] Lifetimes = [TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(11), TimeSpan.FromSeconds(47)];

    private readonly List<ClientConnection> _short = [];
    private readonly ClientConnection?[] _long = new ClientConnection?[addresses.Count * Lifetimes.Length];
    private long _lastFailureTicks;
    private long _verifiedTicks;

    public Recording<RequestSample> Requests { get; } = new();

    public Recording<LostConnection> Losses { get; } = new();

    /// <summary>True if a request has failed or was slow within the last second.</summary>
    public bool IsFailing => Clock.Now.Ticks - Volatile.Read(ref _lastFailureTicks) < TimeSpan.TicksPerSecond;

    /// <summary>The latest time up to which every long-lived connection is known to have worked.</summary>
    public DateTime VerifiedUntil => new(Volatile.Read(ref _verifiedTicks), DateTimeKind.Utc);

    public void Run(CancellationToken stop)
    {
        var nextRequest = Clock.Now;
        while (!stop.IsCancellationRequested)
        {
            var now = Clock.Now;
            if (now >= nextRequest)
            {
                _short.AddRange(addresses.Select(address => new ClientConnection(address, now)));
                nextRequest = now + RequestInterval;
            }

            _short.RemoveAll(connection => TryFinish(connection, now));
            for (var slot = 0; slot < _long.Length; slot++)
            {
                _long[slot] = AdvanceLongConnection(
                    _long[slot] ?? new ClientConnection(addresses[slot % addresses.Count], now), Lifetimes[slot / addresses.Count], now);
            }

            Volatile.Write(ref _verifiedTicks, _long.Min(connection => connection?.LastRequest ?? now).Ticks);
            Thread.Sleep(Tick);
        }

        foreach (var connection in _short.Concat(_long))
            connection?.Dispose();
    }

    /// <summary>A connection that timed out was lost when its response was due, not when the client gave up.</summary>
    public static DateTime TimeOfLoss(ClientConnection connection, DateTime now) =>
        connection.HasTimedOut ? connection.LastRequest + Tick : now;

    private bool TryFinish(ClientConnection connection, DateTime now)
    {
        connection.Advance(now, RequestTimeout);
        if (connection.Error is not null || (connection.IsWaiting && now - connection.Opened > RequestInterval * 2))
            Volatile.Write(ref _lastFailureTicks, now.Ticks);
        if (connection.Error is null && connection.IsWaiting)
            return false;
        Requests.Add(new RequestSample(connection.Opened, connection.Address, connection.Error));
        connection.Dispose();
        return true;
    }

    /// <returns>Null if the connection has ended.</returns>
    private ClientConnection? AdvanceLongConnection(ClientConnection connection, TimeSpan lifetime, DateTime now)
    {
        if (!connection.IsWaiting && now - connection.LastRequest >= LongRequestInterval)
            connection.BeginRequest(now);
        connection.Advance(now, connection.Node is null ? RequestTimeout : SilenceTimeout);
        if (connection is { Error: { } error, Node: { } node })
            Losses.Add(new LostConnection(connection.Opened, TimeOfLoss(connection, Clock.Now), connection.Address, node, error));
        if (connection.Error is null && (connection.IsWaiting || now - connection.Opened < lifetime))
            return connection;
        connection.Dispose();
        return null;
    }
}
