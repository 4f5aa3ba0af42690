using System.Text;
using HaActors.Net.Folders;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Folders;

/// <summary>The state of one configured folder. Shared by all loops.</summary>
internal sealed class ServedFolder(StaticFolder settings)
{
    private const int MaxBacklog = 4096;

    private static long _count;

    private readonly long _number = Interlocked.Increment(ref _count);

    public DiskQueue Queue { get; } = new(MaxBacklog);

    /// <summary>The path of a request for <see cref="StaticFolder.NotFoundPage"/>.</summary>
    public byte[] NotFoundPath { get; } = Encoding.UTF8.GetBytes($"/{settings.NotFoundPage.TrimStart('/')}");

    /// <summary>Writes the key of a file in the <see cref="FileCache"/>.</summary>
    /// <param name="path">The path of the request, not decoded.</param>
    /// <returns>Empty if the buffer is too small.</returns>
    public Span<byte> WriteKey(Span<byte> buffer, scoped ReadOnlySpan<byte> path)
    {
        var writer = new HeadWriter(buffer);
        writer.Add((byte)FileCodings.None);
        writer.Add(_number);
        writer.Add((byte)' ');
        writer.Add(path);
        return writer.Overflowed ? default : buffer[..writer.Length];
    }

    /// <summary>Changes a key to that of a precompressed sibling.</summary>
    public static void SetCoding(Span<byte> key, FileCodings coding) => key[0] = (byte)coding;
}
