using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>What frontends and backends of mode http both have.</summary>
public abstract record HttpRuleSettings
{
    /// <summary>Tells servers the client in X-Forwarded-For (HAProxy <c>option forwardfor</c>).</summary>
    public bool ForwardedFor { get; init; }

    /// <summary>With <see cref="ForwardedFor"/>, also tells them http or https in X-Forwarded-Proto, whatever the client says there.</summary>
    public bool ForwardedProto { get; init; } = true;

    /// <summary>Tells servers the client in Forwarded, RFC 7239 (HAProxy <c>option forwarded</c>).</summary>
    public bool Forwarded { get; init; }

    /// <summary>That of the backend goes first.</summary>
    public CompressionSettings Compression { get; init; } = CompressionSettings.None;

    /// <summary>Looked at in order, for each request; those of the frontend first.</summary>
    public ImmutableArray<HttpRule> Rules { get; init; } = [];

    /// <summary>Looked at in order, for each answer of a server, those of the backend first; they change headers only.</summary>
    public ImmutableArray<HttpRule> ResponseRules { get; init; } = [];

    /// <summary>Whole replies in place of the proxy's own, by status (HAProxy <c>errorfile</c>); those of the backend go first.</summary>
    public ImmutableDictionary<int, ImmutableArray<byte>> ErrorFiles { get; init; } = ImmutableDictionary<int, ImmutableArray<byte>>.Empty;
}

/// <summary>What a frontend of mode http has beyond that of mode tcp.</summary>
public sealed record HttpSettings : HttpRuleSettings
{
    /// <summary>Limit on the arrival of a whole request head, 10 ms-24 h (HAProxy <c>timeout http-request</c>).</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Longest pause between two requests of a connection, 10 ms-24 h (HAProxy <c>timeout http-keep-alive</c>).</summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Each rule sees what those before it have made of the message, as in HAProxy; otherwise all see it as it came.</summary>
    public bool RulesSeeChanges { get; init; }

    /// <summary>Conditions, maps and limits match the normalized path. If false, they match the bytes sent, as in HAProxy.</summary>
    public bool NormalizesPath { get; init; } = true;

    /// <summary>The same for the host: its case, port and trailing dot do not matter.</summary>
    public bool NormalizesHost { get; init; } = true;

    /// <summary>The path that the proxy itself answers, with 200 or 503 (HAProxy <c>monitor-uri</c>); empty: none.</summary>
    public string MonitorUri { get; init; } = "";

    /// <summary>When the answer is 503 (HAProxy <c>monitor fail</c>); null: never.</summary>
    public HttpCondition? MonitorFail { get; init; }

    /// <summary>Headers that the log quotes, of requests and of answers (HAProxy <c>capture request|response header</c>).</summary>
    public ImmutableArray<HeaderCapture> RequestCaptures { get; init; } = [];
    public ImmutableArray<HeaderCapture> AnswerCaptures { get; init; } = [];
}

/// <summary>A header that the log quotes.</summary>
/// <param name="Length">Bytes of its value at most, 1-256.</param>
public sealed record HeaderCapture(string Name, int Length);

/// <summary>What a backend does with requests: its rules, which always see what those before them did, and how its servers are used.</summary>
public sealed record HttpPoolSettings : HttpRuleSettings
{
    public HttpReuse Reuse { get; init; }

    /// <summary>Name of the header for <see cref="BalanceAlgorithm.Header"/>; else empty.</summary>
    public string HashHeader { get; init; } = "";

    /// <summary>Servers are spoken to by HTTP/2 (HAProxy <c>proto h2</c>).</summary>
    public bool SpeaksHttp2 { get; init; }

    /// <summary>Each connection to a server carries one request (HAProxy <c>option http-server-close</c>).</summary>
    public bool ServerClose { get; init; }

    /// <summary>How long a connection to a server may be idle, 10 ms-24 h (HAProxy <c>pool-purge-delay</c>).</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Idle connections to a server that each loop keeps, 0-100000 (HAProxy <c>pool-max-conn</c>, which counts those of all threads).</summary>
    public int MaxIdle { get; init; } = 1000;

    /// <summary>Null: no persistence by cookie.</summary>
    public CookieSettings? Cookie { get; init; }
}

/// <summary>Which requests may use an idle connection to a server (HAProxy <c>http-reuse</c>).</summary>
public enum HttpReuse
{
    /// <summary>Later requests of a client, and its first one if that may be sent again should the connection be dead.</summary>
    Safe,

    /// <summary>All.</summary>
    Always,
}
