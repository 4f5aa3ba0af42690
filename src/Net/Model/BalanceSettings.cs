namespace HaActors.Net.Model;

/// <summary>A backend's load-balancing options other than the algorithm, such as retries, queueing and persistence.</summary>
public sealed record BalanceSettings
{
    /// <summary>All usable backups serve together, not only the first (HAProxy <c>option allbackups</c>).</summary>
    public bool AllBackups { get; init; }

    /// <summary>With <see cref="BackendSettings.PreferLocal"/>: uses servers on other nodes while the local servers are full.</summary>
    public bool Spill { get; init; }

    /// <summary>The number of candidate servers that <see cref="BalanceAlgorithm.Random"/> picks at random, 1-64.</summary>
    public int RandomDraws { get; init; } = 2;

    /// <summary>
    /// With a hashing algorithm: the maximum load of a server as a percentage of the average, 101-65535 (HAProxy
    /// <c>hash-balance-factor</c>). 0 means no limit.
    /// </summary>
    public int HashBalanceFactor { get; init; }

    /// <summary>Connection attempts after the first, 0-100 (HAProxy <c>retries</c>).</summary>
    public int Retries { get; init; } = 3;

    public Redispatch Redispatch { get; init; }

    /// <summary>Null if <c>server-failover</c> is off.</summary>
    public FailoverSettings? Failover { get; init; }

    /// <summary>While no server is usable, servers that accept connections but fail their check get requests.</summary>
    public bool FailOpen { get; init; }

    /// <summary>
    /// Servers see the client's own address (HAProxy <c>source 0.0.0.0 usesrc clientip</c>). They must route their responses through this
    /// node.
    /// </summary>
    public bool SourceClient { get; init; }

    /// <summary>
    /// A connection goes to the server at the port to which the client has connected. The server's own port is its main port, which is
    /// checked. The others are data ports, whose failures say nothing about the server.
    /// </summary>
    public bool KeepsPort { get; init; }

    /// <summary>Enables TCP keep-alive on server connections (HAProxy <c>option srvtcpka</c>).</summary>
    public bool TcpKeepAlive { get; init; }

    /// <summary>
    /// A client that closes its sending side before it is connected to a server is treated as disconnected (HAProxy
    /// <c>option abortonclose</c>).
    /// </summary>
    public bool AbortOnClose { get; init; }

    /// <summary>The stick table, which sends a client to the server that it last used; null to use only the balancing algorithm.</summary>
    public StickSettings? Stick { get; init; }

    /// <summary>The maximum wait for a slot on a full server, 10 ms-24 h (HAProxy <c>timeout queue</c>).</summary>
    public TimeSpan QueueTimeout { get; init; } = TimeSpan.FromSeconds(5);
}

/// <summary>Which retries of a connection attempt go to another server (HAProxy <c>option redispatch</c>).</summary>
public enum Redispatch
{
    /// <summary>Every retry: HAProxy's <c>option redispatch 1</c>.</summary>
    Each,

    /// <summary>The last one: HAProxy's <c>option redispatch</c>.</summary>
    Last,

    /// <summary>None.</summary>
    Never,
}

/// <summary>The version of the PROXY protocol header that is sent before the client's data (haproxy.org, proxy-protocol.txt).</summary>
public enum ProxyHeader
{
    None,

    /// <summary>Version 1: a line of text.</summary>
    Version1,

    /// <summary>Version 2: binary.</summary>
    Version2,

    /// <summary>Version 2 with details of the client's TLS connection.</summary>
    Version2Tls,

    /// <summary>Version 2 with TLS details and the common name of the client's certificate.</summary>
    Version2TlsName,
}
