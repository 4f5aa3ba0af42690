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
    private static readonly SocketName Unknown = new([0, 0, 0, 0], 0);

    /// <summary>True if the proxy has sent X-Forwarded-For, or belongs to a group.</summary>
    public bool NamesClient { get; init; }

    /// <summary>The header of the group that has named the client, or null.</summary>
    public ProxyHeader? Header { get; init; }

    /// <summary>Returns null unless the connection is from a trusted proxy.</summary>
    /// <param name="isTls">True if the connection uses TLS.</param>
    public static Visitor? Read(ClientGuard guard, in SocketName peer, bool isTls, RequestHead head, ReadOnlySpan<byte> bytes)
    {
        if (!guard.IsTrustedProxy(peer.AddressBytes))
            return null;
        var header = guard.FindProxyHeader(peer.AddressBytes);
        if (header is not { SendsScheme: false } && head.TryGetValue(bytes, "x-forwarded-proto"u8, out var schemes, isLast: true))
        {
            var scheme = TakeLast(ref schemes);
            isTls = Ascii.EqualsIgnoreCase(scheme, "https"u8) || Ascii.EqualsIgnoreCase(scheme, "wss"u8);
        }

        var address = header is null ? FindAddress(guard, peer, head, bytes, out header) : peer;
        return header is null
            ? new Visitor(address, isTls) { NamesClient = head.TryGetValue(bytes, "x-forwarded-for"u8, out _) }
            : new Visitor(ReadAddress(header, head, bytes), isTls) { NamesClient = true, Header = header };
    }

    /// <summary>True if a header that proxies send names another client than this one, whether or not its sender is trusted.</summary>
    public static bool NamesAnother(ClientGuard guard, in SocketName client, RequestHead head, ReadOnlySpan<byte> bytes)
    {
        foreach (ref readonly var field in head.Fields)
        {
            var namesClient = field.Name == FieldName.XForwardedFor;
            foreach (var header in guard.ProxyHeaders)
                namesClient |= MessageHead.IsNamed(bytes, field, header.Name);
            if (namesClient && !(TryParse(head.GetValue(bytes, field), out var named) && IsSame(named, client)))
                return true;
        }

        return false;

        static bool IsSame(in SocketName a, in SocketName b) => a.AddressBytes.SequenceEqual(b.AddressBytes);
    }

    /// <summary>Keeps the header of each group from the servers, unless that group has sent it. Servers may trust it too.</summary>
    public static void DropForgedHeaders(ClientGuard guard, ProxyHeader? trusted, RequestHead head, ReadOnlySpan<byte> bytes)
    {
        foreach (var header in guard.ProxyHeaders)
        {
            if (header.IsList)
                continue;
            foreach (ref var field in head.Fields)
            {
                var name = bytes.Slice(field.Start, field.NameLength);
                field.Dropped |= header.Resembles(name) && (trusted is null || !Ascii.EqualsIgnoreCase(name, trusted.Name));
            }
        }
    }

    // The last line counts, because a proxy may add its own after one that the client has sent.
    private static SocketName ReadAddress(ProxyHeader header, RequestHead head, ReadOnlySpan<byte> bytes) =>
        head.TryGetValue(bytes, header.Name, out var value, isLast: true)
        && TryParse(header.IsList ? TakeLast(ref value) : value, out var address)
            ? address
            : Unknown;

    /// <summary>
    /// Each proxy appends the address that it has seen. Everything before the last address that is not trusted comes from the client.
    /// </summary>
    /// <param name="header">Set if the list leads to a proxy of a group, which may have passed on the client's own list.</param>
    private static SocketName FindAddress(
        ClientGuard guard, SocketName found, RequestHead head, ReadOnlySpan<byte> bytes, out ProxyHeader? header)
    {
        header = null;
        for (var i = head.Fields.Length - 1; i >= 0; i--)
        {
            if (head.Fields[i].Name != FieldName.XForwardedFor)
                continue;
            for (var list = head.GetValue(bytes, head.Fields[i]); !list.IsEmpty;)
            {
                if (!TryParse(TakeLast(ref list), out var address))
                    return Unknown;
                found = address;
                if (!guard.IsTrustedProxy(found.AddressBytes))
                    return found;
                header = guard.FindProxyHeader(found.AddressBytes) is { IsList: false } own ? own : null;
                if (header is not null)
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
        name = Unknown;
        if (text.Contains((byte)','))
            return false;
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
