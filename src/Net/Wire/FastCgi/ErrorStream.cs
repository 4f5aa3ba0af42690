namespace HaActors.Net.Wire.FastCgi;

/// <summary>Keeps the start of the last message in a request's error stream, because a fatal error follows any warnings.</summary>
internal sealed class ErrorStream
{
    public const int MaxLength = 300;

    private byte[]? _text;
    private int _length;

    public ReadOnlySpan<byte> Text => _text.AsSpan(0, _length);

    private static ReadOnlySpan<byte> MessageStart => "PHP message: "u8;

    public void Add(ReadOnlySpan<byte> part)
    {
        if (part.LastIndexOf(MessageStart) is >= 0 and var start)
        {
            part = part[(start + MessageStart.Length)..];
            Clear();
        }

        _text ??= new byte[MaxLength];
        part = part[..Math.Min(part.Length, MaxLength - _length)];
        part.CopyTo(_text.AsSpan(_length));
        _length += part.Length;
    }

    public void Clear() => _length = 0;
}
