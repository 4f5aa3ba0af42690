using HaActors.Net.Wire;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Pipeline;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Http;

/// <summary>Tells clients that the port which they use also serves HTTP/3 (RFC 9114 section 3.1.1).</summary>
internal static class AltSvc
{
    /// <summary>Appends the header to a response head, unless a rule or the server has set one.</summary>
    public static void Write(scoped ref HeadWriter head, Session session, RequestContext request)
    {
        // The clients of a trusted proxy do not connect to this port.
        if (session.Visitor is not null || request.Site is { Settings.HidesHttp3: true } || FindPort(session) is not { } port)
            return;
        if (head.Overflowed || SiteHeaders.HasField(head.Written, "alt-svc:"u8))
            return;
        Span<byte> digits = stackalloc byte[5];
        port.TryFormat(digits, out var length);
        head.Add("Alt-Svc: h3=\":"u8);
        head.Add(digits[..length]);
        // An hour, so that clients soon stop trying after HTTP/3 was turned off. Each response renews it.
        head.Add("\"; ma=3600\r\n"u8);
    }

    /// <summary>Returns the port of the connection if its UDP counterpart accepts clients.</summary>
    private static int? FindPort(Session session)
    {
        var binds = session.Frontend.QuicBinds;
        // The usual case needs no system call: all endpoints work, and have the same port.
        var isUniform = binds.Count == session.Frontend.Listeners.Count;
        foreach (var bind in binds)
            isUniform &= bind.Endpoint.Port == binds[0].Endpoint.Port;
        if (isUniform)
            return binds[0].Endpoint.Port;
        var local = session.Client.LocalName;
        foreach (var bind in binds)
        {
            if (bind.Endpoint.Port == local.Port && bind.HasAddress(WireAddress.Read(local.AddressBytes)))
                return local.Port;
        }

        return null;
    }
}
