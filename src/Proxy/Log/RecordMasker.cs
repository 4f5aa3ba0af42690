using System.Buffers;
using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Matching;

namespace HaActors.Proxy.Log;

/// <summary>Masks the client addresses in log records, before any format sees them. Used on the log's thread.</summary>
internal sealed class RecordMasker(AddressMask mask)
{
    // RFC 7239 section 4, and the lists of X-Forwarded-For.
    private static readonly SearchValues<byte> Separators = SearchValues.Create(",;=\"[] \t"u8);

    // A masked address can be longer than a short form of the original.
    private readonly byte[] _text = new byte[4 * RequestLogText.MaxLength];

    /// <summary>Returns the record's new text, which is valid until the next call.</summary>
    public ReadOnlySpan<byte> Apply(scoped ref SessionRecord record, scoped ReadOnlySpan<byte> text)
    {
        // With source-client, the connection to the server has the client's address.
        var hasSource = record.Source.Family is SocketName.FamilyIPv4 or SocketName.FamilyIPv6;
        if (hasSource && record.Source.AddressBytes.SequenceEqual(record.Client.AddressBytes))
            record.Source = mask.Apply(record.Source);
        record.Client = mask.Apply(record.Client);
        var http = record.Http;
        var writer = new HeadWriter(_text);
        writer.Add(text[..http.LineLength]);
        record.Http.RequestHeadersLength = Write(ref writer, http.RequestHeaders(text), record.HttpSettings?.RequestCaptures ?? []);
        record.Http.ResponseHeadersLength = Write(ref writer, http.ResponseHeaders(text), record.HttpSettings?.ResponseCaptures ?? []);
        record.Http.DetailsLength = Write(ref writer, http.Details(text), record.Format.Details?.Headers ?? [], record.Format.Values.Count);
        record.Http.FieldsLength = Write(ref writer, http.Fields(text), [], others: 2 * LogFieldSettings.MaxCount);
        return _text.AsSpan(0, writer.Length);
    }

    /// <param name="others">The number of request values after the headers. Any of them may have an address.</param>
    /// <returns>The number of bytes written.</returns>
    private int Write(scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> values, ImmutableArray<HeaderCapture> headers, int others = 0)
    {
        var start = writer.Length;
        var index = 0;
        foreach (var range in values.Split(RequestLogText.Separator))
        {
            if (index > 0)
                writer.Add(RequestLogText.Separator);
            if (index < headers.Length && ForwardingHeaders.Contains(headers[index].Name))
                WriteMasked(ref writer, values[range], isAddressList: true);
            else if (index >= headers.Length && index < headers.Length + others)
                WriteMasked(ref writer, values[range], isAddressList: false);
            else
                writer.Add(values[range]);
            index++;
        }

        return writer.Length - start;
    }

    private void WriteMasked(scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> value, bool isAddressList)
    {
        while (true)
        {
            var end = value.IndexOfAny(Separators);
            WriteWord(ref writer, end < 0 ? value : value[..end], isAddressList);
            if (end < 0)
                return;
            writer.Add(value[end]);
            value = value[(end + 1)..];
        }
    }

    /// <summary>In a list of addresses, a word that only resembles one, as after truncation, becomes a dash.</summary>
    private void WriteWord(scoped ref HeadWriter writer, scoped ReadOnlySpan<byte> word, bool isAddressList)
    {
        var colons = word.Count((byte)':');
        if (colons < 2 && !(word is [>= (byte)'0' and <= (byte)'9', ..] && word.Contains((byte)'.')))
        {
            writer.Add(word);
            return;
        }

        // The port of an IPv4 address, or the zone of an IPv6 address.
        var end = word.IndexOf(colons == 1 ? (byte)':' : (byte)'%');
        var start = writer.Length;
        writer.Add(end < 0 ? word : word[..end]);
        if (!mask.TryApply(ref writer, start))
            writer.Add(isAddressList ? "-"u8 : word);
    }
}
