using HaActors.Net.Native;
using HaActors.Net.Native.Tls;

namespace HaActors.Net.Traffic;

/// <summary>
/// A random key for session tickets (RFC 5077, RFC 8446 section 4.6.1). Anyone who has the key can decrypt recorded TLS 1.2 sessions, so it
/// exists only in memory and must never be logged or stored.
/// </summary>
public sealed class TicketKey
{
    /// <summary>The total length in bytes of the key name, the MAC key and the cipher key.</summary>
    public const int Length = OpenSsl.TicketNameLength + (2 * OpenSsl.TicketSecretLength);

    private readonly byte[] _bytes;

    private TicketKey(byte[] bytes) => _bytes = bytes;

    /// <summary>The name in hexadecimal. It is not secret: every ticket begins with it.</summary>
    public string Id => Convert.ToHexStringLower(Name);

    internal ReadOnlySpan<byte> Name => _bytes.AsSpan(0, OpenSsl.TicketNameLength);

    internal ReadOnlySpan<byte> MacKey => _bytes.AsSpan(OpenSsl.TicketNameLength, OpenSsl.TicketSecretLength);

    internal ReadOnlySpan<byte> CipherKey => _bytes.AsSpan(Length - OpenSsl.TicketSecretLength);

    public static TicketKey Generate() => new(KernelRandom.GetBytes(Length));

    /// <summary>Reads the result of <see cref="Export"/>; null if the text is not a key.</summary>
    public static TicketKey? Import(string? secret)
    {
        var bytes = new byte[Length];
        return secret is not null && Convert.TryFromBase64String(secret, bytes, out var length) && length == Length
            ? new TicketKey(bytes)
            : null;
    }

    /// <summary>Exports the whole key, including its secret parts, for transfer to another node.</summary>
    public string Export() => Convert.ToBase64String(_bytes);
}
