using System.Runtime.CompilerServices;
using System.Text;

namespace HaActors.Proxy.Failures;

/// <summary>The beginning of a request line, kept in case the request fails after its buffer has been reused.</summary>
internal struct RequestExcerpt
{
    private const int MaxLength = 95;

    private InlineBuffer _bytes;
    private byte _length;

    public void Set(ReadOnlySpan<byte> line)
    {
        _length = (byte)Math.Min(line.Length, MaxLength);
        line[.._length].CopyTo(_bytes);
    }

    /// <summary>Returns the method and path. The query, path parameters and the authority are omitted: they can hold credentials.</summary>
    public override readonly string ToString()
    {
        if (Encoding.UTF8.GetString(_bytes[.._length]).Split(' ', '?', ';', '#') is not [var method, var target, ..])
            return "";
        return $"{method} {(target is ['/' or '*', ..] ? target : $"/{target.Split('/', 4).ElementAtOrDefault(3)}")}";
    }

    [InlineArray(MaxLength)]
    private struct InlineBuffer
    {
        private byte _first;
    }
}
