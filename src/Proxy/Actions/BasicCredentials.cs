using System.Buffers;
using System.Buffers.Text;
using System.Text;
using HaActors.Proxy.Rules;

namespace HaActors.Proxy.Actions;

/// <summary>Reads the credentials of basic authentication (RFC 7617 section 2).</summary>
internal static class BasicCredentials
{
    /// <summary>Decodes <c>NAME:PASSWORD</c>. Returns its length, or 0 if the header is missing, repeated or malformed.</summary>
    public static int Read(scoped in MessageView request, Span<byte> credentials)
    {
        var scheme = "basic "u8;
        var position = 0;
        // Reject a request with two Authorization headers, because a server might take the user's name from the one that was not verified.
        if (!request.TryGetNextHeader("authorization"u8, ref position, out var value)
            || request.TryGetNextHeader("authorization"u8, ref position, out _)
            || value.Length < scheme.Length
            || !Ascii.EqualsIgnoreCase(value[..scheme.Length], scheme))
        {
            return 0;
        }

        var status = Base64.DecodeFromUtf8(value[scheme.Length..], credentials, out _, out var length);
        return status == OperationStatus.Done && credentials[..length].Contains((byte)':') ? length : 0;
    }
}
