using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Text;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Proxy.Log;

/// <summary>Writes lines to a stream, such as standard output.</summary>
public sealed class StreamSink(Stream stream) : ILogSink
{
    private readonly BufferedStream _buffered = new(stream, 64 * 1024);

    public int Write(ReadOnlySpan<byte> line)
    {
        try
        {
            _buffered.Write(line);
            _buffered.WriteByte((byte)'\n');
            return 0;
        }
        catch (Exception e) when (IsWriteFailure(e))
        {
            return 1;
        }
    }

    public int Flush()
    {
        IgnoreWriteFailure(_buffered.Flush);
        return 0;
    }

    public void Dispose() => IgnoreWriteFailure(_buffered.Dispose);

    private static void IgnoreWriteFailure(Action write)
    {
        try
        {
            write();
        }
        catch (Exception e) when (IsWriteFailure(e))
        {
        }
    }

    // Write failures, such as a full disk, only lose lines. They must not end the log thread.
    private static bool IsWriteFailure(Exception e) => e is IOException or ObjectDisposedException;
}

/// <summary>
/// Sends RFC 3164 datagrams to a syslog daemon over UDP or a local socket, as HAProxy does. A datagram that cannot be sent immediately is
/// lost. An unreachable daemon is retried with the next line.
/// </summary>
public sealed class SyslogSink : ILogSink
{
    private const int Informational = 6;    // RFC 3164 section 4.1.1, severity
    private const int MaxLineLength = 1024;   // RFC 3164 section 4.1
    private const int MaxJsonLength = 8096;   // rsyslog's default limit
    private const int LinesPerCall = 64;

    private readonly EndPoint _target;
    private readonly int _priority;
    private readonly string _tag;
    private readonly DatagramBatch _batch = new(LinesPerCall, MaxJsonLength);
    private byte[] _prefix = [];
    private long _second = -1;
    private Socket? _socket;

    /// <param name="target">An IP endpoint or a Unix socket.</param>
    /// <param name="facility">0-23 (RFC 3164 section 4.1.1); local0 is 16.</param>
    /// <param name="host">The name of this node. Omitted on a local socket, where the daemon knows it.</param>
    /// <param name="program">The tag, without the process ID.</param>
    public SyslogSink(EndPoint target, int facility, string host, string program)
    {
        _target = target;
        _priority = (facility * 8) + Informational;
        var tag = $"{program}[{Environment.ProcessId}]: ";
        _tag = target is IPEndPoint ? $"{host} {tag}" : tag;
    }

    public int Write(ReadOnlySpan<byte> line)
    {
        var lost = _batch.IsFull ? Flush() : 0;
        // Allow JSON lines to be longer, because a truncated JSON object cannot be parsed at all.
        var datagram = new LogLineWriter(line is [.., (byte)'}'] ? _batch.Next : _batch.Next[..MaxLineLength]);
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
            if (!TryConnect())
                return EndBatch(lost + _batch.Count - at);
            var sent = _batch.Send((int)_socket!.Handle, at);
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
        return _prefix = Encoding.UTF8.GetBytes($"<{_priority}>{date} {_tag}");
    }

    private bool TryConnect()
    {
        if (_socket is not null)
            return true;
        try
        {
            _socket = new Socket(_target.AddressFamily, SocketType.Dgram, ProtocolType.Unspecified);
            _socket.Connect(_target);
            return true;
        }
        catch (SocketException)
        {
            Disconnect();
            return false;
        }
    }
}
