using HaActors.Net.Native.Network;
using HaActors.Net.Wire.Http1;
using HaActors.Proxy.Core;
using HaActors.Proxy.Jwt;
using HaActors.Proxy.Limits;
using HaActors.Proxy.Log;

namespace HaActors.Proxy.Rules;

/// <summary>A client as rules and limits see it: a session, or the hypothetical client of a route trace.</summary>
internal interface IRuleClient
{
    /// <summary>Unique in the process.</summary>
    long Id { get; }

    string FrontendName { get; }

    /// <summary>Has no socket in a trace.</summary>
    Connection Connection { get; }

    SocketName Source { get; }

    /// <summary>The address that the client connected to.</summary>
    SocketName Destination { get; }

    /// <summary>True if the proxy terminates TLS for the client, or a trusted proxy reports that it does.</summary>
    bool IsTls { get; }

    /// <summary>The server name of the client's TLS handshake, or empty.</summary>
    ReadOnlySpan<byte> TlsServerName { get; }

    /// <summary>Mode tcp: whether the client sent data during inspection, and whether that data was a TLS ClientHello.</summary>
    (bool Exist, bool IsClientHello) FirstBytes { get; }

    /// <summary>True if a connection rule with the action <c>accept</c> has matched.</summary>
    bool IsAcceptedByRule { get; set; }

    /// <summary>Null for a real client. Otherwise nothing may be counted, stored or sent, except in the trace.</summary>
    RouteTrace? Trace { get; }

    /// <summary>Counts the client in the table until its connection ends.</summary>
    void TrackConnection(OpenConnections open);

    /// <summary>Counts the client in the table until its current request ends.</summary>
    void TrackRequest(OpenConnections open);
}

/// <summary>The state of a request that rules can read, from its head until the end of its response.</summary>
internal interface IRequestState
{
    ref RequestId Id { get; }

    RequestHead Head { get; }

    /// <summary>The name that a basic-auth rule has verified, or null.</summary>
    byte[]? User { get; }

    /// <summary>The claims of the token that a jwt rule has verified, or null.</summary>
    ClaimSet? Claims { get; }

    /// <summary>A random number that is the same for all rules, so that their percent ranges do not overlap.</summary>
    uint Draw { get; }

    /// <summary>Null until a backend has been selected.</summary>
    string? BackendName { get; }

    /// <summary>Null until a server responds.</summary>
    string? ServerName { get; }

    /// <summary>True for a copy of a request that has been counted already.</summary>
    bool IsReplay { get; }

    /// <summary>True if the rules may have seen the request before: in a replay, or after a late login.</summary>
    bool RepeatsRules { get; }

    bool IsForSite { get; }

    /// <summary>True if HTTP servers of a site may get the request. The node cannot see their files.</summary>
    bool IsForServers { get; }

    /// <summary>True if an application of a site gets the request, and no file has its name.</summary>
    bool IsRoute { get; }

    NameKind NameKind { get; }

    TrackedRates Tracked { get; }

    /// <summary>Null unless the client's address may be that of a proxy whose list has no copy. Then says which list it is.</summary>
    string? AddressDoubt { get; }

    /// <summary>Returns the request as it was received, or after all rules so far.</summary>
    MessageView ViewRequest(bool isFinal);

    /// <summary>In a replay: returns the original, as it was received or after all rules.</summary>
    MessageView ViewOriginal(bool isFinal);

    /// <summary>Returns false if a limit or table has already counted the request, under any of its names.</summary>
    bool TryCountOnce(object counter);

    /// <summary>Called for each limit that applies to the request.</summary>
    void OnChecked(LimitTable limit, in LimitSource source, bool isCounted);
}
