using System.Collections.Immutable;

namespace HaActors.Net.Model;

/// <summary>The settings common to frontends and backends in mode http.</summary>
public abstract record HttpRuleSettings
{
    /// <summary>Sends the client's address to servers in X-Forwarded-For (HAProxy <c>option forwardfor</c>).</summary>
    public bool ForwardedFor { get; init; }

    /// <summary>With <see cref="ForwardedFor"/>, also sets X-Forwarded-Proto to http or https, overriding the client's value.</summary>
    public bool ForwardedProto { get; init; } = true;

    /// <summary>Sends the client's address to servers in Forwarded, RFC 7239 (HAProxy <c>option forwarded</c>).</summary>
    public bool Forwarded { get; init; }

    /// <summary>The maximum size of a request body in bytes. The backend's takes precedence; 0 if not set.</summary>
    public long MaxBodySize { get; init; }

    /// <summary>The response compression settings. The backend's take precedence over the frontend's.</summary>
    public CompressionSettings Compression { get; init; } = CompressionSettings.None;

    /// <summary>The rules that are evaluated in order for each request. The frontend's rules run before the backend's.</summary>
    public ImmutableArray<HttpRule> Rules { get; init; } = [];

    /// <summary>
    /// The rules that are evaluated in order for each server response. The backend's rules run before the frontend's. They change
    /// headers, or replace the response.
    /// </summary>
    public ImmutableArray<HttpRule> ResponseRules { get; init; } = [];

    /// <summary>
    /// Complete responses that replace the built-in error pages, by status (HAProxy <c>errorfile</c>). The backend's take precedence.
    /// </summary>
    public ImmutableDictionary<int, ImmutableArray<byte>> ErrorFiles { get; init; } = ImmutableDictionary<int, ImmutableArray<byte>>.Empty;

    /// <summary>See <see cref="HttpAction.ReplacedHeader"/>.</summary>
    public IEnumerable<string> ListReplacedHeaders() => Rules.Select(rule => rule.Action.ReplacedHeader).OfType<string>().Distinct();
}

/// <summary>The additional settings of a frontend in mode http.</summary>
public sealed record HttpSettings : HttpRuleSettings
{
    /// <summary>The timeout for receiving a complete request head, 10 ms-24 h (HAProxy <c>timeout http-request</c>).</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>The maximum idle time between two requests on a connection, 10 ms-24 h (HAProxy <c>timeout http-keep-alive</c>).</summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>
    /// If true, each rule sees the changes made by earlier rules, as in HAProxy. If false, all rules see the original message.
    /// </summary>
    public bool RulesSeeChanges { get; init; }

    /// <summary>Orders HTTP/2 and HTTP/3 responses by the client's priorities (RFC 9218), and keeps little unsent in the socket.</summary>
    public bool FollowsPriorities { get; init; } = true;

    /// <summary>Conditions, maps and limits match the normalized path. If false, they match the bytes sent, as in HAProxy.</summary>
    public bool NormalizesPath { get; init; } = true;

    /// <summary>Conditions, maps and limits match the normalized host, ignoring its case, port and trailing dot.</summary>
    public bool NormalizesHost { get; init; } = true;

    /// <summary>The <see cref="HttpRule.IdentityHeaders"/> of other frontends that share a backend with this one.</summary>
    public ImmutableArray<string> SharedIdentityHeaders { get; init; } = [];

    /// <summary>The identity headers of its rules, backends and sites. The log has only their verified values.</summary>
    public ImmutableArray<string> LoginHeaders { get; init; } = [];

    /// <summary>
    /// The sites, which select the backend before any rule. <see cref="SiteSettings.PlainFrontend"/> redirects to those that use TLS.
    /// </summary>
    public ImmutableArray<SiteSettings> Sites { get; init; } = [];

    /// <summary>The header that carries the request ID to servers and on error pages; empty for none.</summary>
    public string RequestIdHeader { get; init; } = "";

    /// <summary>The request path that the proxy answers itself with 200 or 503 (HAProxy <c>monitor-uri</c>); empty for none.</summary>
    public string MonitorUri { get; init; } = "";

    /// <summary>The condition for a 503 response (HAProxy <c>monitor fail</c>); null for never.</summary>
    public HttpCondition? MonitorFail { get; init; }

    /// <summary>The request headers to log (HAProxy <c>capture request header</c>).</summary>
    public ImmutableArray<HeaderCapture> RequestCaptures { get; init; } = [];

    /// <summary>The response headers to log (HAProxy <c>capture response header</c>).</summary>
    public ImmutableArray<HeaderCapture> ResponseCaptures { get; init; } = [];
}

/// <summary>A header to include in the log.</summary>
/// <param name="Length">The maximum length of its value in bytes, 1-256.</param>
public sealed record HeaderCapture(string Name, int Length);

/// <summary>
/// The HTTP settings of a backend: its rules, which always see the changes of earlier rules, and how its server connections are used.
/// </summary>
public sealed record HttpPoolSettings : HttpRuleSettings
{
    public HttpReuse Reuse { get; init; }

    /// <summary>The folder that the backend serves instead of using servers, or null.</summary>
    public StaticFolder? Folder { get; init; }

    /// <summary>Null unless the backend belongs to a site.</summary>
    public RouteSettings? Route { get; init; }

    /// <summary>Lists the actions of the request rules, and those of <c>jwt</c> and <c>forward-auth</c>.</summary>
    public IEnumerable<HttpAction> ListActions() =>
        Rules.Select(rule => rule.Action).Append(Route?.Token).Append(Route?.Login).OfType<HttpAction>();

    /// <summary>The response cache, or null.</summary>
    public CacheSettings? Cache { get; init; }

    /// <summary>Name of the header for <see cref="BalanceAlgorithm.Header"/>; else empty.</summary>
    public string HashHeader { get; init; } = "";

    /// <summary>Name of the query parameter for <see cref="BalanceAlgorithm.UrlParameter"/>; else empty.</summary>
    public string HashParameter { get; init; } = "";

    /// <summary>Uses HTTP/2 to the servers (HAProxy <c>proto h2</c>).</summary>
    public bool UsesHttp2 { get; init; }

    /// <summary>Null unless the servers use FastCGI. They run the scripts of <see cref="Folder"/>, or without it one program.</summary>
    public PhpSettings? Php { get; init; }

    /// <summary>The bytes of a request body that are received before a server is selected, up to 1 GiB; 0 streams the body.</summary>
    public int RequestBufferSize { get; init; }

    /// <summary>True if a larger body for an HTTP server goes to a temporary file while there is space.</summary>
    public bool SpoolsRequests { get; init; }

    /// <summary>
    /// Reads responses at the server's pace, and spools what the client is not ready for (nginx <c>proxy_buffering</c>). Null does so only
    /// for <see cref="Php"/>, which has few processes.
    /// </summary>
    public bool? BuffersResponses { get; init; }

    /// <summary>
    /// Streams a response that has <c>X-Accel-Buffering: no</c>. Null does so except for <see cref="Php"/>, because Nextcloud sends that
    /// header with downloads, which would occupy all its processes.
    /// </summary>
    public bool? FollowsBufferingHeader { get; init; }

    /// <summary>Applies only to servers with <c>maxconn</c>. The connection to any other server is closed at once.</summary>
    public AbandonAction OnAbandoned { get; init; }

    /// <summary>Each connection to a server carries one request (HAProxy <c>option http-server-close</c>).</summary>
    public bool ServerClose { get; init; }

    /// <summary>How long a connection to a server may be idle, 10 ms-24 h (HAProxy <c>pool-purge-delay</c>).</summary>
    public TimeSpan IdleTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The maximum number of idle connections to a server that each event loop keeps, 0-100000 (HAProxy <c>pool-max-conn</c>, which is a
    /// total for all threads).
    /// </summary>
    public int MaxIdle { get; init; } = 1000;

    /// <summary>The response statuses after which a repeatable request is retried (HAProxy <c>retry-on</c>).</summary>
    public ImmutableArray<int> RetryStatuses { get; init; } = [];

    /// <summary>Retries a repeatable request if the server closes the connection without a response.</summary>
    public bool RetriesEmptyResponse { get; init; }

    /// <summary>Retries a repeatable request if the server does not begin its response in time.</summary>
    public bool RetriesResponseTimeout { get; init; }

    /// <summary>Null: no persistence by cookie.</summary>
    public CookieSettings? Cookie { get; init; }

    /// <summary>The pages that replace the bodies of the servers' error responses. The first that has the status applies.</summary>
    public ImmutableArray<ServerErrorPage> ServerErrorPages { get; init; } = [];

    /// <summary>False if only requests whose Accept header begins with HTML get <see cref="ServerErrorPages"/>.</summary>
    public bool ReplacesErrorsForAll { get; init; }
}

/// <summary>An entry of <c>server-error-pages</c>, for a range of statuses within 400-599.</summary>
/// <param name="Content">HTML in UTF-8. Empty to keep the server's body.</param>
public sealed record ServerErrorPage(int First, int Last, ImmutableArray<byte> Content);

/// <summary>What happens to the server connection of a request whose client leaves before the response.</summary>
public enum AbandonAction
{
    /// <summary>Its sending side is closed. The request keeps its slot until the server responds or closes.</summary>
    HalfClose,

    /// <summary>It is closed, and the slot is free at once.</summary>
    Close,

    /// <summary>It stays open and keeps its slot until the server responds, so the server does not learn that the client left.</summary>
    KeepOpen,
}

/// <summary>Which requests may use an idle connection to a server (HAProxy <c>http-reuse</c>).</summary>
public enum HttpReuse
{
    /// <summary>
    /// Every request except a client's first may use an idle connection. A first request may do so only if it can be retried, because the
    /// connection may turn out to be dead.
    /// </summary>
    Safe,

    /// <summary>All requests.</summary>
    Always,
}

/// <summary>A folder of static files.</summary>
/// <param name="Root">An absolute path. It may be a symbolic link, which each lookup resolves again.</param>
/// <param name="Index">The file that stands for its folder; empty for none.</param>
/// <param name="Fallback">The file, relative to the root, that is served in place of a missing one; empty for none.</param>
/// <param name="User">ACCOUNT or ACCOUNT:GROUP, with whose rights the files are read; empty for the default.</param>
/// <param name="Precompressed">Whether NAME.br and NAME.gz are sent to clients that accept them.</param>
/// <param name="RunsPhp">Whether a path can select a script. PHP files are never served as files.</param>
/// <param name="LinkTargets">The other folders into which links may lead, one on each line. A list would not compare by value.</param>
/// <param name="PageExtension">Is appended to a path that is not a file: .html with <c>clean-urls</c>, and otherwise empty.</param>
/// <param name="NotFoundPage">The file, relative to the root, that is sent with status 404; empty for the error page.</param>
/// <param name="HasListings">Whether a folder without an index is listed.</param>
/// <param name="Unhidden">The hidden names that are served, one on each line. <c>*</c> stands for any part of a name.</param>
/// <param name="IsInternal">True if only the site's application selects the files, so that no name is hidden.</param>
/// <param name="InternalRoots">The roots of the site's internal paths, one on each line. Their files count as missing here.</param>
/// <param name="ApplicationRoot">
/// The root itself or a folder above it, if it belongs to a site's PHP application; otherwise empty. Backups, dumps, databases, logs and
/// private keys are then hidden, and the .htaccess files from that folder down apply.
/// </param>
/// <param name="Url">In an application: the decoded path under which clients see the root, without a final slash.</param>
public sealed record StaticFolder(
    string Root, string Index, string Fallback, string User = "", bool Precompressed = true, bool RunsPhp = false, string LinkTargets = "",
    string PageExtension = "", string NotFoundPage = "", bool HasListings = false, string Unhidden = "", bool IsInternal = false,
    string InternalRoots = "", string ApplicationRoot = "", string Url = "")
{
    /// <summary>The path from the application's root to this one, with a final slash; empty if they are the same.</summary>
    internal string PathInApplication => ApplicationRoot == Root ? "" : $"{Root[ApplicationRoot.Length..].Trim('/')}/";
}

/// <summary>How a backend's FastCGI servers are called.</summary>
/// <param name="Root">The folder as the servers see it; empty if that is the node's path.</param>
/// <param name="MaxBufferedBody">The bytes of a request body that are kept in memory. A larger body goes to a temporary file.</param>
public sealed record PhpSettings(string Root, ImmutableArray<PhpVariable> Variables, int MaxBufferedBody)
{
    /// <summary>A regular expression for the paths below the root of the scripts that may run; empty for all.</summary>
    public string Scripts { get; init; } = "";

    /// <summary>Like <see cref="Scripts"/>, for those that may run although they are in a folder named uploads; empty for none.</summary>
    public string UploadScripts { get; init; } = "";

    /// <summary>The entries of <c>php-scripts</c>, one on each line.</summary>
    public string ScriptEntries { get; init; } = "";

    /// <summary>The template for the query of the fallback script, without the leading question mark; empty for none.</summary>
    public string FallbackQuery { get; init; } = "";
}

/// <summary>An entry of <c>php-env</c> or <c>fastcgi-env</c>.</summary>
public sealed record PhpVariable(string Name, string Value);
