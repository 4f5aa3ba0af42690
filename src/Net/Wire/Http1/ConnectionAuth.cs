using System.Text;

namespace HaActors.Net.Wire.Http1;

/// <summary>Recognizes the schemes that authenticate a connection rather than a request (RFC 4559 section 6).</summary>
internal static class ConnectionAuth
{
    /// <summary>True if the request has such credentials. A client may send them without having been challenged.</summary>
    public static bool HasCredentials(RequestHead head, ReadOnlySpan<byte> bytes) =>
        HasScheme(head, bytes, "authorization"u8, "proxy-authorization"u8);

    public static bool IsChallenge(ResponseHead head, ReadOnlySpan<byte> bytes) =>
        head.Status is 401 or 407 && HasScheme(head, bytes, "www-authenticate"u8, "proxy-authenticate"u8);

    /// <summary>True if a header value names such a scheme.</summary>
    public static bool NamesScheme(ReadOnlySpan<byte> list)
    {
        while (HeadSyntax.TryReadElement(ref list, out var scheme))
        {
            if (StartsWith(scheme, "ntlm"u8) || StartsWith(scheme, "negotiate"u8) || StartsWith(scheme, "kerberos"u8))
                return true;
        }

        return false;
    }

    private static bool HasScheme(MessageHead head, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> name, ReadOnlySpan<byte> proxyName)
    {
        foreach (ref readonly var field in head.Fields)
        {
            var isNamed = MessageHead.IsNamed(bytes, field, name) || MessageHead.IsNamed(bytes, field, proxyName);
            if (isNamed && NamesScheme(head.GetValue(bytes, field)))
                return true;
        }

        return false;
    }

    private static bool StartsWith(ReadOnlySpan<byte> text, ReadOnlySpan<byte> name) =>
        text.Length >= name.Length && Ascii.EqualsIgnoreCase(text[..name.Length], name);
}
