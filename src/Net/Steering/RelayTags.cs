namespace HaActors.Net.Steering;

/// <summary>
/// The values that identify relayed packets. Between nodes that is the TTL. Within a node it is <c>meta priority</c>, which has no meaning
/// for a received packet, whereas the packet mark belongs to the operator's firewall and routing rules.
/// </summary>
internal static class RelayTags
{
    /// <summary>The TTL of a segment that a peer does not recognize. Hosts start at 64, 128 or 255, so clients never have it.</summary>
    public const int QueryTtl = 152;

    /// <summary>The TTL of a segment that a peer returns because it does not recognize it either.</summary>
    public const int ReturnTtl = 153;

    /// <summary>The TTL of a segment that the receiver sends on to its other peers, because the sender cannot reach one of them.</summary>
    public const int OnwardTtl = 154;

    /// <summary>Marks a returned copy even after a router has changed its TTL. It is from the pool for local use (RFC 2474).</summary>
    public const int ReturnDscp = 0x2b;

    /// <summary>Set by other tables on a segment of a local connection that has neither a socket nor a NAT entry.</summary>
    public const string Recognized = "4840:1";

    /// <summary>Set by other tables on a segment that any node can forward, so that it need not wait for a silent one.</summary>
    public const string Stateless = "4840:2";

    /// <summary>The hook at which other tables set their tags.</summary>
    public const string Hook = "type filter hook prerouting priority -120";

    /// <summary>The range of <see cref="Exit"/>.</summary>
    public const string Exits = "4841:0-4841:ffff";

    /// <summary>The TTLs of relayed segments, as an nft range.</summary>
    public static readonly string Ttls = $"{QueryTtl}-{OnwardTtl}";

    /// <summary>Also the TTLs that copies have after a detour through routers. Such a packet is never copied again.</summary>
    public static readonly string RoutedTtls = $"129-{OnwardTtl}";

    /// <summary>The tag of a copy that leaves the node by the rule with this number.</summary>
    public static string Exit(int number) => $"4841:{number:x}";
}
