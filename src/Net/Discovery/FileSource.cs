using HaActors.Net.Files;

namespace HaActors.Net.Discovery;

/// <summary>
/// Reads a server file, or the *.servers files of a folder. The path is polled, because inotify misses changes on network file systems and
/// does not notice when a symbolic link is replaced.
/// </summary>
internal sealed class FileSource(string path, TimeProvider time) : ServerSource
{
    private const int MaxBytes = 4 << 20;
    private const int MaxRereads = 3;

    // A changed file is read again after this time, in case it was being written.
    private static readonly TimeSpan SettleTime = TimeSpan.FromMilliseconds(30);

    // With "generator > file", the file is empty until the generator has its result.
    private static readonly TimeSpan WriteTime = TimeSpan.FromSeconds(5);

    // Skips hidden files. An unreadable folder must fail rather than appear empty.
    private static readonly EnumerationOptions Listing = new() { IgnoreInaccessible = false };

    private List<(string Name, string Text)> _parsed = [];
    private LookupResult _result = new([]);
    private long? _unfinishedSince;

    protected override async Task<LookupResult> ReadAsync(CancellationToken cancel)
    {
        var (previous, files) = (_parsed, ReadFiles());
        for (var i = 0; i < MaxRereads && !files.SequenceEqual(previous); i++)
        {
            await Task.Delay(SettleTime, cancel).ConfigureAwait(false);
            (previous, files) = (files, ReadFiles());
        }

        if (!Known.IsEmpty && files.Except(_parsed).Any(LooksUnfinished))
        {
            _unfinishedSince ??= time.GetTimestamp();
            if (time.GetElapsedTime(_unfinishedSince.Value) < WriteTime)
                return _result.Servers is null ? _result : new LookupResult(Known);
        }

        _unfinishedSince = null;
        if (!files.SequenceEqual(_parsed))
            (_parsed, _result) = (files, Parse(files));
        return _result;
    }

    /// <summary>True if a changed file has no server, or is its previous text cut off within a line.</summary>
    private bool LooksUnfinished((string Name, string Text) file)
    {
        if (Parse([file]).Servers is [])
            return true;
        var before = _parsed.Find(each => each.Name == file.Name).Text ?? "";
        return file.Text[^1] != '\n' && before.StartsWith(file.Text, StringComparison.Ordinal)
            && before[file.Text.Length] is not ('\r' or '\n');
    }

    private List<(string Name, string Text)> ReadFiles()
    {
        var (files, bytes) = (new List<(string, string)>(), 0L);
        var paths = Directory.Exists(path) ? Directory.GetFiles(path, "*.servers", Listing) : [path];
        foreach (var file in paths.Order(StringComparer.Ordinal))
        {
            var text = InputFile.ReadText(file, MaxBytes);
            if ((bytes += text.Length) > MaxBytes)
                throw new IOException($"larger than {MaxBytes >> 20} MB");
            files.Add((Path.GetFileName(file), text));
        }

        return files;
    }

    private static LookupResult Parse(List<(string Name, string Text)> files)
    {
        var servers = new OrderedDictionary<string, ServerEntry>();
        foreach (var (name, text) in files)
        {
            foreach (var (index, line) in text.Split('\n').Select(line => line.Split('#')[0].Trim()).Index())
            {
                if (line.Contains(FileText.Unreadable))
                    return LookupResult.Failed($"{name}:{index + 1}: {FileText.InvalidEncoding}");
                try
                {
                    if (line.Length > 0 && ServerEntry.Parse(line) is var server && !servers.TryAdd(server.Name, server))
                        return LookupResult.Failed($"{name}:{index + 1}: duplicate server {server.Name}");
                }
                catch (FormatException e)
                {
                    return LookupResult.Failed($"{name}:{index + 1}: {e.Message}");
                }
            }
        }

        return new LookupResult([.. servers.Values]);
    }
}
