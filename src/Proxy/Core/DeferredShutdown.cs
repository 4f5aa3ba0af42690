using HaActors.Net.Common;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Proxy.Core;

/// <summary>
/// Sends a close_notify alert and the FIN once a full socket has room. Without the alert, the peer would take a complete message for a
/// truncated one. Uses a duplicate of the descriptor, so that the session need not wait.
/// </summary>
internal sealed class DeferredShutdown : WheelTimer, IEventHandler
{
    // How long the peer may read nothing before the FIN is sent without the alert.
    private const long StallTimeoutMilliseconds = 60_000;

    private readonly EventLoop _loop;
    private readonly int _fd;
    private readonly ulong _token;
    private ReadOnlyMemory<byte> _unsent;
    private int _queued = -1;       // the bytes in the kernel's send queue at the last check
    private long _deadline;

    private DeferredShutdown(EventLoop loop, int fd, byte[] alert)
    {
        _loop = loop;
        _fd = fd;
        _unsent = alert;
        _token = loop.Handlers.Add(new EventTarget(this));
        loop.Memory.Budget.AddSockets(1);
    }

    /// <param name="alert">The part of the encrypted alert that the socket did not accept.</param>
    /// <returns>False if resources have run out. The caller must then send the FIN.</returns>
    public static bool TryStart(EventLoop loop, int socket, ReadOnlySpan<byte> alert)
    {
        var fd = loop.Memory.Budget.FreeSockets > 0 ? FileDescriptor.Duplicate(socket, 0) : -1;
        if (fd < 0)
            return false;
        var shutdown = new DeferredShutdown(loop, fd, alert.ToArray());
        if (!loop.Epoll.TryAdd(fd, EpollEvents.Out | EpollEvents.EdgeTriggered, shutdown._token))
        {
            shutdown.Release();
            return false;
        }

        shutdown.Expire();
        return true;
    }

    public void OnEvent(EpollEvents events)
    {
        var sent = Sockets.Send(_fd, _unsent.Span, more: true);
        if (sent == _unsent.Length || (sent < 0 && !Connection.WouldBlock()))
            Finish();
        else if (sent > 0)
            _unsent = _unsent[sent..];
    }

    public void OnFault() => Finish();

    public override void Expire()
    {
        var queued = Sockets.UnacknowledgedBytes(_fd);
        if (queued != _queued)
            _deadline = _loop.Now + StallTimeoutMilliseconds;
        _queued = queued;
        if (_loop.Now < _deadline)
            _loop.Wheel.Set(this, _deadline);
        else
            Finish();
    }

    private void Finish()
    {
        if (!_loop.Handlers.TryFind(_token, out _))
            return;
        Sockets.ShutdownSend(_fd);
        // Closing alone would not end the events while the session has the socket too.
        _loop.Epoll.Remove(_fd);
        Release();
    }

    private void Release()
    {
        _loop.Wheel.Cancel(this);
        _loop.Handlers.Remove(_token);
        _ = FileDescriptor.Close(_fd);
        _loop.Memory.Budget.AddSockets(-1);
    }
}
