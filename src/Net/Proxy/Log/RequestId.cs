namespace HaActors.Net.Proxy.Log;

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

    /// <summary>
    /// Formats another UUID for this request. The same salt yields the same UUID, which matters because rules run again after
    /// authentication.
    /// </summary>
    /// <param name="salt">16 random bytes.</param>
    /// <param name="text">A buffer of <see cref="Length"/> bytes.</param>
    public ReadOnlySpan<byte> FormatDerived(scoped ReadOnlySpan<byte> salt, Span<byte> text)
    {
        Span<byte> bytes = stackalloc byte[16];
        GetOrCreate().TryWriteBytes(bytes, bigEndian: true, out _);
        for (var i = 0; i < bytes.Length; i++)
            bytes[i] ^= salt[i];
        ToVersion4(bytes).TryFormat(text, out _);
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

    private static Guid ToVersion4(Span<byte> bytes)
    {
        (bytes[6], bytes[8]) = ((byte)((bytes[6] & 0x0F) | 0x40), (byte)((bytes[8] & 0x3F) | 0x80));
        return new Guid(bytes, bigEndian: true);
    }
}
