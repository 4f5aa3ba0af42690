using System.Net;
using HaActors.Config;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.13 that are no errors.</summary>
internal sealed class ChangesSince012(ConfigResult read) : ReleaseChanges("0.12", read)
{
    public const string ForwardingStep = "the node now forwards only its services' connections and those of their servers. If this "
        + "machine forwards other traffic, set net.ipv4.ip_forward = 1";

    private const string ForwardingFile = "/proc/sys/net/ipv4/ip_forward";

    /// <summary>True while forwarding is enabled in the way in which a node enables it.</summary>
    public static bool ForwardsPerInterface() => !IsOn(ForwardingFile)
        && Directory.EnumerateDirectories("/proc/sys/net/ipv4/conf").Any(folder => IsOn(Path.Combine(folder, "forwarding")));

    protected override Change[] ListChanges() =>
    [
        .. ListAccessChanges(),
        .. ListDatabaseChanges(),
        .. ListVipChanges(),
        .. ListMailChanges(),
        .. ListSiteChanges(),
        .. ListFileChanges(),
        .. ListStatusChanges(),
        .. ListLimitChanges(),
        .. ListImportChanges(),
    ];

    private Change[] ListImportChanges() =>
    [
        new(Frontends(frontend => frontend is { AcceptProxy: true, ProxySenders: null, ConnectionRules.IsEmpty: false }),
            "earlier imports made a guard test the address in the PROXY header, which any client can forge. Once all nodes run 0.13, "
            + "import again, or list the senders in accept-proxy-from"),
        new(
            Settings.Admin.Http is { Aliases.IsEmpty: false, Logins.IsEmpty: true, Viewers.IsEmpty: true } pages
                && !IPAddress.IsLoopback(pages.Endpoint.Address)
                ? ["ha.admin.http.aliases"]
                : [],
            "earlier imports opened all status pages, not only these paths. Once all nodes run 0.13, import again, or add a login"),
        new(Frontends(frontend => frontend.Http is { NormalizesHost: false }),
            "HTTP/2 and absolute URIs lose a default port in their host. A rule that names HOST:80 or HOST:443 must also name HOST"),
    ];

    private Change[] ListAccessChanges() =>
    [
        new(
            Settings.Admin.Pbm is { Endpoint.Address: { } host, Remote: PbmLevel.User } && !IPAddress.IsLoopback(host)
                ? ["ha.admin.pbm.host"]
                : [],
            "clients on other machines now only read. Use the REST API for changes, or set ha.admin.pbm.remote = admin"),
        new(
            Settings.Admin.HaproxySocket is { Endpoint: IPEndPoint port, Level: PbmLevel.User } && !IPAddress.IsLoopback(port.Address)
                ? ["ha.admin.haproxy-socket.bind"]
                : [],
            "the level now defaults to user beyond loopback. For sessions and tables, set ha.admin.haproxy-socket.level = operator"),
        new(
            Sites(site => site.Monitor is { } monitor && monitor.Url.Query.Length > 0),
            "the query of the monitor was shown in alerts, logs and pages. If it has a token, replace that"),
        new(
            from token in Settings.Admin.Http?.Tokens ?? [] where token.Level == PbmLevel.Admin select $"token {token.Name}",
            "the level admin can read all secrets. After the upgrade, give a token for deployments level = deploy"),
        new(Frontends(frontend => frontend.Kernel is { IsDirect: false } && !IsOn(ForwardingFile)), $"{ForwardingStep} first"),
    ];

    private static bool IsOn(string sysctl) => File.Exists(sysctl) && File.ReadAllText(sysctl).Trim() != "0";

    private Change[] ListDatabaseChanges() =>
    [
        new(
            Backends(backend => backend.Check?.Probe.Role is { IsLagAdvisory: true }),
            "a replica that is 30 s behind now gets no new reads while a fresher server can serve them; to keep it, write max-lag = 0s"),
        new(
            Backends(backend => backend.Check?.Probe.Role is { Required: DatabaseRole.Primary, Manager: null }
                && (backend.Servers.Length > 1 || backend.Discovery is not null)),
            "a second primary that nobody promoted now takes over only after you have set the first to maint"),
        new(
            Backends(backend => backend.Balancing.Failover is not null && backend.Servers.Any(server => server.Backup)
                && backend.Check?.Probe is not (MailProbeSettings or DnsProbeSettings or { Role: not null }) && !IsHttp(backend)),
            "in mode tcp, a backup now gets clients only after the checks have failed; a shorter check.inter makes that sooner"),
    ];

    private Change[] ListVipChanges() =>
    [
        new(
            DatabasePorts.Of(Services).Keys.Order(StringComparer.Ordinal).Select(vip => $"VIP {vip}"),
            "a move now resets the sessions of another program's database, so upgrade its owner last; "
                + "if two machines may take writes, write drain-timeout = 5m"),
        new(
            Backends(backend => Services.Frontends.Any(each => each is { Kernel: not null, Binds: [_, ..] } && each.Backend == backend.Name)
                && backend.Servers.Any(server => server.Health is { ShutdownSessions: false, KeepsSessions: false })),
            "mode kernel now resets the TCP connections to a silent host; to keep them, write on-marked-down = none"),
    ];

    private Change[] ListMailChanges() =>
    [
        new(Services.Mailboxes?.RulesWithDomain is null ? [] : ["ha.mailboxes"],
            "the hash of mail users keeps the domain, and the status warns. Once all nodes run 0.13, write ha.mailboxes.hash-domain = off, "
            + "or on if equal names in different domains are different users"),
    ];

    private Change[] ListSiteChanges() =>
    [
        new(
            Backends(backend => backend.Http.PrivateFiles is { Rules.IsEmpty: false }),
            "what .htaccess refuses or puts behind a login now gets 403; give its path a login or allow, or add its name to unhide"),
        new(
            Backends(backend => backend.Http.PrivateFiles is not null),
            "backups, dumps, databases, logs and private keys now get 404; to offer such a file, add its name to unhide"),
        new(
            Backends(backend => backend.Http.Cache is not null),
            "a response to a cookie or key is now stored only with public, s-maxage or Vary; see cache.ignore-cookies and ignore-headers"),
        new(
            Backends(backend => backend.Http.Cache?.IgnoredCookies.Contains("_ga") == true),
            "cache.ignore-cookies now defaults to analytics cookies such as _ga; if a page depends on one, write ignore-cookies = []"),
        new(
            Backends(backend => backend.Http.Cache?.StaleIfDown > TimeSpan.Zero),
            "a page with a lifetime of 0 is no longer served in an outage, unless the server sends stale-if-error"),
        new(
            Backends(backend => backend.Http.Cache is not null && backend.Http.Route?.Headers.Any(ForbidsCaching) == true),
            "private or no-store in headers now bypasses the cache; to change only what browsers see, use response-rules"),
        new(
            Sites(HasGuardedRewrite),
            "the guards of a path now also apply after a rewrite or strip-prefix that leads to it"),
        new(
            Sites(HasGuardedPath).Concat(Backends(backend => backend.Site is not null && backend.Http.Rules.Any(GuardsPath))),
            "the guards of a path now cover all its names, such as /Admin, /index.php/admin and /admin.html for /admin"),
        new(
            Sites(site => site.Paths.SkipLast(1).Any(path => path.Lifts != GuardKinds.None))
                .Concat(Frontends(frontend => frontend.Http is { NormalizesPath: true } http && http.Rules.Any(ExemptsPath)))
                .Concat(Backends(backend => backend.Http.Rules.Any(ExemptsPath))),
            "an exception or use-backend for /public may now refuse //public, and one for .css no longer opens a site's fallback. "
                + "Name such paths in a rule, as in path-beg /public/ //public/"),
        new(
            Backends(backend => backend.Http.Folder is { HasListings: true } && backend.Http.Rules.Any(GuardsPath)),
            "a listing now omits the entries that rules refuse to an unknown client, so a mirror job may delete its copies; "
                + "give that job a site of its own, with allow or password-file"),
    ];

    private static bool ForbidsCaching(RouteHeader header) =>
        header.Name.Equals("Cache-Control", StringComparison.OrdinalIgnoreCase)
        && header.Value.ToLowerInvariant().Split(',', StringSplitOptions.TrimEntries).Any(word => word is "private" or "no-store");

    private static bool TestsPath(HttpCondition? condition) =>
        condition?.Leaves.Any(leaf => leaf is HttpCondition.Text { Subject: HttpSubject.Path or HttpSubject.Url }) == true;

    private static bool NegatesPath(HttpCondition? condition) => condition switch
    {
        HttpCondition.All all => all.Parts.Any(NegatesPath),
        HttpCondition.Any any => any.Parts.Any(NegatesPath),
        HttpCondition.Not not => TestsPath(not.Part),
        _ => false,
    };

    private static bool GuardsPath(HttpRule rule) =>
        rule.Action is HttpAction.Deny or HttpAction.BasicAuth or HttpAction.ForwardAuth or HttpAction.Allow && TestsPath(rule.When);

    private static bool ExemptsPath(HttpRule rule) =>
        rule.Action is HttpAction.Allow or HttpAction.UseBackend ? TestsPath(rule.When) : GuardsPath(rule) && NegatesPath(rule.When);

    private static bool HasGuardedPath(SiteSettings site) =>
        site.Paths.SkipLast(1).Any(path => path.Guards != GuardKinds.None || path.HasRateLimit);

    private bool HasGuardedRewrite(SiteSettings site)
    {
        var backends = Services.Backends.Where(backend => backend.Site == site.Name).Select(backend => backend.Http).ToList();
        var rules = backends.SelectMany(backend => backend.Rules).ToList();
        return (rules.Any(GuardsPath) || HasGuardedPath(site))
            && (rules.Any(rule => rule.Action is HttpAction.SetPath or HttpAction.ReplacePath)
                || backends.Any(backend => backend.Route is { Target: RouteTarget.Servers, StrippedPrefix: not "" }));
    }

    private Change[] ListFileChanges() =>
    [
        new(
            from file in Read.Overlay?.Files ?? [] where Read.EntryCounts.ContainsKey(file.Copy) select file.Original,
            "shared files are no longer merged, and a start publishes changed ones. A job that rewrites a quickly changing list on "
                + "several nodes needs haactors config publish FILE instead of a reload"),
        new(
            Services.Frontends.SelectMany(each => each.Tls?.Certificates ?? []).Where(each => each.IsFromFiles)
                .Select(each => (each.Origin ?? each).ChainFile),
            "a certificate from another private CA needs haactors config publish FILE; a reload or restart keeps the previous one"),
    ];

    private Change[] ListStatusChanges() =>
    [
        new(Backends(backend => Services.Alerts.HasTargets && backend.NeedsServers && IsHttp(backend)),
            "a warning is now sent if a tenth of the requests get a 5xx, and only the failure of all is critical; see failing-percent"),
    ];

    private Change[] ListLimitChanges() =>
    [
        new(
            Frontends(frontend => frontend.Limits.Any(limit => limit.Then is LimitAction.Ban)),
            "a limit's ban now also resets the client's open connections to this frontend. Add shared addresses to ha.clients.allowed"),
    ];
}
