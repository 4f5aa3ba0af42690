using System.Security.Cryptography;
using System.Text.Json;
using HaActors.Actors.Acme;
using HaActors.Actors.Model;
using HaActors.Host.State;
using HaActors.Net.Certificates;
using HaActors.Net.Native;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Acme;

/// <summary>Stores the <see cref="AcmeTable"/> in one file that only its owner can read. Thread-safe.</summary>
internal sealed partial class AcmeFile(string path, NodeProblems problems, ILogger logger)
{
    public const string Name = "acme.json";

    private const int Format = 1;

    private readonly Lock _lock = new();

    // Null until the file has been loaded.
    private string? _savedHash;

    /// <summary>
    /// The path of the file in the state folder. Falls back to another folder if the node was started by hand and has no state folder.
    /// Without the file, the node would order its certificates again at each start and use up the CA's rate limits.
    /// </summary>
    public static string DefaultPath => StateFolder.PathOf(Name) ?? Path.Combine(
        Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify),
        "haactors",
        Name);

    /// <summary>Merges the file into the table, once. An unusable file is renamed, so that the next save does not destroy it.</summary>
    public void Load(AcmeTable table)
    {
        lock (_lock)
        {
            if (_savedHash is not null)
                return;
            _savedHash = "";
            try
            {
                if (File.Exists(path))
                    table.Merge(Parse(File.ReadAllText(path)), isLocal: true);
            }
            catch (Exception error) when (IsFileError(error) || error is JsonException or NotSupportedException or CryptographicException)
            {
                var reason = error is JsonException json ? $"invalid JSON in line {json.LineNumber + 1}" : error.Message.TrimEnd('.');
                var text =
                    $"Cannot load {path}: {reason}. {RenameRejectedFile()} Certificates are fetched from the other nodes or ordered again.";
                LogFailure(logger, text);
                problems.Raise("state", Name, text, lifetime: TimeSpan.FromHours(12));
            }
        }
    }

    /// <summary>Writes the table if it has changed. A failure is reported and does not stop renewals.</summary>
    public void Save(AcmeTable table)
    {
        lock (_lock)
        {
            var hash = table.Digest.Hash;
            if (_savedHash is null || _savedHash == hash)
                return;
            try
            {
                Directory.CreateDirectory(Path.GetDirectoryName(path)!);
                var content = JsonSerializer.SerializeToUtf8Bytes(new Content(Format, [.. table.Entries]), AcmeJson.Default.Content);
                AtomicFile.WritePrivate(path, content);
                _savedHash = hash;
                problems.Clear("disk", path);
            }
            catch (Exception error) when (IsFileError(error))
            {
                problems.Raise("disk", path, $"Cannot write {path}: {error.Message.TrimEnd('.')}. New certificates are lost on restart.");
            }
        }
    }

    private static bool IsFileError(Exception error) => error is IOException or UnauthorizedAccessException;

    private static AcmeEntry[] Parse(string text)
    {
        var content = JsonSerializer.Deserialize(text, AcmeJson.Default.Content);
        if (content?.Format != Format)
            throw new NotSupportedException($"it has format {content?.Format}, and this release reads format {Format}");
        foreach (var certificate in content.Entries.OfType<AcmeCertificate>())
            CertificateFactory.Parse(certificate.Pem);
        return [.. content.Entries.OfType<AcmeEntry>()];
    }

    private string RenameRejectedFile()
    {
        try
        {
            File.Move(path, $"{path}.rejected", overwrite: true);
            return $"It was renamed to {Name}.rejected.";
        }
        catch (Exception error) when (IsFileError(error))
        {
            return "The file cannot be renamed either.";
        }
    }

    internal sealed record Content(int Format, AcmeEntry[] Entries);

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private static partial void LogFailure(ILogger logger, string problem);
}
