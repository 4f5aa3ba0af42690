using System.Text;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;
using Part = HaActors.Proxy.Rules.ValueKind;

namespace HaActors.Proxy.Rules;

/// <summary>
/// Templates for the keys of tables. All spellings that a server treats as one value give one key. Servers disagree about which of several
/// parameters, cookies or header lines counts, so a request has one key for each. A raw key is what HAProxy's samples return.
/// </summary>
public sealed partial class TextFormat
{
    // One client usually has a whole /64.
    private static readonly AddressMask ClientNetwork = new(32, 64);

    /// <summary>The values of the placeholders without their converters, such as <c>hdr(origin)</c>.</summary>
    public IEnumerable<string> Calls =>
        from part in _parts
        where part.Value.Kind is not (Part.Literal or Part.Group)
        select part.Text.Length == 0 ? part.Value.Name : $"{part.Value.Name}({Encoding.ASCII.GetString(part.Text)})";

    /// <summary>Returns the number of combinations of the request's values, or a number above the maximum.</summary>
    internal int CountKeys(scoped in MessageView message, bool isRaw, int max)
    {
        var count = 1;
        foreach (var (value, name, _) in _parts)
        {
            if (MayRepeat(value.Kind, name))
                count = Math.Min(count * FindValue(message, value.Kind, name, isRaw, 0, out _), max + 1);
        }

        return count;
    }

    /// <summary>Writes one combination. Returns false if a value is missing.</summary>
    /// <param name="index">Below <see cref="CountKeys"/>.</param>
    internal bool TryWriteKey(scoped ref HeadWriter writer, scoped in MessageView message, bool isRaw, int index)
    {
        foreach (var (source, name, converters) in _parts)
        {
            var (part, start) = (source.Kind, writer.Length);
            if (MayRepeat(part, name))
            {
                var count = FindValue(message, part, name, isRaw, 0, out _);
                FindValue(message, part, name, isRaw, index % count, out var value);
                index /= count;
                WriteNamedKey(ref writer, part, value, decodes: !isRaw && !Array.Exists(converters, static each => each.Decodes));
                // A converter, such as a map, may rely on the usual spelling of another scheme.
                if (!isRaw && part is Part.Header or Part.FullHeader && AuthorizationKey.IsHeader(name)
                    && (converters.Length == 0 || AuthorizationKey.HasCommonScheme(value)))
                {
                    writer.KeepRange(start, 0, AuthorizationKey.Normalize(writer.WrittenFrom(start)).Length);
                }
            }
            else
            {
                WriteSingleKey(ref writer, message, source, name, isRaw, converters);
                // A URL is complete without its query, and in HTTP/1.0 without its host.
                if (writer.Length == start && (part is not (Part.Query or Part.Host) || _parts.Length == 1))
                    return false;
            }

            foreach (var converter in converters)
            {
                if (converter.LacksField(writer.WrittenFrom(start)))
                    return false;
                if (!converter.Apply(ref writer, start, isOnlyCompared: true) && writer.Length == start)
                    return false;
            }
        }

        return true;
    }

    private static bool MayRepeat(Part part, ReadOnlySpan<byte> name) =>
        part is Part.Parameter or Part.Cookie or Part.Header or Part.FullHeader && !IsHost(part, name);

    private static void WriteNamedKey(scoped ref HeadWriter writer, Part part, scoped ReadOnlySpan<byte> value, bool decodes)
    {
        var start = writer.Length;
        writer.Add(part == Part.Cookie && decodes ? value.Trim((byte)'"') : value);
        if (decodes && part is Part.Parameter or Part.Cookie)
            Decode(ref writer, start, isForm: part == Part.Parameter);
    }

    private static void WriteSingleKey(
        scoped ref HeadWriter writer, scoped in MessageView message, RequestValue value, byte[] name, bool isRaw,
        TextConverter[] converters)
    {
        var (part, start) = (value.Kind, writer.Length);
        if (part == Part.Literal)
            writer.Add(name);
        else if (part is Part.Path or Part.Uri)
            WritePathKey(ref writer, message, normalizes: !isRaw && message.Request!.NormalizesPath);
        else if (part != Part.Query)
            WriteSample(ref writer, message, value, name, [], isRaw ? UriForm.Forwarded : UriForm.Normalized);
        if (part == Part.Source && !isRaw && converters.Length == 0)
            ClientNetwork.TryApply(ref writer, start);
        if (part is not (Part.Query or Part.Uri) || (!isRaw && message.Query.Length == 1))
            return;
        start = writer.Length;
        writer.Add(message.Query);
        if (!isRaw && !Array.Exists(converters, static each => each.Decodes))
            Decode(ref writer, start, isForm: true);
    }

    // Servlet containers drop parameters before they decode and normalize the path.
    private static void WritePathKey(scoped ref HeadWriter writer, scoped in MessageView message, bool normalizes)
    {
        var start = writer.Length;
        writer.Add(message.RawPath);
        if (!normalizes)
            return;
        var path = writer.WrittenFrom(start);
        var length = 0;
        var isParameter = false;
        foreach (var character in path)
        {
            isParameter = character == ';' || (isParameter && character != '/');
            if (!isParameter)
                path[length++] = character;
        }

        writer.KeepRange(start, 0, UriNormalizer.NormalizePath(path[..length], path, out _));
    }

    private static void Decode(scoped ref HeadWriter writer, int start, bool isForm) =>
        writer.KeepRange(start, 0, QueryString.Decode(writer.WrittenFrom(start), isForm, decodesControls: true));

    /// <summary>Finds the value at an index, and returns the number of values.</summary>
    private static int FindValue(
        scoped in MessageView message, Part part, ReadOnlySpan<byte> name, bool isRaw, int index, out ReadOnlySpan<byte> value)
    {
        // Only the last line of a forwarding header is from the proxy in front. A client could spend another's quota with the earlier ones.
        var takesLast = isRaw || (part is Part.Header or Part.FullHeader && ForwardingHeaders.Contains(name));
        var count = 0;
        value = default;
        var query = message.Query;
        if (part == Part.Parameter && isRaw)
            return RawPairs.TryFindParameter(ref query, name, out value) ? 1 : 0;
        while (part == Part.Parameter && QueryString.TryFindNext(ref query, name, out var parameter))
            value = count++ == index ? parameter : value;
        var header = part == Part.Cookie ? "cookie"u8 : name;
        for (var position = 0; part != Part.Parameter && message.TryGetNextHeader(header, ref position, out var line);)
        {
            if (part != Part.Cookie && (count++ == index || takesLast))
                value = part == Part.FullHeader ? line : HeaderItems.GetLastItem(line);
            while (part == Part.Cookie && TryFindCookie(ref line, name, isRaw, out var cookie))
                value = count++ == index || takesLast ? cookie : value;
        }

        return takesLast ? Math.Min(count, 1) : count;
    }

    private static bool TryFindCookie(scoped ref ReadOnlySpan<byte> list, ReadOnlySpan<byte> name, bool isRaw, out ReadOnlySpan<byte> value)
    {
        if (isRaw)
            return RawPairs.TryFindCookie(ref list, name, out value);
        while (Cookies.TryReadNext(ref list, out var pair))
        {
            var equals = pair.IndexOf((byte)'=');
            if (equals < 0 || !HeadSyntax.Trim(pair[..equals]).SequenceEqual(name))
                continue;
            value = HeadSyntax.Trim(pair[(equals + 1)..]);
            return true;
        }

        value = default;
        return false;
    }
}
