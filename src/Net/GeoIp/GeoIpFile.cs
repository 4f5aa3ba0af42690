using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Net.GeoIp;

/// <summary>An MMDB file, and the table of its last good version. Thread-safe.</summary>
public sealed class GeoIpFile(GeoIpKinds kind, string path)
{
    // The largest files of the providers have about a third of this.
    private const int MaxBytes = 1 << 30;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private Task _reading = Task.CompletedTask;
    private (long Length, DateTime Modified, DateTime Created) _version;
    private string? _damage;
    private volatile GeoIpTable? _table;
    private volatile string? _fault;

    public GeoIpKinds Kind => kind;

    public string Path => path;

    /// <summary>Null until a good version has been read.</summary>
    public GeoIpTable? Table => _table;

    /// <summary>When the provider made the version of <see cref="Table"/>.</summary>
    public DateTimeOffset Built { get; private set; }

    /// <summary>Why the file cannot be used as it is now, or null.</summary>
    public string? Fault => _fault;

    /// <summary>Reads the file on a disk thread if it has changed. Stops waiting if the disk hangs, and never fails.</summary>
    public async Task RefreshAsync()
    {
        Task reading;
        lock (_lock)
            reading = _reading = _reading.IsCompleted ? DiskThreads.RunAsync(() => _fault = TryRead()) : _reading;
        try
        {
            await reading.WaitAsync(Timeout).ConfigureAwait(false);
        }
        catch (TimeoutException)
        {
            _fault = "its disk does not respond";
        }
    }

    /// <summary>Returns a file after <see cref="RefreshAsync"/>.</summary>
    public static GeoIpFile Load(GeoIpKinds kind, string path)
    {
        var file = new GeoIpFile(kind, path);
        file.RefreshAsync().GetAwaiter().GetResult();
        return file;
    }

    private string? TryRead()
    {
        try
        {
            using var stream = NonBlockingFile.OpenRead(path);
            if (!stream.CanSeek)
                return "it is not a regular file";
            var version = ReadVersion(stream);
            if (version != _version)
                (_damage, _version) = (TryCompile(stream, version), version);
            return _damage;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or OutOfMemoryException)
        {
            return error switch
            {
                FileNotFoundException => "there is no such file",
                UnauthorizedAccessException => "permission denied",
                _ => error.Message,
            };
        }
    }

    private static (long Length, DateTime Modified, DateTime Created) ReadVersion(FileStream stream) =>
        (RandomAccess.GetLength(stream.SafeFileHandle), File.GetLastWriteTimeUtc(stream.SafeFileHandle),
            File.GetCreationTimeUtc(stream.SafeFileHandle));

    // A mapping would end the process if the file were overwritten meanwhile.
    private string? TryCompile(FileStream stream, (long Length, DateTime, DateTime) version)
    {
        if (version.Length > MaxBytes)
            return $"it exceeds {MaxBytes >> 20} MB";
        using var content = new NativeBuffer((int)version.Length);
        stream.ReadExactly(content.Span);
        if (ReadVersion(stream) != version)
            return "it is being written";
        try
        {
            var (table, built) = MmdbCompiler.Compile(content.Span, kind);
            Built = built;
            _table = table;
            return null;
        }
        catch (InvalidDataException error)
        {
            return error.Message;
        }
    }
}
