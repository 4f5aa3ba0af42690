namespace HaActors.Net.Wire;

/// <summary>Why a received frame was dropped. The names are the keys of the counters shown to operators.</summary>
public enum DropReason
{
    /// <summary>Accepted.</summary>
    None,

    /// <summary>The frame is shorter than its headers, or than the length that they specify.</summary>
    ShortFrame,

    /// <summary>EtherType or IP version is neither IPv4's nor IPv6's.</summary>
    NotIp,

    /// <summary>IP header length below 20, or total length below the header's.</summary>
    BadIpHeader,

    /// <summary>IP header checksum is wrong.</summary>
    BadIpChecksum,

    /// <summary>An IP fragment. An advert always fits in one frame.</summary>
    Fragment,

    /// <summary>IP protocol is not 112.</summary>
    WrongProtocol,

    /// <summary>
    /// Destination is not 224.0.0.18 or ff02::12 (RFC 9568 sections 5.1.1.2 and 5.1.2.2). For a VIP with unicast peers, the destination is
    /// not this node's address.
    /// </summary>
    WrongDestination,

    /// <summary>
    /// TTL or hop limit is not 255, so the sender may be off the link (RFC 9568 section 7.1). For a VIP with unicast peers, the value is
    /// below the configured minimum.
    /// </summary>
    WrongTtl,

    /// <summary>The VRRP version is neither 2 nor 3 (IPv6 allows only 3), or the CARP version is not 2.</summary>
    BadVersion,

    /// <summary>Type is not 1, advertisement (RFC 9568 section 5.2.2; CARP_ADVERTISEMENT).</summary>
    BadType,

    /// <summary>The virtual router id, CARP's vhid, is 0; RFC 9568 section 5.2.3 starts at 1.</summary>
    BadVrid,

    /// <summary>
    /// The payload length is wrong. It must be 8 bytes, plus 4 per IPv4 address or 16 per IPv6 address, plus another 8 with VRRP version 2.
    /// </summary>
    BadLength,

    /// <summary>Address count is 0; RFC 9568 section 5.2.5 requires at least one.</summary>
    NoAddresses,

    /// <summary>The message checksum is wrong (for VRRP, both with and without the pseudo header).</summary>
    BadChecksum,

    /// <summary>Max Advertise Interval is 0, which is unusable for a timer.</summary>
    BadInterval,

    /// <summary>Source is the receiving node's own address: a loop, or a second node with the same address.</summary>
    OwnFrame,

    /// <summary>No open VIP has this virtual router id on this interface.</summary>
    UnknownVrid,

    /// <summary>The VIP with this ID has unicast peers, and the sender is not one of them (keepalived's check_unicast_src).</summary>
    UnknownPeer,

    /// <summary>The VIP with this ID uses a different protocol.</summary>
    OtherProtocol,

    /// <summary>The sender has a different password or, with CARP, different addresses.</summary>
    BadAuthentication,

    /// <summary>VRRP version 2: the sender's interval is not ours (RFC 3768 section 7.1).</summary>
    OtherInterval,

    /// <summary>
    /// VRRP: none of the advertised addresses belongs to the VIP, so another router uses the same ID (RFC 9568 section 7.1).
    /// </summary>
    OtherAddresses,

    /// <summary>The frame queue of the redundancy thread was full.</summary>
    QueueFull,
}
