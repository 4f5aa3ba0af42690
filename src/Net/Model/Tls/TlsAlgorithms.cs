namespace HaActors.Net.Model.Tls;

/// <summary>
/// The algorithms that a TLS handshake may use: lists in OpenSSL's syntax, best first. An empty list is OpenSSL's default.
/// </summary>
/// <param name="Ciphers">For TLS 1.2 (HAProxy <c>ciphers</c>).</param>
/// <param name="CipherSuites">For TLS 1.3 (HAProxy <c>ciphersuites</c>).</param>
/// <param name="Groups">For the key exchange (HAProxy <c>curves</c>).</param>
public sealed record TlsAlgorithms(string Ciphers = "", string CipherSuites = "", string Groups = "")
{
    /// <summary>Allows only algorithms that provide both forward secrecy and authenticated encryption (RFC 9325 section 4.2).</summary>
    public static TlsAlgorithms Modern { get; } = new(
        "ECDHE-ECDSA-AES128-GCM-SHA256:ECDHE-ECDSA-AES256-GCM-SHA384:ECDHE-ECDSA-CHACHA20-POLY1305:"
        + "ECDHE-RSA-AES128-GCM-SHA256:ECDHE-RSA-AES256-GCM-SHA384:ECDHE-RSA-CHACHA20-POLY1305",
        "TLS_AES_128_GCM_SHA256:TLS_AES_256_GCM_SHA384:TLS_CHACHA20_POLY1305_SHA256");
}
