using HaActors.Proxy.Core;

namespace HaActors.Proxy.Messages;

/// <summary>The pieces of a message that are ready at the same time, and so can share a packet. Any of them may be empty.</summary>
internal readonly ref struct MessagePart
{
    /// <summary>A complete head, including the empty line.</summary>
    public ReadOnlySpan<byte> Head { get; init; }

    public ReadOnlySpan<byte> Data { get; init; }

    /// <summary>With <see cref="IsEnd"/>: the trailer lines, without an empty line.</summary>
    public ReadOnlySpan<byte> Trailers { get; init; }

    public bool IsEnd { get; init; }

    /// <summary>True if the message is declared as chunked, and <see cref="Data"/> is plain content.</summary>
    public bool NeedsFraming { get; init; }

    /// <summary>Returns the head followed by the data. May overwrite what precedes the data in the loop's input buffer.</summary>
    public ReadOnlySpan<byte> JoinHeadAndData(EventLoop loop)
    {
        if (Head.IsEmpty)
            return Data;
        if (Data.IsEmpty)
            return Head;
        var input = loop.Memory.InputWithMargin;
        var length = Head.Length + Data.Length;
        if (input.Overlaps(Data, out var offset) && offset >= Head.Length)
        {
            Head.CopyTo(input[(offset - Head.Length)..]);
            return input.Slice(offset - Head.Length, length);
        }

        var joined = loop.Layers.Get<EncodingBuffer>().GetSpan(length);
        Head.CopyTo(joined);
        Data.CopyTo(joined[Head.Length..]);
        return joined;
    }
}

/// <summary>The buffer in which a loop assembles one <see cref="MessagePart"/> at a time.</summary>
internal sealed class EncodingBuffer(int initialSize)
{
    private byte[] _bytes = new byte[initialSize];

    public Span<byte> GetSpan(int length)
    {
        if (_bytes.Length < length)
            _bytes = new byte[2 * length];
        return _bytes.AsSpan(0, length);
    }
}
