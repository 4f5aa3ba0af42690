using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Backends;
using HaActors.Proxy.Log;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Http;

/// <summary>Writes the head of a request for its server, with the changes of the pipeline.</summary>
internal static class ForwardedRequest
{
    /// <summary>
    /// True if the request asks for a protocol upgrade that the proxy allows. An upgrade is not allowed in HTTP/1.0 (RFC 9110 section 7.8).
    /// An upgrade to HTTP/2 is not allowed either, because later requests would bypass the proxy's inspection.
    /// </summary>
    public static bool Upgrades(RequestContext request)
    {
        var head = request.Head;
        if (!head.RequestsUpgrade || head.IsHttp10 || !head.TryFind(FieldName.Upgrade, out var field))
            return false;
        // Extended CONNECT has no request body (RFC 8441 section 4).
        if (request.SubrequestBackend is not null || (head.Body != BodyKind.None && request.Backend!.Settings.Http.UsesHttp2))
            return false;
        var list = head.GetValue(request.Bytes, head.Fields[field]);
        while (HeadSyntax.TryReadElement(ref list, out var protocol))
        {
            if (protocol.Length >= 2 && (protocol[0] | 0x20) == 'h' && protocol[1] == '2')
                return false;
            if (Ascii.EqualsIgnoreCase(protocol, "tls/1.0"u8))
                return false;
        }

        return true;
    }

    /// <summary>True if the request has NTLM or Negotiate credentials, from the client or from a rule.</summary>
    public static bool AuthenticatesConnection(RequestContext request)
    {
        for (var at = 0; request.ChangesIfAny is { } changes && changes.Headers.TryGetNext("authorization"u8, ref at, out var value);)
        {
            if (ConnectionAuth.NamesScheme(value))
                return true;
        }

        return ConnectionAuth.HasCredentials(request.Head, request.Bytes);
    }

    /// <summary>Returns the head in the protocol of the backend, in one of the loop's buffers; empty if it is too large.</summary>
    /// <param name="cookieServer">See <see cref="Write"/>, also for the other parameters.</param>
    public static ReadOnlySpan<byte> Encode(
        RequestContext request, scoped ref HttpRecord record, long? length, out LoopServer? cookieServer)
    {
        if (request.Script is not null)
            PhpRequestWriter.DropUnsafeHeaders(request.Head, request.Bytes);
        var writer = new HeadWriter(request.Memory.HeadBuffer);
        cookieServer = Write(ref writer, request, ref record, length);
        if (writer.Overflowed)
            return default;
        return request.Script is { } script ? request.Backend!.Loop.Messages.Php.Write(request, script, writer.Written) : writer.Written;
    }

    /// <param name="record">Receives the state of the persistence cookie, for the log.</param>
    /// <param name="length">The Content-Length to add, or null.</param>
    /// <returns>The server named by the client's persistence cookie, or null.</returns>
    public static LoopServer? Write(scoped ref HeadWriter writer, RequestContext request, ref HttpRecord record, long? length = null)
    {
        var head = request.Head;
        var bytes = request.Bytes;
        var changes = request.ChangesIfAny;
        var backend = request.Backend!;
        var frontend = request.Http;
        var upgrades = Upgrades(request);
        var http = frontend.Settings;
        var setsHost = changes is { SetsHost: true };
        var hasHost = setsHost || head.IsAbsolute || head.TryFind(FieldName.Host, out _);
        writer.Add(head.MethodText(bytes));
        writer.Add((byte)' ');
        var normalized = changes is { HasTarget: true } ? changes.Normalized : head.Normalized;
        var path = changes is { HasTarget: true } ? changes.Path : head.Path(bytes);
        writer.Add(normalized.HasDotSegments ? normalized.Path : path);
        writer.Add(changes is { HasTarget: true } ? changes.Query : head.Query(bytes));
        // An HTTP/1.0 request without Host has no valid HTTP/1.1 form.
        writer.Add(hasHost ? " HTTP/1.1\r\n"u8 : " HTTP/1.0\r\n"u8);
        if (head.IsAbsolute)
        {
            head.DropFields(FieldName.Host);
            if (!setsHost)
                writer.AddField("Host"u8, head.Authority(bytes));
        }

        var cookieServer = backend.Cookie?.ProcessRequest(head, bytes, backend, ref writer, ref record);
        if (!upgrades)
            head.DropFields(FieldName.Upgrade);
        // RFC 9110 section 10.1.1: Expect is ignored in HTTP/1.0.
        if (head.IsHttp10)
            head.DropFields(FieldName.Expect);
        var backendHttp = backend.Settings.Http;
        var addsForwardedProto = http.ForwardedFor ? http.ForwardedProto : backendHttp is { ForwardedFor: true, ForwardedProto: true };
        if (addsForwardedProto)
            head.DropFields(FieldName.XForwardedProto);
        writer.AddFields(bytes, head);
        if (length is { } known)
        {
            writer.Add("Content-Length: "u8);
            writer.Add(known);
            writer.Add("\r\n"u8);
        }

        if (upgrades)
            writer.Add("Connection: upgrade\r\n"u8);
        else if (backend.Settings.Http.ServerClose || !hasHost)
            writer.Add("Connection: close\r\n"u8);
        var addsForwardedFor = http.ForwardedFor || backendHttp.ForwardedFor;
        var addsForwarded = http.Forwarded || backendHttp.Forwarded;
        addsForwardedProto &= changes is not { SetsProtocol: true };
        if (addsForwardedFor || addsForwarded)
            AddForwardedHeaders(ref writer, request.Client, addsForwardedFor, addsForwardedProto, addsForwarded);
        if (frontend.RequestIdHeader.Length > 0 && changes?.Headers.Contains(frontend.RequestIdHeader) != true)
            writer.AddField(frontend.RequestIdHeader, request.Id.Format(stackalloc byte[RequestId.Length]));
        if (changes is not null)
            writer.Add(changes.Headers.All);
        writer.Add("\r\n"u8);
        return cookieServer ?? backend.Cookie?.RemovePrefixes(ref writer, backend, ref record.ClientCookie);
    }

    private static void AddForwardedHeaders(
        scoped ref HeadWriter writer, IRuleClient sender, bool addsForwardedFor, bool addsForwardedProto, bool addsForwarded)
    {
        Span<byte> text = stackalloc byte[AddressText.MaxLength];
        var source = sender.Source;
        var address = source.AddressBytes;
        var length = AddressText.Write(address, text);
        ReadOnlySpan<byte> client = text[..length];
        if (addsForwardedFor)
        {
            writer.AddField("X-Forwarded-For"u8, client);
            if (addsForwardedProto)
                writer.Add(sender.IsTls ? "X-Forwarded-Proto: https\r\n"u8 : "X-Forwarded-Proto: http\r\n"u8);
        }

        if (!addsForwarded)
            return;
        writer.Add(sender.IsTls ? "Forwarded: proto=https;for="u8 : "Forwarded: proto=http;for="u8);
        // RFC 7239 section 6: an IPv6 address is enclosed in brackets and quotes.
        if (address.Length > 4)
            writer.Add("\"["u8);
        writer.Add(client);
        if (address.Length > 4)
            writer.Add("]\""u8);
        writer.Add("\r\n"u8);
    }
}
