using System.Buffers;
using System.Buffers.Binary;
using System.Net;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;

namespace HaActors.Net.Traffic.Limits;

/// <summary>The numbers of addresses in a list. One that is listed twice counts twice.</summary>
public readonly record struct AddressCounts(double V4, double V6);

/// <summary>
/// Reads a list of networks in UTF-8 without an object for each entry, so that a million of them do not pause the process for a garbage
/// collection. The lines are those of a list file. Each method throws a <see cref="FormatException"/> for an invalid one.
/// </summary>
public static class NetworkLines
{
    private const int Bits = 128, MappedBits = 96;

    private static readonly ConditionalWeakTable<byte[], AddressRanges> ByContent = [];

    // Each configuration brings its own bytes, but may keep rules of the previous one.
    private static readonly Dictionary<string, WeakReference> ByHash = [];

    public static AddressCounts CountAddresses(byte[] lines)
    {
        double v4 = 0, v6 = 0;
        Read(lines, (prefix, _) =>
        {
            if (prefix.IsV4)
                v4 += Math.ScaleB(1, Bits - prefix.Length);
            else
                v6 += Math.ScaleB(1, Bits - prefix.Length);
        });
        return new AddressCounts(v4, v6);
    }

    public static List<IPNetwork> ToNetworks(byte[] lines)
    {
        List<IPNetwork> networks = [];
        Read(lines, (prefix, _) => networks.Add(prefix.ToNetwork()));
        return networks;
    }

    /// <summary>Removes some networks from a list, and splits the entries that contain them.</summary>
    /// <returns>The same instance if it has none of them.</returns>
    public static byte[] Subtract(byte[] lines, IEnumerable<IPNetwork> networks)
    {
        var removed = new AddressRanges(networks);
        ArrayBufferWriter<byte>? rest = null;
        var copied = 0;
        Read(lines, (prefix, line) =>
        {
            if (!removed.Overlaps(prefix.First, prefix.Last))
                return;
            rest ??= new ArrayBufferWriter<byte>(lines.Length + (64 << 10));
            rest.Write(lines.AsSpan(copied..line.Start));
            copied = line.End.Value;
            WriteRest(prefix);
        });
        return rest is null ? lines : [.. rest.WrittenSpan, .. lines.AsSpan(copied)];

        void WriteRest(Prefix prefix)
        {
            if (!removed.Overlaps(prefix.First, prefix.Last))
            {
                Encoding.ASCII.GetBytes($"{prefix.ToNetwork()}\n", rest!);
            }
            else if (!removed.Covers(prefix.First, prefix.Last))
            {
                var lower = prefix with { Length = prefix.Length + 1 };
                WriteRest(lower);
                WriteRest(lower with { First = lower.Last + 1 });
            }
        }
    }

    /// <summary>Compiles a list once, however many rules, loops and configurations use it. Thread-safe.</summary>
    internal static AddressRanges Compile(byte[] lines) => ByContent.GetValue(lines, static content =>
    {
        var hash = Convert.ToHexString(SHA256.HashData(content));
        lock (ByHash)
        {
            foreach (var unused in ByHash.Where(each => !each.Value.IsAlive))
                ByHash.Remove(unused.Key);
            var ranges = ByHash.GetValueOrDefault(hash)?.Target as AddressRanges ?? CreateRanges(content);
            ByHash[hash] = new WeakReference(ranges);
            return ranges;
        }
    });

    private static AddressRanges CreateRanges(byte[] lines)
    {
        var count = 0;
        Read(lines, (_, _) => count++);
        var (first, last) = (new UInt128[count], new UInt128[count]);
        var at = 0;
        Read(lines, (prefix, _) =>
        {
            (first[at], last[at]) = (prefix.First, prefix.Last);
            at++;
        });
        return new AddressRanges((first, last));
    }

    private static void Read(ReadOnlySpan<byte> lines, Action<Prefix, Range> onEntry)
    {
        var byteOrderMark = "\uFEFF"u8;
        foreach (var range in lines.SplitAny("\r\n"u8))
        {
            var line = lines[range].StartsWith(byteOrderMark) ? lines[range][byteOrderMark.Length..] : lines[range];
            if (line.IndexOfAny("#;"u8) is >= 0 and var comment)
                line = line[..comment];
            line = line[Ascii.Trim(line)];
            if (line.IsEmpty)
                continue;
            if ((ParseV4(line) ?? ParseAny(line)) is not { } prefix)
                throw new FormatException($"line {lines[..range.Start].Count((byte)'\n') + 1} is not an address or a network");
            onEntry(prefix, range);
        }
    }

    /// <summary>Parses the usual form of an IPv4 address or network. Returns null for any other text.</summary>
    private static Prefix? ParseV4(ReadOnlySpan<byte> text)
    {
        var (address, at) = (0u, 0);
        for (var octets = 0; octets < 4; octets++)
        {
            if (octets > 0 && (at == text.Length || text[at++] != '.'))
                return null;
            if (ReadNumber(text, ref at, max: 255) is not { } octet)
                return null;
            address = (address << 8) | (uint)octet;
        }

        int? length = 32;
        if (at < text.Length)
            length = text[at++] == '/' ? ReadNumber(text, ref at, max: 32) : null;
        if (length is not { } bits || at < text.Length)
            return null;
        return new Prefix(0xFFFF_0000_0000 | (address & (ulong.MaxValue << (32 - bits))), MappedBits + bits);
    }

    private static int? ReadNumber(ReadOnlySpan<byte> text, ref int at, int max)
    {
        var (start, number) = (at, 0);
        while (at < text.Length && number <= max && char.IsAsciiDigit((char)text[at]))
            number = (number * 10) + text[at++] - '0';
        var hasLeadingZero = at - start > 1 && text[start] == '0';
        return at > start && number <= max && !hasLeadingZero ? number : null;
    }

    private static Prefix? ParseAny(ReadOnlySpan<byte> text) =>
        text.Length <= 100 && Networks.ParseListEntry(Encoding.UTF8.GetString(text)) is { } network
            ? new Prefix(Networks.ToUInt128(network), Networks.MappedPrefixLength(network))
            : null;

    /// <summary>A network, with IPv4 in its mapped form.</summary>
    private readonly record struct Prefix(UInt128 First, int Length)
    {
        public UInt128 Last => Length == Bits ? First : First | (UInt128.MaxValue >> Length);

        public bool IsV4 => Length >= MappedBits && First >> 32 == 0xFFFF;

        public IPNetwork ToNetwork()
        {
            Span<byte> bytes = stackalloc byte[16];
            BinaryPrimitives.WriteUInt128BigEndian(bytes, First);
            return IsV4 ? new IPNetwork(new IPAddress(bytes[12..]), Length - MappedBits) : new IPNetwork(new IPAddress(bytes), Length);
        }
    }
}
