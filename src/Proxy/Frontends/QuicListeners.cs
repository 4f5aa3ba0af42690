using HaActors.Net.Native;
using HaActors.Net.Traffic;
using HaActors.Net.Wire;

namespace HaActors.Proxy.Frontends;

/// <summary>The UDP sockets of one loop. A socket is read once it has had a frontend. Used by one thread.</summary>
internal sealed class QuicListeners : IDisposable
{
    private readonly Dictionary<QuicSocket, Entry> _entries = [];

    /// <summary>Creates a listener and starts it.</summary>
    public Func<QuicSocket, IQuicListener> Start { get; set; } = null!;

    /// <summary>Adds a socket or changes its binds; see <see cref="IQuicListener.SetBinds"/>.</summary>
    public void Set(QuicSocket socket, QuicBind[] binds)
    {
        if (!_entries.TryGetValue(socket, out var entry))
            _entries[socket] = entry = new Entry();
        if (entry.Binds.SequenceEqual(binds))
            return;

        if (binds.Any(bind => bind.Frontend is not null))
            entry.Listener ??= Start(socket);
        entry.Listener?.SetBinds(binds);
        entry.Advertise(binds);
    }

    public void Remove(QuicSocket socket)
    {
        if (_entries.Remove(socket, out var entry))
        {
            entry.Advertise([]);
            entry.Listener?.Dispose();
        }

        _ = FileDescriptor.Close(socket.Fd);
    }

    public List<QuicCount> CountConnections()
    {
        List<QuicCount> all = [];
        foreach (var (socket, entry) in _entries)
        {
            Dictionary<WireAddress, int> counts = [];
            entry.Listener?.CountConnections(counts);
            all.AddRange(counts.Select(count => new QuicCount(socket.Endpoint, count.Key.ToIPAddress(), count.Value)));
        }

        return all;
    }

    public void CloseConnections(WireAddress local)
    {
        foreach (var entry in _entries.Values)
            entry.Listener?.CloseConnections(local);
    }

    public void Dispose()
    {
        foreach (var socket in _entries.Keys.ToList())
            Remove(socket);
    }

    private sealed class Entry
    {
        public IQuicListener? Listener { get; set; }

        public QuicBind[] Binds { get; private set; } = [];

        public void Advertise(QuicBind[] binds)
        {
            foreach (var bind in Binds)
                bind.Frontend?.QuicBinds.Remove(bind);
            foreach (var bind in binds)
                bind.Frontend?.QuicBinds.Add(bind);
            Binds = binds;
        }
    }
}
