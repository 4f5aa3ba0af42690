using HaActors.Net.Common;
using HaActors.Net.Native.Network;
using HaActors.Proxy.Core;

namespace HaActors.Proxy.Backends;

/// <summary>
/// Ends the sessions of a mail server that misses its keepalive probes, before the kernel does. The kernel would discard the socket, and a
/// server that has only lost its link would keep the mailboxes open after its return. Used only on the loop's thread.
/// </summary>
internal sealed class MailServerWatch(EventLoop loop) : WheelTimer
{
    /// <summary>How long the kernel repeats a FIN. By then, a server has logged an idle client out (RFC 9051 section 5.4).</summary>
    public static readonly TimeSpan MaxCloseTime = TimeSpan.FromMinutes(35);

    private const int IntervalMilliseconds = 1000;

    /// <param name="connection">Has short keepalives.</param>
    public void Add(ServerConnection connection)
    {
        Sockets.SetUserTimeout(connection.Fd, MaxCloseTime);
        connection.IsWatched = true;
        loop.Wheel.Set(this, loop.Now + IntervalMilliseconds);
    }

    public override void Expire()
    {
        var watched = loop.Backends.Connections.All.Where(connection => connection is { IsWatched: true, Fd: >= 0 }).ToList();
        if (watched.Count > 0)
            loop.Wheel.Set(this, loop.Now + IntervalMilliseconds);
        foreach (var connection in watched.Where(connection => connection.Fd >= 0 && Sockets.HasMissedShortKeepAlive(connection.Fd)))
            connection.ReportLoss();
    }
}
