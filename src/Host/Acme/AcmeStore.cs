using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using HaActors.Actors.Acme;
using HaActors.Actors.Model;
using HaActors.Host.State;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Acme;

/// <summary>
/// Stores the <see cref="AcmeTable"/> as one record per id, <c>acme/ID.json</c>. Releases up to 0.5 also wrote a single file,
/// <c>acme.json</c>, which is merged, and deleted once all records are written. The records of listed names are in
/// <c>acme/listed</c>, where release 0.13 does not load them. A failed write is reported and repeated. Thread-safe.
/// </summary>
/// <param name="path">The path of <c>acme.json</c>.</param>
internal sealed partial class AcmeStore(string path, AcmeTable table, NodeProblems problems, ILogger logger)
{
    public const string Name = "acme.json", FolderName = "acme", ListedFolderName = "listed";

    private const string Extension = ".json";

    // Each record is flushed to disk, so a migration or a peer's whole table is written in parts.
    private const int MaxRecordsPerSave = 50;

    private static readonly AcmeFormat Format = new();

    private readonly string _folder = Path.Combine(Path.GetDirectoryName(path)!, FolderName);
    private readonly Dictionary<string, StateFile<AcmeEntry[]>> _rejected = [];
    private readonly Dictionary<string, AcmeEntry[]> _records = [];
    private readonly Lock _lock = new();
    private readonly ChangedKeys _changed = new();
    private bool _isLoaded;
    private bool _hasMergedSingleFile;
    private bool _isFailing;

    /// <summary>
    /// The path of the file in the state folder. Falls back to another folder if the node was started by hand and has no state folder.
    /// Without the file, the node would order its certificates again at each start and use up the CA's rate limits.
    /// </summary>
    public static string DefaultPath => StateFolder.PathOf(Name) ?? Path.Combine(
        Environment.GetFolderPath(Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify),
        "haactors",
        Name);

    /// <summary>Merges the files into the table, once.</summary>
    public void Load()
    {
        lock (_lock)
        {
            if (_isLoaded)
                return;
            _isLoaded = true;
            var single = Open(path).Load() ?? [];
            _hasMergedSingleFile = single.Length > 0;
            TryFileOperation(() => LoadRecords(_folder));
            TryFileOperation(() => LoadRecords(Path.Combine(_folder, ListedFolderName)));
            table.RecordChanged += _changed.Add;
            foreach (var entry in table.Entries.Concat(table.ListedEntries))
                _changed.Add(entry.Id);
            table.Merge(_records.Values.SelectMany(record => record).Concat(single), isLocal: true);
        }
    }

    /// <summary>Writes one record.</summary>
    public void Save(string id)
    {
        lock (_lock)
        {
            if (_isLoaded)
                TryFileOperation(() => WriteRecord(id));
        }
    }

    /// <summary>Writes some of the changes. Returns true if the caller should call again now.</summary>
    public bool SaveChanges()
    {
        lock (_lock)
        {
            if (!_isLoaded || (_changed.IsEmpty && !_isFailing && !_hasMergedSingleFile) || !TryFileOperation(WriteChanged))
                return false;

            _isFailing = false;
            problems.Clear(ProblemKind.Disk, _folder);
            if (!_changed.IsEmpty)
                return true;
            // It would otherwise keep the keys of removed sites for ever.
            if (_hasMergedSingleFile && TryFileOperation(() => File.Delete(path)))
                _hasMergedSingleFile = false;
            return false;
        }
    }

    /// <summary>Puts all accounts and certificates on disk.</summary>
    public void Flush()
    {
        var hasMore = true;
        while (hasMore)
            hasMore = SaveChanges();
    }

    private void WriteChanged()
    {
        var changed = _changed.Take().FindAll(id => !table.FindAll(id).SequenceEqual(_records.GetValueOrDefault(id, [])));
        var written = 0;
        try
        {
            for (; written < Math.Min(changed.Count, MaxRecordsPerSave); written++)
                WriteRecord(changed[written]);
        }
        finally
        {
            changed[written..].ForEach(_changed.Add);
        }
    }

    private void LoadRecords(string folder)
    {
        if (!Directory.Exists(folder))
            return;
        foreach (var file in Directory.GetFiles(folder, $"*{Extension}.rejected*"))
            LoadAndReport(file[..file.LastIndexOf(".rejected", StringComparison.Ordinal)]);
        foreach (var file in Directory.GetFiles(folder, $"*{Extension}"))
        {
            if (ReadRecord(file) is [var first, ..] record && PathOf(first.Id) == file)
                _records[first.Id] = record;
        }
    }

    // StateFile.Load lists the whole folder, so it is used only for the files that need its reports.
    private AcmeEntry[]? ReadRecord(string file)
    {
        try
        {
            return Format.Decode(File.ReadAllBytes(file));
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or JsonException or InvalidDataException)
        {
            return LoadAndReport(file);
        }
    }

    private AcmeEntry[]? LoadAndReport(string file)
    {
        _rejected[file] = Open(file);
        return _rejected[file].Load();
    }

    private StateFile<AcmeEntry[]> Open(string file) => _rejected.GetValueOrDefault(file) ?? new(file, Format, problems, logger);

    private void WriteRecord(string id)
    {
        if (table.FindAll(id) is [_, ..] record)
        {
            Open(PathOf(id)).Save(record);
            _records[id] = record;
        }
        else
        {
            if (File.Exists(PathOf(id)))
                File.Delete(PathOf(id));
            _records.Remove(id);
        }
    }

    private string PathOf(string id)
    {
        var isFileName = id.Length is > 0 and <= 100 && id.All(c => char.IsAsciiLetterOrDigit(c) || c == '-');
        var name = isFileName ? id : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)), 0, 16);
        return Path.Combine(_folder, AcmeEntry.IsListed(id) ? ListedFolderName : "", name + Extension);
    }

    private bool TryFileOperation(Action operation)
    {
        try
        {
            operation();
            return true;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            var text = $"Cannot write {_folder}: {error.Message.TrimEnd('.')}. This node loses recent {Format.Content} when it restarts.";
            if (!_isFailing)
                LogProblem(logger, text);
            _isFailing = true;
            problems.Raise(ProblemKind.Disk, _folder, text);
            return false;
        }
    }

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private static partial void LogProblem(ILogger logger, string problem);
}
