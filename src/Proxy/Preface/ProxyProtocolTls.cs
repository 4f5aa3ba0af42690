using System.Buffers.Binary;
using HaActors.Net.Native.Tls;

namespace HaActors.Proxy.Preface;

/// <summary>
/// Writes the client's TLS details in a PROXY protocol v2 header (proxy-protocol.txt, section 2.2.6). Without a client certificate, the
/// output matches HAProxy 2.6.
/// </summary>
internal static class ProxyProtocolTls
{
    /// <summary>In bytes.</summary>
    public const int MaxLength = 128;

    private const int LengthOffset = 14;            // the header's length field
    private const int TlvHeaderLength = 3;            // type and length
    private const byte Tls = 0x20;              // PP2_TYPE_SSL
    private const byte TlsVersion = 0x21;       // PP2_SUBTYPE_SSL_VERSION
    private const byte CertificateName = 0x22;  // PP2_SUBTYPE_SSL_CN
    private const byte HasTls = 1;              // PP2_CLIENT_SSL
    private const byte HasCertificateNow = 2;   // PP2_CLIENT_CERT_CONN
    private const byte HasCertificate = 4;      // PP2_CLIENT_CERT_SESS
    private const int MaxNameLength = 64;         // RFC 5280, ub-common-name

    /// <summary>Appends the TLS TLV to a header.</summary>
    /// <param name="connection">The client's TLS session, or 0.</param>
    /// <returns>The header's new length.</returns>
    public static int Append(Span<byte> header, int length, nint connection, bool withName)
    {
        var entry = header[length..];
        entry[..(TlvHeaderLength + 5)].Clear();
        var end = TlvHeaderLength + 5;
        if (connection != 0)
        {
            Span<byte> name = stackalloc byte[MaxNameLength + 1];
            var named = PeerCertificate.ReadCommonName(connection, name);
            entry[TlvHeaderLength] = named is null ? HasTls
                : PeerCertificate.IsSessionResumed(connection)
                    ? (byte)(HasTls | HasCertificate)
                    : (byte)(HasTls | HasCertificate | HasCertificateNow);
            if (named is not null)
                BinaryPrimitives.WriteInt32BigEndian(entry[(TlvHeaderLength + 1)..], PeerCertificate.GetVerifyResult(connection));
            end += WriteTlv(entry[end..], TlsVersion, PeerCertificate.GetTlsVersion(connection));
            if (withName && named is { } size)
                end += WriteTlv(entry[end..], CertificateName, name[..size]);
        }

        entry[0] = Tls;
        BinaryPrimitives.WriteUInt16BigEndian(entry[1..], (ushort)(end - TlvHeaderLength));
        var whole = BinaryPrimitives.ReadUInt16BigEndian(header[LengthOffset..]) + end;
        BinaryPrimitives.WriteUInt16BigEndian(header[LengthOffset..], (ushort)whole);
        return length + end;
    }

    private static int WriteTlv(Span<byte> to, byte type, ReadOnlySpan<byte> value)
    {
        to[0] = type;
        BinaryPrimitives.WriteUInt16BigEndian(to[1..], (ushort)value.Length);
        value.CopyTo(to[TlvHeaderLength..]);
        return TlvHeaderLength + value.Length;
    }
}
