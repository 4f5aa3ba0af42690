namespace HaActors.Net.Connections;

/// <summary>Schedules tickles. Each is repeated, because it may be lost or its VIP may not have a new owner yet.</summary>
internal sealed class TickleQueue(TimeProvider time)
{
    private static readonly TimeSpan[] RepeatDelays = [TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(3), TimeSpan.FromSeconds(10)];

    private readonly long _start = time.GetTimestamp();
    private readonly PriorityQueue<ClientConnection, TimeSpan> _due = new();
    private readonly Dictionary<ClientConnection, int> _attempts = [];

    public bool IsEmpty => _due.Count == 0;

    public void Add(ClientConnection connection)
    {
        if (!_attempts.ContainsKey(connection))
            _due.Enqueue(connection, time.GetElapsedTime(_start));
        _attempts[connection] = 0;
    }

    public IEnumerable<ClientConnection> TakeDue()
    {
        var now = time.GetElapsedTime(_start);
        while (_due.TryPeek(out var connection, out var due) && due <= now)
        {
            _due.Dequeue();
            var attempt = _attempts[connection]++;
            if (attempt < RepeatDelays.Length)
                _due.Enqueue(connection, now + RepeatDelays[attempt]);
            else
                _attempts.Remove(connection);
            yield return connection;
        }
    }
}
