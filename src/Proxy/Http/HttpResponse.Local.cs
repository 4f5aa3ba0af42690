using HaActors.Net.Traffic.Stats;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;

namespace HaActors.Proxy.Http;

// Sends the responses that come from no server: a stage's message, a file, a stored response or an error page.
internal sealed partial class HttpResponse
{
    // The bytes of a head of the node's own, after rules have changed it.
    private const int MaxOwnHead = 16 * 1024;

    /// <summary>Sends the message with which a stage has responded. Returns false if its head is too large.</summary>
    public bool TrySendMessage()
    {
        if (Context.Response.Kind == LocalResponseKind.AsServer)
            return TrySendAsServer();
        var message = Context.Outgoing;
        var headLength = HeadLengthOf(message);
        ClientKeepAlive = CanKeepClient;
        var writer = new HeadWriter(Loop.Memory.HeadBuffer);
        writer.Add(message[..(headLength - 2)]);
        Context.AddSiteHeaders(message);
        writer.Add(Loop.Messages.Date.GetIfMissing(message, Context.ResponseHeaders.All, Loop.Now));
        writer.Add(Context.ResponseHeaders.All);
        WriteConnectionHeaders(ref writer);
        writer.Add("\r\n"u8);
        if (!writer.Overflowed)
            SendLocal(writer.Written, message[headLength..], Context.Response.Content);
        return !writer.Overflowed;
    }

    /// <summary>Sends 100 Continue in place of a server.</summary>
    public void SendContinue()
    {
        Body.BeginContent(default, session.Client);
        Body.Deliver(default, "HTTP/1.1 100 Continue\r\n\r\n"u8);
    }

    /// <summary>Adds the persistence cookie to the headers of an error page that replaces the file which a server has named.</summary>
    public void BindToRedirectingServer()
    {
        if (request.Context?.Redirect?.Server is not { Backend.Cookie: { } cookie } server)
            return;
        var writer = new HeadWriter(Loop.Memory.HeadBuffer);
        // The search for the application's cookie skips a status line.
        writer.Add((byte)'\n');
        writer.Add(Context.ResponseHeaders.All);
        cookie.WriteSetCookie(ref writer, request.CookieServer, server, ref accounting.Record, Context.Head, Context.Bytes);
        if (writer.Overflowed || writer.Length > Loop.Memory.BufferSize)
            return;
        Context.ResponseHeaders.Truncate(0);
        Context.ResponseHeaders.TryAppend(writer.Written[1..]);
    }

    /// <summary>Sends a complete response after which the client connection closes.</summary>
    public void SendErrorPage(ReadOnlySpan<byte> page)
    {
        ClientKeepAlive = false;
        var headLength = HeadLengthOf(page);
        SendLocal(page[..headLength], page[headLength..], default);
    }

    private static int HeadLengthOf(ReadOnlySpan<byte> message) => message.IndexOf("\r\n\r\n"u8) + 4;

    private bool TrySendAsServer(bool isErrorPage = false)
    {
        var head = Loop.Messages.Response;
        var bytes = Loop.Memory.Input;
        if (!Context.Outgoing.TryCopyTo(bytes) || head.Parse(bytes[..Context.Outgoing.Length], request.IsHead) != HeadError.None)
            return false;
        // The cache stores the server's own body.
        if (head.Status >= 400 && Context.Cache.Result != CacheResult.None && !isErrorPage && Context.ReplacedServer is null
            && ServerErrorPages.TryRespond(Context, head, bytes))
        {
            return TrySendAsServer(isErrorPage: true);
        }

        var response = new ResponseEditor(head, bytes, Loop.Memory.HeadBuffer);
        var contentLength = head.ContentLength;
        if (RewriteFinalHead(null, ref response) is not { } framing)
            return response.IsReplaced && TrySendMessage();
        if (head.Body == BodyKind.Length && head.ContentLength != contentLength)
            _uncounted = (head.ContentLength, contentLength);
        if (head.Body == BodyKind.None)
            Body.BeginContent(default, session.Client);
        else
            Body.BeginContent(Context.Response.Content, session.Client, Context.ContentSource);
        Body.SetOutput(framing, Context.ResponseFilters);
        Body.DeliverContent(response.Writer.Written);
        exchange.CountBytes(0, head.Length);
        return true;
    }

    private void SendLocal(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body, ReadOnlyMemory<byte> content)
    {
        if (request.Context is { HasBegun: true } context && OwnResponseRules.Exist(context))
            DeliverLocal(OwnResponseRules.Apply(context, head, Loop.Messages.Response, stackalloc byte[MaxOwnHead]), body, content);
        else
            DeliverLocal(head, body, content);
    }

    private void DeliverLocal(ReadOnlySpan<byte> head, ReadOnlySpan<byte> body, ReadOnlyMemory<byte> content)
    {
        if (request.IsHead)
        {
            body = default;
            content = default;
        }

        Release();
        session.Client.Channel?.Describe(new ResponseTraits(ResponseUse.Other, body.Length + content.Length, ReadAhead: null));
        Body.BeginContent(content, session.Client);
        Body.IsLast = !ClientKeepAlive;
        Body.Deliver(body, head);
        exchange.CountBytes(0, head.Length + body.Length);
    }
}
