using System.Buffers;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using HaActors.Config.Syntax;

namespace HaActors.Config.Values;

/// <summary>Reads and validates PEM files of certificates and keys (RFC 7468).</summary>
internal static class PemFile
{
    // The limit guards against endless device files. A real certificate chain with its key is only a few kB.
    private const int MaxFileSize = 1024 * 1024;

    /// <summary>Returns the certificates in a file, which must contain at least one. Returns null after reporting an error.</summary>
    public static X509Certificate2Collection? ReadCertificates(ConfigReadContext reading, ConfigScalar file)
    {
        if (ReadText(reading, file) is not { } text)
            return null;
        try
        {
            var found = new X509Certificate2Collection();
            found.ImportFromPem(text);
            if (found.Count > 0)
                return found;
            reading.Fail(file, "must contain a certificate in PEM format");
        }
        catch (CryptographicException e)
        {
            reading.Fail(file, $"must contain certificates in PEM format: {e.Message}");
        }

        return null;
    }

    /// <summary>Returns why the text is not a usable private key, or null if it is one.</summary>
    public static string? ValidateKey(string text)
    {
        if (!PemEncoding.TryFind(text, out _))
            return "must contain a private key in PEM format";
        if (text.Contains("BEGIN ENCRYPTED PRIVATE KEY", StringComparison.Ordinal)
            || text.Contains("Proc-Type: 4,ENCRYPTED", StringComparison.Ordinal))
        {
            return "must not be encrypted: the node cannot prompt for a passphrase";
        }

        return text.Contains("PRIVATE KEY-----", StringComparison.Ordinal) ? null : "must contain a private key in PEM format";
    }

    /// <summary>The text of a file; null after an error.</summary>
    public static string? ReadText(ConfigReadContext reading, ConfigScalar file)
    {
        // Use a pooled buffer: a site may have thousands of files, and each new buffer of this size would go to the large object heap.
        var text = ArrayPool<char>.Shared.Rent(MaxFileSize);
        var length = MaxFileSize;
        try
        {
            using var reader = File.OpenText(file.Text);
            reading.RecordRead(file);
            length = reader.ReadBlock(text, 0, MaxFileSize);
            return new string(text, 0, length);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            reading.Fail(file, $"must be a readable file: {e.Message}");
            return null;
        }
        finally
        {
            // Erase the buffer before returning it to the pool, because it may hold a private key.
            text.AsSpan(0, length).Clear();
            ArrayPool<char>.Shared.Return(text);
        }
    }
}
