using System.Runtime.InteropServices;
using HaActors.Net.Native;
using Microsoft.Win32.SafeHandles;

namespace HaActors.Net.Files;

/// <summary>Writes log lines so that they stay whole, although other processes share the file or pipe, or the disk fills up.</summary>
/// <param name="file">The caller disposes of it.</param>
public sealed class LineOutput(SafeFileHandle file)
{
    // PIPE_BUF: even a program that takes no lock cannot write into the middle of so many bytes (pipe(7)).
    private const int MaxAtomicLength = 4096;

    private bool? _isStream;
    private byte[] _rest = [];      // of the line in which a write has failed
    private long _tornLength;       // the file's length after that write

    /// <summary>The reason why the last lines were lost.</summary>
    public string Error { get; private set; } = "";

    private int Fd => (int)file.DangerousGetHandle();

    /// <summary>Ends an unfinished last line of a log file, which an earlier process has left on a full disk.</summary>
    public static void EndLastLine(string path, SafeFileHandle appending)
    {
        try
        {
            if (FindLength(appending) is not (> 0 and var length))
                return;
            using var reading = File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
            Span<byte> last = [0];
            // The length changes while a worker is in the middle of a write.
            if (RandomAccess.Read(reading, last, length - 1) == 1 && last[0] != '\n' && FindLength(appending) == length)
                FileDescriptor.WriteAll((int)appending.DangerousGetHandle(), "\n"u8);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            // A log may be writable but not readable.
        }
    }

    /// <summary>Takes over the unfinished line of an output that may have the same file.</summary>
    public void Continue(LineOutput former)
    {
        _rest = former._rest;
        _tornLength = former._tornLength;
        former._rest = [];
    }

    /// <param name="lines">Each with its line end. May be empty, to finish an earlier line.</param>
    /// <returns>The number of lines that are lost, which may include an earlier one.</returns>
    public int Write(ReadOnlySpan<byte> lines)
    {
        _isStream ??= FindLength(file) is null;
        return _isStream.Value ? WriteToStream(lines) : WriteToFile(lines);
    }

    private static long? FindLength(SafeFileHandle handle)
    {
        try
        {
            return RandomAccess.GetLength(handle);
        }
        catch (Exception error) when (error is NotSupportedException or IOException)
        {
            return null;
        }
    }

    private int WriteToStream(ReadOnlySpan<byte> lines)
    {
        while (!lines.IsEmpty)
        {
            var fitting = lines[..Math.Min(lines.Length, MaxAtomicLength)].LastIndexOf((byte)'\n') + 1;
            var length = Math.Max(fitting, lines.IndexOf((byte)'\n') + 1);
            using var turn = new PipeLock(Fd);
            var written = WriteAll(lines[..length]);
            lines = lines[written..];
            if (written < length)
                break;
        }

        return lines.Count((byte)'\n');
    }

    private int WriteToFile(ReadOnlySpan<byte> lines)
    {
        var lost = 0;
        // The file has been truncated or replaced, or another process has appended to it.
        if (_rest.Length > 0 && FindLength(file) != _tornLength)
        {
            _rest = [];
            lost++;
        }

        if (_rest.Length > 0)
            KeepRest(_rest.AsSpan(WriteAll(_rest)));
        var written = _rest.Length > 0 ? 0 : WriteAll(lines);
        var unwritten = lines[written..];
        if (written == 0 || lines[written - 1] == '\n')
            return lost + unwritten.Count((byte)'\n');
        KeepRest(unwritten[..(unwritten.IndexOf((byte)'\n') + 1)]);
        return lost + unwritten.Count((byte)'\n') - 1;
    }

    private void KeepRest(ReadOnlySpan<byte> rest)
    {
        _rest = rest.ToArray();
        _tornLength = FindLength(file) ?? -1;
    }

    private int WriteAll(ReadOnlySpan<byte> bytes)
    {
        var written = FileDescriptor.WriteAll(Fd, bytes);
        if (written < bytes.Length)
            Error = Marshal.GetLastPInvokeErrorMessage();
        return written;
    }
}
