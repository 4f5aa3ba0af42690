using HaActors.Net.Model;

namespace HaActors.Proxy.Log;

/// <summary>Additional request values for the log. They are captured only if the log format uses at least one of them.</summary>
internal enum RequestDetail
{
    Host,
    UserAgent,
    Referer,
    TraceParent,
    User,
}

/// <summary>Reads the <see cref="RequestDetail"/> values in the text of a record.</summary>
internal static class RequestDetails
{
    /// <summary>In bytes. Longer values are truncated.</summary>
    public const int MaxValueLength = 256;

    /// <summary>Captures the details that are request headers, in the order of the enum.</summary>
    public static HeaderCaptures Headers { get; } =
        new([.. new[] { "Host", "User-Agent", "Referer", "traceparent" }.Select(name => new HeaderCapture(name, MaxValueLength))]);

    public static ReadOnlySpan<byte> Get(scoped in SessionRecord record, ReadOnlySpan<byte> text, RequestDetail detail) =>
        ValueAt(text.Slice(record.Http.TextLength - record.Http.DetailsLength, record.Http.DetailsLength), (int)detail);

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
