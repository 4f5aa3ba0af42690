using HaActors.Net.Wire;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Http;

/// <summary>Tells clients that the port which they use also serves HTTP/3 (RFC 9114 section 3.1.1).</summary>
internal static class AltSvc
{
    private const int HttpsPort = 443;

    /// <summary>Drops the header of a site's server, which names a port of that server.</summary>
    public static void DropFrom(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        foreach (ref var field in head.Fields)
            field.Dropped |= MessageHead.IsNamed(bytes, field, "alt-svc"u8);
    }

    /// <summary>Appends the header to a response head, unless a rule or the server has set one.</summary>
    public static void Write(scoped ref HeadWriter head, Session session, RequestContext request)
    {
        // The clients of a trusted proxy do not connect to this port.
        if (session.Visitor is not null || request.Site is { Settings.HidesHttp3: true } || !ServesHttp3(session))
            return;
        if (head.Overflowed || SiteHeaders.HasField(head.Written, "alt-svc:"u8))
            return;
        Span<byte> digits = stackalloc byte[5];
        GetVisitedPort(request).TryFormat(digits, out var length);
        head.Add("Alt-Svc: h3=\":"u8);
        head.Add(digits[..length]);
        // An hour, so that clients soon stop trying after HTTP/3 was turned off. Each response renews it.
        head.Add("\"; ma=3600\r\n"u8);
    }

    // Behind a port forward, it differs from the port of the listener.
    private static int GetVisitedPort(RequestContext request)
    {
        request.Head.TryGetValue(request.Bytes, "host"u8, out var host);
        var colon = host.LastIndexOf((byte)':');
        return colon >= 0 && HeadSyntax.TryParseDigits(host[(colon + 1)..], out var port) && port is > 0 and <= ushort.MaxValue
            ? (int)port
            : HttpsPort;
    }

    /// <summary>True if the UDP counterpart of the connection's endpoint accepts clients.</summary>
    private static bool ServesHttp3(Session session)
    {
        var binds = session.Frontend.QuicBinds;
        // The usual case needs no system call: all endpoints work.
        if (binds.Count == session.Frontend.Listeners.Count)
            return true;
        var local = session.Client.LocalName;
        foreach (var bind in binds)
        {
            if (bind.Endpoint.Port == local.Port && bind.HasAddress(WireAddress.Read(local.AddressBytes)))
                return true;
        }

        return false;
    }
}
