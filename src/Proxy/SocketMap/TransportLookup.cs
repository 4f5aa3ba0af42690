using System.Buffers;
using System.Buffers.Text;
using System.Text;
using HaActors.Net.Mailboxes;
using HaActors.Net.Model;

namespace HaActors.Proxy.SocketMap;

/// <summary>Answers one lookup of Postfix's <c>transport_maps</c>. Has no effects, and does not allocate.</summary>
internal static class TransportLookup
{
    /// <summary>Has room for the longest host name.</summary>
    public const int MaxReplyLength = 300;

    /// <param name="request">The name of the map, which does not matter, a space, and the key.</param>
    /// <param name="buffer">At least <see cref="MaxReplyLength"/> bytes. The reply may be a part of it.</param>
    public static ReadOnlySpan<byte> Answer(ReadOnlySpan<byte> request, SocketMapSettings map, UserDirectory users, Span<byte> buffer)
    {
        var space = request.IndexOf((byte)' ');
        if (space < 0)
            return "PERM the request has no key"u8;

        // Postfix also asks for "*", for senders and for the recipients of outgoing mail.
        var address = request[(space + 1)..];
        var domain = UserName.DomainOf(address);
        if (domain.IsEmpty || domain.Length == address.Length || domain.Length > UserName.MaxLength || !IsListed(domain[1..], map))
            return "NOTFOUND "u8;

        var user = WithoutTag(address[..^domain.Length], map.Delimiters);
        if (user.Length + domain.Length > UserName.MaxLength)
            return "NOTFOUND "u8;
        Span<byte> name = stackalloc byte[user.Length + domain.Length];
        user.CopyTo(name);
        domain.CopyTo(name[user.Length..]);
        return users.Route(name, out var host) switch
        {
            UserRoute.Server => FormatTransport(host, map.LmtpPort, buffer),
            UserRoute.Wait => "TEMP the nodes are moving this user"u8,
            _ => "TEMP the server of this user is not in service"u8,
        };
    }

    // As in Postfix, a delimiter at the start belongs to the name.
    private static ReadOnlySpan<byte> WithoutTag(ReadOnlySpan<byte> localPart, string delimiters)
    {
        for (var i = 1; i < localPart.Length; i++)
        {
            if (delimiters.Contains((char)localPart[i]))
                return localPart[..i];
        }

        return localPart;
    }

    private static bool IsListed(ReadOnlySpan<byte> domain, SocketMapSettings map)
    {
        Span<char> lower = stackalloc char[domain.Length];
        if (Ascii.ToLower(domain, lower, out _) != OperationStatus.Done)
            return false;

        var low = 0;
        var high = map.Domains.Length - 1;
        while (low <= high)
        {
            var middle = (low + high) / 2;
            var order = map.Domains[middle].AsSpan().SequenceCompareTo(lower);
            if (order == 0)
                return true;
            if (order < 0)
                low = middle + 1;
            else
                high = middle - 1;
        }

        return false;
    }

    private static ReadOnlySpan<byte> FormatTransport(string host, int port, Span<byte> buffer)
    {
        var isIPv6 = host.Contains(':');
        var length = Encoding.ASCII.GetBytes(isIPv6 ? "OK lmtp:inet:[" : "OK lmtp:inet:", buffer);
        length += Encoding.ASCII.GetBytes(host, buffer[length..]);
        length += Encoding.ASCII.GetBytes(isIPv6 ? "]:" : ":", buffer[length..]);
        Utf8Formatter.TryFormat(port, buffer[length..], out var digits);
        return buffer[..(length + digits)];
    }
}
