using System.Runtime.InteropServices;
using HaActors.Net.Native;
using HaActors.Net.Wire.FastCgi;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Messages;

namespace HaActors.Proxy.FastCgi;

/// <summary>
/// FastCGI to a server. A connection carries one request, because an idle one would occupy a process of PHP-FPM. The head of the request
/// is already encoded as records; the response is received as HTTP. Reused with its connection. Used only on the loop's thread.
/// </summary>
internal sealed class FastCgiProtocol(Connection connection)
    : MessageProtocol(isPersistent: false, usesChunkedCoding: false, supportsRefusal: false), ISocketCodec
{
    // The reads without output before yielding to other sessions. A script could log endlessly.
    private const int TurnsBeforeYield = 8;

    private RecordReader _records;
    private PooledBuffer _output;       // rented while it holds bytes, which lie between _start and _end
    private int _start, _end;
    private Phase _phase;
    private long _unsentBody;
    private bool _isHeadRequest;
    private bool _isClosed;

    private enum Phase : byte
    {
        Head,

        /// <summary>The head has determined the length.</summary>
        DelimitedBody,

        /// <summary>The body lasts until the end record.</summary>
        OpenBody,
    }

    /// <summary>Belongs to the exchange that uses the connection.</summary>
    public ErrorStream Errors { private get; set; } = new();

    public override MessageEnd InputEnd => _phase switch
    {
        Phase.DelimitedBody => MessageEnd.Complete,
        _ when HasOutput || !HasEnded => MessageEnd.Pending,
        _ => _records.State == RecordState.Complete ? MessageEnd.Complete : MessageEnd.Truncated,
    };

    public override ReadOnlySpan<byte> InputTrailers => default;

    public override bool AwaitsEnd => false;

    public bool HasEnded => _isClosed || _records.State != RecordState.Open;

    private LoopMemory Memory => connection.Loop.Memory;

    private bool HasOutput => _phase != Phase.Head && _start < _end;

    /// <summary>Describes a request before it is sent. Not needed for GET without a body.</summary>
    public void Prepare(long bodyLength, bool isHeadRequest)
    {
        _unsentBody = bodyLength;
        _isHeadRequest = isHeadRequest;
    }

    public override ReadOnlySpan<byte> Encode(scoped in MessagePart part, EventLoop loop)
    {
        if (part.Head.IsEmpty && part.Data.IsEmpty)
            return default;
        var size = part.Head.Length + RecordWriter.SizeOfBody(part.Data.Length);
        var writer = new RecordWriter(loop.Layers.Get<EncodingBuffer>().GetSpan(size));
        writer.AddRecords(part.Head);
        writer.AddBody(part.Data);
        _unsentBody -= part.Data.Length;
        if (_unsentBody == 0)
            writer.EndBody();
        return writer.Written;
    }

    public int Receive(Span<byte> buffer)
    {
        for (var turn = 0; !HasOutput && !HasEnded && connection.Readable; turn++)
        {
            if (turn < TurnsBeforeYield)
                ReadRecords();
            else
                connection.DeferRead();
        }

        var count = HasOutput ? Math.Min(buffer.Length, _end - _start) : 0;
        _output.Span.Slice(_start, count).CopyTo(buffer);
        _start += count;
        if (_start == _end)
            ReleaseOutput();
        connection.Readable |= HasOutput || HasEnded;
        if (count > 0 || _records.State == RecordState.Complete)
            return count;
        Marshal.SetLastSystemError(HasEnded ? Errno.ConnectionReset : Errno.Again);
        return -1;
    }

    public void Release()
    {
        ReleaseOutput();
        Prepare(bodyLength: 0, isHeadRequest: false);
        _records = default;
        _phase = Phase.Head;
        _isClosed = false;
    }

    public override HeadError ParseRequestHead(RequestHead head, Span<byte> received) => HeadError.BadStartLine;

    public override void WriteEnd(ReadOnlySpan<byte> trailers)
    {
    }

    public override bool TryRefuse() => false;

    public override bool IsUpgradeStatus(int status) => false;

    private void ReadRecords()
    {
        if (!_output.IsRented)
            _output = Memory.RentBuffer();
        var free = _output.Span[_end..Memory.BufferSize];
        var received = connection.ReceiveEncoded(free);
        if (received > 0)
            _end += _records.Decode(free[..received], Errors);
        else if (received < 0 && Connection.WouldBlock())
            connection.Readable = false;
        else
            _isClosed = true;
        if (received >= 0)
            connection.Loop.Layers.Get<ScriptActivity>().OnOutput();
        if (_phase == Phase.Head && (_end > 0 || _records.State != RecordState.Open))
            ConvertHead();
    }

    /// <summary>Output without a usable head becomes a response that the HTTP parser rejects for the same reason.</summary>
    private void ConvertHead()
    {
        var output = _output.Span[.._end];
        var head = new CgiHead(output);
        var isTooLarge = head.Length == 0 && _end == Memory.BufferSize;
        if (head.Length == 0 && !isTooLarge && !HasEnded)
            return;
        var body = output[head.Length..];
        var writer = new HeadWriter(connection.Loop.Layers.Get<EncodingBuffer>().GetSpan(_end + CgiHead.MaxGrowth));
        if (head.IsFinal)
            head.WriteHttp(ref writer, _records.State == RecordState.Complete && !_isHeadRequest ? body.Length : null);
        else
            writer.Add(isTooLarge ? "HTTP/1.1 200 OK\r\n"u8 : "\r\n"u8);
        writer.Add(body);
        _phase = head.DelimitsBody || _isHeadRequest ? Phase.DelimitedBody : Phase.OpenBody;
        writer.Written.CopyTo(_output.Span);
        _end = writer.Length;
    }

    private void ReleaseOutput()
    {
        _output.Return();
        _start = _end = 0;
    }
}
