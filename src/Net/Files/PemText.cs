using System.Buffers.Text;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;

namespace HaActors.Net.Files;

/// <summary>
/// Reads certificates, keys and revocation lists in the forms in which people save them, and returns strict PEM (RFC 7468 section 3).
/// OpenSSL and .NET tolerate different deviations, and silently skip what they do not understand, so both get only this text.
/// </summary>
public static partial class PemText
{
    /// <summary>Many times the size of the bundle of all public CAs.</summary>
    public const int MaxBytes = 4 << 20;

    /// <returns>Empty if the file has no PEM block.</returns>
    /// <exception cref="InputFileException">The file is unreadable, or a block is damaged.</exception>
    public static string Read(string file, int maxBytes = MaxBytes)
    {
        var bytes = InputFile.ReadBytes(file, maxBytes);
        return DerFile.TryConvertToPem(file, bytes) ?? Normalize(file, EncodingMigration.Decode(bytes));
    }

    /// <exception cref="InputFileException">The file is unreadable, or a block is damaged.</exception>
    /// <exception cref="CryptographicException">A block is not a certificate.</exception>
    public static X509Certificate2Collection ReadCertificates(string file)
    {
        var certificates = new X509Certificate2Collection();
        certificates.ImportFromPem(Read(file));
        return certificates;
    }

    private static string Normalize(string file, string text)
    {
        var result = new StringBuilder();
        var boundaries = new Queue<Match>(BoundaryPattern().Matches(text).Where(match => match.Groups["label"].Success));
        while (boundaries.TryDequeue(out var begin))
        {
            var label = begin.Groups["label"].Value;
            if (begin.Groups["end"].Success)
                throw Damaged("has no BEGIN line");
            if (!boundaries.TryDequeue(out var end) || end.Value != $"-----END {label}-----")
                throw Damaged("is truncated: its END line is missing");

            var body = text[(begin.Index + begin.Length)..end.Index];
            var data = PaddingPattern().Replace(body, "");
            if (body.Contains("Proc-Type:", StringComparison.Ordinal))
                result.Append($"{begin}{body}{end}\n");     // an encrypted key, which matters only if the caller needs the key
            else if (data.Length > 0 && Base64.IsValid(data))
                result.Append(PemEncoding.Write(label, Convert.FromBase64String(data))).Append('\n');
            else
                throw Damaged("is not valid Base64");

            InputFileException Damaged(string fault) => new(file, $"the {label} at line {FileText.LineAt(text, begin.Index)} {fault}");
        }

        return result.ToString();
    }

    // The first alternative skips comment lines, so that a CA that is commented out is not trusted.
    [GeneratedRegex(@"^[ \t]*(?:#|;).*|-----(?:BEGIN|(?<end>END)) (?<label>[A-Z0-9.]+(?: [A-Z0-9.]+)*)-----", RegexOptions.Multiline)]
    private static partial Regex BoundaryPattern();

    // White space, and the escaped line ends of a text that was copied from JSON.
    [GeneratedRegex(@"\s+|\\[rn]")]
    private static partial Regex PaddingPattern();
}
