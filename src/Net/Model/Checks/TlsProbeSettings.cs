namespace HaActors.Net.Model.Checks;

/// <summary>When a probe's connection starts TLS.</summary>
public enum TlsUse
{
    /// <summary>Never.</summary>
    None,

    /// <summary>Immediately, as on ports 443, 465, 993 and 995.</summary>
    Implicit,

    /// <summary>After the protocol's upgrade command (STARTTLS, STLS, SSLRequest).</summary>
    StartTls,
}

/// <summary>The TLS settings of a probe, named after HAProxy's server keywords.</summary>
/// <param name="Sni">The SNI name, which the certificate must match; null for the server's host.</param>
/// <param name="Verify">Whether an untrusted, invalid or mismatched certificate fails the probe.</param>
/// <param name="CaFile">PEM file of the only trusted CAs; null for the system's CAs.</param>
/// <param name="ExpiryWarning">A probe warns if the certificate expires within this time; zero disables the warning.</param>
public sealed record TlsSettings(string? Sni, bool Verify, string? CaFile, TimeSpan ExpiryWarning)
{
    /// <summary>The hashes of the certificates in <see cref="CaFile"/>, so that new content changes the settings.</summary>
    public string CaFingerprint { get; init; } = "";
}

/// <summary>A TLS handshake (<c>type = tls</c>).</summary>
public sealed record TlsProbeSettings(TlsSettings Tls) : ProbeSettings
{
    /// <summary>True if any TLS reply to a ClientHello is a success (HAProxy <c>option ssl-hello-chk</c>).</summary>
    public bool IsHelloOnly { get; init; }
}
