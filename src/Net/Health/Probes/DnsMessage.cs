using System.Buffers.Binary;
using System.Net;
using System.Text;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Health.Probes;

/// <summary>The subset of the DNS message format that a health check needs (RFC 1035 section 4).</summary>
internal static class DnsMessage
{
    private const int HeaderSize = 12;
    private const int MaxLabelLength = 63;
    private const int MaxNameLength = 255;
    private const ushort Internet = 1;              // class IN
    private const ushort ResponseFlag = 0x8000;         // QR
    private const ushort TruncatedFlag = 0x0200;           // TC
    private const ushort RecursionDesired = 0x0100; // RD
    private const int MaxRecords = 256;            // 64 kB could hold more small records, but no real reply does

    /// <summary>A parsed DNS reply.</summary>
    /// <param name="Data">The data of each record of the queried type, in text form.</param>
    internal sealed record Reply(int Rcode, bool IsTruncated, IReadOnlyList<string> Data);

    /// <summary>Builds a query for one name. Requests recursion, as a resolver's clients do.</summary>
    public static byte[] BuildQuery(ushort id, string name, DnsType type)
    {
        var bytes = new List<byte>(HeaderSize + MaxNameLength);
        Add(id);
        Add(RecursionDesired);
        Add(1);
        for (var i = 0; i < 3; i++)
            Add(0);
        foreach (var label in name.Split('.', StringSplitOptions.RemoveEmptyEntries))
        {
            bytes.Add((byte)label.Length);
            bytes.AddRange(Encoding.ASCII.GetBytes(label));
        }

        bytes.Add(0);
        Add((ushort)type);
        Add(Internet);
        return [.. bytes];

        void Add(ushort value) => bytes.AddRange([(byte)(value >> 8), (byte)value]);
    }

    /// <summary>Parses a reply. Returns null if it does not match the query's ID and question.</summary>
    /// <exception cref="ProbeFailure">The reply matches but is malformed.</exception>
    public static Reply? Read(ReadOnlySpan<byte> bytes, ReadOnlySpan<byte> query, DnsType type)
    {
        var question = query[HeaderSize..];
        if (bytes.Length < HeaderSize || !bytes[..2].SequenceEqual(query[..2]))
            return null;
        var flags = ReadUInt16(bytes, 2);
        if ((flags & ResponseFlag) == 0)
            return null;
        // A server that refuses or cannot parse the query may omit the question.
        var rcode = flags & 0x0f;
        var questions = ReadUInt16(bytes, 4);
        if (questions == 0 && rcode != 0)
            return new Reply(rcode, false, []);
        if (questions != 1
            || bytes.Length < HeaderSize + question.Length
            || !IsSameQuestion(bytes.Slice(HeaderSize, question.Length), question))
        {
            return null;
        }

        var isTruncated = (flags & TruncatedFlag) != 0;
        return new Reply(rcode, isTruncated, isTruncated ? [] : ReadRecords(bytes, HeaderSize + question.Length, type));
    }

    private static List<string> ReadRecords(ReadOnlySpan<byte> bytes, int at, DnsType type)
    {
        var found = new List<string>();
        var count = Math.Min((int)ReadUInt16(bytes, 6), MaxRecords);
        for (var i = 0; i < count; i++)
        {
            at = SkipName(bytes, at);
            if (at + 10 > bytes.Length)
                throw MalformedError();
            int size = ReadUInt16(bytes, at + 8);
            var data = at + 10;
            if (data + size > bytes.Length)
                throw MalformedError();
            if (ReadUInt16(bytes, at) == (ushort)type && ReadUInt16(bytes, at + 2) == Internet)
                found.Add(FormatRecordData(bytes, data, size, type));
            at = data + size;
        }

        return found;
    }

    private static string FormatRecordData(ReadOnlySpan<byte> bytes, int at, int size, DnsType type)
    {
        switch (type)
        {
            case DnsType.A when size == 4:
            case DnsType.AAAA when size == 16:
                return new IPAddress(bytes.Slice(at, size)).ToString();
            case DnsType.NS or DnsType.CNAME or DnsType.PTR or DnsType.SOA:
                return ReadName(bytes, at);
            case DnsType.MX when size > 2:
                return ReadName(bytes, at + 2);
            case DnsType.SRV when size > 6:
                return ReadName(bytes, at + 6);
            case DnsType.TXT:
                return ReadTxtRecord(bytes.Slice(at, size));
            default:
                throw MalformedError();
        }
    }

    /// <summary>Concatenates length-prefixed strings, as SPF and others do (RFC 7208 section 3.3).</summary>
    private static string ReadTxtRecord(ReadOnlySpan<byte> data)
    {
        var text = new StringBuilder();
        for (var at = 0; at < data.Length; at += data[at] + 1)
        {
            if (at + 1 + data[at] > data.Length)
                throw MalformedError();
            text.Append(Encoding.Latin1.GetString(data.Slice(at + 1, data[at])));
        }

        return text.ToString();
    }

    private static string ReadName(ReadOnlySpan<byte> bytes, int at)
    {
        var labels = new List<string>();
        var length = 0;
        while (true)
        {
            if (at >= bytes.Length)
                throw MalformedError();
            int size = bytes[at];
            if (size == 0)
                return string.Join('.', labels);
            if (size > MaxLabelLength)
            {
                // A pointer may only point backwards, so the loop terminates.
                if (size < 0xc0 || at + 1 >= bytes.Length || (ReadUInt16(bytes, at) & 0x3fff) >= at)
                    throw MalformedError();
                at = ReadUInt16(bytes, at) & 0x3fff;
                continue;
            }

            length += size + 1;
            if (at + 1 + size > bytes.Length || length > MaxNameLength)
                throw MalformedError();
            labels.Add(Encoding.Latin1.GetString(bytes.Slice(at + 1, size)));
            at += size + 1;
        }
    }

    private static int SkipName(ReadOnlySpan<byte> bytes, int at)
    {
        while (true)
        {
            if (at >= bytes.Length)
                throw MalformedError();
            if (bytes[at] == 0)
                return at + 1;
            if (bytes[at] >= 0xc0)
                return at + 2;
            if (bytes[at] > MaxLabelLength)
                throw MalformedError();
            at += bytes[at] + 1;
        }
    }

    /// <summary>Compares the names case-insensitively (RFC 1035 section 2.3.3), and the type and class after them exactly.</summary>
    private static bool IsSameQuestion(ReadOnlySpan<byte> one, ReadOnlySpan<byte> other) =>
        Ascii.EqualsIgnoreCase(one[..^4], other[..^4]) && one[^4..].SequenceEqual(other[^4..]);

    private static ushort ReadUInt16(ReadOnlySpan<byte> bytes, int at) => BinaryPrimitives.ReadUInt16BigEndian(bytes[at..]);

    private static ProbeFailure MalformedError() => ProbeFailure.Malformed("malformed DNS message");
}
