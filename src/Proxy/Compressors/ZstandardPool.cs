using System.IO.Compression;

namespace HaActors.Proxy.Compressors;

/// <summary>
/// The few Zstandard encoders of an event loop. Each serves one response at a time: a shared one would need a frame for each part, and
/// some clients stop after the first frame.
/// </summary>
/// <param name="memory">The loop's share of the budget, in bytes.</param>
internal sealed class ZstandardPool(long memory) : IDisposable
{
    /// <summary>In bytes. For a shorter body, gzip gives the smaller result.</summary>
    public const int MinLength = 4096;

    // From MinLength on, this is smaller than gzip and takes about 60% of its time.
    private const int Quality = 3;
    private const int WindowBits = 16;

    // The tables, window and buffers of these parameters.
    private const int EncoderSize = 1_200_000;
    private const int MaxEncoders = 8;

    private readonly List<ZstandardEncoder> _all = [];
    private readonly Stack<ZstandardEncoder> _free = new(MaxEncoders);

    // Like the free objects of other pools, the encoders are not charged, and take at most an eighth of the share.
    private readonly long _capacity = Math.Clamp(memory / 8 / EncoderSize, 1, MaxEncoders);

    /// <summary>Returns null if all are in use.</summary>
    public ZstandardEncoder? TryRent()
    {
        if (_free.TryPop(out var encoder) || _all.Count == _capacity)
            return encoder;
        _all.Add(new ZstandardEncoder(Quality, WindowBits));
        return _all[^1];
    }

    public void Return(ZstandardEncoder encoder)
    {
        encoder.Reset();
        _free.Push(encoder);
    }

    public void Dispose() => _all.ForEach(encoder => encoder.Dispose());
}
