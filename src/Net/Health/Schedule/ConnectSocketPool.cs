using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Health.Schedule;

/// <summary>
/// Reusable sockets for TCP checks. Disconnecting a socket for reuse takes a third of the kernel time needed to close it and open a new
/// one. Connections started in one scheduler iteration are polled together at its end, when nearby servers have already responded. Only
/// connections that are still pending then are added to epoll. Scheduler thread only.
/// </summary>
/// <remarks>
/// The final ACK of the handshake is held back, as in HAProxy's checks. The server's kernel sees a reset, and the application sees no
/// accept and logs nothing.
/// </remarks>
internal sealed class ConnectSocketPool(Epoll epoll) : IDisposable
{
    private const int MaxPending = 256;

    // The limit on idle sockets. It equals the number of concurrent probes at ten thousand checks a second, if servers respond within 100
    // ms.
    private const int MaxIdle = 1024;

    private readonly List<ConnectSocket?> _all = [];
    private readonly Stack<int> _free = [];
    private readonly Stack<ConnectSocket> _idleIPv4 = [];
    private readonly Stack<ConnectSocket> _idleIPv6 = [];
    private readonly ConnectSocket[] _pending = new ConnectSocket[MaxPending];
    private readonly PollBatch _poll = new(MaxPending);
    private int _pendingCount;

    /// <summary>Starts a connection. The check is notified of the result later.</summary>
    /// <returns>The socket, which the check must release; null on failure, with the reason in <paramref name="error"/>.</returns>
    public ConnectSocket? BeginConnect(ConnectCheck owner, in SocketName server, out int error)
    {
        var socket = Rent(server.Family);
        if (socket is null)
        {
            error = Marshal.GetLastSystemError();
            return null;
        }

        error = Sockets.Connect(socket.Fd, server) < 0 ? Marshal.GetLastSystemError() : 0;
        if (error is not (0 or Errno.InProgress))
        {
            Close(socket);
            return null;
        }

        error = 0;
        socket.Owner = owner;
        // Poll the pending sockets before adding the new one. Polling may complete a check, which must not happen before that check has
        // received its socket.
        if (_pendingCount == MaxPending)
            PollPending();
        _pending[_pendingCount++] = socket;
        return socket;
    }

    /// <summary>Reports the results of the connections started since the last call, and registers those still pending with epoll.</summary>
    public void PollPending()
    {
        if (_pendingCount == 0)
            return;
        var count = _pendingCount;
        for (var i = 0; i < count; i++)
            _poll.Set(i, _pending[i].Fd);
        _poll.Poll(count);
        _pendingCount = 0;
        for (var i = 0; i < count; i++)
        {
            var socket = _pending[i];
            var events = _poll.EventsOf(i);
            if (socket.Owner is not { } owner)
                continue;
            if (events != EpollEvents.None)
                owner.OnEvent(events);
            else if (socket.IsWatched || TryAddToEpoll(socket))
                owner.OnPending();
            else
                owner.Complete(Marshal.GetLastSystemError());
        }
    }

    /// <summary>Dispatches an epoll event to the socket with this index.</summary>
    public void OnEvent(int index, EpollEvents events) => _all[index]?.Owner?.OnEvent(events);

    /// <summary>Ends the connection with RST.</summary>
    /// <param name="isReusable">Whether other checks can connect with the socket.</param>
    public void Release(ConnectSocket socket, bool isReusable)
    {
        socket.Owner = null;
        var idle = IdleSocketsOf(socket.Family);
        if (isReusable && idle.Count < MaxIdle && Sockets.Disconnect(socket.Fd) == 0)
            idle.Push(socket);
        else
            Close(socket);
    }

    public void Dispose()
    {
        foreach (var socket in _all.ToArray())
        {
            if (socket is not null)
                Close(socket);
        }

        _poll.Dispose();
    }

    private Stack<ConnectSocket> IdleSocketsOf(ushort family) => family == SocketName.FamilyIPv6 ? _idleIPv6 : _idleIPv4;

    private ConnectSocket? Rent(ushort family)
    {
        if (IdleSocketsOf(family).TryPop(out var idle))
            return idle;
        var fd = Sockets.Open(family);
        if (fd < 0)
            return null;
        // A client socket delays the final handshake ACK if TCP_QUICKACK is off or TCP_DEFER_ACCEPT is set. Only the latter persists across
        // connections (tcp_rcv_synsent_state_process in net/ipv4/tcp_input.c).
        Sockets.SetDeferAccept(fd, seconds: 1);
        if (!_free.TryPop(out var index))
        {
            index = _all.Count;
            _all.Add(null);
        }

        return _all[index] = new ConnectSocket(fd, family, index);
    }

    // Edge-triggered, because epoll would otherwise report an idle socket continuously.
    private bool TryAddToEpoll(ConnectSocket socket) =>
        socket.IsWatched = epoll.TryAdd(socket.Fd, EpollEvents.Out | EpollEvents.EdgeTriggered, (ulong)socket.Index);

    private void Close(ConnectSocket socket)
    {
        Sockets.Abort(socket.Fd);
        _all[socket.Index] = null;
        _free.Push(socket.Index);
    }
}
