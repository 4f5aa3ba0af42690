using HaActors.Net.Files;
using HaActors.Net.Native;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Log;

/// <summary>
/// Writes lines to a file or to standard output. Every write ends with a line, so that several workers can share the file. Both methods of
/// logrotate(8) work: a new sink after a rename, and copytruncate, because a log file is opened to append.
/// </summary>
/// <param name="file">Disposed of by the sink.</param>
public sealed class FileSink(SafeFileHandle file) : ILogSink
{
    private readonly byte[] _buffer = new byte[64 * 1024];
    private readonly LineOutput _output = new(file);
    private int _length;

    /// <exception cref="IOException">The file cannot be opened.</exception>
    public FileSink(string path)
        : this(FileDescriptor.OpenToAppend(path))
    {
    }

    public int Write(ReadOnlySpan<byte> line)
    {
        var lost = _length + line.Length >= _buffer.Length ? Flush() : 0;
        line.CopyTo(_buffer.AsSpan(_length));
        _length += line.Length;
        _buffer[_length++] = (byte)'\n';
        return lost;
    }

    public int Flush()
    {
        var lines = _buffer.AsSpan(0, _length);
        _length = 0;
        return _output.Write(lines);
    }

    /// <inheritdoc cref="LineOutput.Continue"/>
    public void Continue(FileSink former) => _output.Continue(former._output);

    public void Dispose()
    {
        Flush();
        file.Dispose();
    }
}
