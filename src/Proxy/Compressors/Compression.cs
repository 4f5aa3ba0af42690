using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using HaActors.Net.Model;
using HaActors.Net.Wire.Http1;

namespace HaActors.Proxy.Compressors;

/// <summary>
/// Decides which responses are compressed and with which coding (HAProxy <c>compression algo</c> and <c>compression type</c>; the rules
/// follow flt_http_comp.c).
/// </summary>
internal sealed class Compression
{
    private readonly ImmutableArray<ContentCoding> _codings;
    private readonly byte[][] _types;
    private readonly ContentCoding? _preferredForCopies;

    private Compression(CompressionSettings settings)
    {
        _codings = settings.Codings;
        _types = [.. settings.Types.Select(Encoding.ASCII.GetBytes)];
        _preferredForCopies = settings.PreferredForCopies;
    }

    /// <summary>Returns null if compression is off, so that responses can skip all compression checks.</summary>
    public static Compression? Create(CompressionSettings settings) => settings.Codings.IsEmpty ? null : new Compression(settings);

    public static ReadOnlySpan<byte> NameOf(ContentCoding coding) => coding switch
    {
        ContentCoding.Brotli => "br"u8,
        ContentCoding.Zstandard => "zstd"u8,
        _ => "gzip"u8,
    };

    /// <summary>Selects the client's preferred codings. Configuration order breaks ties (RFC 9110 section 12.5.3).</summary>
    public AcceptedCodings Negotiate(RequestHead head, ReadOnlySpan<byte> bytes)
    {
        AcceptedCodings accepted = default;
        var (best, bestShared) = (0, 0);
        foreach (var coding in _codings)
        {
            var quality = 0;
            foreach (ref readonly var field in head.Fields)
            {
                if (MessageHead.IsNamed(bytes, field, "accept-encoding"u8))
                    quality = Math.Max(quality, QualityOf(NameOf(coding), head.GetValue(bytes, field)));
            }

            if (quality > best)
                (best, accepted.Preferred) = (quality, coding);
            if (quality == 0 || coding == ContentCoding.Zstandard)
                continue;
            if (quality > bestShared || (quality == bestShared && coding == _preferredForCopies))
                accepted.OfCopy = coding;
            if (quality > bestShared)
                (bestShared, accepted.Shared) = (quality, coding);
        }

        return accepted;
    }

    /// <summary>True if a response may be compressed, based on its head after the response rules have been applied.</summary>
    /// <param name="added">The header lines that rules have added.</param>
    public bool CanCompress(ResponseHead head, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> added) =>
        head is { Status: >= 200 and <= 203, IsHttp10: false, HasOtherTransferCoding: false, Body: BodyKind.Length or BodyKind.Chunked }
        && AllowsCompression(head, bytes, added, hasType: false);

    /// <summary>Like <see cref="CanCompress"/>, for the response that a 304 stands for.</summary>
    /// <param name="type">Its Content-Type, which a 304 does not have; empty if it has none, or if a rule has set it.</param>
    public bool WouldCompress(ResponseHead head, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> added, ReadOnlySpan<byte> type)
    {
        var hasType = false;
        return (type.IsEmpty || AllowsCompression("content-type"u8, type, ref hasType)) && AllowsCompression(head, bytes, added, hasType);
    }

    /// <summary>Writes the headers of a compressed response and drops those that no longer apply.</summary>
    public static void WriteHeaders(scoped ref HeadWriter writer, ContentCoding coding, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        WriteCacheHeaders(ref writer, head, bytes);
        writer.AddField("Content-Encoding"u8, NameOf(coding));
    }

    /// <summary>Writes the part of these headers that a 304 has too (RFC 9110 section 15.4.5).</summary>
    public static void WriteCacheHeaders(scoped ref HeadWriter writer, ResponseHead head, ReadOnlySpan<byte> bytes)
    {
        foreach (ref var field in head.Fields)
        {
            if (field.Removed || !MessageHead.IsNamed(bytes, field, "etag"u8) || head.GetValue(bytes, field)[0] != '"')
                continue;
            field.Dropped = true;
            writer.Add("ETag: W/"u8);
            writer.Add(head.GetValue(bytes, field));
            writer.Add("\r\n"u8);
        }

        writer.Add("Vary: Accept-Encoding\r\n"u8);
    }

    private static bool IsWeak(ReadOnlySpan<byte> tag) => tag.StartsWith("W/\""u8);

    private bool AllowsCompression(ResponseHead head, ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> added, bool hasType)
    {
        var tags = 0;
        foreach (ref readonly var field in head.Fields)
        {
            if (field.Removed)
                continue;
            var value = head.GetValue(bytes, field);
            // Compression turns the ETag into a weak one, which is possible only for a single, quoted tag.
            if (MessageHead.IsNamed(bytes, field, "etag"u8) && (++tags > 1 || !(value is [(byte)'"', .., (byte)'"'] || IsWeak(value))))
                return false;
            if (!AllowsCompression(bytes.Slice(field.Start, field.NameLength), value, ref hasType))
                return false;
        }

        foreach (var range in added.Split("\r\n"u8))
        {
            var line = added[range];
            if (line.IndexOf((byte)':') is not (> 0 and var colon))
                continue;
            var value = HeadSyntax.Trim(line[(colon + 1)..]);
            // An ETag set by a rule is sent unchanged, so it must be weak: compressed and plain content must not share a strong ETag.
            if ((Ascii.EqualsIgnoreCase(line[..colon], "etag"u8) && !IsWeak(value))
                || !AllowsCompression(line[..colon], value, ref hasType))
            {
                return false;
            }
        }

        return hasType || _types.Length == 0;
    }

    /// <summary>Returns false if this header rules out compression.</summary>
    private bool AllowsCompression(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value, ref bool hasType)
    {
        if (Ascii.EqualsIgnoreCase(name, "cache-control"u8))
            return !ContainsToken(value, "no-transform"u8);
        if (!Ascii.EqualsIgnoreCase(name, "content-type"u8))
            return !Ascii.EqualsIgnoreCase(name, "content-encoding"u8);
        hasType = true;
        // gRPC compresses per message. Its clients send Accept-Encoding, but do not decode a Content-Encoding.
        return !StartsWithIgnoreCase(value, "multipart"u8)
            && !StartsWithIgnoreCase(value, "application/grpc"u8)
            && MatchesContentType(value);
    }

    private bool MatchesContentType(ReadOnlySpan<byte> value)
    {
        foreach (var type in _types)
        {
            if (StartsWithIgnoreCase(value, type))
                return true;
        }

        return _types.Length == 0;
    }

    /// <summary>Returns the quality value in thousandths, or -1 if the list does not mention the coding.</summary>
    public static int QualityOf(ReadOnlySpan<byte> coding, ReadOnlySpan<byte> list)
    {
        var any = -1;
        while (HeadSyntax.TryReadElement(ref list, out var element))
        {
            var semicolon = element.IndexOf((byte)';');
            var name = HeadSyntax.Trim(semicolon < 0 ? element : element[..semicolon]);
            var isNamed = Ascii.EqualsIgnoreCase(name, coding);
            // Many clients that send * cannot decode Zstandard.
            if (!isNamed && (!name.SequenceEqual("*"u8) || coding.SequenceEqual("zstd"u8)))
                continue;
            var weight = semicolon < 0 ? default : HeadSyntax.Trim(element[(semicolon + 1)..]);
            var quality = !StartsWithIgnoreCase(weight, "q="u8) ? 1000
                : float.TryParse(weight[2..], NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var number)
                    ? (int)(number * 1000)
                    : 0;
            if (isNamed)
                return quality;
            any = quality;
        }

        return any;
    }

    private static bool StartsWithIgnoreCase(ReadOnlySpan<byte> text, ReadOnlySpan<byte> start) =>
        text.Length >= start.Length && Ascii.EqualsIgnoreCase(text[..start.Length], start);

    private static bool ContainsToken(ReadOnlySpan<byte> list, ReadOnlySpan<byte> word)
    {
        while (HeadSyntax.TryReadElement(ref list, out var element))
        {
            if (Ascii.EqualsIgnoreCase(element, word))
                return true;
        }

        return false;
    }
}

/// <summary>The codings that a client gets. Each is <see cref="ContentCoding.None"/> if it accepts no such coding.</summary>
/// <param name="Shared">The preferred one of the <see cref="SharedCompressors"/>, which are always available.</param>
/// <param name="OfCopy">That of a stored copy.</param>
internal record struct AcceptedCodings(ContentCoding Preferred, ContentCoding Shared, ContentCoding OfCopy);
