using System.Text;
using HaActors.Net.Native.Quic;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Scheduling;

namespace HaActors.Proxy.Http3;

/// <summary>Passes the response of one stream to nghttp3. The proxy wrote its heads, so they are valid. Reused for later streams.</summary>
internal sealed class ResponseOutput(Http3LoopState shared, Http3Stream stream)
{
    // The bytes that wait for the congestion window, per stream.
    private const int MaxUnsent = 128 << 10;

    // With more queued streams, each may hold less. They would otherwise use up the connection's limit, and leave an urgent one no room.
    private const int ManyQueued = 32, MaxUnsentIfMany = 32 << 10;

    // Per connection. 8 MB fill 600 Mbit/s at a round-trip time of 100 ms.
    private const int MaxUnacknowledged = 8 << 20, MaxUnacknowledgedIfShort = 256 << 10;

    private enum Phase : byte
    {
        Head,
        Data,
        Tunnel,
        Done,
    }

    private SendBuffer _body = new(shared.Loop.Memory);
    private Phase _phase;
    private BodyEnd _end;
    private int _granted;       // the unsent bytes that have had their turn

    public bool IsForHeadRequest { get; set; }

    /// <summary>True if the last of the bytes being written end the message.</summary>
    public bool IsFinalPart { get; set; }

    public bool IsHeadPending => _phase == Phase.Head;

    public bool AwaitsEnd => _phase == Phase.Data;

    public bool IsTunnel => _phase == Phase.Tunnel;

    public bool IsEnded => _phase == Phase.Done;

    /// <summary>The bytes that <see cref="Write"/> accepts. A stream may always hold one segment, so that no other can starve it.</summary>
    public int Room
    {
        get
        {
            var maxUnsent = Queue.Count > ManyQueued ? MaxUnsentIfMany : MaxUnsent;
            var room = shared.IsMemoryShort
                ? Math.Min(SendBuffer.SegmentSize - _body.Unsent, MaxUnacknowledgedIfShort - stream.Parent.Unacknowledged)
                : Math.Min(maxUnsent - _body.Unsent, MaxUnacknowledged - stream.Parent.Unacknowledged);
            return Math.Max(0, Math.Max(room, SendBuffer.SegmentSize - _body.Count));
        }
    }

    private QuicConnection Quic => stream.Parent.Session.Quic;

    private SendQueue Queue => stream.Parent.Queue;

    /// <param name="isLast">True if a tunnel ends with this text.</param>
    /// <returns>The bytes consumed.</returns>
    public int Write(ReadOnlySpan<byte> text, bool isLast)
    {
        var rest = text;
        while (IsHeadPending && !rest.IsEmpty)
            rest = WriteHead(rest);
        if (rest.IsEmpty || IsEnded)
            return text.Length;
        var count = Math.Min(rest.Length, Room);
        var before = _body.Count;
        try
        {
            _body.Add(rest[..count]);
        }
        finally
        {
            stream.Parent.CountUnacknowledged(_body.Count - before);
        }

        if (count == rest.Length && (IsTunnel ? isLast : IsFinalPart))
            WriteEnd(default);
        else
            OfferBody();
        return text.Length - rest.Length + count;
    }

    public void WriteEnd(ReadOnlySpan<byte> trailers)
    {
        _phase = Phase.Done;
        shared.Fields.Begin(trailers.Length);
        AddFields(trailers);
        _end = shared.Fields.All.IsEmpty ? BodyEnd.End : BodyEnd.Trailers;
        if (_end == BodyEnd.Trailers)
            Quic.SendTrailers(stream.Id, shared.Fields);
        OfferBody();
    }

    public void StartTurn() => _granted = Math.Min(_body.Unsent, SendQueue.TurnSize);

    public ReadOnlySpan<byte> Take(out BodyEnd end)
    {
        var part = _body.Take(_granted);
        _granted -= part.Length;
        stream.Ticket.Sent += part.Length;
        AwaitTurn();
        end = _body.Unsent == 0 ? _end : BodyEnd.More;
        return part;
    }

    public void Acknowledge(int count)
    {
        _body.Acknowledge(count);
        stream.Parent.CountUnacknowledged(-count);
    }

    /// <summary>Only for a stream that the libraries no longer send.</summary>
    public void Clear()
    {
        stream.Parent.CountUnacknowledged(-_body.Count);
        _body.Clear();
        _granted = 0;
        Queue.Remove(stream.Ticket);
        _phase = Phase.Head;
        _end = BodyEnd.More;
    }

    // Without priorities, nghttp3 gets all data, and lets the streams take turns.
    private void OfferBody()
    {
        if (!Queue.HasPriorities || Queue.TryBypass(stream.Ticket, _body.Unsent - _granted))
            _granted = _body.Unsent;
        AwaitTurn();
        if (!stream.Ticket.IsQueued)
            Quic.ResumeBody(stream.Id);
    }

    // A stream whose window is closed does not finish its turn, so it stays out of the queue and delays no other.
    private void AwaitTurn()
    {
        if (_granted == 0 && _body.Unsent > 0)
            Queue.Enqueue(stream.Ticket, shared.Loop.Now);
    }

    /// <returns>What follows the head.</returns>
    private ReadOnlySpan<byte> WriteHead(ReadOnlySpan<byte> text)
    {
        var head = text[..(text.IndexOf("\r\n\r\n"u8) + 4)];
        var digits = head.Slice("HTTP/1.1 ".Length, 3);
        HeadSyntax.TryParseDigits(digits, out var status);
        _phase = status switch
        {
            101 => Phase.Tunnel,
            < 200 => Phase.Head,
            204 or 304 => Phase.Done,
            _ when IsForHeadRequest || (IsFinalPart && head.Length == text.Length) => Phase.Done,
            _ => Phase.Data,
        };
        shared.Fields.Begin(head.Length);
        // RFC 9220: a WebSocket is accepted with 200.
        shared.Fields.Add(":status"u8, IsTunnel ? "200"u8 : digits);
        AddFields(head[(head.IndexOf((byte)'\n') + 1)..]);
        if (IsHeadPending)
        {
            Quic.SendInterim(stream.Id, shared.Fields);
        }
        else
        {
            Quic.SendHead(stream.Id, shared.Fields, IsEnded);
            stream.Parent.CountResponse();
        }

        return text[head.Length..];
    }

    private void AddFields(ReadOnlySpan<byte> lines)
    {
        while (lines.IndexOf((byte)'\n') is > 1 and var end)
        {
            var line = lines[..end].TrimEnd((byte)'\r');
            if (line.IndexOf((byte)':') is > 0 and var colon && IsForwarded(line[..colon]))
                shared.Fields.Add(line[..colon], HeadSyntax.Trim(line[(colon + 1)..]));
            lines = lines[(end + 1)..];
        }
    }

    // RFC 9114 section 4.2.
    private bool IsForwarded(ReadOnlySpan<byte> name) => FieldNames.Identify(name) switch
    {
        FieldName.Connection or FieldName.KeepAlive or FieldName.ProxyConnection or FieldName.TransferEncoding => false,
        FieldName.Upgrade or FieldName.Te => false,
        FieldName.ContentLength => _phase is Phase.Data or Phase.Done,
        _ => !IsTunnel || !Ascii.EqualsIgnoreCase(name, "sec-websocket-accept"u8),
    };
}
