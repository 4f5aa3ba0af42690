using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Backends;
using HaActors.Net.Proxy.Compressors;
using HaActors.Net.Proxy.Core;
using HaActors.Net.Proxy.Frontends;
using HaActors.Net.Proxy.Http2;
using HaActors.Net.Proxy.Log;
using HaActors.Net.Proxy.Relay;
using HaActors.Net.Proxy.Rules;
using HaActors.Net.Proxy.Rules.Auth;
using HaActors.Net.Wire.Http1;

namespace HaActors.Net.Proxy.Http;

/// <summary>
/// Forwards a client's request to a server: the rewritten head, then the body. Reused for successive requests. Used only on the loop's
/// thread.
/// </summary>
internal sealed class HttpRequest(Session session)
{
    private PooledBuffer _initialData;       // rented from the request head until the response head
    private int _initialLength;
    private int _variablesLength;
    private bool _mayHaveTrailingCrlf;
    private bool _isLogin;          // the initial data is a request to a login service
    private BodyReplay? _replay;    // created for the first body that goes to an HTTP/2 server

    /// <summary>Unprocessed client data: an incomplete head, or the bytes after a request.</summary>
    public PendingInput Unread = new(session.Client.Loop);

    /// <summary>Forwards the body.</summary>
    public Pump Body { get; } = new();

    public bool IsHead { get; private set; }

    public bool IsHttp10 { get; private set; }

    /// <summary>True if the client requests a protocol upgrade.</summary>
    public bool Upgrades { get; private set; }

    /// <summary>True while the client waits for 100 Continue before sending the body.</summary>
    public bool AwaitsContinue { get; set; }

    /// <summary>
    /// True if the client may have sent more data than the proxy has read. False once the proxy has read the client's end of stream,
    /// because no data can follow it.
    /// </summary>
    public bool MayHaveMore =>
        session.Client.Readable
        // A TLS client may still send close_notify.
        || (!session.Client.HungUp && (_mayHaveTrailingCrlf || Unread.Count > 0 || !Body.IsAllRead || session.Client.IsSecure));

    /// <summary>The variables that rules have set for this request. Valid until the response head has been written.</summary>
    public ReadOnlySpan<byte> Variables => _variablesLength == 0 ? default : _initialData.Span.Slice(_initialLength, _variablesLength);

    /// <summary>The server named by the client's persistence cookie, or null.</summary>
    public LoopServer? CookieServer { get; private set; }

    /// <summary>The content coding negotiated for the response, if compression is enabled.</summary>
    public ContentCoding Coding { get; private set; }

    /// <summary>True for a gRPC call to an HTTP/2 backend.</summary>
    public bool IsGrpc { get; private set; }

    /// <summary>True if all data sent to an HTTP/2 server can be sent again.</summary>
    public bool CanReplay => Body.Replay is null or { IsComplete: true };

    private EventLoop Loop => session.Client.Loop;

    /// <summary>Reads until the head is complete.</summary>
    /// <param name="available">The number of bytes in the loop's input buffer, starting with the head.</param>
    /// <param name="result">The result of the last receive.</param>
    public HeadError ReadHead(out int available, out ReceiveResult result)
    {
        while ((result = Unread.Receive(session.Client, out available)) == ReceiveResult.Bytes)
        {
            var input = Loop.Memory.Input[..available];
            var error = Loop.Messages.Request.Parse(input, session.Client.IsStream);
            if (error != HeadError.Incomplete)
                return error;
            if (available == Loop.Memory.BufferSize)
                return input.Contains((byte)'\n') ? HeadError.TooLarge : HeadError.TargetTooLong;
            Unread.Store(0, available, isUnread: false);
        }

        return HeadError.Incomplete;
    }

    /// <summary>Starts a request from a parsed head.</summary>
    public void Begin(RequestHead head, ReadOnlySpan<byte> bytes)
    {
        (IsHead, IsHttp10, AwaitsContinue) = (head.Method == RequestMethod.Head, head.IsHttp10, false);
        (Upgrades, _isLogin) = (WantsUpgrade(head, bytes), false);
        session.Exchange.Reuse!.AuthenticatesConnection = ConnectionAuth.HasCredentials(head, bytes);
        // Some clients send an extra CRLF after the body (RFC 9112 section 2.2).
        _mayHaveTrailingCrlf = head.Body != BodyKind.None || head.Method == RequestMethod.Post;
        Body.Begin(head.Body, head.ContentLength, session.Client, null);
    }

    /// <summary>Returns to the state between requests.</summary>
    public void Reset()
    {
        IsHead = IsHttp10 = _mayHaveTrailingCrlf = false;
        Body.Begin(BodyKind.None, 0, session.Client, null);
    }

    /// <summary>Serializes the initial data for the server: the head and the body bytes received so far.</summary>
    /// <param name="changes">The changes that rules made to the head, or null.</param>
    /// <param name="available">The number of bytes in the loop's input buffer, starting with the head.</param>
    /// <param name="record">Receives the state of the persistence cookie, for the log.</param>
    /// <returns>0 on success, otherwise the error status for the client.</returns>
    public int Serialize(HttpFrontend http, LoopBackend backend, MessageChanges? changes, int available, ref HttpRecord record)
    {
        var head = Loop.Messages.Request;
        var compression = IsHttp10 || IsHead ? null : backend.Http?.Compression ?? http.Compression;
        Coding = compression?.Negotiate(head, Loop.Memory.Input[..available]) ?? ContentCoding.None;
        IsGrpc = backend.Settings.Http.UsesHttp2 && StreamingContent.IsGrpc(head, Loop.Memory.Input[..available]);
        var buffer = (_initialData = Loop.Memory.RentBuffer()).Span;
        var writer = new HeadWriter(buffer);
        WriteHead(ref writer, http, backend, changes, head, Loop.Memory.Input[..available], ref record);
        Body.ConsumeInput(LoopMemory.BufferMargin + head.Length, available - head.Length, out var start, out var length);
        if (writer.Overflowed || writer.Length + length > buffer.Length)
            return 431;
        if (Body.State == PumpState.Malformed)
            return 400;
        Loop.Memory.InputWithMargin.Slice(start, length).CopyTo(buffer[writer.Length..]);
        _initialLength = writer.Length + length;
        var variables = changes is null ? default : changes.Variables.All;
        if (!variables.TryCopyTo(buffer[_initialLength..]))
            return 431;
        _variablesLength = variables.Length;
        StorePipelinedInput();
        AwaitsContinue = !Body.IsAllRead && available == head.Length && head.TryFind(FieldName.Expect, out _);
        return 0;
    }

    /// <summary>
    /// Serializes a request to a forward-auth service instead of the client's request. The body of the client's request stays unread.
    /// </summary>
    /// <returns>0 on success, otherwise the error status for the client.</returns>
    public int SerializeAuthRequest(ForwardAuthService service, scoped in MessageView request, FieldLines added)
    {
        (_isLogin, Upgrades, IsGrpc, Coding, CookieServer) = (true, false, false, ContentCoding.None, null);
        var writer = new HeadWriter(
            (_initialData = Loop.Memory.RentBuffer()).Span);
        service.WriteRequest(ref writer, request, added);
        _initialLength = writer.Length;
        Body.Begin(BodyKind.None, 0, session.Client, null);
        return writer.Overflowed ? 431 : 0;
    }

    /// <summary>Forwards the available body data.</summary>
    public PumpState Forward(Exchange exchange)
    {
        var state = Body.Run();
        var moved = Body.TakeByteCount();
        exchange.CountBytes(moved, 0);
        AwaitsContinue &= moved == 0;
        if (Body.ExcessLength > 0)
            StorePipelinedInput();
        if (state == PumpState.Yielded)
            session.ScheduleResume();
        return state;
    }

    /// <summary>Sends the head and the body bytes that arrived with it. <see cref="Forward"/> sends the rest.</summary>
    public void SendTo(ServerConnection server)
    {
        if (!server.IsStream)
            Body.Replay?.StopRecording();
        else if (Body.Replay is null && !Body.IsAllRead)
            (Body.Replay = _replay ??= new BodyReplay(Loop.Streams.Memory)).Begin();
        Body.SetSink(server);
        // The request to a forward-auth service has no body, so it must not wait for the trailers of the client's HTTP/2 stream.
        if (_isLogin && server.Stream is { } stream)
            stream.Source = null;
        Body.Deliver(_initialData.Span[.._initialLength]);
    }

    /// <summary>Stores the bytes after the body, which are pipelined requests.</summary>
    public void StorePipelinedInput() => Unread.Store(Body.ExcessStart - LoopMemory.BufferMargin, Body.ExcessLength, isUnread: true);

    /// <summary>Releases the data that was kept for resending the request.</summary>
    public void ReleaseBuffers()
    {
        _replay?.Clear();
        ReleaseInitialData();
    }

    /// <summary>
    /// Called when the response has begun, after which the request is never resent. The rest of the request body is still forwarded.
    /// </summary>
    public void OnResponse()
    {
        _replay?.StopRecording();
        ReleaseInitialData();
    }

    private void ReleaseInitialData()
    {
        _initialData.Return();
        _variablesLength = 0;
    }

    // True if the request asks for a protocol upgrade that the proxy allows. An upgrade is not allowed in HTTP/1.0 (RFC 9110 section 7.8)
    // or for a request with a body. An upgrade to HTTP/2 is not allowed either, because later requests would bypass the proxy's inspection.
    private static bool WantsUpgrade(RequestHead head, ReadOnlySpan<byte> bytes)
    {
        if (!head.RequestsUpgrade || head.IsHttp10 || head.Body != BodyKind.None || !head.TryFind(FieldName.Upgrade, out var field))
            return false;
        var list = head.GetValue(bytes, head.Fields[field]);
        while (HeadSyntax.TryReadElement(ref list, out var protocol))
        {
            if (protocol.Length >= 2 && (protocol[0] | 0x20) == 'h' && protocol[1] == '2')
                return false;
            if (Ascii.EqualsIgnoreCase(protocol, "tls/1.0"u8))
                return false;
        }

        return true;
    }

    private void WriteHead(
        scoped ref HeadWriter writer,
        HttpFrontend frontend,
        LoopBackend backend,
        MessageChanges? changes,
        RequestHead head,
        ReadOnlySpan<byte> bytes,
        ref HttpRecord record)
    {
        var http = frontend.Settings;
        var setsHost = changes is { SetsHost: true };
        var hasHost = setsHost || head.IsAbsolute || head.TryFind(FieldName.Host, out _);
        writer.Add(head.MethodText(bytes));
        writer.Add((byte)' ');
        var normalized = changes is { HasTarget: true } ? changes.Normalized : head.Normalized;
        writer.Add(normalized.HasDotSegments ? normalized.Path : changes is { HasTarget: true } ? changes.Path : head.Path(bytes));
        writer.Add(changes is { HasTarget: true } ? changes.Query : head.Query(bytes));
        // An HTTP/1.0 request without Host has no valid HTTP/1.1 form.
        writer.Add(hasHost ? " HTTP/1.1\r\n"u8 : " HTTP/1.0\r\n"u8);
        if (head.IsAbsolute)
        {
            head.DropFields(FieldName.Host);
            if (!setsHost)
                writer.AddField("Host"u8, head.Authority(bytes));
        }

        CookieServer = backend.Cookie?.ProcessRequest(head, bytes, backend, ref writer, ref record);
        if (!Upgrades)
            head.DropFields(FieldName.Upgrade);
        // RFC 9110 section 10.1.1: Expect is ignored in HTTP/1.0.
        if (IsHttp10)
            head.DropFields(FieldName.Expect);
        var backendHttp = backend.Settings.Http;
        var addsForwardedProto = http.ForwardedFor ? http.ForwardedProto : backendHttp is { ForwardedFor: true, ForwardedProto: true };
        if (addsForwardedProto)
            head.DropFields(FieldName.XForwardedProto);
        writer.AddFields(bytes, head);
        if (Upgrades)
            writer.Add("Connection: upgrade\r\n"u8);
        else if (backend.Settings.Http.ServerClose || !hasHost)
            writer.Add("Connection: close\r\n"u8);
        var addsForwardedFor = http.ForwardedFor || backendHttp.ForwardedFor;
        var addsForwarded = http.Forwarded || backendHttp.Forwarded;
        if (addsForwardedFor || addsForwarded)
            AddForwardedHeaders(ref writer, addsForwardedFor, addsForwardedProto && changes is not { SetsProtocol: true }, addsForwarded);
        if (frontend.RequestIdHeader.Length > 0 && changes?.Headers.Contains(frontend.RequestIdHeader) != true)
            writer.AddField(frontend.RequestIdHeader, record.Id.Format(stackalloc byte[RequestId.Length]));
        if (changes is not null)
            writer.Add(changes.Headers.All);
        writer.Add("\r\n"u8);
    }

    private void AddForwardedHeaders(scoped ref HeadWriter writer, bool addsForwardedFor, bool addsForwardedProto, bool addsForwarded)
    {
        Span<byte> text = stackalloc byte[AddressText.MaxLength];
        var address = session.Endpoints.Source.AddressBytes;
        var length = AddressText.Write(address, text);
        ReadOnlySpan<byte> client = text[..length];
        if (addsForwardedFor)
        {
            writer.AddField("X-Forwarded-For"u8, client);
            if (addsForwardedProto)
                writer.Add(session.Client.IsSecure ? "X-Forwarded-Proto: https\r\n"u8 : "X-Forwarded-Proto: http\r\n"u8);
        }

        if (!addsForwarded)
            return;
        writer.Add(session.Client.IsSecure ? "Forwarded: proto=https;for="u8 : "Forwarded: proto=http;for="u8);
        // RFC 7239 section 6: an IPv6 address is enclosed in brackets and quotes.
        if (address.Length > 4)
            writer.Add("\"["u8);
        writer.Add(client);
        if (address.Length > 4)
            writer.Add("]\""u8);
        writer.Add("\r\n"u8);
    }
}
