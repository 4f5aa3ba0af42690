using HaActors.Net.Wire.Http2;
using HaActors.Proxy.Core;
using HaActors.Proxy.Http2;

namespace HaActors.Proxy.Backends;

/// <summary>
/// An HTTP/2 connection to a server that carries the requests of many clients. Each request has a <see cref="ServerConnection"/> that runs
/// over a stream. While it has no streams, the connection is kept in the idle pool like an HTTP/1 connection. Used only on the loop's
/// thread.
/// </summary>
internal sealed class Http2ServerConnection(EventLoop loop) : Http2Connection(loop), IResumable
{
    // The stream limit that is assumed until the server's SETTINGS specify one. It is the minimum that RFC 9113 section 6.5.2 recommends.
    private const uint DefaultMaxStreams = 100;

    // The connection window is so large that only the stream windows limit the server. Otherwise clients that stop reading could exhaust
    // the connection window and stall all other clients.
    private const int InitialWindow = 1 << 30;

    // When a client cancels a request, the connection stops taking new requests only if the server has been silent for this long. A shorter
    // silence does not indicate a dead server, and must not force other clients onto a new connection.
    private const long MinSilenceMilliseconds = 250;

    private ServerConnection _socket = null!;
    private uint _maxStreams;
    private bool _supportsWebSockets;
    private bool _isRetired;        // no new streams may be opened
    private bool _isYielded;
    private int _lastWritten;       // the highest stream ID that the server has been sent
    private long _silentSince;      // when the first request began after the server last sent something; long.MaxValue if none has

    /// <summary>True if another request may use this connection.</summary>
    public bool CanOpenStream => !HasFailed && !_isRetired && StreamCount < _maxStreams && LastStreamId < int.MaxValue / 2;

    public override bool? SupportsWebSockets => HasSettings ? _supportsWebSockets : null;

    public override int MaxWindowGrowth => int.MaxValue;

    protected override bool IsPeerClient => false;

    /// <summary>The connection that owns the socket.</summary>
    public ServerConnection Transport => _socket;

    /// <summary>The value of <see cref="LoopServer.Generation"/> when the connection was opened.</summary>
    public int Generation { get; private set; }

    /// <summary>Starts HTTP/2 on an established connection.</summary>
    public void Begin(ServerConnection socket)
    {
        (_socket, _maxStreams, _supportsWebSockets, _isRetired, _isYielded) = (socket, DefaultMaxStreams, false, false, false);
        (Generation, _lastWritten, _silentSince) = (socket.Server.Generation, 0, long.MaxValue);
        Begin(socket, default, InitialWindow);
        FrameHeader.Preface.CopyTo(Output.GetSpan(FrameHeader.Preface.Length));
        Output.Advance(FrameHeader.Preface.Length);
        WriteSettings(InitialWindow, (Http2Setting.EnablePush, 0u), (Http2Setting.MaxHeaderListSize, (uint)Loop.Memory.BufferSize));
    }

    /// <summary>Opens a stream for a request.</summary>
    public void OpenStream(Http2Stream stream)
    {
        LastStreamId += LastStreamId == 0 ? 1 : 2;
        _silentSince = Math.Min(_silentSince, Loop.Now);
        stream.Open(this, LastStreamId, OutgoingMessageKind.Request);
    }

    /// <summary>Stops accepting new requests. Those in progress continue.</summary>
    public void Retire() => _isRetired = true;

    /// <summary>Processes an event on the socket.</summary>
    public void Process()
    {
        if (_socket.Readable)
            _silentSince = long.MaxValue;
        var state = Read();
        if (state == FrameReadResult.Yielded && !_isYielded)
            Loop.ScheduleResume(this);
        _isYielded |= state == FrameReadResult.Yielded;
        if (state is FrameReadResult.Ended or FrameReadResult.Broken or FrameReadResult.Failed)
            _socket.End(abort: state != FrameReadResult.Ended);
    }

    public void Resume()
    {
        _isYielded = false;
        if (!HasFailed)
            Process();
    }

    public override void Remove(Http2Stream stream)
    {
        base.Remove(stream);
        // Stop using the connection if a client gave up waiting and nothing has arrived on any stream. The server may have vanished, which
        // the kernel takes minutes to detect.
        _isRetired |= !stream.HasHead && !stream.IsWebSocketDenied && Loop.Now - _silentSince >= MinSilenceMilliseconds;
        if (StreamCount == 0 && _isRetired)
            Output.Clear();
        // Defer the close, because this method may run while frames are being read.
        if (IsDone)
            ScheduleFlush();
    }

    protected override bool IsDone => StreamCount == 0 && !_socket.IsIdleHttp2;

    protected override void WakeOwner()
    {
        if (IsDone && !HasFailed)
            _socket.OnLastStreamClosed(canReuse: !_isRetired);
        else
            Process();
    }

    protected override void ReportAbuse(Http2Violation violation)
    {
        var server = _socket.Server;
        server.RecordBadResponse();
        Loop.Streams.Violations.Add(isServer: true, server.Backend.Name, violation, server.Address, CurrentFrame);
    }

    // A request that was opened later may have been sent first. Renumber this one, because stream IDs must increase on the wire (RFC 9113
    // section 5.1.1).
    protected override void OnWritingHead(Http2Stream stream)
    {
        if (stream.Id < _lastWritten)
            stream.Renumber(LastStreamId += 2);
        _lastWritten = stream.Id;
    }

    protected override void Abandon(Http2Stream stream)
    {
        if (stream.HasEnded)
            stream.Detach();
        // An unsent request can be retried, but only if the server has sent SETTINGS. If the connection never worked, the server is at
        // fault and another attempt would fail too.
        else if (stream.IsHeadPending && HasSettings)
            stream.OnRefused();
        else
            stream.OnAborted();
    }

    protected override void OnSetting(Http2Setting setting, uint value)
    {
        if (setting == Http2Setting.MaxConcurrentStreams)
            _maxStreams = value;
        else if (setting == Http2Setting.EnableConnectProtocol)
            _supportsWebSockets = value == 1;
    }

    protected override void OnGoAway(int last)
    {
        _isRetired = true;
        Streams.RefuseAfter(last);
    }

    protected override void OnReset(Http2Stream stream, Http2Error error)
    {
        if (error == Http2Error.RefusedStream)
            stream.OnRefused();
        // RFC 9113 section 8.1: the response is complete, and the server does not need the rest of the request.
        else if (stream.HasEnded)
            stream.OnResetAfterResponse();
        else
            stream.OnAborted();
    }

    protected override void OnHeaderBlock(int stream, bool isEnd)
    {
        if (Streams.Find(stream) is not { IsReset: false } open)
        {
            // The block must still be decoded, because it updates the HPACK table.
            var discarded = Loop.Streams.Trailers;
            discarded.Begin();
            if (TryDecode(discarded))
                CountControlFrame(Http2Violation.StrayHeaderFlood);
        }
        else if (open.HasHead)
        {
            ProcessTrailers(open, isEnd);
        }
        else
        {
            ProcessResponseHeaders(open, isEnd);
        }
    }

    private void ProcessResponseHeaders(Http2Stream stream, bool isEnd)
    {
        var response = Loop.Streams.Response;
        response.Begin(stream.WebSocketAccept);
        if (!TryDecode(response))
            return;
        response.End(hasBody: !isEnd, stream.IsHeadRequest);
        // A head that is too long is delivered truncated, so that it is reported as the proxy's limit, not as a fault of the server.
        var isValid = !response.IsMalformed && !(response.IsInterim && isEnd);
        var error = isValid ? stream.ReceiveHead(response, isEnd, response.IsInterim) : Http2Error.Protocol;
        if (error != Http2Error.None)
            FailStream(stream, error);
    }
}
