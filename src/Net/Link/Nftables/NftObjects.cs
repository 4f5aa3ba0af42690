using System.Buffers.Binary;
using System.Text;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;

namespace HaActors.Net.Link.Nftables;

/// <summary>
/// Reads nftables objects over netlink (linux/netfilter/nf_tables.h). To list tables or counters, nft 1.0 first fetches every element of
/// every set, which is slow when sets hold many clients. Any member may throw <see cref="LinuxException"/>. Not thread-safe.
/// </summary>
/// <param name="socket">A netfilter socket.</param>
internal sealed class NftObjects(NetlinkSocket socket)
{
    private const int HeaderSize = 4;               // struct nfgenmsg
    private const ushort Subsystem = 10 << 8;       // NFNL_SUBSYS_NFTABLES
    private const ushort NewTable = Subsystem;      // NFT_MSG_NEWTABLE; each NFT_MSG_GET… follows its NFT_MSG_NEW…
    private const ushort NewSet = Subsystem | 9;
    private const ushort NewElement = Subsystem | 12;
    private const ushort NewObject = Subsystem | 18;
    private const ushort Table = 1;                 // NFTA_TABLE_NAME, NFTA_OBJ_TABLE, NFTA_SET_TABLE, NFTA_SET_ELEM_LIST_TABLE
    private const ushort Name = 2;                  // NFTA_OBJ_NAME, NFTA_SET_NAME, NFTA_SET_ELEM_LIST_SET
    private const ushort Elements = 3;              // NFTA_SET_ELEM_LIST_ELEMENTS
    private const ushort First = 1;                 // NFTA_LIST_ELEM, in it NFTA_SET_ELEM_KEY, and in that NFTA_DATA_VALUE
    private const ushort ObjectData = 4;            // NFTA_OBJ_DATA
    private const ushort Packets = 2;               // NFTA_COUNTER_PACKETS

    private readonly byte[] _buffer = new byte[32 * 1024];

    public bool HasTable(string family, string table)
    {
        var isFound = false;
        Dump(NewTable, BeginRequest(NewTable, family, table), attributes => isFound |= NetlinkMessage.ReadText(attributes, Table) == table);
        return isFound;
    }

    /// <summary>The packet counts of a table's named counters. The table must have no other kind of named object.</summary>
    public Dictionary<string, long> ReadCounters(string family, string table)
    {
        var counters = new Dictionary<string, long>();
        Dump(NewObject, BeginRequest(NewObject, family, table), attributes =>
        {
            if (NetlinkMessage.FindAttribute(NetlinkMessage.FindAttribute(attributes, ObjectData), Packets)
                is { Length: sizeof(long) } packets)
            {
                counters[NetlinkMessage.ReadText(attributes, Name)] = BinaryPrimitives.ReadInt64BigEndian(packets);
            }
        });
        return counters;
    }

    /// <summary>The names of the sets of an existing table.</summary>
    public List<string> ListSets(string family, string table)
    {
        var names = new List<string>();
        Dump(NewSet, BeginRequest(NewSet, family, table), attributes => names.Add(NetlinkMessage.ReadText(attributes, Name)));
        return names;
    }

    /// <summary>Visits the keys of an existing set. Each field of a concatenation is padded to four bytes.</summary>
    public void VisitKeys(string family, string table, string set, Action<ReadOnlySpan<byte>> visit) =>
        Dump(NewElement, AppendText(BeginRequest(NewElement, family, table), Name, set), attributes =>
        {
            var rest = NetlinkMessage.FindAttribute(attributes, Elements);
            while (NetlinkMessage.FindAttribute(rest, First) is { IsEmpty: false } element)
            {
                visit(NetlinkMessage.FindAttribute(NetlinkMessage.FindAttribute(element, First), First));
                // Skip the attribute's header and its value. A nested value is already padded.
                rest = rest[(4 + element.Length)..];
            }
        });

    private int BeginRequest(ushort replyType, string family, string table)
    {
        var end = NetlinkMessage.Begin(_buffer, (ushort)(replyType + 1), NetlinkMessage.Request | NetlinkMessage.Dump, HeaderSize);
        // NFPROTO_… of linux/netfilter.h.
        _buffer[NetlinkMessage.HeaderSize] = family switch
        {
            "inet" => 1,
            "ip" => 2,
            "arp" => 3,
            "netdev" => 5,
            "ip6" => 10,
            _ => throw new ArgumentOutOfRangeException(nameof(family), family, "not an nftables family"),
        };
        return AppendText(end, Table, table);
    }

    private int AppendText(int position, ushort type, string text) =>
        NetlinkMessage.Append(_buffer, position, type, Encoding.UTF8.GetBytes($"{text}\0"));

    private void Dump(ushort replyType, int end, Action<ReadOnlySpan<byte>> read) =>
        NetlinkDump.Read(socket, _buffer, end, replyType, "nftables query", body => read(body[HeaderSize..]));
}
