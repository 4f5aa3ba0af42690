using HaActors.Net.Native;

namespace HaActors.Net.Proxy.Log;

/// <summary>
/// Writes lines to a file that is rotated externally. Both logrotate(8) methods work: rename followed by <see cref="Reopen"/>, and
/// copytruncate, because every write appends (O_APPEND).
/// </summary>
public sealed class FileSink : ILogSink
{
    private readonly string _path;
    private StreamSink _current;
    private StreamSink? _next;

    /// <exception cref="IOException">The file cannot be opened.</exception>
    public FileSink(string path) => (_path, _current) = (path, Open(path));

    public int Write(ReadOnlySpan<byte> line) => _current.Write(line);

    /// <summary>Ends a batch and switches to the reopened file, if there is one.</summary>
    public int Flush()
    {
        var lost = _current.Flush();
        if (Interlocked.Exchange(ref _next, null) is { } next)
        {
            _current.Dispose();
            _current = next;
        }

        return lost;
    }

    // Opens the file again on the caller's thread, so that only the caller blocks on disk I/O. The log thread switches to the new file
    // between batches.
    public void Reopen() => Interlocked.Exchange(ref _next, Open(_path))?.Dispose();

    public void Dispose()
    {
        _current.Dispose();
        Interlocked.Exchange(ref _next, null)?.Dispose();
    }

    private static StreamSink Open(string path) => new(new FileStream(FileDescriptor.OpenToAppend(path), FileAccess.Write, bufferSize: 0));
}
