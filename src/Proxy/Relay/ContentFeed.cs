using HaActors.Proxy.Messages;

namespace HaActors.Proxy.Relay;

/// <summary>The unsent rest of a body that comes from memory: its current part, and the source of further parts.</summary>
internal struct ContentFeed(ReadOnlyMemory<byte> first, IContentSource? source)
{
    private ReadOnlyMemory<byte> _part = first;

    /// <summary>Null if the body has only one part.</summary>
    public readonly IContentSource? Source => source;

    public readonly ReadOnlySpan<byte> Span => _part.Span;

    public readonly int Length => _part.Length;

    public readonly bool IsEmpty => _part.IsEmpty;

    public readonly bool HasMoreParts => source is { IsComplete: false };

    public readonly bool AwaitsNext => HasMoreParts && IsEmpty;

    public readonly bool IsComplete => IsEmpty && !HasMoreParts;

    /// <summary>Fetches the next part. The feed stays empty if that is not ready.</summary>
    public void TakeNext() => _part = source!.TakeNext();

    public ReadOnlySpan<byte> Consume(int count)
    {
        var data = _part.Span[..count];
        _part = _part[count..];
        return data;
    }
}
