using System.Text.RegularExpressions;
using HaActors.Config.Values;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Tls;

/// <summary>Reads the TLS keys of a <c>check</c> block.</summary>
internal static partial class TlsReader
{
    private static readonly TimeSpan MaxExpiryWarning = TimeSpan.FromDays(365);

    // HAProxy's values for `verify` on a server line.
    private static readonly Dictionary<string, bool> Verify = new() { ["required"] = true, ["none"] = false };

    public static TlsSettings Read(Section section)
    {
        var (sni, verify, ca, caHashes) = ReadVerification(section);
        return new TlsSettings(sni, verify, ca, section.GetDuration("expiry-warning", TimeSpan.Zero, MaxExpiryWarning))
        {
            CaFingerprint = caHashes,
        };
    }

    /// <summary>Reads how the server's certificate is verified.</summary>
    public static (string? Sni, bool Verify, string? CaFile, string CaHashes) ReadVerification(Section section)
    {
        var sni = section.GetScalar("sni");
        if (sni is not null && !ServerNamePattern().IsMatch(sni.Text))
            section.Reading.Fail(sni, "must be a host name");
        var (file, hashes) = ReadCaFile(section);
        return (string.IsNullOrEmpty(sni?.Text) ? null : sni.Text, section.GetChoice("verify", Verify), file, hashes);
    }

    private static (string? File, string Hashes) ReadCaFile(Section section)
    {
        if (section.GetScalar("ca-file") is not { Text.Length: > 0 } file)
            return (null, "");
        var certificates = PemFile.ReadCertificates(section.Reading, file) ?? [];
        return (file.Text, string.Concat(certificates.Select(certificate => certificate.Thumbprint)));
    }

    [GeneratedRegex(@"^[A-Za-z0-9._-]*\z")]
    private static partial Regex ServerNamePattern();
}
