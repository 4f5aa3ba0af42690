using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.FastCgi;
using HaActors.Proxy.Http2;
using HaActors.Proxy.Log;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Http;

/// <summary>
/// Reads a client's request and forwards it to a server: the rewritten head, then the body. Reused for successive requests. Used only on
/// the loop's thread.
/// </summary>
internal sealed class HttpRequest(HttpSession session)
{
    /// <summary>Unprocessed client data: an incomplete head, or the bytes after a request.</summary>
    public PendingInput Unread = new(session.Client.Loop);

    private PooledBuffer _earlyBody;    // the body bytes that arrived with the head; kept until the response begins
    private int _earlyLength;
    private bool _isHeadCounted;
    private BodyReplay? _replay;        // created for the first body that a server could refuse
    private BodyBuffer? _buffer;        // created for the first buffered body
    private Pump? _subrequest;          // created for the first subrequest

    /// <summary>Null between requests, for an invalid head, and in a tunnel.</summary>
    public RequestContext? Context { get; private set; }

    /// <summary>Forwards the client's request.</summary>
    public Pump Body { get; private set; } = new();

    /// <summary>Sends to the current server. The client's body stays unread during a subrequest.</summary>
    public Pump Upstream => IsSubrequest ? _subrequest! : Body;

    public bool IsSubrequest { get; private set; }

    /// <summary>True from <see cref="BeginBuffering"/> until the next request.</summary>
    public bool IsBuffered => Body.Buffer is not null;

    public bool IsHead => Context?.Head.Method == RequestMethod.Head;

    /// <summary>True while the client waits for 100 Continue before sending the body.</summary>
    public bool AwaitsContinue { get; set; }

    /// <summary>
    /// True if the client may have sent more data than the proxy has read. False once the proxy has read the client's end of stream,
    /// because no data can follow it.
    /// </summary>
    public bool MayHaveMore =>
        session.Client.Readable
        // A TLS client may still send close_notify.
        || (!session.Client.HungUp && (MayHaveTrailingCrlf || Unread.Count > 0 || session.Client.IsSecure));

    /// <summary>The server named by the client's persistence cookie, or null.</summary>
    public LoopServer? CookieServer { get; private set; }

    /// <summary>True if all data sent to a server that refused the request can be sent again.</summary>
    public bool CanReplay => Upstream.Replay is null or { IsComplete: true };

    // Some clients send an extra CRLF after the body (RFC 9112 section 2.2).
    private bool MayHaveTrailingCrlf => Context?.Head is { Body: not BodyKind.None } or { Method: RequestMethod.Post };

    private EventLoop Loop => session.Client.Loop;

    /// <summary>Reads until the head is complete. A valid head is parsed into a new <see cref="Context"/>.</summary>
    /// <param name="available">The number of bytes in the loop's input buffer, starting with the head.</param>
    /// <param name="result">The result of the last receive.</param>
    public HeadError ReadHead(out int available, out ReceiveResult result)
    {
        var error = HeadError.Incomplete;
        while ((result = Unread.Receive(session.Client, out available)) == ReceiveResult.Bytes)
        {
            var input = Loop.Memory.Input[..available];
            Context ??= Loop.Pipeline.Contexts.Rent();
            Context.Head.AcceptsNonAscii = session.Http.Sites is not null;
            error = session.Client.Protocol.ParseRequestHead(Context.Head, input);
            if (error == HeadError.Incomplete && available == Loop.Memory.BufferSize)
                error = input.Contains((byte)'\n') ? HeadError.TooLarge : HeadError.TargetTooLong;
            if (error != HeadError.Incomplete)
                break;
            Unread.Store(0, available, isUnread: false);
        }

        if (error != HeadError.None)
            ReleaseContext();
        return error;
    }

    /// <summary>Saves what followed the head in the loop's input buffer, which other requests may overwrite from now on.</summary>
    public void BeginBody(int available)
    {
        var head = Context!.Head;
        Body.Begin(head.Body, head.ContentLength, session.Client, null);
        var early = Body.ConsumeInput(LoopMemory.BufferMargin + head.Length, available - head.Length);
        Loop.Memory.EnsureSize(ref _earlyBody, early.Length);
        early.CopyTo(_earlyBody.Span);
        _earlyLength = early.Length;
        StorePipelinedInput();
        _isHeadCounted = false;
        CookieServer = null;
        AwaitsContinue = !Body.IsAllRead && available == head.Length;
    }

    /// <summary>Returns the number of bytes of the head and the body that have not been counted yet.</summary>
    public int TakeByteCount()
    {
        var head = _isHeadCounted ? 0 : Context!.Head.Length;
        _isHeadCounted = true;
        return head + Body.TakeByteCount();
    }

    /// <summary>Starts to receive the body before a server is selected, for <c>buffer-requests</c>.</summary>
    public void BeginBuffering()
    {
        _buffer ??= new BodyBuffer(Loop) { Resume = session.ScheduleResume };
        _earlyLength = Body.BeginBuffering(_buffer, _earlyBody.Span[.._earlyLength]);
        _buffer.Capacity = Context!.BodyBufferSize - _earlyLength;
        _buffer.Use = Context.NeedsWholeBody ? SpoolUse.ScriptUpload : SpoolUse.Upload;
        _buffer.FileCapacity = SelectFileCapacity(Context);
        AwaitsContinue = false;
    }

    /// <summary>Receives the available body data. Returns true if the body has ended or failed, or the buffer is full.</summary>
    public bool FillBuffer(Exchange exchange)
    {
        var isFilled = Body.FillBuffer();
        OnBodyRead(Body, exchange);
        return isFilled;
    }

    /// <summary>Gives up the pump of a body that has been buffered completely and is being sent, together with its buffer.</summary>
    public Pump DetachBody()
    {
        var body = Body;
        body.ReleaseSource();
        _buffer = null;
        Body = new Pump();
        Reset();
        return body;
    }

    /// <summary>Returns to the state between requests.</summary>
    public void Reset() => Body.Begin(BodyKind.None, 0, session.Client, null);

    /// <summary>Prepares the request for its server, after it has passed the pipeline.</summary>
    /// <param name="record">Receives the state of the persistence cookie, for the log.</param>
    /// <returns>0 on success, otherwise the error status for the client.</returns>
    public int Serialize(ref HttpRecord record)
    {
        var context = Context!;
        var length = IsBuffered ? ReframeBufferedBody() : null;
        context.SetOutgoing(ForwardedRequest.Encode(context, ref record, length, out var cookieServer));
        context.BodyLength = length ?? context.Head.ContentLength;
        CookieServer = cookieServer;
        AwaitsContinue = AwaitsContinue && context.Head.TryFind(FieldName.Expect, out _);
        if (context.MaxBodySize > 0)
            Body.Limit(context.MaxBodySize);
        if (context.NeedsWholeBody && !Body.IsAllRead && StatusOf(Body.State) == 0)
        {
            context.Refusal = Refusal.NoSpace;
            return 507;
        }

        return context.Outgoing.IsEmpty ? 431 : StatusOf(Body.State);
    }

    /// <summary>Makes <see cref="Upstream"/> send the subrequest of a stage instead of the client's request.</summary>
    public void BeginSubrequest()
    {
        _subrequest ??= new Pump();
        IsSubrequest = true;
    }

    public void EndSubrequest()
    {
        _subrequest?.Release();
        IsSubrequest = false;
    }

    /// <summary>Returns the status for a body that the proxy rejects, or 0.</summary>
    public static int StatusOf(PumpState state) => state switch
    {
        PumpState.Malformed => 400,
        PumpState.TooLarge => 413,
        _ => 0,
    };

    /// <summary>Sends the head and the body bytes that arrived with it. <see cref="Forward"/> sends the rest.</summary>
    public void SendTo(ServerConnection server)
    {
        if (IsSubrequest)
        {
            Upstream.BeginContent(default, server);
            Upstream.Deliver(default, Context!.Outgoing);
            return;
        }

        (server.Codec as FastCgiProtocol)?.Prepare(Context!.BodyLength, IsHead);
        if (!server.Protocol.SupportsRefusal)
            Body.Replay?.StopRecording();
        else if (Body.Replay is null && !Body.IsDrained)
            (Body.Replay = _replay ??= new BodyReplay(Loop.Streams.Memory)).Begin();
        _earlyLength = Body.SetSink(server, _earlyBody.Span[.._earlyLength]);
        Body.Deliver(_earlyBody.Span[.._earlyLength], Context!.Outgoing);
    }

    /// <summary>Forwards the available body data.</summary>
    public PumpState Forward(Exchange exchange)
    {
        var pump = Upstream;
        var state = pump.Run();
        OnBodyRead(pump, exchange);
        // Free the temporary file now, because the rest of the upload and the response may take long.
        if (pump.Buffer is { Count: 0 } sent)
            sent.Clear();
        return state;
    }

    /// <summary>
    /// Called when the response has begun, after which the request is never resent. The rest of the request body is still forwarded.
    /// </summary>
    public void OnResponse()
    {
        _replay?.StopRecording();
        _earlyBody.Return();
        Context?.ClearOutgoing();
    }

    /// <summary>Releases everything except <see cref="Unread"/>, which belongs to later requests.</summary>
    public void Release()
    {
        Body.Release();
        EndSubrequest();
        _replay?.Clear();
        _buffer?.Clear();
        _earlyBody.Return();
        ReleaseContext();
    }

    private long SelectFileCapacity(RequestContext context)
    {
        var maxLength = context.MaxBodySize > 0 ? context.MaxBodySize : long.MaxValue;
        if (context.NeedsWholeBody)
            return maxLength;
        // A body that is known not to fit would take the space of others, and still occupy its server.
        var spools = (context.BackendRules?.SpoolsRequests ?? context.Backend!.Settings.Http.SpoolsRequests)
            && context.Head.ContentLength <= BodyFile.MaxOptionalLength;
        return spools ? Math.Max(Math.Min(maxLength, BodyFile.MaxOptionalLength) - _earlyLength, 0) : 0;
    }

    /// <summary>Returns the length that replaces chunked coding, or null if the framing stays.</summary>
    private long? ReframeBufferedBody()
    {
        var head = Context!.Head;
        head.DropFields(FieldName.Expect);
        if (head.Body != BodyKind.Chunked || !Body.IsAllRead)
            return null;
        head.DropFields(FieldName.TransferEncoding);
        Body.OmitFraming();
        return _earlyLength + _buffer!.Count;
    }

    private void OnBodyRead(Pump pump, Exchange exchange)
    {
        var moved = pump.TakeByteCount();
        exchange.CountBytes(moved, 0);
        AwaitsContinue &= moved == 0;
        if (pump.ExcessLength > 0)
            StorePipelinedInput();
        if (pump.State == PumpState.Yielded)
            session.ScheduleResume();
    }

    private void StorePipelinedInput() => Unread.Store(Body.ExcessStart - LoopMemory.BufferMargin, Body.ExcessLength, isUnread: true);

    private void ReleaseContext()
    {
        var context = Context;
        Context = null;
        context?.Release();
    }
}
