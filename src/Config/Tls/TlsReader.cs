using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Tls;

/// <summary>Reads the TLS keys of a <c>check</c> block.</summary>
internal static partial class TlsReader
{
    private static readonly TimeSpan MaxExpiryWarning = TimeSpan.FromDays(365);

    // The limit is several times the size of the public CA bundle. It is needed because the path may be an endless device file.
    private const int MaxFileSize = 1024 * 1024;

    // HAProxy's values for `verify` on a server line.
    private static readonly Dictionary<string, bool> Verify = new() { ["required"] = true, ["none"] = false };

    public static TlsSettings Read(Section section)
    {
        var (sni, verify, ca) = ReadVerification(section);
        return new TlsSettings(sni, verify, ca, section.GetDuration("expiry-warning", TimeSpan.Zero, MaxExpiryWarning));
    }

    /// <summary>Reads how the server's certificate is verified.</summary>
    public static (string? Sni, bool Verify, string? CaFile) ReadVerification(Section section)
    {
        var sni = section.GetScalar("sni");
        if (sni is not null && !ServerNamePattern().IsMatch(sni.Text))
            section.Reading.Fail(sni, "must be a host name");
        return (string.IsNullOrEmpty(sni?.Text) ? null : sni.Text, section.GetChoice("verify", Verify), ReadCaFile(section));
    }

    private static string? ReadCaFile(Section section)
    {
        if (section.GetScalar("ca-file") is not { Text.Length: > 0 } file)
            return null;
        try
        {
            var caCertificates = new X509Certificate2Collection();
            var text = new char[MaxFileSize];
            using var reader = File.OpenText(file.Text);
            section.Reading.RecordRead(file);
            caCertificates.ImportFromPem(text.AsSpan(0, reader.ReadBlock(text)));
            if (caCertificates.Count == 0)
                section.Reading.Fail(file, "must contain at least one certificate in PEM format");
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or CryptographicException)
        {
            section.Reading.Fail(file, $"must be a readable file of certificates in PEM format: {e.Message}");
        }

        return file.Text;
    }

    [GeneratedRegex(@"^[A-Za-z0-9._-]*\z")]
    private static partial Regex ServerNamePattern();
}
