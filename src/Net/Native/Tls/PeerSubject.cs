using System.Runtime.InteropServices;

namespace HaActors.Net.Native.Tls;

/// <summary>The attributes of the subject in a peer's certificate, also after resumption. Their memory belongs to the connection.</summary>
internal readonly unsafe ref partial struct PeerSubject
{
    private const string Library = "libssl.so.3";
    private const string Crypto = "libcrypto.so.3";

    private readonly nint _name;

    /// <param name="connection">0 without TLS.</param>
    public PeerSubject(nint connection)
    {
        var certificate = connection == 0 ? 0 : SSL_get0_peer_certificate(connection);
        if (certificate == 0 || PeerCertificate.GetVerifyResult(connection) != 0)
            return;
        _name = X509_get_subject_name(certificate);
        Count = X509_NAME_entry_count(_name);
    }

    /// <summary>0 without a verified certificate.</summary>
    public int Count { get; }

    /// <summary>Returns OpenSSL's short name of an attribute, such as CN, or else its OID, which is written to the buffer.</summary>
    public ReadOnlySpan<byte> GetName(int index, Span<byte> buffer)
    {
        var type = X509_NAME_ENTRY_get_object(X509_NAME_get_entry(_name, index));
        if (OBJ_obj2nid(type) is not 0 and var known)
            return MemoryMarshal.CreateReadOnlySpanFromNullTerminated(OBJ_nid2sn(known));
        fixed (byte* start = buffer)
            return buffer[..Math.Clamp(i2t_ASN1_OBJECT(start, buffer.Length, type), 0, buffer.Length - 1)];
    }

    /// <summary>Returns the bytes of a value as the certificate has them.</summary>
    public ReadOnlySpan<byte> GetValue(int index)
    {
        var value = X509_NAME_ENTRY_get_data(X509_NAME_get_entry(_name, index));
        return new ReadOnlySpan<byte>(ASN1_STRING_get0_data(value), ASN1_STRING_length(value));
    }

    [LibraryImport(Library)]
    private static partial nint SSL_get0_peer_certificate(nint connection);

    [LibraryImport(Crypto)]
    private static partial nint X509_get_subject_name(nint certificate);

    [LibraryImport(Crypto)]
    private static partial int X509_NAME_entry_count(nint name);

    [LibraryImport(Crypto)]
    private static partial nint X509_NAME_get_entry(nint name, int index);

    [LibraryImport(Crypto)]
    private static partial nint X509_NAME_ENTRY_get_object(nint entry);

    [LibraryImport(Crypto)]
    private static partial nint X509_NAME_ENTRY_get_data(nint entry);

    [LibraryImport(Crypto)]
    private static partial int OBJ_obj2nid(nint type);

    [LibraryImport(Crypto)]
    private static partial byte* OBJ_nid2sn(int number);

    [LibraryImport(Crypto)]
    private static partial int i2t_ASN1_OBJECT(byte* text, int size, nint type);

    [LibraryImport(Crypto)]
    private static partial byte* ASN1_STRING_get0_data(nint text);

    [LibraryImport(Crypto)]
    private static partial int ASN1_STRING_length(nint text);
}
