namespace HaActors.Proxy.Log;

/// <summary>
/// A ring buffer for the text of the records in a <see cref="SessionRing"/>, in the same order. It passes text from a loop to the log's
/// thread without allocation. One thread writes and one reads.
/// </summary>
internal sealed class TextRing(int capacity)
{
    private readonly byte[] _bytes = new byte[capacity];
    private long _written;
    private long _read;

    /// <summary>True if the bytes fit. Check this before adding them.</summary>
    public bool HasRoom(int count) => _written - Volatile.Read(ref _read) + count <= _bytes.Length;

    public void Add(ReadOnlySpan<byte> text)
    {
        var at = (int)(_written % _bytes.Length);
        var first = Math.Min(text.Length, _bytes.Length - at);
        text[..first].CopyTo(_bytes.AsSpan(at));
        text[first..].CopyTo(_bytes);
        Volatile.Write(ref _written, _written + text.Length);
    }

    /// <summary>Removes exactly as many bytes as the destination holds.</summary>
    public void Dequeue(Span<byte> into)
    {
        var at = (int)(_read % _bytes.Length);
        var first = Math.Min(into.Length, _bytes.Length - at);
        _bytes.AsSpan(at, first).CopyTo(into);
        _bytes.AsSpan(0, into.Length - first).CopyTo(into[first..]);
        Volatile.Write(ref _read, _read + into.Length);
    }
}
