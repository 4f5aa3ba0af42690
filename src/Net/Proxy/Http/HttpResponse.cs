using HaActors.Net.Model;
using HaActors.Net.Proxy.Backends;
using HaActors.Net.Proxy.Compressors;
using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Frontends;
using HaActors.Net.Proxy.Relay;
using HaActors.Net.Proxy.Rules;
using HaActors.Net.Proxy.Rules.Auth;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Proxy.Http;

/// <summary>The state of a server's response.</summary>
internal enum ResponseState
{
    /// <summary>The head is not complete yet.</summary>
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

    /// <summary>A forward-auth service has accepted the request. Its response is not forwarded.</summary>
    Granted,

    /// <summary>
    /// The status is listed in the <c>retry-on</c> setting, and the request can be sent again. The response is not forwarded.
    /// </summary>
    Retryable,
}

/// <summary>
/// Forwards a server's response to the client: the rewritten head, then the body. Reused for successive responses. Used only on the loop's
/// thread.
/// </summary>
internal sealed class HttpResponse(Session session)
{
    public const string MalformedChunk = "the chunked encoding of the body is malformed";

    // The interim responses to process before yielding to other sessions. A server could send them endlessly.
    private const int TurnsBeforeYield = 8;

    private PendingInput _pending = new(session.Client.Loop);
    private ReadOnlyMemory<byte> _file;     // the unsent part of a local response

    /// <summary>Forwards the body.</summary>
    public Pump Body { get; } = new();

    /// <summary>True if the server has sent any data since the request was sent.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>True if the server connection may carry another request.</summary>
    public bool ServerKeepAlive { get; set; }

    /// <summary>
    /// True if the response is a stream of gRPC messages or server-sent events. It is always false unless a tunnel timeout is configured.
    /// </summary>
    public bool IsStreaming { get; private set; }

    private EventLoop Loop => session.Client.Loop;

    /// <summary>Prepares for the response to a new request.</summary>
    public void Reset() => (HasBegun, ServerKeepAlive, IsStreaming) = (false, false, false);

    /// <summary>Reads the head and forwards it with the body bytes received so far.</summary>
    /// <param name="transaction">A transaction that has a server connection.</param>
    public ResponseState ReadHead(HttpTransaction transaction)
    {
        var server = transaction.Server!;
        var head = Loop.Messages.Response;
        for (var turn = 0; ; turn++)
        {
            // An interim response may still be partly unsent.
            if (Body.IsBlocked && Body.Run() == PumpState.SinkBroken)
                return ResponseState.ClientFailed;
            if (Body.IsBlocked)
                return ResponseState.Pending;
            if (turn == TurnsBeforeYield)
            {
                session.ScheduleResume();
                return ResponseState.Pending;
            }

            var result = _pending.Receive(server, out var available);
            if (result != ReceiveResult.Bytes)
                return result == ReceiveResult.Nothing ? ResponseState.Pending : ResponseState.ServerClosed;
            HasBegun = true;
            var request = transaction.Request;
            var bytes = Loop.Memory.Input[..available];
            var error = head.Parse(bytes, request.IsHead);
            if (error == HeadError.Incomplete && available < Loop.Memory.BufferSize)
            {
                _pending.Store(0, available, isUnread: false);
                server.AckPartialResponse();
                continue;
            }

            if (error != HeadError.None)
                return ReportBadResponse(server, error.DescribeResponse());
            if (head.Status == 101 && (!request.Upgrades || request.Body.IsBlocked))
                return ReportBadResponse(server, "status 101 without a complete upgrade request");
            if (head.HadAmbiguousLength)
                server.Server.Load.CountInvalidResponse(HeadError.AmbiguousLength.DescribeResponse());
            // RFC 8441 section 5: an HTTP/2 client would treat any 2xx status as an established WebSocket.
            if (request.Upgrades && session.Client.IsStream && head.Status is >= 200 and < 300)
                return ResponseState.Invalid;
            if (!head.IsInterim)
            {
                _pending.Clear();
                if (transaction.Authentication is { AwaitedLogin: not null } authentication && head.Status is >= 200 and < 300)
                    return AcceptAuthResponse(authentication, server, head, bytes);
                if (head.Status >= 400 && server.Server.Backend.Settings.Http.RetryStatuses.Contains(head.Status) && transaction.CanRetry)
                {
                    server.Server.RecordResponse(head.Status);
                    return ResponseState.Retryable;
                }

                return Forward(transaction, head, bytes);
            }

            if (ForwardInterim(transaction, head, bytes) is var state and not ResponseState.Started)
                return state;
            request.AwaitsContinue &= head.Status != 100;
            _pending.Store(head.Length, available - head.Length, isUnread: true);
        }
    }

    /// <summary>Forwards the available body data.</summary>
    public PumpState Forward(Exchange exchange)
    {
        var state = Body.Run();
        while (state == PumpState.Finished && !_file.IsEmpty)
        {
            var length = Math.Min(_file.Length, Loop.Memory.BufferSize);
            exchange.CountBytes(0, SendLocal(_file.Span[..length], isLast: false, _file[length..]));
            state = Body.Run();
        }

        exchange.CountBytes(0, Body.TakeByteCount());
        // Do not reuse the server connection if extra bytes follow the response, because they would be mistaken for the next response.
        if (Body.ExcessLength > 0)
            ServerKeepAlive = false;
        if (state == PumpState.Yielded)
            session.ScheduleResume();
        return state;
    }

    /// <summary>Sends a response that the proxy generated.</summary>
    /// <param name="isLast">True if the client connection closes after it.</param>
    /// <param name="file">The rest of the body, which <see cref="Forward(Exchange)"/> sends.</param>
    /// <returns>The length of the response.</returns>
    public int SendLocal(ReadOnlySpan<byte> response, bool isLast, ReadOnlyMemory<byte> file)
    {
        Body.Release();
        Body.Begin(BodyKind.None, 0, session.Client, session.Client);
        (Body.IsLast, _file) = (isLast && file.IsEmpty, file);
        Body.Deliver(response);
        return response.Length;
    }

    /// <summary>Writes the Connection header that announces whether the client connection stays open.</summary>
    public static void WriteConnectionHeader(scoped ref HeadWriter writer, HttpTransaction transaction)
    {
        if (!transaction.ClientKeepAlive)
            writer.Add("Connection: close\r\n"u8);
        else if (transaction.Request.IsHttp10)
            writer.Add("Connection: keep-alive\r\n"u8);
    }

    public void ReleaseBuffer()
    {
        _pending.Clear();
        _file = default;
    }

    private ResponseState AcceptAuthResponse(
        RequestAuthentication authentication, ServerConnection server, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        if (!authentication.TryStoreAuthResponse(head, bytes))
            return ReportBadResponse(server, "the response headers from the login service (forward-auth) are too large for the buffer");
        server.Server.RecordResponse(head.Status);
        // Discard the response body. If it did not arrive with the head, close the connection, which is quicker than waiting for the rest.
        Body.Begin(head.Body, head.ContentLength, server, null);
        Body.ConsumeInput(LoopMemory.BufferMargin + head.Length, bytes.Length - head.Length, out _, out _);
        ServerKeepAlive = head.KeepsAlive && Body.IsAllRead && Body.ExcessLength == 0 && !server.Server.Backend.Settings.Http.ServerClose;
        Body.Begin(BodyKind.None, 0, session.Client, null);
        return ResponseState.Granted;
    }

    private static ResponseState ReportBadResponse(ServerConnection server, string reason)
    {
        server.Server.Load.CountInvalidResponse(reason);
        server.Server.RecordBadResponse();
        return ResponseState.Invalid;
    }

    private ResponseState ForwardInterim(HttpTransaction transaction, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        // HTTP/1.0 does not support interim responses (RFC 9110 section 15.2).
        if (transaction.Request.IsHttp10)
            return ResponseState.Started;
        var writer = new HeadWriter(Loop.Memory.HeadBuffer);
        var changes = ApplyRules(transaction, head, bytes);
        if (!TryWriteHead(ref writer, transaction, head, bytes, changes, ContentCoding.None) || writer.Length > Loop.Memory.BufferSize)
            return ResponseState.Invalid;
        Body.Begin(BodyKind.None, 0, transaction.Server!, session.Client);
        Body.Deliver(writer.Written);
        return Body.State == PumpState.SinkBroken ? ResponseState.ClientFailed : ResponseState.Started;
    }

    private ResponseState Forward(HttpTransaction transaction, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        var (server, request) = (transaction.Server!, transaction.Request);
        var decodes = request.IsHttp10 && head.Body == BodyKind.Chunked;
        // The proxy decodes only "chunked" for an HTTP/1.0 client and cannot announce other transfer codings to it.
        if (decodes && head.HasOtherTransferCoding)
            return ResponseState.Invalid;

        // Keep-alive cannot be promised until the whole request has been read.
        if (!request.Body.IsAllRead || head.Body == BodyKind.UntilClose || decodes || !transaction.AllowsKeepAlive)
            transaction.ClientKeepAlive = false;
        transaction.Accounting.OnResponse(head, bytes);
        IsStreaming = transaction.Exchange.TunnelTimeout() > 0 && StreamingContent.IsStreamingResponse(head, bytes);
        ServerKeepAlive = head.KeepsAlive && head.Body != BodyKind.UntilClose && !server.Server.Backend.Settings.Http.ServerClose;
        if (ConnectionAuth.IsChallenge(head, bytes))
            server.PinToClient();
        // RFC 9112 section 6.1: never send Transfer-Encoding to an HTTP/1.0 client, even in a response without a body.
        if (request.IsHttp10)
            head.DropFields(FieldName.TransferEncoding);
        if (!AdvertisesUpgrade(head))
            head.DropFields(FieldName.Upgrade);

        var compression = request.Coding == ContentCoding.None
            ? null
            : server.Server.Backend.Http?.Compression ?? transaction.Http.Compression;
        var changes = ApplyRules(transaction, head, bytes);
        var coding = compression?.CanCompress(head, bytes, changes is null ? default : changes.Headers.All) == true
            ? request.Coding
            : ContentCoding.None;
        var writer = new HeadWriter(Loop.Memory.HeadBuffer);
        var isWritten = TryWriteHead(ref writer, transaction, head, bytes, changes, coding);
        var upgrades = head.Status == 101;
        Body.Begin(
            upgrades ? BodyKind.UntilClose : head.Body,
            head.ContentLength,
            server,
            session.Client,
            decodes || coding != ContentCoding.None);
        Body.IsLast = !transaction.ClientKeepAlive && request.Body.IsDone;
        Body.ConsumeInput(LoopMemory.BufferMargin + head.Length, bytes.Length - head.Length, out var start, out var length);
        if (!isWritten
            || writer.Length + (coding == ContentCoding.None ? 0 : BodyEncoder.MaxOverhead) > start
            || Body.State == PumpState.Malformed)
        {
            return ReportBadResponse(
                server, Body.State == PumpState.Malformed ? MalformedChunk : "the response headers are too large for the buffer after the "
                    + "response rules were applied");
        }

        if (!Body.IsAllRead)
            server.AckPartialResponse();
        server.Server.RecordResponse(head.Status);
        if (Body.ExcessLength > 0)
            ServerKeepAlive = false;
        // Copy the head directly before the body bytes that arrived with it, so that one call sends both. A compressed response needs no
        // copy, because the encoder reads the head from the head buffer.
        var whole = Loop.Memory.InputWithMargin[(coding == ContentCoding.None ? start - writer.Length : start)..(start + length)];
        if (coding == ContentCoding.None)
            writer.Written.CopyTo(whole);
        else
            Body.Encoder = Loop.Messages.RentEncoder(Loop, coding, headLength: writer.Length);
        Body.Deliver(whole);
        transaction.Exchange.CountBytes(0, head.Length + Body.TakeByteCount());
        return upgrades ? ResponseState.Upgraded : ResponseState.Started;
    }

    /// <summary>Runs the response rules. Returns null if there are none.</summary>
    private MessageChanges? ApplyRules(HttpTransaction transaction, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        MessageChanges? changes = null;
        if (transaction.Server!.Server.Backend.Http is { } backend)
            ApplyRuleSet(backend.ResponseRules, ref changes, transaction.Request, head, bytes);
        ApplyRuleSet(transaction.Http.ResponseRules, ref changes, transaction.Request, head, bytes);
        return changes;
    }

    /// <returns>False if the server's headers or those added by rules do not fit.</returns>
    private bool TryWriteHead(
        scoped ref HeadWriter writer, HttpTransaction transaction, ResponseHead head, ReadOnlySpan<byte> bytes, MessageChanges? changes,
        ContentCoding coding)
    {
        var cookie = head.IsInterim ? null : transaction.Server!.Server.Backend.Cookie;
        cookie?.DropFromResponse(bytes, head);
        writer.Add("HTTP/1.1"u8);
        writer.Add(head.StatusLine(bytes)[8..]);
        writer.Add("\r\n"u8);
        if (coding != ContentCoding.None)
            Compression.WriteHeaders(ref writer, coding, head, bytes);
        writer.AddFields(bytes, head);
        if (!head.HasDate && !head.IsInterim && changes is not { SetsDate: true })
            writer.Add(Loop.Messages.Date.Get(Loop.Now));
        if (changes is not null)
            writer.Add(changes.Headers.All);
        if (!head.IsInterim)
            transaction.Authentication?.WriteCookies(ref writer);
        cookie?.WriteSetCookie(ref writer, transaction.Request.CookieServer, transaction.Server!.Server, ref transaction.Accounting.Record);
        if (AdvertisesUpgrade(head))
            writer.Add("Connection: upgrade\r\n"u8);
        if (head.Status != 101 && !head.IsInterim)
            WriteConnectionHeader(ref writer, transaction);
        writer.Add("\r\n"u8);
        return !writer.Overflowed && changes is not { Failed: true };
    }

    private void ApplyRuleSet(RuleSet rules, ref MessageChanges? changes, HttpRequest request, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        if (rules.IsEmpty)
            return;
        if (changes is null)
            (changes = Loop.Messages.Changes).Begin(request.Variables);
        LoopBackend? none = null;
        rules.Apply(changes, new MessageView(bytes, head, null, head.Status, session, rules.VisibleChanges(changes)), ref none);
    }

    // A 426 response lists the supported protocols in Upgrade (RFC 9110 section 15.5.22).
    private static bool AdvertisesUpgrade(ResponseHead head) => head.Status is 101 or 426;
}
