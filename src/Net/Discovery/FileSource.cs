using HaActors.Net.Files;

namespace HaActors.Net.Discovery;

/// <summary>
/// Reads a server file, or the *.servers files of a folder. The path is polled, because inotify misses changes on network file systems and
/// does not notice when a symbolic link is replaced.
/// </summary>
internal sealed class FileSource(string path) : ServerSource
{
    private const int MaxBytes = 4 << 20;
    private const int MaxRereads = 3;

    // The time allowed for a file to settle. A file that is rewritten in place is briefly empty, and that must not remove the backend's
    // servers.
    private static readonly TimeSpan SettleTime = TimeSpan.FromMilliseconds(30);

    // Skips hidden files. An unreadable folder must fail rather than appear empty.
    private static readonly EnumerationOptions Listing = new() { IgnoreInaccessible = false };

    private List<(string Name, string Text)> _parsed = [];
    private LookupResult _result = new([]);

    protected override async Task<LookupResult> ReadAsync(CancellationToken cancel)
    {
        var (previous, files) = (_parsed, ReadFiles());
        for (var i = 0; i < MaxRereads && !files.SequenceEqual(previous); i++)
        {
            await Task.Delay(SettleTime, cancel).ConfigureAwait(false);
            (previous, files) = (files, ReadFiles());
        }

        if (!files.SequenceEqual(_parsed))
            (_parsed, _result) = (files, Parse(files));
        return _result;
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
