using System.Buffers;

namespace HaActors.Net.Wire.FastCgi;

/// <summary>Collects a request's error stream. Of a long one it keeps the start and the end, where a fatal error would be.</summary>
internal sealed class ErrorStream
{
    public const int MaxLength = 16 * 1024;

    private const int KeptLength = MaxLength / 4;

    private byte[]? _text;
    private int _length;

    public ReadOnlySpan<byte> Text => _text.AsSpan(0, _length);

    private static ReadOnlySpan<byte> Gap => " [...] "u8;

    public void Add(ReadOnlySpan<byte> part)
    {
        _text ??= ArrayPool<byte>.Shared.Rent(MaxLength);
        while (!part.IsEmpty)
        {
            if (_length == MaxLength)
                DropMiddle(_text);
            var count = Math.Min(part.Length, MaxLength - _length);
            part[..count].CopyTo(_text.AsSpan(_length));
            part = part[count..];
            _length += count;
        }
    }

    public void Clear()
    {
        if (_text is not null)
            ArrayPool<byte>.Shared.Return(_text);
        _text = null;
        _length = 0;
    }

    private void DropMiddle(Span<byte> text)
    {
        Gap.CopyTo(text[KeptLength..]);
        text[(MaxLength - KeptLength)..MaxLength].CopyTo(text[(KeptLength + Gap.Length)..]);
        _length = (2 * KeptLength) + Gap.Length;
    }
}
