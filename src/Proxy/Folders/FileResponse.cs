using HaActors.Net.Model;
using HaActors.Proxy.Broker;

namespace HaActors.Proxy.Folders;

/// <summary>Finds the file for a request and reads it. Every method may block, so only disk threads call them.</summary>
internal sealed class FileResponse(StaticFolder folder, FileRequest request, BrokerClient? broker) : IDisposable
{
    private FileStream? _file;
    private long _position;

    /// <summary>Null if the client gets the error page for <see cref="ErrorStatus"/>.</summary>
    public string? Head { get; private set; }

    public int ErrorStatus { get; private set; } = 404;

    /// <summary>The bytes of the body that have not been read yet.</summary>
    public long Remaining { get; private set; }

    public bool IsOpen => _file is not null;

    public void Open()
    {
        var segments = request.Path.Split('/', StringSplitOptions.RemoveEmptyEntries).Select(Uri.UnescapeDataString).ToArray();
        if (!segments.All(FileLookup.IsPublic))
            return;
        var lookup = new FileLookup(folder, string.Join('/', segments), IsFolder: request.Path.EndsWith('/'));
        switch (broker is null ? lookup.Open(out _file) : lookup.OpenThrough(broker, out _file))
        {
            case FileMatch.Index when !request.ClientPath.EndsWith('/'):
                SetHead("301 Moved Permanently", $"Location: ./{Path.GetFileName(request.ClientPath)}/{request.ClientQuery}\r\n", 0);
                break;
            case FileMatch.Index:
                Describe(folder.Index);
                break;
            case FileMatch.File:
                Describe(lookup.Relative);
                break;
            case FileMatch.Fallback:
                Describe(folder.Fallback);
                break;
            case FileMatch.Forbidden:
                ErrorStatus = 403;
                break;
            case FileMatch.Unreadable:
                ErrorStatus = 503;
                break;
        }
    }

    /// <exception cref="IOException">The disk has failed, or the file has become shorter.</exception>
    public int Read(Span<byte> buffer)
    {
        var count = RandomAccess.Read(_file!.SafeFileHandle, buffer[..(int)Math.Min(buffer.Length, Remaining)], _position);
        _position += count;
        Remaining -= count;
        return count > 0 ? count : throw new EndOfStreamException();
    }

    public void Dispose()
    {
        _file?.Dispose();
        _file = null;
    }

    private void Describe(string name)
    {
        var length = _file!.Length;
        var written = new DateTimeOffset(File.GetLastWriteTimeUtc(_file.SafeFileHandle));
        var modified = DateTimeOffset.FromUnixTimeSeconds(written.ToUnixTimeSeconds());
        var tag = $"\"{written.Ticks:x}-{length:x}\"";
        var validators = $"ETag: {tag}\r\nLast-Modified: {modified:r}\r\n";
        var fields = $"{validators}Content-Type: {MediaTypes.Of(name)}\r\nAccept-Ranges: bytes\r\n";
        var precondition = request.EvaluatePreconditions(tag, modified);
        if (precondition == 304)
            Head = $"HTTP/1.1 304 Not Modified\r\n{validators}\r\n";
        else if (precondition == 412)
            SetHead("412 Precondition Failed", "", 0);
        else if (request.SelectRange(tag, modified, length) is not var (start, end))
            SetHead("200 OK", fields, length);
        else if (start >= end)
            SetHead("416 Range Not Satisfiable", $"Content-Range: bytes */{length}\r\n", 0);
        else
            SetHead("206 Partial Content", $"{fields}Content-Range: bytes {start}-{end - 1}/{length}\r\n", end - start, start);
    }

    private void SetHead(string status, string fields, long length, long start = 0)
    {
        Head = $"HTTP/1.1 {status}\r\n{fields}Content-Length: {length}\r\n\r\n";
        Remaining = request.IsHead ? 0 : length;
        _position = start;
    }
}
