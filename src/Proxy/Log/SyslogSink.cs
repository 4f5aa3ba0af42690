using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Log;

/// <summary>A syslog daemon, and how this node identifies its lines there.</summary>
/// <param name="Endpoint">An IP endpoint or a Unix socket.</param>
/// <param name="Facility">0-23 (RFC 3164 section 4.1.1); local0 is 16.</param>
/// <param name="Host">The name of this node. Omitted on a local socket, where the daemon knows it.</param>
/// <param name="Program">The tag, without the process ID.</param>
public sealed record SyslogTarget(EndPoint Endpoint, int Facility, string Host, string Program)
{
    /// <summary>What stands between the date and the text of a line.</summary>
    public string Tag => $"{(Endpoint is IPEndPoint ? $"{Host} " : "")}{Program}[{Environment.ProcessId}]: ";

    /// <summary>Returns a connected socket; null if that is not possible now.</summary>
    public SafeHandle? Connect()
    {
        Socket? socket = null;
        try
        {
            socket = new Socket(Endpoint.AddressFamily, SocketType.Dgram, ProtocolType.Unspecified);
            socket.Connect(Endpoint);
            return new SafeFileHandle(FileDescriptor.Duplicate((int)socket.Handle, 0), ownsHandle: true) is { IsInvalid: false } copy
                ? copy
                : null;
        }
        catch (SocketException)
        {
            return null;
        }
        finally
        {
            socket?.Dispose();
        }
    }
}

/// <summary>
/// Sends RFC 3164 datagrams to a syslog daemon over UDP or a local socket, as HAProxy does. A datagram that cannot be sent immediately is
/// lost. An unreachable daemon is retried with the next line.
/// </summary>
/// <param name="connect">See <see cref="SyslogTarget"/>, also for the other parameters.</param>
public sealed class SyslogSink(Func<SafeHandle?> connect, int facility, string tag) : ILogSink
{
    private const int Informational = 6;    // RFC 3164 section 4.1.1, severity
    private const int MaxLineLength = 1024;   // RFC 3164 section 4.1
    private const int MaxJsonLength = 8096;   // rsyslog's default limit
    private const int LinesPerCall = 64;

    private readonly int _priority = (facility * 8) + Informational;
    private readonly DatagramBatch _batch = new(LinesPerCall, MaxJsonLength);
    private byte[] _prefix = [];
    private long _second = -1;
    private SafeHandle? _socket;

    public SyslogSink(SyslogTarget target)
        : this(target.Connect, target.Facility, target.Tag)
    {
    }

    // Allow JSON lines to be longer, because a truncated JSON object cannot be parsed at all.
    public int Write(ReadOnlySpan<byte> line) => Write(line, isWhole: line is [.., (byte)'}']);

    public int WriteWhole(ReadOnlySpan<byte> line) => Write(line, isWhole: true);

    private int Write(ReadOnlySpan<byte> line, bool isWhole)
    {
        var lost = _batch.IsFull ? Flush() : 0;
        var datagram = new LogLineWriter(isWhole ? _batch.Next : _batch.Next[..MaxLineLength]);
        datagram.Add(GetPrefix());
        datagram.Add(line);
        _batch.Add(datagram.Written.Length);
        return lost;
    }

    public int Flush()
    {
        var lost = 0;
        for (var at = 0; at < _batch.Count;)
        {
            _socket ??= connect();
            if (_socket is null)
                return EndBatch(lost + _batch.Count - at);
            var sent = _batch.Send((int)_socket.DangerousGetHandle(), at);
            if (sent > 0)
            {
                at += sent;
                continue;
            }

            // EAGAIN only means that the socket buffer is temporarily full. Any other error may mean that the syslog daemon has recreated
            // its socket.
            if (Marshal.GetLastPInvokeError() != Errno.Again)
                Disconnect();
            at++;
            lost++;
        }

        return EndBatch(lost);
    }

    public void Dispose()
    {
        Disconnect();
        _batch.Dispose();
    }

    private int EndBatch(int lost)
    {
        _batch.Clear();
        return lost;
    }

    private void Disconnect()
    {
        _socket?.Dispose();
        _socket = null;
    }

    /// <summary>Returns the syslog prefix: priority, date and tag. It is the same for all lines written within one second.</summary>
    private byte[] GetPrefix()
    {
        var second = Environment.TickCount64 / 1000;
        if (second == _second)
            return _prefix;
        _second = second;
        var date = DateTime.Now.ToString("MMM d HH:mm:ss", CultureInfo.InvariantCulture);
        // RFC 3164 section 4.1.2: a day below 10 is padded with a space.
        if (date[5] == ' ')
            date = date.Insert(4, " ");
        return _prefix = Encoding.UTF8.GetBytes($"<{_priority}>{date} {tag}");
    }
}
