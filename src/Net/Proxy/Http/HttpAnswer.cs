using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Proxy.Http.Rules;

namespace HaActors.Net.Proxy.Http;

/// <summary>How far a server's answer is.</summary>
internal enum AnswerState
{
    /// <summary>Its head is not there as a whole.</summary>
    Awaited,

    /// <summary>Its head is on the way to the client, and the body follows.</summary>
    Begun,

    /// <summary>Both sides have agreed to use the connection for something else than HTTP.</summary>
    Upgraded,

    /// <summary>The connection to the server ended before the head was whole.</summary>
    Gone,

    /// <summary>It breaks the rules of HTTP, or cannot be written for the client.</summary>
    Bad,

    /// <summary>The client's connection is broken.</summary>
    Unwanted,
}

/// <summary>
/// A server's answer on its way to the client: the head, written as the client gets it, and the body. The object serves one answer after another.
/// Used by the loop's thread.
/// </summary>
internal sealed unsafe class HttpAnswer(Session session)
{
    public const string MalformedChunk = "the chunked encoding of the body is malformed";

    // Interim answers in a row before other sessions get their turn: a server may send them without end.
    private const int TurnsBeforeYield = 8;

    private HeldBytes _held = new(session.Client.Loop);

    /// <summary>Carries the body.</summary>
    public Pump Body { get; } = new();

    /// <summary>The server has said something since it was asked.</summary>
    public bool HasBegun { get; private set; }

    /// <summary>Another request may follow on the server's connection.</summary>
    public bool ServerGoesOn { get; set; }

    /// <summary>The response is a stream of messages or events. Only determined if a tunnel timeout is configured.</summary>
    public bool IsStreaming { get; private set; }

    private EventLoop Loop => session.Client.Loop;

    /// <summary>A server has been asked.</summary>
    public void Await() => (HasBegun, ServerGoesOn, IsStreaming) = (false, false, false);

    /// <summary>Reads the head and passes it on with what has come of the body.</summary>
    /// <param name="transaction">Which has a server.</param>
    public AnswerState Read(HttpTransaction transaction)
    {
        var server = transaction.Server!;
        var head = Loop.Messages.Response;
        for (var turn = 0; ; turn++)
        {
            // An interim answer may still be on its way.
            if (Body.IsBlocked && Body.Run() == PumpState.SinkBroken)
                return AnswerState.Unwanted;
            if (Body.IsBlocked)
                return AnswerState.Awaited;
            if (turn == TurnsBeforeYield)
            {
                session.RunAgain();
                return AnswerState.Awaited;
            }

            var heard = _held.Listen(server, out var have);
            if (heard != Heard.Bytes)
                return heard == Heard.Nothing ? AnswerState.Awaited : AnswerState.Gone;
            HasBegun = true;
            var request = transaction.Request;
            var bytes = new Span<byte>(Loop.Memory.Input, have);
            var error = head.Parse(bytes, request.IsHead);
            if (error == HeadError.Incomplete && have < Loop.Memory.BufferSize)
            {
                _held.SetAside(0, have, isUnread: false);
                server.AwaitRest();
                continue;
            }

            if (error != HeadError.None)
                return Blame(server, error.DescribeResponse());
            if (head.Status == 101 && (!request.Upgrades || request.Body.IsBlocked))
                return Blame(server, "status 101 without a complete upgrade request");
            if (head.HadAmbiguousLength)
                server.Server.Load.CountInvalidResponse(HeadError.AmbiguousLength.DescribeResponse());
            // RFC 8441 section 5: any success tells a client of HTTP/2 that it has its WebSocket.
            if (request.Upgrades && session.Client.IsStream && head.Status is >= 200 and < 300)
                return AnswerState.Bad;
            if (!head.IsInterim)
            {
                _held.Drop();
                return Pass(transaction, head, bytes);
            }

            if (PassInterim(transaction, head, bytes) is var state and not AnswerState.Begun)
                return state;
            request.AwaitsContinue &= head.Status != 100;
            _held.SetAside(head.Length, have - head.Length, isUnread: true);
        }
    }

    /// <summary>Passes on what there is of the body.</summary>
    public PumpState Pass(Exchange exchange)
    {
        var state = Body.Run();
        exchange.Count(0, Body.TakeMoved());
        // Bytes behind the answer: the next one could not be told from them.
        if (Body.ExcessLength > 0)
            ServerGoesOn = false;
        if (state == PumpState.Yielded)
            session.RunAgain();
        return state;
    }

    /// <summary>Answers in place of a server.</summary>
    /// <param name="isLast">The client's connection ends behind it.</param>
    /// <returns>Bytes of the reply.</returns>
    public int Reply(ReadOnlySpan<byte> reply, bool isLast)
    {
        Body.Release();
        Body.Begin(BodyKind.None, 0, session.Client, session.Client);
        Body.IsLast = isLast;
        fixed (byte* bytes = reply)
            Body.Deliver(bytes, reply.Length);
        return reply.Length;
    }

    /// <summary>Says in a head whether the client's connection stays.</summary>
    public static void WriteConnection(scoped ref HeadWriter writer, HttpTransaction transaction)
    {
        if (!transaction.ClientGoesOn)
            writer.Add("Connection: close\r\n"u8);
        else if (transaction.Request.IsHttp10)
            writer.Add("Connection: keep-alive\r\n"u8);
    }

    /// <summary>Gives back what it holds.</summary>
    public void Drop() => _held.Drop();

    private static AnswerState Blame(ServerConnection server, string reason)
    {
        server.Server.Load.CountInvalidResponse(reason);
        server.Server.AnsweredBadly();
        return AnswerState.Bad;
    }

    private AnswerState PassInterim(HttpTransaction transaction, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        // HTTP/1.0 does not know them (RFC 9110 section 15.2).
        if (transaction.Request.IsHttp10)
            return AnswerState.Begun;
        var writer = new HeadWriter(Loop.Memory.HeadRoom);
        var changes = ApplyRules(transaction, head, bytes);
        if (!Write(ref writer, transaction, head, bytes, changes, ContentCoding.None) || writer.Length > Loop.Memory.BufferSize)
            return AnswerState.Bad;
        Body.Begin(BodyKind.None, 0, transaction.Server!, session.Client);
        fixed (byte* written = writer.Written)
            Body.Deliver(written, writer.Length);
        return Body.State == PumpState.SinkBroken ? AnswerState.Unwanted : AnswerState.Begun;
    }

    private AnswerState Pass(HttpTransaction transaction, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        var (server, request) = (transaction.Server!, transaction.Request);
        var decodes = request.IsHttp10 && head.Body == BodyKind.Chunked;
        // Nobody but us undoes "chunked" for an old client; who would tell it of the other codings?
        if (decodes && head.IsCoded)
            return AnswerState.Bad;

        // Before the request is over nothing can be said about what follows it.
        if (!request.Body.IsAllRead || head.Body == BodyKind.UntilClose || decodes || !transaction.MayStay)
            transaction.ClientGoesOn = false;
        transaction.Account.Answer(head, bytes);
        IsStreaming = transaction.Exchange.TunnelTimeout() > 0 && StreamingContent.IsStream(head, bytes);
        ServerGoesOn = head.KeepsAlive && head.Body != BodyKind.UntilClose && !server.Server.Backend.Settings.Http.ServerClose;
        if (KnowsByConnection(head, bytes))
            server.Bind();
        // RFC 9112 section 6.1: not to HTTP/1.0, not even where it describes a body that is not there.
        if (request.IsHttp10)
            head.Drop(FieldName.TransferEncoding);
        if (!TellsUpgrade(head))
            head.Drop(FieldName.Upgrade);

        var compression = request.Coding == ContentCoding.None ? null : server.Server.Backend.Http?.Compression ?? transaction.Http.Compression;
        var changes = ApplyRules(transaction, head, bytes);
        var coding = compression?.Takes(head, bytes, changes is null ? default : changes.Headers.All) == true ? request.Coding : ContentCoding.None;
        var writer = new HeadWriter(Loop.Memory.HeadRoom);
        var isWritten = Write(ref writer, transaction, head, bytes, changes, coding);
        var upgrades = head.Status == 101;
        Body.Begin(upgrades ? BodyKind.UntilClose : head.Body, head.ContentLength, server, session.Client, decodes || coding != ContentCoding.None);
        Body.IsLast = !transaction.ClientGoesOn && request.Body.IsOver;
        Body.Take(LoopMemory.BufferMargin + head.Length, bytes.Length - head.Length, out var start, out var length);
        if (!isWritten || writer.Length + (coding == ContentCoding.None ? 0 : BodyEncoder.Growth) > start || Body.State == PumpState.Malformed)
            return Blame(server, Body.State == PumpState.Malformed ? MalformedChunk : "the head does not fit its buffer after the response rules");

        if (!Body.IsAllRead)
            server.AwaitRest();
        server.Server.Answered(head.Status);
        if (Body.ExcessLength > 0)
            ServerGoesOn = false;
        // The head goes right before the body that came with it, so that one call sends both. An encoder takes it from where it is.
        var whole = Loop.Memory.Room[(coding == ContentCoding.None ? start - writer.Length : start)..(start + length)];
        if (coding == ContentCoding.None)
            writer.Written.CopyTo(whole);
        else
            Body.Encoder = Loop.Messages.RentEncoder(Loop, coding, headLength: writer.Length);
        fixed (byte* first = whole)
            Body.Deliver(first, whole.Length);
        transaction.Exchange.Count(0, head.Length + Body.TakeMoved());
        return upgrades ? AnswerState.Upgraded : AnswerState.Begun;
    }

    /// <summary>Runs the response rules. Returns null if there are none.</summary>
    private MessageChanges? ApplyRules(HttpTransaction transaction, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        MessageChanges? changes = null;
        if (transaction.Server!.Server.Backend.Http is { } backend)
            Apply(backend.ResponseRules, ref changes, transaction.Request, head, bytes);
        Apply(transaction.Http.ResponseRules, ref changes, transaction.Request, head, bytes);
        return changes;
    }

    /// <returns>False: there is not enough room for what the server or the rules say.</returns>
    private bool Write(
        scoped ref HeadWriter writer, HttpTransaction transaction, ResponseHead head, ReadOnlySpan<byte> bytes, MessageChanges? changes,
        ContentCoding coding)
    {
        var cookie = head.IsInterim ? null : transaction.Server!.Server.Backend.Cookie;
        cookie?.DropFromAnswer(bytes, head);
        writer.Add("HTTP/1.1"u8);
        writer.Add(head.StatusLine(bytes)[8..]);
        writer.Add("\r\n"u8);
        if (coding != ContentCoding.None)
            Compression.Write(ref writer, coding, head, bytes);
        writer.AddFields(bytes, head);
        if (!head.HasDate && !head.IsInterim && changes is not { SetsDate: true })
            writer.Add(Loop.Messages.Date.At(Loop.Now));
        if (changes is not null)
            writer.Add(changes.Headers.All);
        cookie?.Give(ref writer, transaction.Request.Bound, transaction.Server!.Server, ref transaction.Account.Record);
        if (TellsUpgrade(head))
            writer.Add("Connection: upgrade\r\n"u8);
        if (head.Status != 101 && !head.IsInterim)
            WriteConnection(ref writer, transaction);
        writer.Add("\r\n"u8);
        return !writer.Overflowed && changes is not { Failed: true };
    }

    private void Apply(RuleSet rules, ref MessageChanges? changes, HttpRequest request, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        if (rules.IsEmpty)
            return;
        if (changes is null)
            (changes = Loop.Messages.Changes).Begin(request.Variables);
        LoopBackend? none = null;
        rules.Apply(changes, new MessageView(bytes, head, null, head.Status, session, rules.Seen(changes)), ref none);
    }

    // 426 says by Upgrade what the server would speak (RFC 9110 section 15.5.22).
    private static bool TellsUpgrade(ResponseHead head) => head.Status is 101 or 426;

    // Servers that speak NTLM or Negotiate know a client by its connection, not by the request; HAProxy calls such a connection private as well.
    private static bool KnowsByConnection(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        if (head.Status is not (401 or 407))
            return false;
        foreach (ref readonly var field in head.Fields)
        {
            if (!MessageHead.IsNamed(bytes, field, "www-authenticate"u8) && !MessageHead.IsNamed(bytes, field, "proxy-authenticate"u8))
                continue;
            var list = head.Value(bytes, field);
            while (HeadSyntax.NextElement(ref list, out var scheme))
            {
                if (IsScheme(scheme, "ntlm"u8) || IsScheme(scheme, "negotiate"u8))
                    return true;
            }
        }

        return false;
    }

    private static bool IsScheme(ReadOnlySpan<byte> text, ReadOnlySpan<byte> name) =>
        text.Length >= name.Length && Ascii.EqualsIgnoreCase(text[..name.Length], name);
}
