using HaActors.Actors.Acme;
using HaActors.Actors.Model;
using HaActors.Host.State;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Acme;

/// <summary>Connects the <see cref="AcmeTable"/> to its state file. Thread-safe.</summary>
internal sealed class AcmeStore(string path, NodeProblems problems, ILogger logger)
{
    public const string Name = "acme.json";

    private readonly StateFile<AcmeEntry[]> _file = new(path, new AcmeFormat(), problems, logger);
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

    /// <summary>Merges the file into the table, once.</summary>
    public void Load(AcmeTable table)
    {
        lock (_lock)
        {
            if (_savedHash is not null)
                return;
            _savedHash = "";
            table.Merge(_file.Load() ?? [], isLocal: true);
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
            _savedHash = hash;
            _ = _file.SaveAsync([.. table.Entries]);
            _file.Flush();
        }
    }
}
