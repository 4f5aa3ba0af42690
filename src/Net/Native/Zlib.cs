using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace HaActors.Net.Native;

/// <summary>
/// One raw deflate stream of zlib (zlib.h), used for one body after another. Its memory, some 256 kB, is outside the garbage
/// collector's heap. Used by one thread.
/// </summary>
internal sealed unsafe partial class Zlib : IDisposable
{
    private const string Library = "libz.so.1";
    private const string Version = "1";         // ZLIB_VERSION; the first digit must match the installed library
    private const int Deflated = 8;             // Z_DEFLATED
    private const int RawWindow = -15;          // 32 kB; negative: no header or trailer
    private const int MemoryLevel = 8;
    private const int SyncFlush = 2;            // Z_SYNC_FLUSH
    private const int Finish = 4;               // Z_FINISH

    private Stream* _stream;

    public static bool IsInstalled { get; } = NativeLibrary.TryLoad(Library, out _);

    /// <param name="level">1-9.</param>
    /// <exception cref="OutOfMemoryException">There is no memory for it.</exception>
    public Zlib(int level)
    {
        _stream = (Stream*)NativeMemory.AllocZeroed((nuint)sizeof(Stream));
        if (deflateInit2_(_stream, level, Deflated, RawWindow, MemoryLevel, strategy: 0, Version, sizeof(Stream)) == 0)
            return;
        NativeMemory.Free(_stream);
        _stream = null;
        throw new OutOfMemoryException("deflateInit2");
    }

    /// <summary>Continues the CRC-32 of gzip, which starts at 0.</summary>
    public static uint Crc32(uint crc, ReadOnlySpan<byte> bytes)
    {
        fixed (byte* start = bytes)
            return bytes.IsEmpty ? crc : (uint)crc32(crc, start, (uint)bytes.Length);
    }

    /// <summary>Resets the stream for a new body.</summary>
    public void Reset() => _ = deflateReset(_stream);

    /// <summary>Compresses and flushes, so that the receiver can decode all input so far.</summary>
    /// <param name="destination">Must have room for the input length plus 64 bytes.</param>
    /// <returns>The number of bytes written.</returns>
    [MethodImpl(MethodImplOptions.NoInlining)]
    public int Compress(ReadOnlySpan<byte> bytes, Span<byte> destination, bool isEnd)
    {
        fixed (byte* input = bytes, start = destination)
        {
            _stream->NextIn = input;
            _stream->AvailableIn = (uint)bytes.Length;
            _stream->NextOut = start;
            _stream->AvailableOut = (uint)destination.Length;
            _ = deflate(_stream, isEnd ? Finish : SyncFlush);
            return destination.Length - (int)_stream->AvailableOut;
        }
    }

    public void Dispose()
    {
        if (_stream == null)
            return;
        _ = deflateEnd(_stream);
        NativeMemory.Free(_stream);
        _stream = null;
    }

    [LibraryImport(Library, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int deflateInit2_(
        Stream* stream, int level, int method, int windowBits, int memoryLevel, int strategy, string version, int size);

    [LibraryImport(Library)]
    private static partial int deflate(Stream* stream, int flush);

    [LibraryImport(Library)]
    private static partial int deflateReset(Stream* stream);

    [LibraryImport(Library)]
    private static partial int deflateEnd(Stream* stream);

    [LibraryImport(Library)]
    private static partial nuint crc32(nuint crc, byte* bytes, uint count);

    // struct z_stream_s.
    [StructLayout(LayoutKind.Sequential)]
    private struct Stream
    {
        public byte* NextIn;
        public uint AvailableIn;
        public nuint TotalIn;
        public byte* NextOut;
        public uint AvailableOut;
        public nuint TotalOut;
        public nint Message;
        public nint State;
        public nint Allocate;
        public nint Free;
        public nint Opaque;
        public int DataType;
        public nuint Checksum;
        public nuint Reserved;
    }
}
