namespace HaActors.Proxy.Log;

/// <summary>
/// Identifies a request across nodes and restarts: a random UUID (RFC 9562 version 4) that is generated on first use. It is not secret.
/// </summary>
internal struct RequestId
{
    public const int Length = 36;

    private Guid _value;

    /// <param name="text">A buffer of <see cref="Length"/> bytes.</param>
    public ReadOnlySpan<byte> Format(Span<byte> text)
    {
        GetOrCreate().TryFormat(text, out _);
        return text;
    }

    public Guid GetOrCreate()
    {
        if (_value == Guid.Empty)
        {
            // Guid.NewGuid would cost a system call per request.
            Span<byte> bytes = stackalloc byte[16];
            Random.Shared.NextBytes(bytes);
            _value = ToVersion4(bytes);
        }

        return _value;
    }

    public static Guid ToVersion4(Span<byte> bytes)
    {
        (bytes[6], bytes[8]) = ((byte)((bytes[6] & 0x0F) | 0x40), (byte)((bytes[8] & 0x3F) | 0x80));
        return new Guid(bytes, bigEndian: true);
    }
}
