using System.Globalization;
using System.Text;

namespace HaActors.Proxy.Log;

/// <summary>
/// Formats loop times as local timestamps. Lines arrive roughly in time order, so the text is cached per second. Used only on the log's
/// thread.
/// </summary>
internal sealed class LogClock
{
    // HAProxy writes month names in English whatever the locale.
    private const string Format = "dd/MMM/yyyy:HH:mm:ss";

    private long _offset;
    private long _second = -1;
    private byte[] _text = [];
    private byte[] _zone = [];

    /// <summary>Synchronizes with the wall clock. Called before each batch, because the clock may have been changed.</summary>
    public void Set(DateTimeOffset now, long ticks) => _offset = now.ToUnixTimeMilliseconds() - ticks;

    /// <param name="ticks">A value of <see cref="Environment.TickCount64"/>.</param>
    public long UnixSeconds(long ticks) => (ticks + _offset) / 1000;

    /// <summary>Returns the milliseconds within the second.</summary>
    public int Milliseconds(long ticks) => (int)((ticks + _offset) % 1000);

    /// <summary>Writes a loop time in UTC, in the format of RFC 3339.</summary>
    public void AppendIso(ref LogLineWriter line, long ticks)
    {
        Span<byte> text = stackalloc byte[40];
        DateTimeOffset.FromUnixTimeMilliseconds(ticks + _offset).TryFormat(text, out _, "O", CultureInfo.InvariantCulture);
        line.Add(text[.."2026-02-06T11:14:14.655".Length]);
        line.Add((byte)'Z');
    }

    /// <param name="milliseconds">A value of <see cref="Environment.TickCount64"/>.</param>
    public void Append(ref LogLineWriter line, long milliseconds)
    {
        AppendSecond(ref line, milliseconds);
        line.Add((byte)'.');
        line.AddMilliseconds(Milliseconds(milliseconds));
    }

    /// <summary>Writes a loop time as in the Common Log Format: <c>06/Feb/2026:12:14:14 +0100</c>.</summary>
    public void AppendWithZone(ref LogLineWriter line, long ticks)
    {
        AppendSecond(ref line, ticks);
        line.Add(_zone);
    }

    private void AppendSecond(ref LogLineWriter line, long ticks)
    {
        if (UnixSeconds(ticks) != _second)
        {
            _second = UnixSeconds(ticks);
            var time = DateTimeOffset.FromUnixTimeSeconds(_second).ToLocalTime();
            _text = Encoding.ASCII.GetBytes(time.ToString(Format, CultureInfo.InvariantCulture));
            _zone = Encoding.ASCII.GetBytes(time.ToString(" zzz", CultureInfo.InvariantCulture).Replace(":", ""));
        }

        line.Add(_text);
    }
}
