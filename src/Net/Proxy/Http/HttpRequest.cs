using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Http.Rules;

namespace HaActors.Net.Proxy.Http;

/// <summary>
/// A client's request on its way to a server: the head, written as the server gets it, and the body. The object serves one request after
/// another. Used by the loop's thread.
/// </summary>
internal sealed unsafe class HttpRequest(Session session)
{
    private byte* _start;       // rented from the head of the request to that of the answer
    private int _startLength;
    private int _variablesLength;
    private bool _mayTrail;
    private BodyReplay? _replay;    // created for the first body that goes to an HTTP/2 server

    /// <summary>What the client has said and nobody has used: the beginning of a head, or what came behind a request.</summary>
    public HeldBytes Unread = new(session.Client.Loop);

    /// <summary>Carries the body.</summary>
    public Pump Body { get; } = new();

    public bool IsHead { get; private set; }

    public bool IsHttp10 { get; private set; }

    /// <summary>The client offers to speak another protocol.</summary>
    public bool Upgrades { get; private set; }

    /// <summary>The client keeps its body until the server has said that it wants it.</summary>
    public bool AwaitsContinue { get; set; }

    /// <summary>The client may have said more than was read. An end that has been read has nothing behind it.</summary>
    public bool MayHaveMore =>
        session.Client.Readable || (!session.Client.HungUp && (_mayTrail || Unread.Count > 0 || !Body.IsAllRead));

    /// <summary>What rules have noted, until the answer's head has been written.</summary>
    public ReadOnlySpan<byte> Variables => new(_start + _startLength, _variablesLength);

    /// <summary>The server that the client's cookie names; null: none.</summary>
    public LoopServer? Bound { get; private set; }

    /// <summary>How the client wants its answer to be compressed, if answers are.</summary>
    public ContentCoding Coding { get; private set; }

    /// <summary>It is a gRPC call, and its backend speaks HTTP/2.</summary>
    public bool IsGrpc { get; private set; }

    /// <summary>Everything that an HTTP/2 server was sent of it can be sent again.</summary>
    public bool CanReplay => Body.Replay is null or { IsComplete: true };

    private EventLoop Loop => session.Client.Loop;

    /// <summary>Reads until there is a whole head.</summary>
    /// <param name="have">Bytes in the loop's input, of which the head is the first part.</param>
    /// <param name="heard">What the client's connection said last.</param>
    public HeadError Read(out int have, out Heard heard)
    {
        while ((heard = Unread.Listen(session.Client, out have)) == Heard.Bytes)
        {
            var input = new Span<byte>(Loop.Memory.Input, have);
            var error = Loop.Messages.Request.Parse(input, session.Client.IsStream);
            if (error != HeadError.Incomplete)
                return error;
            if (have == Loop.Memory.BufferSize)
                return input.Contains((byte)'\n') ? HeadError.TooLarge : HeadError.TargetTooLong;
            Unread.SetAside(0, have, isUnread: false);
        }

        return HeadError.Incomplete;
    }

    /// <summary>Takes the head that has been read.</summary>
    public void Begin(RequestHead head, ReadOnlySpan<byte> bytes)
    {
        (IsHead, IsHttp10, AwaitsContinue) = (head.Method == RequestMethod.Head, head.IsHttp10, false);
        Upgrades = WantsUpgrade(head, bytes);
        // Some clients send one more CRLF behind a body, and no part of it (RFC 9112 section 2.2).
        _mayTrail = head.Body != BodyKind.None || head.Method == RequestMethod.Post;
        Body.Begin(head.Body, head.ContentLength, session.Client, null);
    }

    /// <summary>There is none for now.</summary>
    public void Reset()
    {
        IsHead = IsHttp10 = _mayTrail = false;
        Body.Begin(BodyKind.None, 0, session.Client, null);
    }

    /// <summary>Writes what the server gets first: the head, and what has come of the body.</summary>
    /// <param name="changes">What rules have made of the head; null: nothing.</param>
    /// <param name="have">Bytes in the loop's input, of which the head is the first part.</param>
    /// <param name="record">Learns what the client's cookie is worth.</param>
    /// <returns>0, or the status that the client gets instead.</returns>
    public int Write(HttpFrontend http, LoopBackend backend, MessageChanges? changes, int have, ref HttpRecord record)
    {
        var head = Loop.Messages.Request;
        var compression = IsHttp10 || IsHead ? null : backend.Http?.Compression ?? http.Compression;
        Coding = compression?.Wanted(head, new ReadOnlySpan<byte>(Loop.Memory.Input, have)) ?? ContentCoding.None;
        IsGrpc = backend.Settings.Http.SpeaksHttp2 && StreamingContent.IsGrpc(head, new ReadOnlySpan<byte>(Loop.Memory.Input, have));
        var room = new Span<byte>(_start = Loop.Memory.RentBuffer(), Loop.Memory.BufferSize + LoopMemory.BufferMargin);
        var writer = new HeadWriter(room);
        WriteHead(ref writer, http.Settings, backend, changes, head, new ReadOnlySpan<byte>(Loop.Memory.Input, have), ref record);
        Body.Take(LoopMemory.BufferMargin + head.Length, have - head.Length, out var start, out var length);
        if (writer.Overflowed || writer.Length + length > room.Length)
            return 431;
        if (Body.State == PumpState.Malformed)
            return 400;
        Loop.Memory.Room.Slice(start, length).CopyTo(room[writer.Length..]);
        _startLength = writer.Length + length;
        var variables = changes is null ? default : changes.Variables.All;
        if (!variables.TryCopyTo(room[_startLength..]))
            return 431;
        _variablesLength = variables.Length;
        SetAsideExcess();
        AwaitsContinue = !Body.IsAllRead && have == head.Length && head.TryFind(FieldName.Expect, out _);
        return 0;
    }

    /// <summary>Passes on what there is of it.</summary>
    public PumpState Pass(Exchange exchange)
    {
        var state = Body.Run();
        var moved = Body.TakeMoved();
        exchange.Count(moved, 0);
        AwaitsContinue &= moved == 0;
        if (Body.ExcessLength > 0)
            SetAsideExcess();
        if (state == PumpState.Yielded)
            session.RunAgain();
        return state;
    }

    /// <summary>Sends the head and what has come of the body with it. <see cref="Pass"/> sends the rest.</summary>
    public void SendTo(ServerConnection server)
    {
        if (!server.IsStream)
            Body.Replay?.StopRecording();
        else if (Body.Replay is null && !Body.IsAllRead)
            (Body.Replay = _replay ??= new BodyReplay(Loop.Streams.Memory.Budget)).Begin();
        Body.SendTo(server);
        Body.Deliver(_start, _startLength);
    }

    /// <summary>Keeps what came behind the body: the next requests.</summary>
    public void SetAsideExcess() => Unread.SetAside(Body.ExcessStart - LoopMemory.BufferMargin, Body.ExcessLength, isUnread: true);

    /// <summary>It will not be sent again.</summary>
    public void DropStart()
    {
        _replay?.Clear();
        ReleaseStart();
    }

    /// <summary>The response has begun, so the request will not be sent again. The rest of its body still passes.</summary>
    public void OnResponse()
    {
        _replay?.StopRecording();
        ReleaseStart();
    }

    private void ReleaseStart()
    {
        if (_start != null)
            Loop.Memory.Return(_start);
        _start = null;
        _variablesLength = 0;
    }

    // Not of HTTP/1.0 (RFC 9110 section 7.8), not behind a body, and not to HTTP/2, whose requests we would not see.
    private static bool WantsUpgrade(RequestHead head, ReadOnlySpan<byte> bytes)
    {
        if (!head.AsksUpgrade || head.IsHttp10 || head.Body != BodyKind.None || !head.TryFind(FieldName.Upgrade, out var field))
            return false;
        var list = head.Value(bytes, head.Fields[field]);
        while (HeadSyntax.NextElement(ref list, out var protocol))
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
        HttpSettings http,
        LoopBackend backend,
        MessageChanges? changes,
        RequestHead head,
        ReadOnlySpan<byte> bytes,
        ref HttpRecord record)
    {
        var setsHost = changes is { SetsHost: true };
        var hasHost = setsHost || head.IsAbsolute || head.TryFind(FieldName.Host, out _);
        writer.Add(head.MethodText(bytes));
        writer.Add((byte)' ');
        var normalized = changes is { HasTarget: true } ? changes.Normalized : head.Normalized;
        writer.Add(normalized.HasDotSegments ? normalized.Path : changes is { HasTarget: true } ? changes.Path : head.Path(bytes));
        writer.Add(changes is { HasTarget: true } ? changes.Query : head.Query(bytes));
        // A request of HTTP/1.0 without Host has no valid form in HTTP/1.1.
        writer.Add(hasHost ? " HTTP/1.1\r\n"u8 : " HTTP/1.0\r\n"u8);
        if (head.IsAbsolute)
        {
            head.Drop(FieldName.Host);
            if (!setsHost)
                writer.AddField("Host"u8, head.Authority(bytes));
        }

        Bound = backend.Cookie?.TakeFrom(head, bytes, backend, ref writer, ref record);
        if (!Upgrades)
            head.Drop(FieldName.Upgrade);
        // RFC 9110 section 10.1.1: HTTP/1.0 cannot mean it.
        if (IsHttp10)
            head.Drop(FieldName.Expect);
        var own = backend.Settings.Http;
        var saysProtocol = http.ForwardedFor ? http.ForwardedProto : own is { ForwardedFor: true, ForwardedProto: true };
        if (saysProtocol)
            head.Drop(FieldName.XForwardedProto);
        writer.AddFields(bytes, head);
        if (Upgrades)
            writer.Add("Connection: upgrade\r\n"u8);
        else if (backend.Settings.Http.ServerClose || !hasHost)
            writer.Add("Connection: close\r\n"u8);
        var saysFor = http.ForwardedFor || own.ForwardedFor;
        var saysForwarded = http.Forwarded || own.Forwarded;
        if (saysFor || saysForwarded)
            AddForwarded(ref writer, saysFor, saysProtocol && changes is not { SetsProtocol: true }, saysForwarded);
        if (changes is not null)
            writer.Add(changes.Headers.All);
        writer.Add("\r\n"u8);
    }

    private void AddForwarded(scoped ref HeadWriter writer, bool saysFor, bool saysProtocol, bool saysForwarded)
    {
        Span<byte> text = stackalloc byte[AddressText.MaxLength];
        var address = session.Introduction.Source.AddressBytes;
        var length = AddressText.Write(address, text);
        ReadOnlySpan<byte> client = text[..length];
        if (saysFor)
        {
            writer.AddField("X-Forwarded-For"u8, client);
            if (saysProtocol)
                writer.Add(session.Client.IsSecure ? "X-Forwarded-Proto: https\r\n"u8 : "X-Forwarded-Proto: http\r\n"u8);
        }

        if (!saysForwarded)
            return;
        writer.Add(session.Client.IsSecure ? "Forwarded: proto=https;for="u8 : "Forwarded: proto=http;for="u8);
        // RFC 7239 section 6: an IPv6 address stands in brackets and quotes.
        if (address.Length > 4)
            writer.Add("\"["u8);
        writer.Add(client);
        if (address.Length > 4)
            writer.Add("]\""u8);
        writer.Add("\r\n"u8);
    }
}
