using System.Buffers.Binary;
using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Health.Probes;
using HaActors.Net.Model.Checks;
using HaActors.Net.Traffic;
using HaActors.Net.Wire;
using HaActors.Net.Wire.Hpack;
using HaActors.Proxy.Preface;

namespace HaActors.Bench.Fuzz;

/// <summary>
/// Fuzz targets for the binary parsers of HaActors.Net: adverts, PROXY headers, ClientHello, DNS and HTTP/2 header blocks.
/// </summary>
internal static class WireParsers
{
    private static readonly byte[] Query = DnsMessage.BuildQuery(0x1234, "www.example", DnsType.TXT);

    public static IEnumerable<FuzzTarget> All =>
    [
        new("adverts", [.. SampleFrames()], [[224, 0, 0, 18], [0x21, 51], [0x31, 51], [255, 112]], FuzzAdvert)
        {
            MaxLength = 1600,
            Repair = RepairFrame,
        },
        new(
            "proxy",
            [
                ToLatin1("PROXY TCP4 10.0.0.1 10.0.0.2 1234 80\r\n"),
                ToLatin1("PROXY TCP6 fe80::1 2001:db8::2 1 65535\r\n"),
                ToLatin1("PROXY UNKNOWN\r\n"),
                BuildProxyV2Header(0x11, 12),
                BuildProxyV2Header(0x21, 36),
            ],
            [ToLatin1("TCP4 "), ToLatin1("\r\n"), ToLatin1("::"), ToLatin1("65536"), ToLatin1("::ffff:1.2.3.4")],
            FuzzProxyHeader) { MaxLength = 2300 },
        new("client-hello", [BuildClientHello("www.example"), BuildClientHello("a")], [[0, 0], [0xff, 0xff], [0, 0, 0, 5, 0, 3, 0]],
            FuzzClientHello)
        {
            MaxLength = 2048,
            Repair = RepairClientHello,
        },
        new(
            "dns",
            [
                BuildDnsResponse(DnsType.TXT, 5, ToLatin1("\u0004text")),
                BuildDnsResponse(DnsType.A, 4, [10, 0, 0, 1]),
                BuildDnsResponse(DnsType.CNAME, 2, [0xc0, 12]),
            ],
            [[0xc0, 12], [0xc0, 0xff], [0, 16, 0, 1]],
            FuzzDnsResponse)
        {
            MaxLength = 1500,
            Repair = RepairDnsResponse,
        },
        new(
            "hpack",
            [
                [0x82, 0x86, 0x84, 0x41, 0x81, 0x1f, 0xbe],
                [0x3f, 0xe1, 0x1f, 0x40, 1, 97, 2, 98, 99, 0x7e, 0, 0xbf],
                [0x10, 0x82, 0xff, 0xcf, 0, 0x0f, 0x2f, 1, 97],
            ],
            [
                [0x20], [0x3f, 0x21], [0x3f, 0xe1, 0x1f], [0xbe], [0x7f, 0], [0xff, 0xff, 0xff, 0xff, 0x7f],
                [0x40, 0x84, 0xff, 0xff, 0xff, 0xff],
            ], FuzzHpack),
    ];

    private static byte[] ToLatin1(string text) => Encoding.Latin1.GetBytes(text);

    private static IEnumerable<byte[]> SampleFrames()
    {
        var mac = MacAddress.Read([2, 0, 0, 0, 0, 1]);
        var path = AdvertPath.ToGroup(mac, WireAddress.Read([10, 0, 0, 1]));
        var pathV6 = AdvertPath.ToGroup(mac, WireAddress.Read([0xfe, 0x80, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]));
        byte[] addresses = [10, 0, 0, 101, 10, 0, 0, 102];
        var frame = new byte[1600];
        yield return frame[..Vrrp2Advert.Write(frame, path, 51, 100, 1, addresses, "secret"u8)];
        yield return frame[..CarpAdvert.Write(frame, path, 51, 1, 0, 7, new CarpKey("secret", 51, [WireAddress.Read([10, 0, 0, 101])]))];
        foreach (var (each, virtuals) in new[] { (path, addresses), (pathV6, new byte[16]) })
        {
            var message = VrrpMessage.Begin(frame, each, 3, 51, 100, virtuals, 0);
            message[5] = 5;
            var length = VrrpMessage.End(
                message,
                each,
                InternetChecksum.AddPseudoHeader(
                    each.Source, each.Destination, Ipv4Header.Vrrp, message.Length, InternetChecksum.Add(message)));
            yield return frame[..length];
        }
    }

    private static long FuzzAdvert(Span<byte> frame)
    {
        var reason = AdvertPacket.TryRead(frame, out var packet);
        var claim = AddressClaim.TryRead(frame, out _) ? 1000 : 0;
        if (reason != DropReason.None)
            return claim + (int)reason;
        var vrrp = VrrpAdvert.TryRead(packet, out var advert);
        var older = Vrrp2Advert.TryRead(packet, out var second);
        var carp = CarpAdvert.TryRead(packet, out var third);
        return 10_000 + ((int)vrrp * 10_000) + ((int)older * 1_000_000L) + ((int)carp * 100_000_000L)
            + Math.Min(advert.Addresses.Length + second.Addresses.Length + third.Digest.Length, 99);
    }

    /// <summary>Fixes the lengths and checksums of the IP header and the message.</summary>
    public static int RepairFrame(Span<byte> buffer, int length)
    {
        if (!EthernetHeader.TryRead(buffer[..length], out var ethernet))
            return length;
        var packet = buffer[EthernetHeader.Size..length];
        var isV4 = ethernet.EtherType == EthernetHeader.Ipv4;
        var head = isV4 ? Ipv4Header.Size : Ipv6Header.Size;
        if (packet.Length < head + 8)
            return length;
        var message = packet[head..];
        message[6..8].Clear();
        var sum = InternetChecksum.Add(message);
        if (isV4)
        {
            packet[0] = 0x45;
            BinaryPrimitives.WriteUInt16BigEndian(packet[2..], (ushort)packet.Length);
            packet[10..12].Clear();
            BinaryPrimitives.WriteUInt16BigEndian(packet[10..], InternetChecksum.Finish(InternetChecksum.Add(packet[..head])));
        }
        else
        {
            BinaryPrimitives.WriteUInt16BigEndian(packet[4..], (ushort)message.Length);
            sum = InternetChecksum.AddPseudoHeader(
                WireAddress.Read(packet[8..24]), WireAddress.Read(packet[24..40]), Ipv4Header.Vrrp, message.Length, sum);
        }

        BinaryPrimitives.WriteUInt16BigEndian(message[6..], InternetChecksum.Finish(sum));
        return length;
    }

    private static byte[] BuildProxyV2Header(byte family, int size) =>
        [.. "\r\n\r\n\0\r\nQUIT\n"u8, 0x21, family, 0, (byte)size, .. new byte[size]];

    private static long FuzzProxyHeader(Span<byte> bytes)
    {
        var state = ProxyProtocol.Read(bytes, out var length, out var source, out _);
        if (state == PrefaceState.Complete && length > bytes.Length)
        {
            throw new InvalidOperationException($"the parser reported a PROXY header of {length} bytes in an input of only "
                + $"{bytes.Length} bytes");
        }
        return ((int)state * 1000) + (source.Family * 10) + (length == 0 ? 0 : 1);
    }

    private static byte[] BuildClientHello(string name)
    {
        byte[] server = [0, .. ToBigEndian16(name.Length), .. ToLatin1(name)];
        byte[] names = [.. ToBigEndian16(server.Length), .. server];
        byte[] extensions = [0, 10, 0, 2, 0, 0, 0, 0, .. ToBigEndian16(names.Length), .. names];
        byte[] body = [3, 3, .. new byte[32], 0, 0, 2, 0x13, 1, 1, 0, .. ToBigEndian16(extensions.Length), .. extensions];
        byte[] hello = [1, 0, .. ToBigEndian16(body.Length), .. body];
        return [22, 3, 1, .. ToBigEndian16(hello.Length), .. hello];
    }

    private static byte[] ToBigEndian16(int value) => [(byte)(value >> 8), (byte)value];

    private static long FuzzClientHello(Span<byte> bytes)
    {
        Span<byte> joined = stackalloc byte[ClientHello.SpansRecords(bytes) ? ClientHello.MaxJoinedLength : 0];
        var state = ClientHello.Read(joined.IsEmpty ? bytes : ClientHello.JoinRecords(bytes, joined), out var name, out _);
        if (name.Length > ClientHello.MaxNameLength)
            throw new InvalidOperationException($"a name of {name.Length} bytes");
        return ((int)state * 1000) + name.Length;
    }

    private static int RepairClientHello(Span<byte> buffer, int length)
    {
        if (length > 5)
            BinaryPrimitives.WriteUInt16BigEndian(buffer[3..], (ushort)(length - 5));
        return length;
    }

    private static byte[] BuildDnsResponse(DnsType type, int size, byte[] data) =>
    [
        .. Query[..2], 0x81, 0x80, 0, 1, 0, 1, 0, 0, 0, 0, .. Query[12..], 0xc0, 12, .. ToBigEndian16((int)type), 0, 1, 0, 0, 0, 60,
        .. ToBigEndian16(size), .. data,
    ];

    private static long FuzzDnsResponse(Span<byte> bytes)
    {
        var pathId = 0L;
        foreach (var type in new[] { DnsType.TXT, DnsType.A, DnsType.CNAME, DnsType.MX, DnsType.SRV })
        {
            try
            {
                var answer = DnsMessage.Read(bytes, Query, type);
                pathId = (pathId * 20) + (answer is null ? 0 : 1 + Math.Min(answer.Data.Count, 10));
            }
            catch (ProbeFailure)
            {
                pathId = (pathId * 20) + 19;
            }
        }

        return pathId;
    }

    /// <summary>
    /// Restores the query's id and question in a mutated DNS response. Without them, the parser would not accept it as a response to the
    /// query.
    /// </summary>
    private static int RepairDnsResponse(Span<byte> buffer, int length)
    {
        if (length < Query.Length)
            return length;
        Query.AsSpan(0, 2).CopyTo(buffer);
        buffer[2] |= 0x80;
        BinaryPrimitives.WriteUInt16BigEndian(buffer[4..], 1);
        Query.AsSpan(12).CopyTo(buffer[12..]);
        return length;
    }

    /// <summary>Decodes the block twice, because the first pass changes the dynamic table for the second.</summary>
    private static long FuzzHpack(Span<byte> block)
    {
        var (decoder, fields) = (new HpackDecoder(8192), new FieldCounter());
        var first = decoder.Decode(block, fields);
        return ((int)first * 100_000) + ((int)decoder.Decode(block, fields) * 10_000) + (fields.Count * 10)
            + (fields.MaxFieldLength / 1000);
    }

    /// <summary>Accepts at most 500 fields and re-encodes each one.</summary>
    private sealed class FieldCounter : IFieldSink
    {
        private readonly byte[] _written = new byte[32 * 1024];

        public int Count { get; private set; }

        public int MaxFieldLength { get; private set; }

        public bool TryAddField(ReadOnlySpan<byte> name, ReadOnlySpan<byte> value)
        {
            if (!HpackEncoder.TryWrite(name, value, _written, out _))
            {
                throw new InvalidOperationException($"cannot encode a header field with a name of {name.Length} bytes and a value of "
                    + $"{value.Length} bytes");
            }
            MaxFieldLength = Math.Max(MaxFieldLength, name.Length + value.Length);
            return ++Count < 500;
        }
    }
}
