using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace HaActors.Net.Model;

/// <summary>One entry of <c>rules</c> or <c>response-rules</c>: what to do, and when.</summary>
/// <param name="When">Null: always.</param>
public sealed record HttpRule(HttpCondition? When, HttpAction Action)
{
    /// <summary>The rule as written, with secrets hidden. It is only displayed and does not affect equality.</summary>
    public string Description { get; init; } = "";

    /// <summary>True for a phase of a <see cref="RouteSettings"/>, which <c>allow</c> does not skip.</summary>
    public bool IsMandatory { get; init; }

    /// <summary>True for a response rule with <c>always</c>, which also changes the node's own responses.</summary>
    public bool IsAlways { get; init; }

    /// <summary>True for a rule that takes part in the decision about access.</summary>
    public bool DecidesAccess => Action.Refuses
        || Action.Has(ActionTraits.Exempts | ActionTraits.FeedsGuards) || (Action.Has(ActionTraits.Responds) && !IsMandatory);

    public bool Equals(HttpRule? other) => other is not null && When == other.When && Action == other.Action && IsAlways == other.IsAlways;

    public override int GetHashCode() => HashCode.Combine(When, Action);

    /// <summary>
    /// The request headers in which this rule passes a verified identity to servers. Clients must not be able to set them. Headers that
    /// carry credentials are excluded, because they must reach the service that verifies them.
    /// </summary>
    public IEnumerable<string> IdentityHeaders() =>
        Action.ListIdentityHeaders().Where(name => name.ToLowerInvariant() is not ("authorization" or "cookie" or "host"));

    /// <summary>True if a template contains the authenticated user or a claim.</summary>
    public static bool ContainsUser(string template) => template.Replace('-', '_').Contains("%[auth_user", StringComparison.Ordinal)
        || template.Contains("%[jwt(", StringComparison.Ordinal);
}

/// <summary>A condition on a message.</summary>
[JsonDerivedType(typeof(All), nameof(All))]
[JsonDerivedType(typeof(Any), nameof(Any))]
[JsonDerivedType(typeof(Not), nameof(Not))]
[JsonDerivedType(typeof(Text), nameof(Text))]
[JsonDerivedType(typeof(HeaderCount), nameof(HeaderCount))]
[JsonDerivedType(typeof(HeaderNumber), nameof(HeaderNumber))]
[JsonDerivedType(typeof(Number), nameof(Number))]
[JsonDerivedType(typeof(Percent), nameof(Percent))]
[JsonDerivedType(typeof(Source), nameof(Source))]
[JsonDerivedType(typeof(Downloaded), nameof(Downloaded))]
[JsonDerivedType(typeof(Location), nameof(Location))]
[JsonDerivedType(typeof(ServersBelow), nameof(ServersBelow))]
[JsonDerivedType(typeof(FileExists), nameof(FileExists))]
[JsonDerivedType(typeof(Stopping), nameof(Stopping))]
[JsonDerivedType(typeof(FirstBytes), nameof(FirstBytes))]
[JsonDerivedType(typeof(Payload), nameof(Payload))]
[JsonDerivedType(typeof(FirstRequest), nameof(FirstRequest))]
[JsonDerivedType(typeof(Tls), nameof(Tls))]
[JsonDerivedType(typeof(Port), nameof(Port))]
[JsonDerivedType(typeof(Rate), nameof(Rate))]
[JsonDerivedType(typeof(TrackedRate), nameof(TrackedRate))]
[JsonDerivedType(typeof(Connections), nameof(Connections))]
[JsonDerivedType(typeof(Status), nameof(Status))]
public closed record HttpCondition
{
    /// <summary>The leaf conditions of this expression.</summary>
    public IEnumerable<HttpCondition> Leaves => this switch
    {
        All all => all.Parts.SelectMany(part => part.Leaves),
        Any any => any.Parts.SelectMany(part => part.Leaves),
        Not not => not.Part.Leaves,
        Downloaded list => list.Sample.Leaves,
        _ => [this],
    };

    /// <summary>Set if this condition was parsed from list files.</summary>
    public ListOrigin? Origin { get; init; }

    /// <summary>Returns the parts of this expression that have an <see cref="Origin"/>.</summary>
    public IEnumerable<HttpCondition> WithLists() => this switch
    {
        { Origin: not null } => [this],
        All all => all.Parts.SelectMany(part => part.WithLists()),
        Any any => any.Parts.SelectMany(part => part.WithLists()),
        Not not => not.Part.WithLists(),
        _ => [],
    };

    /// <summary>Returns the uses of downloaded lists in this expression.</summary>
    public IEnumerable<ListUse> ListDownloads() => this switch
    {
        All all => all.Parts.SelectMany(part => part.ListDownloads()),
        Any any => any.Parts.SelectMany(part => part.ListDownloads()),
        Not not => not.Part.ListDownloads(),
        FirstRequest { Test: { } test } => test.ListDownloads(),
        Downloaded list => [list.Use],
        _ => [],
    };

    /// <summary>All parts are true.</summary>
    public sealed record All(ImmutableArray<HttpCondition> Parts) : HttpCondition;

    /// <summary>At least one part is true.</summary>
    public sealed record Any(ImmutableArray<HttpCondition> Parts) : HttpCondition;

    /// <summary>The part is false.</summary>
    public sealed record Not(HttpCondition Part) : HttpCondition;

    /// <summary>A part of the message matches one of several values.</summary>
    /// <param name="Name">The header name, if the subject is a header. Any field with that name may match.</param>
    /// <param name="Values">
    /// Empty with <see cref="HttpMatch.Present"/>. With <see cref="HttpMatch.Regex"/>, .NET syntax without lookaround or backreferences,
    /// which would need more than linear time.
    /// </param>
    public sealed record Text(HttpSubject Subject, string Name, HttpMatch Match, ImmutableArray<string> Values, bool IgnoreCase)
        : HttpCondition
    {
        /// <summary>Comma-separated converters that are applied before the comparison, such as <c>url_dec,lower</c>.</summary>
        public string Converters { get; init; } = "";
    }

    /// <summary>The number of values of a header is in the range (HAProxy <c>hdr_cnt</c>).</summary>
    /// <param name="SplitsAtCommas">False to count header lines (HAProxy <c>fhdr_cnt</c>).</param>
    public sealed record HeaderCount(string Name, bool SplitsAtCommas, int First, int Last) : HttpCondition;

    /// <summary>One of a header's comma-separated values starts with a number in the range (HAProxy <c>hdr_val</c>).</summary>
    public sealed record HeaderNumber(string Name, long First, long Last) : HttpCondition;

    /// <summary>A request value, such as <c>src_port</c>, is a number in the range.</summary>
    public sealed record Number(string Value, long First, long Last) : HttpCondition;

    /// <summary>
    /// Matches a percentage of the requests. Each request is assigned a number from 0 to 100, and matches if that number is at least
    /// <c>From</c> and below <c>To</c>.
    /// </summary>
    /// <param name="Key">A template whose hash determines the number. The number is random if the key is empty.</param>
    public sealed record Percent(string Key, double From, double To) : HttpCondition;

    /// <summary>The client's address is in one of the networks.</summary>
    public sealed record Source(ImmutableArray<System.Net.IPNetwork> Networks) : HttpCondition;

    /// <summary>An entry of a downloaded list matches.</summary>
    /// <param name="Sample">Shows what the entries are compared with. Its values have no meaning.</param>
    public sealed record Downloaded(ListUse Use, HttpCondition Sample) : HttpCondition;

    /// <summary>The client is in one of the countries or autonomous systems of an <c>allow</c> or <c>deny</c> list.</summary>
    /// <param name="Values">As a GeoIP table stores them. None is 0.</param>
    /// <param name="Admits">True for <c>allow</c>.</param>
    public sealed record Location(GeoIpKinds Kind, ImmutableArray<uint> Values, bool Admits) : HttpCondition;

    /// <summary>Fewer than this many servers of a backend accept new sessions (HAProxy <c>nbsrv(BACKEND) lt N</c>).</summary>
    public sealed record ServersBelow(string Backend, int Count) : HttpCondition;

    /// <summary>A file or folder exists on this node.</summary>
    public sealed record FileExists(string Path) : HttpCondition;

    /// <summary>This node is draining or stopping (HAProxy <c>stopping</c>).</summary>
    public sealed record Stopping : HttpCondition;

    /// <summary>
    /// True if a client in mode tcp has sent data within the inspect timeout. If <c>IsClientHello</c> is set, the data must be a TLS
    /// ClientHello.
    /// </summary>
    public sealed record FirstBytes(bool IsClientHello) : HttpCondition;

    /// <summary>A condition on the data that a client in mode tcp sends first, decrypted if the frontend terminates TLS.</summary>
    public closed record Content : HttpCondition;

    /// <summary>One of the values is at this byte offset (HAProxy <c>req.payload</c>).</summary>
    /// <param name="Values">Bytes in hexadecimal.</param>
    public sealed record Payload(int Offset, ImmutableArray<string> Values) : Content;

    /// <summary>The data starts with the head of an HTTP request (HAProxy <c>req.proto_http</c>).</summary>
    /// <param name="Test">A condition that this request must also match; null for none.</param>
    public sealed record FirstRequest(HttpCondition? Test) : Content;

    /// <summary>The client connection uses TLS (HAProxy <c>ssl_fc</c>).</summary>
    public sealed record Tls : HttpCondition;

    /// <summary>The port that the client connected to is in the range (HAProxy <c>dst_port</c>).</summary>
    public sealed record Port(int First, int Last) : HttpCondition;

    /// <summary>
    /// The client has made more than this many requests within the period, as counted by <c>track-src</c> (HAProxy
    /// <c>src_http_req_rate</c>).
    /// </summary>
    public sealed record Rate(string Table, TimeSpan Period, int Above) : HttpCondition;

    /// <summary>
    /// A <c>track</c> rule has counted this request in the table, and its key has more than this many requests (HAProxy
    /// <c>sc_http_req_rate</c>).
    /// </summary>
    public sealed record TrackedRate(string Table, int Above) : HttpCondition;

    /// <summary>
    /// The client has more than this many open connections, as counted by <c>track-src</c> (HAProxy <c>src_conn_cur</c>).
    /// </summary>
    public sealed record Connections(string Table, int Above) : HttpCondition;

    /// <summary>The response status is in the range. Response rules only.</summary>
    public sealed record Status(int First, int Last) : HttpCondition;
}

/// <summary>The part of a message that a condition tests.</summary>
public enum HttpSubject
{
    /// <summary>The path without the query.</summary>
    Path,

    /// <summary>The path with the query.</summary>
    Url,

    Method,

    /// <summary>
    /// The whole value of each header with a given name, and also each comma-separated part of that value (HAProxy <c>hdr</c>, which tests
    /// only the parts).
    /// </summary>
    Header,

    /// <summary>Each header with a given name, not split at commas (HAProxy <c>fhdr</c>).</summary>
    FullHeader,

    /// <summary>A value stored by <c>set-var</c>.</summary>
    Variable,

    /// <summary>The server name in a TLS ClientHello. Connection rules in mode tcp only.</summary>
    ServerName,

    /// <summary>The server name of a TLS connection that the proxy terminates (HAProxy <c>ssl_fc_sni</c>).</summary>
    TerminatedServerName,

    /// <summary>The request's host.</summary>
    Host,

    /// <summary>Each request cookie with a given name.</summary>
    Cookie,

    /// <summary>The query without its question mark.</summary>
    Query,

    /// <summary>Each query parameter with a given name.</summary>
    QueryParameter,

    /// <summary>The user that <c>basic-auth</c> has verified.</summary>
    User,

    /// <summary>Each protocol that a TLS ClientHello offers (HAProxy <c>req.ssl_alpn</c>). Connection rules in mode tcp only.</summary>
    Alpn,

    /// <summary>Each query parameter with a given name, as HAProxy's <c>url_param</c> reads it.</summary>
    RawQueryParameter,

    /// <summary>Each request cookie with a given name, as HAProxy's <c>req.cook</c> reads it.</summary>
    RawCookie,

    /// <summary>Any other request value. The name is its call, such as <c>ssl_c_s_dn(CN)</c>.</summary>
    Value,
}

/// <summary>How a text is compared.</summary>
public enum HttpMatch
{
    Exact,
    Begin,
    End,
    Contains,
    Regex,

    /// <summary>The field exists.</summary>
    Present,

    /// <summary>The value appears between the delimiters <c>/</c> and <c>?</c>, or the ends of the text.</summary>
    Directory,

    /// <summary>Like <see cref="Directory"/>, and <c>.</c> and <c>:</c> are delimiters too.</summary>
    Domain,

    /// <summary>The text is an IP address in the network that the value names.</summary>
    Address,

    /// <summary>The text starts with a decimal number. The values are operators such as <c>gt</c>, each followed by numbers.</summary>
    Number,

    /// <summary>The text, read as HAProxy reads an integer, lies between the two values.</summary>
    Integer,
}

/// <summary>Persistence by a cookie that names the server (HAProxy <c>cookie</c>).</summary>
public sealed record CookieSettings(string Name)
{
    /// <summary>The proxy adds no cookie, but prefixes the application's. No other option applies.</summary>
    public bool Prefix { get; init; }

    /// <summary>A cookie of this name from the server is forwarded, and the proxy then adds none.</summary>
    public bool Preserve { get; init; }

    /// <summary>
    /// The server does not see the cookie. The proxy sets the cookie only if the request had none, or had a cookie for a different server.
    /// </summary>
    public bool Indirect { get; init; }

    /// <summary>Shared caches must not store responses with the cookie (<c>Cache-Control: private</c>).</summary>
    public bool NoCache { get; init; }

    /// <summary>Sets the HttpOnly attribute, which hides the cookie from scripts.</summary>
    public bool HttpOnly { get; init; }

    /// <summary>Sets the Secure attribute, so browsers send the cookie only over TLS.</summary>
    public bool Secure { get; init; }

    /// <summary>The Domain attribute; empty limits the cookie to the host of the request.</summary>
    public string Domain { get; init; } = "";

    /// <summary>Whether browsers send the cookie with cross-site requests.</summary>
    public CookieSameSite SameSite { get; init; }
}

/// <summary>The SameSite attribute of a cookie.</summary>
public enum CookieSameSite
{
    /// <summary>The attribute is omitted, and browsers assume Lax.</summary>
    Unset,

    Lax,

    Strict,

    None,
}
