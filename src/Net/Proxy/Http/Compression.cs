using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Native;

namespace HaActors.Net.Proxy.Http;

/// <summary>Which answers are compressed, and how (HAProxy <c>compression algo</c>, <c>compression type</c>; the rules are those of flt_http_comp.c).</summary>
internal sealed class Compression
{
    private readonly ImmutableArray<ContentCoding> _codings;
    private readonly byte[][] _types;

    private Compression(ImmutableArray<ContentCoding> codings, ImmutableArray<string> types) =>
        (_codings, _types) = (codings, [.. types.Select(Encoding.ASCII.GetBytes)]);

    /// <summary>Null: nothing is compressed, which costs nothing.</summary>
    public static Compression? Of(CompressionSettings settings)
    {
        var codings = settings.Codings.RemoveAll(coding => coding == ContentCoding.Gzip && !Zlib.IsInstalled);
        return codings.IsEmpty ? null : new Compression(codings, settings.Types);
    }

    public static ReadOnlySpan<byte> NameOf(ContentCoding coding) => coding == ContentCoding.Brotli ? "br"u8 : "gzip"u8;

    /// <summary>The coding that a client likes best, of several the first of the configuration (RFC 9110 section 12.5.3).</summary>
    public ContentCoding Wanted(RequestHead head, ReadOnlySpan<byte> bytes)
    {
        var (best, wanted) = (0, ContentCoding.None);
        foreach (var coding in _codings)
        {
            var quality = -1;
            foreach (ref readonly var field in head.Fields)
            {
                if (MessageHead.IsNamed(bytes, field, "accept-encoding"u8))
                    quality = Math.Max(quality, QualityOf(NameOf(coding), head.Value(bytes, field)));
            }

            if (quality > best)
                (best, wanted) = (quality, coding);
        }

        return wanted;
    }

    /// <summary>Whether an answer may be compressed.</summary>
    public bool Takes(ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        if (head.Status is < 200 or > 203 || head.IsHttp10 || head.IsCoded || head.Body is not (BodyKind.Length or BodyKind.Chunked))
            return false;
        var (hasType, tags) = (false, 0);
        foreach (ref readonly var field in head.Fields)
        {
            var value = head.Value(bytes, field);
            if (MessageHead.IsNamed(bytes, field, "content-encoding"u8))
                return false;
            if (MessageHead.IsNamed(bytes, field, "cache-control"u8) && Contains(value, "no-transform"u8))
                return false;
            // It becomes a weak one, which only a tag in quotes can.
            if (MessageHead.IsNamed(bytes, field, "etag"u8) && (++tags > 1 || !(value is [(byte)'"', .., (byte)'"'] || value.StartsWith("W/\""u8))))
                return false;
            if (!MessageHead.IsNamed(bytes, field, "content-type"u8))
                continue;
            hasType = true;
            // gRPC compresses per message. Its clients send Accept-Encoding, but do not decode a Content-Encoding.
            if (Begins(value, "multipart"u8) || Begins(value, "application/grpc"u8) || !IsOfTypes(value))
                return false;
        }

        return hasType || _types.Length == 0;
    }

    /// <summary>Writes what the client has to know, and drops what holds no longer.</summary>
    public static void Write(scoped ref HeadWriter writer, ContentCoding coding, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        head.Drop(FieldName.ContentLength);
        head.Drop(FieldName.TransferEncoding);
        foreach (ref var field in head.Fields)
        {
            if (!MessageHead.IsNamed(bytes, field, "etag"u8) || head.Value(bytes, field)[0] != '"')
                continue;
            field.Dropped = true;
            writer.Add("ETag: W/"u8);
            writer.Add(head.Value(bytes, field));
            writer.Add("\r\n"u8);
        }

        writer.Add("Transfer-Encoding: chunked\r\nVary: Accept-Encoding\r\n"u8);
        writer.AddField("Content-Encoding"u8, NameOf(coding));
    }

    private bool IsOfTypes(ReadOnlySpan<byte> value)
    {
        foreach (var type in _types)
        {
            if (Begins(value, type))
                return true;
        }

        return _types.Length == 0;
    }

    /// <summary>In thousandths; -1: the list does not mention it.</summary>
    private static int QualityOf(ReadOnlySpan<byte> coding, ReadOnlySpan<byte> list)
    {
        var any = -1;
        while (HeadSyntax.NextElement(ref list, out var element))
        {
            var semicolon = element.IndexOf((byte)';');
            var name = HeadSyntax.Trim(semicolon < 0 ? element : element[..semicolon]);
            var isNamed = Ascii.EqualsIgnoreCase(name, coding);
            if (!isNamed && !name.SequenceEqual("*"u8))
                continue;
            var weight = semicolon < 0 ? default : HeadSyntax.Trim(element[(semicolon + 1)..]);
            var quality = !Begins(weight, "q="u8) ? 1000
                : float.TryParse(weight[2..], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number) ? (int)(number * 1000) : 0;
            if (isNamed)
                return quality;
            any = quality;
        }

        return any;
    }

    private static bool Begins(ReadOnlySpan<byte> text, ReadOnlySpan<byte> start) => text.Length >= start.Length && Ascii.EqualsIgnoreCase(text[..start.Length], start);

    private static bool Contains(ReadOnlySpan<byte> list, ReadOnlySpan<byte> word)
    {
        while (HeadSyntax.NextElement(ref list, out var element))
        {
            if (Ascii.EqualsIgnoreCase(element, word))
                return true;
        }

        return false;
    }
}
