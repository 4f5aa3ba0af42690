using System.Buffers.Binary;
using System.Runtime.InteropServices;
using HaActors.Net.Model;

namespace HaActors.Net.GeoIp;

/// <summary>Turns an MMDB file into a <see cref="GeoIpTable"/>. It reads every node and record, so no lookup meets a damaged one.</summary>
internal ref struct MmdbCompiler
{
    // MaxMind DB File Format 2.0.
    private const int SeparatorLength = 16, MaxMetadataLength = 128 * 1024, AddressBits = 128, IPv4PrefixBits = 96;

    // Files have up to four prefixes that lead to the tree of IPv4, and share no other nodes.
    private const int MaxAliases = 8, MaxVisitsPerNode = 4;

    private readonly ReadOnlySpan<byte> _tree;
    private readonly MmdbSection _data;
    private readonly int _nodeCount;
    private readonly int _nodeLength;
    private readonly GeoIpKinds _kind;
    private readonly Dictionary<uint, uint> _valuesByRecord = [];
    private readonly List<IPv4Range> _ipv4 = [];
    private readonly List<IPv6Range> _ipv6 = [];
    private readonly List<IPv6Range> _aliases = [];
    private uint _ipv4Root;
    private long _visits;

    private MmdbCompiler(ReadOnlySpan<byte> content, int nodeCount, int nodeLength, GeoIpKinds kind)
    {
        _tree = content[..(nodeCount * nodeLength)];
        if (content.Slice(_tree.Length, SeparatorLength).ContainsAnyExcept((byte)0))
            throw new InvalidDataException("its search tree has another size than its metadata says");
        _data = new MmdbSection(content[(_tree.Length + SeparatorLength)..]);
        _nodeCount = nodeCount;
        _nodeLength = nodeLength;
        _kind = kind;
    }

    private static ReadOnlySpan<byte> MetadataMarker =>
        [0xab, 0xcd, 0xef, 0x4d, 0x61, 0x78, 0x4d, 0x69, 0x6e, 0x64, 0x2e, 0x63, 0x6f, 0x6d];

    /// <exception cref="InvalidDataException">The file is damaged, or has no values of this kind.</exception>
    public static (GeoIpTable Table, DateTimeOffset Built) Compile(ReadOnlySpan<byte> file, GeoIpKinds kind)
    {
        var tail = Math.Max(0, file.Length - MaxMetadataLength);
        if (file[tail..].LastIndexOf(MetadataMarker) is not (>= 0 and var marker))
            throw new InvalidDataException("it is incomplete, compressed, or not an MMDB file");
        var content = file[..(tail + marker)];
        var metadata = new MmdbSection(file[(content.Length + MetadataMarker.Length)..]);
        var nodes = ReadNumber(metadata, "node_count"u8);
        var recordBits = ReadNumber(metadata, "record_size"u8);
        var version = ReadNumber(metadata, "ip_version"u8);
        var nodeLength = (int)recordBits / 4;
        if (ReadNumber(metadata, "binary_format_major_version"u8) != 2 || recordBits is not (24 or 28 or 32) || version is not (4 or 6))
            throw new InvalidDataException("its metadata is damaged, or its format is not version 2");
        if (nodes < 1 || nodes > (content.Length - SeparatorLength) / nodeLength)
            throw new InvalidDataException("it is shorter than its metadata says");
        var table = new MmdbCompiler(content, (int)nodes, nodeLength, kind).Run(hasIPv6: version == 6);
        return (table, DateTimeOffset.FromUnixTimeSeconds(Math.Clamp(ReadNumber(metadata, "build_epoch"u8), 0, uint.MaxValue)));
    }

    private static long ReadNumber(MmdbSection metadata, ReadOnlySpan<byte> key) =>
        metadata.GetNumber(metadata.Find(metadata.Read(0), key));

    private GeoIpTable Run(bool hasIPv6)
    {
        for (var bit = 0; hasIPv6 && bit < IPv4PrefixBits && _ipv4Root < _nodeCount; bit++)
            _ipv4Root = ReadNode(_ipv4Root).Left;
        Visit(_ipv4Root, start: 0, depth: IPv4PrefixBits, isIPv4: true);
        Visit(hasIPv6 ? 0 : (uint)_nodeCount, start: 0, depth: 0, isIPv4: false);
        if (_valuesByRecord.Values.All(value => value == 0))
            throw new InvalidDataException(_kind == GeoIpKinds.Country ? "it has no countries" : "it has no autonomous systems");
        return GeoIpTable.Create(CollectionsMarshal.AsSpan(_ipv4), CollectionsMarshal.AsSpan(_ipv6), CollectionsMarshal.AsSpan(_aliases));
    }

    /// <summary>Adds the ranges of a record of the search tree, in ascending order.</summary>
    private void Visit(uint record, UInt128 start, int depth, bool isIPv4)
    {
        if (record >= _nodeCount)
        {
            AddRange(start, record == _nodeCount ? 0 : ReadValue(record), isIPv4);
            return;
        }

        if (!isIPv4 && record == _ipv4Root && depth is > 0 and <= IPv4PrefixBits && _aliases.Count < MaxAliases)
        {
            _aliases.Add(new IPv6Range(start, (uint)depth));
            AddRange(start, 0, isIPv4);
            return;
        }

        if (depth >= AddressBits || ++_visits > (long)MaxVisitsPerNode * _nodeCount)
            throw new InvalidDataException("its search tree is damaged");
        var (left, right) = ReadNode(record);
        Visit(left, start, depth + 1, isIPv4);
        Visit(right, start | (UInt128.One << (AddressBits - 1 - depth)), depth + 1, isIPv4);
    }

    private readonly void AddRange(UInt128 start, uint value, bool isIPv4)
    {
        if (isIPv4 && (_ipv4.Count == 0 || _ipv4[^1].Value != value))
            _ipv4.Add(new IPv4Range((uint)start, value));
        else if (!isIPv4 && (_ipv6.Count == 0 || _ipv6[^1].Value != value))
            _ipv6.Add(new IPv6Range(start, value));
    }

    private readonly (uint Left, uint Right) ReadNode(uint index)
    {
        var node = _tree.Slice((int)index * _nodeLength, _nodeLength);
        var (first, last) = (BinaryPrimitives.ReadUInt32BigEndian(node), BinaryPrimitives.ReadUInt32BigEndian(node[^4..]));
        return _nodeLength switch
        {
            6 => (first >> 8, last & 0xffffff),
            // The middle byte has the highest four bits of both.
            7 => ((first >> 8) | ((first & 0xf0) << 20), last & 0xfffffff),
            _ => (first, last),
        };
    }

    private readonly uint ReadValue(uint record)
    {
        if (_valuesByRecord.TryGetValue(record, out var value))
            return value;
        var map = _data.Read((long)record - _nodeCount - SeparatorLength);
        if (map.Type != MmdbType.Map)
            throw new InvalidDataException("a record is not a map");
        return _valuesByRecord[record] = _kind == GeoIpKinds.Country ? ReadCountry(map) : ReadAsn(map);
    }

    // MaxMind and DB-IP have country.iso_code. IPinfo has country_code, and in older files country.
    private readonly uint ReadCountry(MmdbField record)
    {
        var country = _data.Find(record, "country"u8);
        var code = country.Type == MmdbType.Map ? _data.Find(country, "iso_code"u8) : _data.Find(record, "country_code"u8);
        return CountryCodes.Encode(_data.GetText(code.Type == MmdbType.Missing ? country : code));
    }

    // MaxMind and DB-IP have a number, which their largest files keep in traits. IPinfo has a text such as AS64496.
    private readonly uint ReadAsn(MmdbField record)
    {
        var asn = _data.Find(record, "asn"u8);
        if (_data.GetText(asn) is [(byte)'A', (byte)'S', .. var digits])
            return uint.TryParse(digits, out var parsed) ? parsed : 0;
        var number = _data.Find(record, "autonomous_system_number"u8);
        if (number.Type == MmdbType.Missing)
            number = _data.Find(_data.Find(record, "traits"u8), "autonomous_system_number"u8);
        return (uint)_data.GetNumber(number.Type == MmdbType.Missing ? asn : number);
    }
}
