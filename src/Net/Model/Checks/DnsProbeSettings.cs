using System.Collections.Immutable;

namespace HaActors.Net.Model.Checks;

/// <summary>One query to a DNS server (<c>type = dns</c>; seesaw's DNS check).</summary>
/// <param name="Query">The name to query, without a trailing dot; empty for the root.</param>
/// <param name="Type">The record type to query.</param>
/// <param name="Rcodes">Response codes that count as success, not empty.</param>
/// <param name="Answer">Record data that must be in the answer: an address, a name or a text. Empty accepts any answer.</param>
/// <param name="OverTcp">False to use UDP, with TCP only after a truncated reply.</param>
public sealed record DnsProbeSettings(string Query, DnsType Type, ImmutableArray<DnsRcode> Rcodes, string Answer, bool OverTcp)
    : ProbeSettings
{
    /// <summary>True if the operator has not chosen the query. A server that refuses it may still answer for its own zones.</summary>
    public bool IsGeneric { get; init; }
}

/// <summary>The record types that a check may ask for; the numbers are those on the wire (IANA "DNS Parameters").</summary>
public enum DnsType
{
    /// <summary>IPv4 address.</summary>
    A = 1,

    /// <summary>Name server of a zone.</summary>
    NS = 2,

    /// <summary>Alias.</summary>
    CNAME = 5,

    /// <summary>Start of authority.</summary>
    SOA = 6,

    /// <summary>The name that belongs to an address (reverse lookup).</summary>
    PTR = 12,

    /// <summary>Mail exchanger.</summary>
    MX = 15,

    /// <summary>Text.</summary>
    TXT = 16,

    /// <summary>IPv6 address.</summary>
    AAAA = 28,

    /// <summary>Location of a service.</summary>
    SRV = 33,
}

/// <summary>Response codes (RFC 1035 section 4.1.1).</summary>
public enum DnsRcode
{
    /// <summary>No error.</summary>
    NoError = 0,

    /// <summary>The server did not understand the query.</summary>
    FormErr = 1,

    /// <summary>The server failed.</summary>
    ServFail = 2,

    /// <summary>There is no such name.</summary>
    NxDomain = 3,

    /// <summary>The server does not support this kind of query.</summary>
    NotImp = 4,

    /// <summary>The server refuses the query.</summary>
    Refused = 5,
}
