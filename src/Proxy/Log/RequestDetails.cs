using System.Collections.Immutable;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Log;

/// <summary>The headers that are captured if the log format uses any header or the user.</summary>
internal enum RequestDetail
{
    Host,
    UserAgent,
    Referer,
    TraceParent,
}

/// <summary>Reads the details in the text of a record: each <see cref="RequestDetail"/>, further headers, values, and the user.</summary>
internal static class RequestDetails
{
    /// <summary>In bytes. Longer values are truncated.</summary>
    public const int MaxValueLength = 256;

    /// <summary>Includes each <see cref="RequestDetail"/>. Every logged request in progress has room for all of them.</summary>
    public const int MaxHeaders = 14;

    /// <summary>In the order of <see cref="RequestDetail"/>.</summary>
    public static ImmutableArray<string> HeaderNames { get; } = ["host", "user-agent", "referer", "traceparent"];

    /// <summary>Truncates a value, and replaces each separator in it.</summary>
    public static void AddValue(scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> value)
    {
        var start = writer.Length;
        writer.Add(value[..Math.Min(value.Length, MaxValueLength)]);
        writer.WrittenFrom(start).Replace(RequestLogText.Separator, (byte)'?');
    }

    public static ReadOnlySpan<byte> Get(scoped in SessionRecord record, ReadOnlySpan<byte> text, RequestDetail detail) =>
        ValueAt(record.Http.Details(text), (int)detail);

    public static ReadOnlySpan<byte> GetUser(scoped in SessionRecord record, ReadOnlySpan<byte> text)
    {
        var details = record.Http.Details(text);
        return details[(details.LastIndexOf(RequestLogText.Separator) + 1)..];
    }

    /// <summary>Returns one of several values that are separated by <see cref="RequestLogText.Separator"/>, or empty.</summary>
    public static ReadOnlySpan<byte> ValueAt(ReadOnlySpan<byte> values, int index)
    {
        foreach (var range in values.Split(RequestLogText.Separator))
        {
            if (index-- == 0)
                return values[range];
        }

        return default;
    }
}
