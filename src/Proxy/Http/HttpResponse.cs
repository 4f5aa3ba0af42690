using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Backends.Canaries;
using HaActors.Proxy.Compressors;
using HaActors.Proxy.Core;
using HaActors.Proxy.FastCgi;
using HaActors.Proxy.Messages;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Relay;

namespace HaActors.Proxy.Http;

/// <summary>The state of a server's response.</summary>
internal enum ResponseState
{
    /// <summary>The head is not complete yet, or the request is being sent again.</summary>
    Pending,

    /// <summary>The head is being sent to the client, and the body follows.</summary>
    Started,

    /// <summary>Both sides have agreed to switch protocols.</summary>
    Upgraded,

    /// <summary>The server connection closed before the head was complete.</summary>
    ServerClosed,

    /// <summary>The response is invalid or cannot be converted for the client.</summary>
    Invalid,

    /// <summary>The client connection has failed.</summary>
    ClientFailed,

    /// <summary>A stage has used the response to its subrequest. It is not forwarded.</summary>
    Consumed,

    /// <summary>The request's interceptor, a rule or an error page takes its place. The server's response is not forwarded.</summary>
    Replaced,

    /// <summary>The head exceeds a limit of the proxy, before or after it was rewritten. The server is not at fault.</summary>
    TooLarge,

    /// <summary>The response stands for a file that the proxy was meant to send. The server is not at fault.</summary>
    InternalRedirect,

    /// <summary>The response has named a file to send in its place; see <see cref="RequestContext.Redirect"/>.</summary>
    Redirected,
}

/// <summary>
/// Forwards a server's response to the client: the rewritten head, then the body. Reused for successive responses. Used only on the loop's
/// thread.
/// </summary>
internal sealed partial class HttpResponse(HttpSession session, HttpRequest request, Exchange exchange, RequestAccounting accounting)
{
    public const string MalformedChunk = "the chunked encoding of the body is malformed";

    // The interim responses to process before yielding to other sessions. A server could send them endlessly.
    private const int TurnsBeforeYield = 8;

    private PendingInput _pending = new(session.Client.Loop);
    private ResponseSpool? _spool;

    // The uncounted bytes of a compressed copy, and of the content that it stands for; 0 for any other body.
    private (long Copy, long Content) _uncounted;

    /// <summary>Forwards the body.</summary>
    public Pump Body { get; } = new();

    /// <summary>True if the server has sent any data since the request was sent.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>True if bytes of a head have been received and not processed yet.</summary>
    public bool HasPartialHead => _pending.Count > 0;

    /// <summary>True if the server connection may carry another request.</summary>
    public bool ServerKeepAlive { get; private set; }

    /// <summary>True if the head has announced that the client connection stays open.</summary>
    public bool ClientKeepAlive { get; private set; }

    /// <summary>True if a tunnel timeout is configured and the response is a stream of gRPC messages or server-sent events.</summary>
    public bool IsStreaming { get; private set; }

    /// <summary>True while the response is a WebSocket or the event stream of a GET. Their clients reconnect after a close.</summary>
    public bool IsEndless { get; set; }

    /// <summary>True if the body is HTML that did not arrive with its head.</summary>
    public bool IsPage { get; private set; }

    private ResponseSpool Spool => _spool ??= new ResponseSpool(session, Body);

    private EventLoop Loop => session.Client.Loop;

    private RequestContext Context => request.Context!;

    // Unread body bytes would be mistaken for the next request.
    private bool CanKeepClient =>
        Context.Head.KeepsAlive && request.Body.IsAllRead && session.Client.Protocol.IsPersistent && session.AllowsKeepAlive;

    /// <summary>Prepares for the response to a request that is being sent.</summary>
    public void Reset()
    {
        HasBegun = ServerKeepAlive = false;
        // A gRPC call counts as streaming from the start, because servers send the head only together with the first message.
        IsStreaming = exchange.Backend!.Settings.Http.UsesHttp2 && exchange.TunnelTimeout() > 0 && !request.IsSubrequest
            && StreamingContent.IsGrpc(Context.Head, Context.Bytes);
    }

    /// <summary>Reads the head and forwards it with the body bytes received so far.</summary>
    public ResponseState ReadHead(ServerConnection server)
    {
        for (var turn = 0; turn < TurnsBeforeYield; turn++)
        {
            // An interim response may still be partly unsent.
            if (Body.IsBlocked && Body.Run() == PumpState.SinkBroken)
                return ResponseState.ClientFailed;
            if (Body.IsBlocked)
                return ResponseState.Pending;
            var result = _pending.Receive(server, out var available);
            if (result != ReceiveResult.Bytes)
                return result == ReceiveResult.Nothing ? ResponseState.Pending : ResponseState.ServerClosed;
            HasBegun = true;
            var head = Loop.Messages.Response;
            var bytes = Loop.Memory.Input[..available];
            var error = head.Parse(bytes, request.IsHead);
            if (error == HeadError.Incomplete && available < Loop.Memory.BufferSize)
            {
                _pending.Store(0, available, isUnread: false);
                server.AckPartialResponse();
                continue;
            }

            if (error is HeadError.Incomplete or HeadError.TooLarge)
            {
                // This only logs the reason. The server's health is not affected.
                server.Server.Load.CountInvalidResponse(error.DescribeResponse());
                return ResponseState.TooLarge;
            }

            if (error != HeadError.None)
                return ReportBadResponse(server, error.DescribeResponse());
            if (!head.IsInterim)
                return OnFinalHead(server, head, bytes);
            if (ForwardInterim(server, head, bytes) is var state and not ResponseState.Started)
                return state;
            _pending.Store(head.Length, available - head.Length, isUnread: true);
        }

        session.ScheduleResume();
        return ResponseState.Pending;
    }

    /// <summary>Forwards the available body data.</summary>
    public PumpState Forward()
    {
        var state = Body.Run();
        exchange.CountBytes(0, TakeContentCount());
        // Do not reuse the server connection if extra bytes follow the response, because they would be mistaken for the next response.
        if (Body.ExcessLength > 0)
            ServerKeepAlive = false;
        if (state == PumpState.Yielded)
            session.ScheduleResume();
        if (Body.IsDone)
            _spool?.Clear();
        return state;
    }

    /// <summary>Closes the server connection after a complete response. A script that still runs may send more messages first.</summary>
    public void ReleaseServer()
    {
        if (exchange.Connection?.Codec is FastCgiProtocol { HasEnded: false } && Body.IsAllRead && request.Upstream.IsDone
            && Loop.Layers.Get<ScriptFinishers>().HasRoom(isUpload: false))
        {
            StartFinisher(upload: null, isAbandoned: false);
        }

        exchange.Release();
    }

    /// <summary>Call it before a request is given up, so that its script still receives the whole body.</summary>
    /// <param name="isAbandoned">True if the client has left before the response.</param>
    public void FinishUpload(bool isAbandoned = false)
    {
        if (request.Context is { NeedsWholeBody: true } && exchange is { State: ExchangeState.Open, Connection: { } server }
            && !ScriptFinisher.IsDelivered(request.Body, server) && Loop.Layers.Get<ScriptFinishers>().HasRoom(isUpload: true))
        {
            StartFinisher(request.DetachBody(), isAbandoned);
        }
    }

    public void Release()
    {
        _pending.Clear();
        _spool?.Clear();
        _uncounted = default;
        Body.Release();
    }

    /// <summary>Counters and limits see the size before compression, whether or not a stored copy exists.</summary>
    private long TakeContentCount()
    {
        var moved = Body.TakeByteCount();
        if (_uncounted.Copy == 0)
            return moved;
        var content = _uncounted.Content * moved / _uncounted.Copy;
        _uncounted = (_uncounted.Copy - moved, _uncounted.Content - content);
        return content;
    }

    private ResponseState OnFinalHead(ServerConnection server, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        var upgrades = ForwardedRequest.Upgrades(Context);
        if (head.Status == 101 && !upgrades)
            return ReportBadResponse(server, "status 101 without a complete upgrade request");
        // The new protocol begins after the request body (RFC 9110 section 7.8).
        if (head.Status == 101 && !request.Body.IsDone)
        {
            _pending.Store(0, bytes.Length, isUnread: true);
            return ResponseState.Pending;
        }

        _pending.Clear();
        if (upgrades && head.Status != 101 && session.Client.Protocol.IsUpgradeStatus(head.Status))
            return ResponseState.Invalid;
        if (head.HadAmbiguousLength)
            server.Server.Load.CountInvalidResponse(HeadError.AmbiguousLength.DescribeResponse());
        if (ConnectionAuth.IsChallenge(head, bytes))
            server.PinToClient();
        var settings = server.Server.Backend.Settings.Http;
        ServerKeepAlive = head.KeepsAlive && head.Body != BodyKind.UntilClose && !settings.ServerClose;
        var responder = server.Server;
        var status = head.Status;
        exchange.Failover?.OnResponse(status);
        exchange.CountForCanary(CanaryAttempt.ResultOf(status));
        if (status >= 400 && exchange.TryAgain(AttemptFailure.Status, SessionOutcome.NoServer, status))
        {
            responder.RecordResponse(status);
            return ResponseState.Pending;
        }

        responder.Backend.StickRule?.Learn(responder, head, bytes);
        if (Context.Site is { HasInternalPaths: true } && !request.IsSubrequest && InternalRedirect.IsIn(head, bytes))
        {
            if (status is >= 200 and < 300)
                return FollowRedirect(server, head, bytes);
            foreach (ref var field in head.Fields)
                field.Dropped |= MessageHead.IsNamed(bytes, field, InternalRedirect.HeaderName);
        }

        if (!request.IsSubrequest && IsInternalRedirect(head, bytes))
            return RefuseRedirect(server, head, bytes);
        if (Context.Interceptor is { } interceptor && !request.IsSubrequest)
            return Intercept(interceptor, server, head, bytes);
        if (!request.IsSubrequest)
            return ForwardFinal(server, head, bytes);
        if (Loop.Pipeline.StageOf(Context).OnSubresponse(Context, head, bytes))
            return Discard(server, head, bytes);
        Context.SelectBackend(server.Server.Backend);
        return ForwardFinal(server, head, bytes);
    }

    private ResponseState RefuseRedirect(ServerConnection server, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        server.Server.RecordResponse(head.Status);
        Context.Refusal = RedirectRefusal.Describe(head, bytes, Context.Site is { HasInternalPaths: true });
        return ResponseState.InternalRedirect;
    }

    private ResponseState FollowRedirect(ServerConnection server, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        // The cache learns that it has nothing to store, and releases the requests that wait for this one.
        Context.Interceptor?.TryReplaceResponse(head, bytes);
        Context.Redirect = InternalRedirect.Read(Context, server.Server, head, bytes);
        if (Context.Redirect is null)
            return RefuseRedirect(server, head, bytes);
        accounting.OnResponse(head, bytes);
        Discard(server, head, bytes);
        return ResponseState.Redirected;
    }

    // A trusted proxy in front of the site, or the client of a hand-written frontend, may be the web server that the header is meant for.
    private bool IsInternalRedirect(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        if (head.Status is not (200 or 206) || (Context.Site is null && Context.Script is null) || session.Visitor is not null)
            return false;
        // Some applications send X-Sendfile together with the content.
        var isEmpty = head is { Body: not BodyKind.Chunked, ContentLength: <= 0 } && !request.IsHead;
        foreach (ref var field in head.Fields)
        {
            if (MessageHead.IsNamed(bytes, field, "x-accel-redirect"u8) || (isEmpty && MessageHead.IsNamed(bytes, field, "x-sendfile"u8)))
                return true;
        }

        return false;
    }

    private ResponseState Intercept(IResponseInterceptor interceptor, ServerConnection server, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        Context.HasLogin |= server.PinsClient;
        if (!interceptor.TryReplaceResponse(head, bytes))
            return ForwardFinal(server, head, bytes);
        accounting.OnResponse(head, bytes);
        Discard(server, head, bytes);
        return ResponseState.Replaced;
    }

    /// <summary>Discards a response that the cache has already seen. The cache stores it only if the body came with the head.</summary>
    private ResponseState DiscardReplaced(ServerConnection server, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        var receiver = Context.Interceptor?.Detach();
        if (head.Body == BodyKind.Length && bytes.Length - head.Length == head.ContentLength)
            receiver?.Transform(bytes[head.Length..], isEnd: true);
        receiver?.Release();
        ServerKeepAlive &= head.Status != 101;
        Discard(server, head, bytes);
        FinishUpload();
        return ResponseState.Replaced;
    }

    private ResponseState Discard(ServerConnection server, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        server.Server.RecordResponse(head.Status);
        // If the body did not arrive with the head, close the connection, which is quicker than waiting for the rest.
        Body.Begin(head.Body, head.ContentLength, server, null);
        Body.ConsumeInput(LoopMemory.BufferMargin + head.Length, bytes.Length - head.Length);
        ServerKeepAlive &= Body.IsAllRead && Body.ExcessLength == 0;
        Body.Begin(BodyKind.None, 0, session.Client, null);
        return ResponseState.Consumed;
    }

    private static ResponseState ReportBadResponse(ServerConnection server, string reason)
    {
        server.Server.Load.CountInvalidResponse(reason);
        server.Server.RecordBadResponse();
        return ResponseState.Invalid;
    }

    private ResponseState ForwardInterim(ServerConnection server, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        // HTTP/1.0 does not support interim responses (RFC 9110 section 15.2).
        if (Context.Head.IsHttp10 || request.IsSubrequest)
            return ResponseState.Started;
        request.AwaitsContinue &= head.Status != 100;
        var response = new ResponseEditor(head, bytes, Loop.Memory.HeadBuffer);
        RunStages(server.Server, ref response);
        if (!TryCompleteHead(server.Server, ref response))
            return ResponseState.TooLarge;
        Body.BeginContent(default, session.Client);
        Body.Deliver(default, response.Writer.Written);
        return Body.State == PumpState.SinkBroken ? ResponseState.ClientFailed : ResponseState.Started;
    }

    private ResponseState ForwardFinal(ServerConnection server, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        // The proxy decodes only "chunked" for an HTTP/1.0 client and cannot announce other transfer codings to it.
        if (Context.Head.IsHttp10 && head.Body == BodyKind.Chunked && head.HasOtherTransferCoding)
            return ResponseState.Invalid;
        accounting.OnResponse(head, bytes);
        // A challenge for the connection needs that connection to stay open.
        if (head.Status >= 400 && !request.IsSubrequest && !ConnectionAuth.IsChallenge(head, bytes)
            && ServerErrorPages.TryRespond(Context, head, bytes))
        {
            Context.ReplacedServer = server.Server;
            return DiscardReplaced(server, head, bytes);
        }

        IsStreaming |= exchange.TunnelTimeout() > 0 && StreamingContent.IsStreamingResponse(head, bytes);
        if (!AdvertisesUpgrade(head))
            head.DropFields(FieldName.Upgrade);
        var response = new ResponseEditor(head, bytes, Loop.Memory.HeadBuffer);
        if (RewriteFinalHead(server.Server, ref response) is not { } framing)
            return response.IsReplaced ? DiscardReplaced(server, head, bytes) : ResponseState.TooLarge;

        var upgrades = head.Status == 101;
        Body.Begin(upgrades ? BodyKind.UntilClose : head.Body, head.ContentLength, server, session.Client);
        Body.SetOutput(framing, Context.ResponseFilters);
        Body.IsLast = !ClientKeepAlive && request.Upstream.IsDone;
        if (IsBuffered(server, head, bytes))
            Spool.HoldAll();
        var data = Body.ConsumeInput(LoopMemory.BufferMargin + head.Length, bytes.Length - head.Length);
        if (Body.State == PumpState.Malformed)
            return ReportBadResponse(server, MalformedChunk);
        if (!Body.IsAllRead)
            server.AckPartialResponse();
        server.Server.RecordResponse(head.Status);
        ServerKeepAlive &= Body.ExcessLength == 0;
        if (!Body.IsAllRead && session.Client.Channel is { } stream && (upgrades || StreamingContent.IsStreamingResponse(head, bytes)))
            stream.MarkInteractive();
        IsEndless = !Body.IsAllRead && Context.Head.Method == RequestMethod.Get && StreamingContent.IsEndless(head, bytes);
        IsPage = !Body.IsAllRead && BrowserContent.IsPage(head, bytes);
        Body.Deliver(data, response.Writer.Written);
        exchange.CountBytes(0, head.Length + Body.TakeByteCount());
        return upgrades ? ResponseState.Upgraded : ResponseState.Started;
    }

    // The sender of a stream of messages relies on backpressure. A PHP script cannot react to it, and only keeps its process.
    private bool IsBuffered(ServerConnection server, ResponseHead head, ReadOnlySpan<byte> bytes) =>
        (Context.BackendRules?.BuffersResponses ?? exchange.Backend!.Settings.Http.BuffersResponses == true)
        && (server.Codec is FastCgiProtocol || (head.Status != 101 && !StreamingContent.IsStreamingResponse(head, bytes)))
        && !(FollowsBufferingHeader && StreamingContent.DeclinesBuffering(head, bytes));

    private bool FollowsBufferingHeader =>
        Context.BackendRules?.FollowsBufferingHeader ?? exchange.Backend!.Settings.Http.FollowsBufferingHeader != false;

    private void StartFinisher(Pump? upload, bool isAbandoned) =>
        new ScriptFinisher(Loop, upload, accounting.DescribeOrigin(Context.Id.GetOrCreate()))
        {
            Timeouts = Context.Frontend.Settings.Timeouts,
            Former = isAbandoned ? new FormerClient(session) : null,
            Abandonment = isAbandoned ? Abandonment.Of(request, exchange) : Abandonment.Closing,
        }.TakeOver(exchange);
}
