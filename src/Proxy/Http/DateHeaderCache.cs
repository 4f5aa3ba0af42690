using System.Globalization;

namespace HaActors.Proxy.Http;

/// <summary>The Date header for responses that lack one (RFC 9110 section 6.6.1), refreshed once a second. Used by one thread.</summary>
internal sealed class DateHeaderCache
{
    private const long Lifetime = 1000;

    private readonly byte[] _text = "Date: Thu, 01 Jan 1970 00:00:00 GMT\r\n"u8.ToArray();
    private long _updatedAt = long.MinValue / 2;

    /// <param name="now">Loop time in milliseconds.</param>
    public ReadOnlySpan<byte> Get(long now)
    {
        if (now - _updatedAt >= Lifetime)
        {
            _updatedAt = now;
            DateTime.UtcNow.TryFormat(_text.AsSpan("Date: ".Length), out _, "r", CultureInfo.InvariantCulture);
        }

        return _text;
    }
}
