using System.Collections.Immutable;
using HaActors.Config.Routing;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Traffic;

/// <summary>Reads the keys of frontends, backends and servers that are for mode http.</summary>
internal static class HttpReader
{
    private const long MaxBodySize = 1L << 40;

    private static readonly TimeSpan MinTimeout = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan MaxTimeout = TimeSpan.FromHours(24);

    // The keys that apply only in mode http. They are rejected in mode tcp, where they would otherwise be silently ignored.
    private static readonly string[] HttpOnlyKeys =
    [
        "rules", "response-rules", "forwarded-for", "forwarded-proto", "forwarded", "compression", "monitor-uri", "monitor-fail",
        "error-files", "capture-request-headers", "capture-response-headers", "max-body-size", "http-priorities",
        "rules-see-changes", "path-matching", "host-matching", "timeout-http-request", "timeout-http-keep-alive", "request-id-header",
    ];

    private static readonly Dictionary<string, bool> Protocols = new() { ["h1"] = false, ["h2"] = true, ["fastcgi"] = false };

    private static readonly Dictionary<string, bool> Matchings = new() { ["normalized"] = true, ["raw"] = false };

    private static readonly Dictionary<string, HttpReuse> Reuses = new() { ["safe"] = HttpReuse.Safe, ["always"] = HttpReuse.Always };

    private static readonly Dictionary<string, AbandonAction> AbandonActions =
        new() { ["half-close"] = AbandonAction.HalfClose, ["close"] = AbandonAction.Close, ["keep-open"] = AbandonAction.KeepOpen };

    private static readonly Dictionary<string, ContentCoding> Codings =
        new() { ["gzip"] = ContentCoding.Gzip, ["br"] = ContentCoding.Brotli, ["zstd"] = ContentCoding.Zstandard };

    private static readonly Dictionary<string, CookieSameSite> SameSites = new()
    {
        ["unset"] = CookieSameSite.Unset,
        ["lax"] = CookieSameSite.Lax,
        ["strict"] = CookieSameSite.Strict,
        ["none"] = CookieSameSite.None,
    };

    /// <summary>Reads a frontend's keys; null in mode tcp.</summary>
    public static HttpSettings? ReadFrontend(Section section, AclReader acls, bool isHttp)
    {
        foreach (var key in isHttp
            ? []
            : HttpOnlyKeys.Where(key =>
                section.FindOwn(key) is not null && !section.Path.EndsWith("frontend-defaults", StringComparison.Ordinal)))
        {
            section.Reading.Fail(section.FindOwn(key)!, "needs mode = http");
        }

        if (isHttp && section.FindOwn("server-names") is { } names)
            section.Reading.Fail(names, "needs mode = tcp: in mode http, rules choose the backend by hdr(host)");
        var settings = ReadCommon(section, acls, new HttpSettings
        {
            RequestTimeout = section.GetDuration("timeout-http-request", MinTimeout, MaxTimeout),
            KeepAliveTimeout = section.GetDuration("timeout-http-keep-alive", MinTimeout, MaxTimeout),
            RulesSeeChanges = section.GetBool("rules-see-changes"),
            FollowsPriorities = section.GetBool("http-priorities"),
            NormalizesPath = section.GetChoice("path-matching", Matchings),
            NormalizesHost = section.GetChoice("host-matching", Matchings),
            RequestIdHeader = ReadRequestIdHeader(section),
            MonitorUri = ReadMonitorUri(section),
            MonitorFail = section.GetScalar("monitor-fail") is { Text.Length: > 0 } fail ? acls.ParseCondition(fail.Text, fail) : null,
            RequestCaptures = CaptureReader.Read(section, "capture-request-headers"),
            ResponseCaptures = CaptureReader.Read(section, "capture-response-headers"),
        });
        if (!settings.RulesSeeChanges
            && settings.Rules.Concat(settings.ResponseRules).Any(rule => rule.Action.Has(ActionTraits.SetsVariable)))
        {
            section.Reading.Fail(section.Find("rules")!,
                "set-var needs rules-see-changes = true, otherwise later rules cannot read the variable");
        }
        return isHttp ? settings : null;
    }

    /// <summary>Reads a backend's keys.</summary>
    public static HttpPoolSettings ReadBackend(Section section) => ServerErrorPageReader.Read(section, ReadPool(section));

    private static HttpPoolSettings ReadPool(Section section) => ReadCommon(section, new AclReader(section), new HttpPoolSettings
    {
        HashHeader = BalanceReader.Algorithm(section).Header,
        HashParameter = BalanceReader.ReadParameter(section),
        Folder = StaticFolderReader.Read(section),
        Php = PhpReader.Read(section),
        Cache = CacheReader.Read(section),
        Reuse = section.GetChoice("http-reuse", Reuses),
        UsesHttp2 = section.GetChoice("proto", Protocols),
        ServerClose = section.GetBool("http-server-close"),
        RequestBufferSize = ReadRequestBufferSize(section),
        SpoolsRequests = section.GetBool("buffer-requests") && ReferenceConf.IsDefault(section.Find("request-buffer-size"))
            && section.GetText("proto") != "fastcgi",
        BuffersResponses = ReadWrittenBool(section, "buffer-responses"),
        FollowsBufferingHeader = ReadWrittenBool(section, "x-accel-buffering"),
        OnAbandoned = section.GetChoice("abandoned-requests", AbandonActions),
        IdleTimeout = section.GetDuration("pool-purge-delay", MinTimeout, MaxTimeout),
        MaxIdle = section.GetInt("pool-max-conn", 0, 100_000),
        RetryStatuses = ReadRetryStatuses(section),
        RetriesEmptyResponse = section.GetList("retry-on").Any(cause => cause.Text == "empty-response"),
        RetriesResponseTimeout = section.GetList("retry-on").Any(cause => cause.Text == "response-timeout"),
        Cookie = ReadCookie(section.GetSection("cookie")),
    });

    /// <summary>Reads the keys that frontends and backends share.</summary>
    private static T ReadCommon<T>(Section section, AclReader acls, T settings)
        where T : HttpRuleSettings => (T)((HttpRuleSettings)settings with
        {
            ForwardedFor = section.GetBool("forwarded-for"),
            ForwardedProto = section.GetBool("forwarded-proto"),
            Forwarded = section.GetBool("forwarded"),
            MaxBodySize = section.GetSize("max-body-size", 0, MaxBodySize),
            Compression = ReadCompression(section.GetSection("compression")),
            Rules = RuleReader.Read(section, "rules", acls, settings is HttpPoolSettings ? RuleKind.BackendRequest : RuleKind.Request),
            ResponseRules = RuleReader.Read(section, "response-rules", acls, RuleKind.Response),
            ErrorFiles = ErrorPages.Read(section),
        });

    private static bool? ReadWrittenBool(Section section, string key)
    {
        var isOn = section.GetBool(key);
        return ReferenceConf.IsDefault(section.Find(key)) ? null : isOn;
    }

    private static int ReadRequestBufferSize(Section section)
    {
        var size = (int)section.GetSize("request-buffer-size", 1 << 10, 1 << 30);
        return section.GetBool("buffer-requests") ? size : 0;
    }

    private static string ReadRequestIdHeader(Section section) => section.GetScalar("request-id-header") is { Text.Length: > 0 } name
        ? RuleErrors.ParseOrReport(section.Reading, name, () => ActionSyntax.ValidateHeader(name.Text, allowsHost: false)) ?? ""
        : "";

    private static ImmutableArray<int> ReadRetryStatuses(Section section)
    {
        ImmutableArray<int> statuses = [];
        foreach (var cause in section.GetList("retry-on"))
        {
            if (int.TryParse(cause.Text, out var status) && status is >= 400 and <= 599)
                statuses = statuses.Add(status);
            else if (cause.Text is not ("conn-failure" or "empty-response" or "response-timeout"))
                section.Reading.Fail(cause, "must be a status 400-599, conn-failure, empty-response or response-timeout");
        }

        return statuses;
    }

    private static CompressionSettings ReadCompression(Section section)
    {
        foreach (var unknown in section.GetList("algo").Where(name => !Codings.ContainsKey(name.Text)))
            section.Reading.Fail(unknown, "must be zstd, gzip or br");
        foreach (var invalid in section.GetList("type").Where(type => type.Text.Length == 0 || type.Text.Any(c => c is <= ' ' or > '~')))
            section.Reading.Fail(invalid, "must be a Content-Type prefix, such as text/ or application/json");
        var settings = new CompressionSettings(
            [.. section.GetList("algo").Select(name => Codings.GetValueOrDefault(name.Text))],
            [.. section.GetList("type").Select(type => type.Text)]);
        section.RejectUnknownKeys();
        return settings.Codings.IsEmpty ? CompressionSettings.None : settings;
    }

    /// <summary>Reads the value of a server's cookie.</summary>
    public static string ReadServerCookie(Section section) => ReadToken(section, "cookie");

    private static CookieSettings? ReadCookie(Section section)
    {
        var cookie = new CookieSettings(ReadToken(section, "name"))
        {
            Prefix = section.GetBool("prefix"),
            Preserve = section.GetBool("preserve"),
            Indirect = section.GetBool("indirect"),
            NoCache = section.GetBool("nocache"),
            HttpOnly = section.GetBool("httponly"),
            Secure = section.GetBool("secure"),
            SameSite = section.GetChoice("same-site", SameSites),
            Domain = section.GetText("domain"),
        };
        if (cookie.Prefix && cookie != new CookieSettings(cookie.Name) { Prefix = true })
        {
            section.Reading.Fail(section.Find("prefix")!, "uses the application's cookie, so it cannot be combined with a site's sticky, "
                + "or with preserve, indirect, nocache, httponly, secure, domain or same-site");
        }

        if ((cookie.Prefix || cookie.Preserve) && cookie.Name.Length == 0 && section.Path != "ha.backend-defaults.cookie"
            && (section.FindOwn("prefix") ?? section.FindOwn("preserve")) is { } unused)
        {
            section.Reading.Fail(unused, "needs cookie.name");
        }

        if (cookie.Domain.Length > 0 && !Names.IsHostName(cookie.Domain.TrimStart('.')))
            section.Reading.Fail(section.GetScalar("domain")!, "must be a domain");
        section.RejectUnknownKeys();
        return cookie.Name.Length == 0 ? null : cookie;
    }

    private static string ReadToken(Section section, string key)
    {
        if (section.GetScalar(key) is not { Text.Length: > 0 } text)
            return "";
        if (!HttpNames.IsToken(text.Text))
            section.Reading.Fail(text, "must be a word of letters, digits and -._~!#$%&'*+^`|");
        return text.Text;
    }

    private static string ReadMonitorUri(Section section)
    {
        if (section.GetScalar("monitor-uri") is not { Text.Length: > 0 } uri)
            return "";
        if (uri.Text[0] != '/' || uri.Text.Any(c => c is <= ' ' or > '~' or '?' or '#'))
            section.Reading.Fail(uri, "must be a path that starts with '/' and contains no space, '?' or '#'");
        return uri.Text;
    }
}
