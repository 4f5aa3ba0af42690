using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Net.Proxy.Folders;

/// <summary>Finds the file for a request and reads it. Every method may block, so only disk threads call them.</summary>
internal sealed class FileResponse(StaticFolder folder, FileRequest request) : IDisposable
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
        try
        {
            var segments = request.Path.Split('/', StringSplitOptions.RemoveEmptyEntries).Select(Uri.UnescapeDataString).ToArray();
            if (segments.All(IsPublic))
                Find(string.Join('/', segments));
        }
        catch (UnauthorizedAccessException)
        {
            ErrorStatus = 403;
        }
        catch (IOException)
        {
            ErrorStatus = 503;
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

    // An encoded slash is refused, because rules may not have read it as a separator.
    private static bool IsPublic(string segment) => segment is [not '.', ..] or ".well-known" && segment.AsSpan().IndexOfAny('/', '\0') < 0;

    /// <summary>Asks the kernel where an open file is. Unlike a check before opening, this cannot race with a changing link.</summary>
    private static string RealPathOf(FileStream file) =>
        new FileInfo($"/proc/self/fd/{file.SafeFileHandle.DangerousGetHandle()}").LinkTarget
        ?? throw new IOException("/proc is not mounted");

    private void Find(string relative)
    {
        string root;
        using (var opened = NonBlockingFile.OpenRead($"{folder.Root}/"))
            root = $"{RealPathOf(opened).TrimEnd('/')}/";
        var endsWithSlash = request.ClientPath.EndsWith('/');
        if (Directory.Exists(root + relative) && TryOpen(root, $"{relative}/{folder.Index}"))
        {
            if (endsWithSlash)
                Describe(folder.Index);
            else
                SetHead("301 Moved Permanently", $"Location: ./{Path.GetFileName(request.ClientPath)}/{request.ClientQuery}\r\n", 0);
        }
        else if (!request.Path.EndsWith('/') && TryOpen(root, relative))
        {
            Describe(relative);
        }
        else if (TryOpen(root, folder.Fallback))
        {
            Describe(folder.Fallback);
        }
    }

    private bool TryOpen(string root, string relative)
    {
        if (!File.Exists(root + relative))
            return false;
        try
        {
            _file = NonBlockingFile.OpenRead(root + relative);
        }
        catch (FileNotFoundException)
        {
            return false;
        }

        var real = RealPathOf(_file);
        if (!_file.CanSeek || !real.StartsWith(root, StringComparison.Ordinal) || !real[root.Length..].Split('/').All(IsPublic))
            Dispose();
        return IsOpen;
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
