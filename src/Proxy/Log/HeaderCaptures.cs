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

    /// <summary>In lower case.</summary>
    public ReadOnlySpan<byte> NameAt(int index) => _captures[index].Name;

    /// <summary>Returns the part of a header's value that is captured.</summary>
    public ReadOnlySpan<byte> Cut(int index, ReadOnlySpan<byte> value)
    {
        if (takesLastItem?[index] == true)
            value = HeaderItems.GetLastItem(value);
        return value[..Math.Min(value.Length, _captures[index].Most)];
    }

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
            var value = Cut(i, LastValue(head, bytes, _captures[i].Name));
            var count = Math.Min(value.Length, into.Length - at);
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
