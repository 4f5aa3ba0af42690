using System.Collections.Immutable;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Log;

/// <summary>Extracts headers from a message for the access log (HAProxy <c>capture request|response header</c>).</summary>
/// <param name="takesLastItem">For each header, whether only its last comma-separated value counts. Null for whole headers.</param>
internal sealed class HeaderCaptures(ImmutableArray<HeaderCapture> settings, bool[]? takesLastItem = null)
{
    private readonly (byte[] Name, int Most)[] _captures =
        [.. settings.Select(each => (Encoding.ASCII.GetBytes(each.Name.ToLowerInvariant()), each.Length))];

    public ImmutableArray<HeaderCapture> Headers { get; } = settings;

    public bool IsEmpty => _captures.Length == 0;

    /// <summary>
    /// Writes the values, separated by <see cref="RequestLogText.Separator"/>. As in HAProxy, the last value of a repeated header is used.
    /// </summary>
    /// <returns>The bytes written.</returns>
    public int Write(MessageHead head, ReadOnlySpan<byte> bytes, Span<byte> into)
    {
        var at = 0;
        for (var i = 0; i < _captures.Length; i++)
        {
            if (i > 0 && at < into.Length)
                into[at++] = RequestLogText.Separator;
            var value = LastValue(head, bytes, _captures[i].Name);
            if (takesLastItem?[i] == true)
                value = HeaderItems.GetLastItem(value);
            var count = Math.Min(Math.Min(value.Length, _captures[i].Most), into.Length - at);
            value[..count].CopyTo(into[at..]);
            at += count;
        }

        return at;
    }

    private static ReadOnlySpan<byte> LastValue(MessageHead head, ReadOnlySpan<byte> bytes, byte[] name)
    {
        // For the Host header, capture the authority of an absolute request target, as rules do. An HTTP/2 request carries its host only in
        // the target.
        if (head is RequestHead { IsAbsolute: true } request && name.AsSpan().SequenceEqual("host"u8))
            return request.Authority(bytes);
        ReadOnlySpan<byte> value = default;
        foreach (ref readonly var field in head.Fields)
        {
            if (MessageHead.IsNamed(bytes, field, name))
                value = head.GetValue(bytes, field);
        }

        return value;
    }
}
