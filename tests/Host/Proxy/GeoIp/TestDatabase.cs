using System.Net;
using System.Text;

namespace HaActors.Host.Tests.Proxy.GeoIp;

/// <summary>Writes small MMDB files with records of 32 bits. The release tier also reads files of MaxMind's writer.</summary>
internal static class TestDatabase
{
    public static readonly DateTimeOffset Built = DateTimeOffset.FromUnixTimeSeconds(1_700_000_000);

    /// <summary>192.0.2.0/24 and 2001:db8::/32 have the given country, 198.51.100.0/24 is in the US, and 10.0.0.0/8 has a record.</summary>
    public static byte[] Create(string country = "DE") => Create(
        ("192.0.2.0/24", Record(country, 64496)), ("2001:db8::/32", Record(country, 4_200_000_000)),
        ("198.51.100.0/24", Record("US", 64497)), ("10.0.0.0/8", Record(country, 64496)));

    /// <param name="entries">The networks must not overlap.</param>
    public static byte[] Create(params (string Network, byte[] Record)[] entries)
    {
        // A child is a node's index, 0 for none, or the complement of a record's offset.
        List<int> children = [0, 0];
        List<byte> data = [];
        foreach (var (text, record) in entries)
        {
            Insert(children, IPNetwork.Parse(text), ~data.Count);
            data.AddRange(record);
        }

        var count = children.Count / 2;
        var tree = children.SelectMany(child => BigEndian(child switch { 0 => count, > 0 => child, _ => count + 16 + ~child }));
        var metadata = Map(
            ("binary_format_major_version", Number(2)), ("build_epoch", Number(Built.ToUnixTimeSeconds())), ("ip_version", Number(6)),
            ("node_count", Number(count)), ("record_size", Number(32)));
        return [.. tree, .. new byte[16], .. data, 0xab, 0xcd, 0xef, .. "MaxMind.com"u8, .. metadata];
    }

    public static byte[] Map(params (string Key, byte[] Value)[] pairs) =>
        [(byte)(0xe0 | pairs.Length), .. pairs.SelectMany(pair => Text(pair.Key).Concat(pair.Value))];

    public static byte[] Text(string text) => [(byte)(0x40 | text.Length), .. Encoding.ASCII.GetBytes(text)];

    public static byte[] Number(long number) => [0xc4, .. BigEndian(number)];

    private static byte[] Record(string country, long asn) =>
        Map(("autonomous_system_number", Number(asn)), ("country", Map(("iso_code", Text(country)))));

    private static byte[] BigEndian(long number) => [(byte)(number >> 24), (byte)(number >> 16), (byte)(number >> 8), (byte)number];

    private static void Insert(List<int> children, IPNetwork network, int leaf)
    {
        var own = network.BaseAddress.GetAddressBytes();
        byte[] address = [.. new byte[16 - own.Length], .. own];
        var length = network.PrefixLength + (8 * (16 - own.Length));
        for (int bit = 0, node = 0; bit < length; bit++)
        {
            var slot = (2 * node) + ((address[bit / 8] >> (7 - (bit % 8))) & 1);
            if (bit == length - 1)
            {
                children[slot] = leaf;
            }
            else if (children[slot] == 0)
            {
                children[slot] = children.Count / 2;
                children.AddRange(0, 0);
            }

            node = children[slot];
        }
    }
}
