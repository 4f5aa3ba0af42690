using System.Text;
using HaActors.Net.Common;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Frontends;

/// <summary>The client for which a trusted proxy has sent a request. Reading it allocates nothing.</summary>
/// <param name="Address">The proxy's own if it sends no X-Forwarded-For, and 0.0.0.0 if it names a client without an address.</param>
/// <param name="UsesTls">Whether the client's URL has the scheme https.</param>
internal readonly record struct Visitor(SocketName Address, bool UsesTls)
{
    /// <summary>True if the proxy has sent X-Forwarded-For.</summary>
    public bool NamesClient { get; init; }

    /// <summary>Returns null unless the connection is from a trusted proxy.</summary>
    /// <param name="isTls">True if the connection uses TLS.</param>
    public static Visitor? Read(ClientGuard guard, in SocketName peer, bool isTls, RequestHead head, ReadOnlySpan<byte> bytes)
    {
        if (!guard.IsTrustedProxy(peer.AddressBytes))
            return null;
        if (head.TryGetValue(bytes, "x-forwarded-proto"u8, out var schemes, isLast: true))
        {
            var scheme = TakeLast(ref schemes);
            isTls = Ascii.EqualsIgnoreCase(scheme, "https"u8) || Ascii.EqualsIgnoreCase(scheme, "wss"u8);
        }

        var namesClient = head.TryGetValue(bytes, "x-forwarded-for"u8, out _);
        return new Visitor(FindAddress(guard, peer, head, bytes), isTls) { NamesClient = namesClient };
    }

    /// <summary>
    /// Each proxy appends the address that it has seen. Everything before the last address that is not trusted comes from the client.
    /// </summary>
    private static SocketName FindAddress(ClientGuard guard, SocketName found, RequestHead head, ReadOnlySpan<byte> bytes)
    {
        for (var i = head.Fields.Length - 1; i >= 0; i--)
        {
            if (head.Fields[i].Name != FieldName.XForwardedFor)
                continue;
            for (var list = head.GetValue(bytes, head.Fields[i]); !list.IsEmpty;)
            {
                if (!TryParse(TakeLast(ref list), out var address))
                    return new SocketName([0, 0, 0, 0], 0);
                found = address;
                if (!guard.IsTrustedProxy(found.AddressBytes))
                    return found;
            }
        }

        return found;
    }

    private static ReadOnlySpan<byte> TakeLast(scoped ref ReadOnlySpan<byte> list)
    {
        var comma = list.LastIndexOf((byte)',');
        var item = HeadSyntax.Trim(list[(comma + 1)..]);
        list = list[..Math.Max(comma, 0)];
        return item;
    }

    // Some load balancers append the client's port.
    private static bool TryParse(ReadOnlySpan<byte> text, out SocketName name)
    {
        if (text is [(byte)'[', ..] && text.IndexOf((byte)']') is > 0 and var close)
            text = text[1..close];
        else if (text.Count((byte)':') == 1)
            text = text[..text.IndexOf((byte)':')];
        Span<byte> address = stackalloc byte[text.Contains((byte)':') ? 16 : 4];
        var isValid = AddressText.TryRead(text, address);
        name = new SocketName(address, 0);
        return isValid;
    }
}
