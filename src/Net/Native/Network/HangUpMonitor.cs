using System.Collections.Concurrent;
using System.Net.Sockets;
using HaActors.Net.Native.Processes;

namespace HaActors.Net.Native.Network;

/// <summary>
/// Reports when the peer closes a TCP connection, which the peer's kernel also does when the peer process dies. The monitor's thread has
/// real-time priority, because under CPU load the connection's reader would notice tens of milliseconds later.
/// </summary>
public sealed class HangUpMonitor : IDisposable
{
    private const int Batch = 16;

    // Keyed by descriptor. A new connection with the same number replaces the entry.
    private readonly ConcurrentDictionary<int, Action> _watched = [];
    private readonly Epoll _epoll = new(Batch);
    private readonly EventFd _stop = new();
    private readonly Thread _thread;
    private readonly Lock _gate = new();
    private bool _isDisposed;

    /// <exception cref="LinuxException">No descriptor is left.</exception>
    public HangUpMonitor()
    {
        _epoll.Add(_stop.Fd, EpollEvents.In, (ulong)_stop.Fd);
        _thread = new Thread(Run) { Name = "hang-ups", IsBackground = true };
        _thread.Start();
    }

    /// <summary>Watches a connection until either side closes it. Does nothing after <see cref="Dispose"/>. Thread-safe.</summary>
    /// <param name="closed">Called once on the monitor thread. Must not block.</param>
    public void Add(Socket connection, Action closed)
    {
        lock (_gate)
        {
            // After disposal the epoll's descriptor number may have been reused.
            if (_isDisposed)
                return;
            var fd = (int)connection.Handle;
            _watched[fd] = closed;
            _ = _epoll.TryAdd(fd, EpollEvents.ReadHangUp | EpollEvents.EdgeTriggered, (ulong)fd);
        }
    }

    public void Dispose()
    {
        lock (_gate)
        {
            if (_isDisposed)
                return;
            _isDisposed = true;
            _stop.Signal();
        }

        // Wait for the monitor thread only if this is another thread, because a callback on the monitor thread may call Dispose.
        if (Thread.CurrentThread != _thread)
            _thread.Join();
    }

    private void Run()
    {
        _ = RealtimeThread.TrySetFifo(RealtimeThread.UrgentPriority);
        for (var isStopping = false; !isStopping;)
        {
            for (var left = _epoll.Wait(-1); left > 0; left--)
            {
                var fd = (int)_epoll.TokenAt(left - 1);
                isStopping |= fd == _stop.Fd;
                if (_watched.TryRemove(fd, out var closed))
                    closed();
            }
        }

        _epoll.Dispose();
        _stop.Dispose();
    }
}
