using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Core;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Scheduling;

namespace HaActors.Proxy.Http;

// Rewrites a head for the client: runs the response stages, selects the framing, and adds the proxy's own headers.
internal sealed partial class HttpResponse
{
    /// <param name="server">Null if a stage responds in place of a server.</param>
    /// <returns>The framing of the body for the client, or null if the head does not fit or a rule has replaced the response.</returns>
    private BodyKind? RewriteFinalHead(LoopServer? server, ref ResponseEditor response)
    {
        RunStages(server ?? Context.ReplacedServer, ref response);
        if (response.IsReplaced)
        {
            accounting.OnRuleResponse(Context.Response.Status);
            return null;
        }

        var framing = SelectFraming(ref response);
        DescribeToStream(response.Head, response.Bytes, framing, hasServer: server is not null);
        ClientKeepAlive = framing != BodyKind.UntilClose && CanKeepClient;
        return TryCompleteHead(server, ref response) ? framing : null;
    }

    private void RunStages(LoopServer? server, ref ResponseEditor response)
    {
        response.Writer.Add("HTTP/1.1"u8);
        response.Writer.Add(response.Head.StatusLine(response.Bytes)[8..]);
        response.Writer.Add("\r\n"u8);
        Context.ServerName = server?.Name;
        Loop.Pipeline.OnResponse(Context, ref response);
    }

    /// <summary>Determines how the client recognizes the end of the body, and adjusts the headers that declare it.</summary>
    private BodyKind SelectFraming(ref ResponseEditor response)
    {
        var head = response.Head;
        var losesLength = head.Body == BodyKind.Length && Context.ResponseFilters.ChangesLength;
        if (losesLength)
            head.DropFields(FieldName.ContentLength);
        if (Context.Head.IsHttp10)
        {
            // RFC 9112 section 6.1: never send Transfer-Encoding to an HTTP/1.0 client, even in a response without a body.
            head.DropFields(FieldName.TransferEncoding);
            return losesLength || head.Body == BodyKind.Chunked ? BodyKind.UntilClose : head.Body;
        }

        if (!losesLength)
            return head.Body;
        response.Writer.Add("Transfer-Encoding: chunked\r\n"u8);
        return BodyKind.Chunked;
    }

    /// <returns>False if the head does not fit.</returns>
    private bool TryCompleteHead(LoopServer? server, ref ResponseEditor response)
    {
        ref var writer = ref response.Writer;
        var head = response.Head;
        server ??= Context.Redirect?.Server ?? Context.ReplacedServer;
        var cookie = head.IsInterim ? null : server?.Backend.Cookie;
        cookie?.DropFromResponse(response.Bytes, head);
        if (Context.Site is not null)
            AltSvc.DropFrom(head, response.Bytes);
        writer.AddFields(response.Bytes, head);
        if (!head.HasDate && !head.IsInterim && response.Changes is not { SetsDate: true })
            writer.Add(Loop.Messages.Date.Get(Loop.Now));
        if (response.Changes is { } changes)
            writer.Add(changes.Headers.All);
        if (!head.IsInterim)
            writer.Add(Context.ResponseHeaders.All);
        cookie?.WriteSetCookie(ref writer, request.CookieServer, server!, ref accounting.Record, Context.Head, Context.Bytes);
        if (Context.Waiting.Room is not null && head.Status >= 200)
            PassIssuer.AddPasses(Context, exchange, head.Status, ref writer);
        if (AdvertisesUpgrade(head))
            writer.Add("Connection: upgrade\r\n"u8);
        if (head.Status != 101 && !head.IsInterim)
            WriteConnectionHeaders(ref writer);
        writer.Add("\r\n"u8);
        return !writer.Overflowed && response.Changes is not { Failed: true };
    }

    private void WriteConnectionHeaders(scoped ref HeadWriter writer)
    {
        if (session.Frontend.QuicBinds.Count > 0)
            AltSvc.Write(ref writer, session, Context);
        if (!ClientKeepAlive)
            writer.Add("Connection: close\r\n"u8);
        else if (Context.Head.IsHttp10)
            writer.Add("Connection: keep-alive\r\n"u8);
    }

    // A 426 response lists the supported protocols in Upgrade (RFC 9110 section 15.5.22).
    private static bool AdvertisesUpgrade(ResponseHead head) => head.Status is 101 or 426;

    private void DescribeToStream(ResponseHead head, ReadOnlySpan<byte> bytes, BodyKind framing, bool hasServer)
    {
        if (session.Client.Channel is not { } stream)
            return;
        var length = framing == BodyKind.Length ? head.ContentLength : 0;
        var isSmall = framing == BodyKind.None || length is > 0 and <= SendQueue.SmallSize;
        var use = isSmall ? ResponseUse.Other : BrowserContent.UseOf(Context, head, bytes);
        stream.Describe(new ResponseTraits(use, length, hasServer && !isSmall ? Spool.ReadAhead : null));
    }
}
