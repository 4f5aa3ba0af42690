using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Proxy.Broker;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Proxy.Folders;

/// <summary>The result of a <see cref="FileLookup"/>. The broker sends these numbers.</summary>
internal enum FileMatch : byte
{
    None = 0,
    File = 1,
    Index = 2,
    Fallback = 3,
    Forbidden = 4,
    Unreadable = 5,
}

/// <summary>
/// Opens the file that a path selects in a static folder. Whatever the path, the result is a public file inside the folder. May block.
/// </summary>
/// <param name="Relative">Decoded, and without a slash at either end.</param>
/// <param name="IsFolder">True if the request's path ends with a slash, so that it cannot name a file.</param>
internal sealed record FileLookup(StaticFolder Folder, string Relative, bool IsFolder)
{
    // An encoded slash is refused, because rules may not have read it as a separator.
    public static bool IsPublic(string segment) => segment is [not '.', ..] or ".well-known" && segment.AsSpan().IndexOfAny('/', '\0') < 0;

    /// <summary>Reads a request to the broker; null if it is not valid.</summary>
    public static FileLookup? Parse(ReadOnlySpan<byte> request) =>
        Encoding.UTF8.GetString(request).Split('\0') is [var root, var index, var fallback, var relative, var end]
        && (relative.Length == 0 || relative.Split('/').All(IsPublic))
            ? new FileLookup(new StaticFolder(root, index, fallback), relative, IsFolder: end == "/")
            : null;

    /// <summary>Has the node call <see cref="Open"/>.</summary>
    public FileMatch OpenThrough(BrokerClient broker, out FileStream? file)
    {
        file = null;
        var request = Encoding.UTF8.GetBytes(string.Join('\0', Folder.Root, Folder.Index, Folder.Fallback, Relative, IsFolder ? "/" : ""));
        if (request.Length >= BrokerClient.MaxRequestLength)
            return FileMatch.None;
        var match = (FileMatch?)broker.Call(BrokerRequest.StaticFile, request, out var descriptor) ?? FileMatch.Unreadable;
        if (descriptor < 0)
            return match is FileMatch.None or FileMatch.Forbidden ? match : FileMatch.Unreadable;
        file = new FileStream(new SafeFileHandle(descriptor, ownsHandle: true), FileAccess.Read, bufferSize: 0);
        return match;
    }

    public FileMatch Open(out FileStream? file)
    {
        file = null;
        try
        {
            string root;
            using (var opened = NonBlockingFile.OpenRead($"{Folder.Root}/"))
                root = $"{RealPathOf(opened).TrimEnd('/')}/";
            if (Directory.Exists(root + Relative) && TryOpen(root, $"{Relative}/{Folder.Index}", out file))
                return FileMatch.Index;
            if (!IsFolder && TryOpen(root, Relative, out file))
                return FileMatch.File;
            return TryOpen(root, Folder.Fallback, out file) ? FileMatch.Fallback : FileMatch.None;
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            file?.Dispose();
            file = null;
            return error is IOException ? FileMatch.Unreadable : FileMatch.Forbidden;
        }
    }

    /// <summary>Asks the kernel where an open file is. Unlike a check before opening, this cannot race with a changing link.</summary>
    private static string RealPathOf(FileStream file) =>
        new FileInfo($"/proc/self/fd/{file.SafeFileHandle.DangerousGetHandle()}").LinkTarget
        ?? throw new IOException("/proc is not mounted");

    private static bool TryOpen(string root, string relative, out FileStream? file)
    {
        file = null;
        if (!File.Exists(root + relative))
            return false;
        try
        {
            file = NonBlockingFile.OpenRead(root + relative);
        }
        catch (FileNotFoundException)
        {
            return false;
        }

        var real = RealPathOf(file);
        if (file.CanSeek && real.StartsWith(root, StringComparison.Ordinal) && real[root.Length..].Split('/').All(IsPublic))
            return true;
        file.Dispose();
        file = null;
        return false;
    }
}
