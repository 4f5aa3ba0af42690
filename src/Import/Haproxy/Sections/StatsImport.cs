using System.Collections.Immutable;
using HaActors.Config.Nodes;
using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Rules;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Sections;

/// <summary>
/// Replaces HAProxy's statistics page and metrics exporter by the HaActors status pages. A section that has a login and serves nothing else
/// becomes <c>admin.http</c>. Otherwise the status pages listen on loopback and generated backends forward to them, so that the section's
/// binds, paths, logins and rules stay active.
/// </summary>
internal static class StatsImport
{
    // The port is just below the range that LocalSockets assigns.
    private const string LocalEndpoint = "127.0.0.1:27099";

    /// <returns>The sections that remain to be imported.</returns>
    public static ImmutableArray<HaproxySection> Import(
        ImmutableArray<HaproxySection> sections, HoconBlock ha, HaproxyGlobals global, ImportWarnings warnings)
    {
        var serving = sections.Where(section => HasStats(section) || section.Lines.Any(IsExporter)).ToArray();
        if (serving.Length == 0)
            return sections;
        if (serving.SelectMany(each => each.Lines).FirstOrDefault(IsExporter) is { } exporter)
            warnings.AddDifference(exporter, "only some of HAProxy's metrics are exported. Check dashboards and alerts.");
        if (serving is [var only] && IsDedicated(only) && LoginsOf(only).Length > 0
            && BindImport.Read(only.Binds.Single(), only, global, new(sections), warnings) is { } bind && FitsPages(bind))
        {
            var pages = only.IsDisabled ? new HoconBlock() : ha.GetOrAddBlock("admin").GetOrAddBlock("http", only.Head);
            WriteDedicated(only, bind.Endpoints[0], pages, warnings);
            if (bind.Certificates is [var certificate])
            {
                pages.SetQuoted("certificate", certificate.File);
                global.Stores.WriteKey(pages, certificate.File);
                warnings.AddDifference(only.Head, "the status pages use only the first certificate, and the system's ciphers.");
            }

            return sections.Remove(only);
        }

        var login = WriteLocal(serving, ha.GetOrAddBlock("admin").GetOrAddBlock("http", serving[0].Head), warnings);
        var metrics = CreateBackend(serving[0].Head, ActionImport.MetricsBackend,
        [
            serving[0].Head.Rewrite("http-request", "set-path", "/metrics"),
            .. CreateHeaderRules(serving[0].Head, login),
        ]);
        return [.. sections.SelectMany(each => HasStats(each) ? AddStatsBackend(each, sections, login, warnings) : [each]), metrics];
    }

    /// <summary>False if the bind restricts its clients in a way that <c>admin.http</c> cannot.</summary>
    private static bool FitsPages(BindImport bind) => bind is { ClosedBy: null, AcceptProxy: false, Endpoints: [_] }
        && bind is { Certificates: [] } or
        {
            Certificates: [{ Auth.Verify: null, Filters: [] }], AuthByName: [], MinVersion: not "1.3", Options.StrictSni: false,
        };

    /// <summary>Writes the status pages on loopback. Returns the login that backends must send, or null if there is none.</summary>
    private static string? WriteLocal(HaproxySection[] serving, HoconBlock pages, ImportWarnings warnings)
    {
        pages.SetQuoted("bind", LocalEndpoint);
        string[] logins = [.. serving.Where(HasStats).SelectMany(LoginsOf).Where(StatusPageReader.IsLogin).Distinct()];

        // Headers must be set before an allow rule. The rules from there on would then read this login instead of the client's.
        if (logins.Length == 0 || serving.SelectMany(StatsLines).Any(line => line.Words is [_, "http-request", "allow", ..]))
        {
            warnings.AddDifference(serving[0].Head, $"local users can read all status pages at {LocalEndpoint} without a login. "
                + "Check who can run programs on the nodes.");
            return null;
        }

        pages.SetList("viewers", logins);
        return logins[0];
    }

    private static IEnumerable<Statement> CreateHeaderRules(Statement at, string? login)
    {
        yield return at.Rewrite("http-request", "set-header", "Host", LocalEndpoint);
        if (login is not null)
            yield return at.Rewrite("http-request", "set-header", "Authorization", new PlainLogins([login]).Headers[0]);
    }

    private static bool HasStats(HaproxySection section) => section.IsHttp && section.FindLast("stats") is not null;

    private static bool IsExporter(Statement line) => line.Words is ["http-request", "use-service", "prometheus-exporter", ..];

    private static string UriOf(HaproxySection section) =>
        StatsLines(section).Where(line => line[1] == "uri").Select(line => line.Consume(3)[2]).ToArray() is [.., var uri]
            ? uri
            : "/haproxy?stats";

    private static string[] LoginsOf(HaproxySection section) =>
        [.. StatsLines(section).Where(line => line[1] == "auth").Select(line => line.Consume(3)[2])];

    /// <summary>A section with a <c>stats</c> line of its own inherits none from <c>defaults</c>.</summary>
    private static IEnumerable<Statement> StatsLines(HaproxySection section) =>
        (section.OwnLines.Any(line => line.Keyword == "stats") ? section.OwnLines : section.Lines).Where(line => line.Keyword == "stats");

    private static bool IsDedicated(HaproxySection section) => section.IsFrontend && section.Binds.Count() == 1 && section.Lines.All(line =>
        !line.HasParseError && line.Words switch
        {
            [_, _, _, "if", "{", "path", "/metrics", "}"] when IsExporter(line) => true,
            ["stats", "scope" or "http-request", ..] => false,
            _ => line.Keyword is not ("server" or "server-template" or "default_backend" or "use_backend" or "monitor-uri" or "redirect"
                or "http-request" or "tcp-request" or "filter"),
        });

    private static void WriteDedicated(HaproxySection section, string endpoint, HoconBlock pages, ImportWarnings warnings)
    {
        pages.SetQuoted("bind", endpoint);
        var (logins, admin) = (LoginsOf(section), section.FindLast("stats", "admin"));
        var mayAct = admin?.Words is [_, _, "if", "TRUE"];
        pages.SetList(mayAct ? "auth" : "viewers", logins);
        // HAProxy's exporter needs no login even if its statistics page does.
        if (section.Lines.Any(IsExporter))
            pages.Set("public-metrics", "true");
        pages.SetList("aliases", [UriOf(section)]);
        if (!mayAct)
            WarnIfAdmin(section, warnings);
        admin?.Consume();
        section.Consume("stats", "enable", 0);

        // Lines about limits, error pages and logging are not imported, because the status pages have their own.
        foreach (var line in section.Lines)
        {
            if (IsExporter(line) || line.Keyword is "timeout" or "maxconn" or "log" or "errorfile" || line[1] is "httplog" or "tcplog")
                line.Consume(IsExporter(line) || section.OwnLines.Contains(line) ? int.MaxValue : 0);
        }
    }

    /// <summary>Returns the section and the backend that serves its statistics.</summary>
    private static HaproxySection[] AddStatsBackend(
        HaproxySection section, ImmutableArray<HaproxySection> all, string? login, ImportWarnings warnings)
    {
        var at = StatsLines(section).First();
        var (uri, name) = (UriOf(section), $"stats {(section.IsFrontend ? "" : "backend ")}{section.Name}");

        // If the section is a backend, copy its rules to the generated backend. A frontend's rules need no copy, because they run before
        // the generated backend is selected.
        List<Statement> rules =
        [
            .. section.Lines.Where(line =>
                line.Keyword == "acl" || (!section.IsFrontend && line.Keyword is "http-request" or "tcp-request")),
        ];
        rules.AddRange(StatsLines(section).Where(line => line[1] == "http-request").Select(line => line.Consume().Rewrite(line.Arguments)));
        if (LoginsOf(section) is { Length: > 0 } logins)
        {
            var realm = section.FindLast("stats", "realm")?[2] ?? "HAProxy Statistics";
            var patterns = new PlainLogins(logins);
            rules.Add(at.Rewrite(
            [
                "http-request", "auth", "realm", realm, "unless",
                "{", "req.fhdr(authorization)", "-i", .. patterns.Headers, "}",
                "{", "req.fhdr(authorization)", "-m", "end", .. patterns.Suffixes, "}",
            ]));
        }

        var scope = ReadScope(section, all);
        var closure = new Closure($"{uri} is not served", IsTotal: false);
        if (scope is [])
        {
            warnings.AddBlocker(section.FindLast("stats", "scope")!, $"no proxy is in scope, so {uri} is closed. Correct the names.");
            warnings.AddClosure(section.FindLast("stats", "scope")!, closure);
            rules = [at.Rewrite("http-request", "deny")];
        }

        var unsupported = StatsLines(section).Where(line => line.HasParseError)
            .Concat(section.IsFrontend ? [] : section.Lines.Where(line => line.Words is ["http-request", "allow", ..]).Select(_ => at));
        foreach (var line in unsupported)
        {
            warnings.AddBlocker(line, $"an access restriction on the statistics page cannot be imported, so {uri} is closed.");
            warnings.AddClosure(line, closure);
            rules = [at.Rewrite("http-request", "deny")];
        }

        var page = scope is [_, ..] ? $"/proxies/{string.Join(',', scope)}" : null;

        // Rewrite the path as late as possible, so that the other rules see the original path. The rewrite must still precede the first
        // allow rule, which skips all later rules.
        rules.InsertRange(rules.FindIndex(line => line[1] == "allow") is >= 0 and var allow ? allow : rules.Count,
        [
            at.Rewrite("http-request", "set-path", $"{page ?? "/"};csv", "if", "{", "url_sub", ";csv", "}"),
            at.Rewrite("http-request", "set-path", page ?? "/tables", "unless", "{", "url_sub", ";csv", "}"),
            .. CreateHeaderRules(at, login),
        ]);
        section.Consume("stats", "enable", 0);
        var content = scope is [_, ..] ? $"the counters of {string.Join(", ", scope)}" : "the status tables";
        warnings.AddCosmetic(at, "stats", $"{uri} shows {content}. The live page is at admin.http.bind, {LocalEndpoint}.");
        WarnIfAdmin(section, warnings);
        return [section with { Stats = (uri, name, at) }, CreateBackend(at, name, rules) with { IsStatistics = true }];
    }

    /// <summary>
    /// Consumes the <c>stats scope</c> lines. Returns the imported names of the visible proxies, or null if no proxy is hidden. A name that
    /// a hidden proxy may get in the output is left out.
    /// </summary>
    private static string[]? ReadScope(HaproxySection section, ImmutableArray<HaproxySection> all)
    {
        string[] scopes =
            [.. StatsLines(section).Where(line => line[1] == "scope").Select(line => line.Consume(3)[2] == "." ? section.Name : line[2])];
        var isVisible = all.Where(other => other.IsFrontend || other.IsBackend).ToLookup(other => scopes.Contains(other.Name));
        return scopes.Length == 0 || !isVisible.Contains(false) ? null :
        [
            .. isVisible[true].Select(other => ImportNames.Sanitize(other.Name)).Distinct()
                .Where(name => !isVisible[false].Any(hidden => MayBeNamed(hidden, name))),
        ];

        // A frontend whose binds differ is split, and its parts get a suffix.
        static bool MayBeNamed(HaproxySection proxy, string name) => ImportNames.Sanitize(proxy.Name) is var own
            && (name == own || (proxy.Binds.Count() > 1 && name.StartsWith($"{own}-", StringComparison.Ordinal)));
    }

    private static HaproxySection CreateBackend(Statement at, string name, IEnumerable<Statement> rules) => new(at.Rewrite("backend", name),
    [
        at.Rewrite("mode", "http"), at.Rewrite("timeout", "connect", "5s"), at.Rewrite("timeout", "server", "30s"),
        // The pages accept few connections from one address, so a burst must wait in the queue and leave no idle connections.
        at.Rewrite("timeout", "queue", "30s"), at.Rewrite("option", "http-server-close"),
        at.Rewrite("server", "pages", LocalEndpoint, "maxconn", "8"), .. rules,
    ])
    { GeneratedFrom = name };

    private static void WarnIfAdmin(HaproxySection section, ImportWarnings warnings)
    {
        foreach (var admin in section.Lines.Where(line => line.Words is ["stats", "admin", ..]))
            warnings.AddNeedsAction(admin, "not imported: the status pages are read-only. Use haactors lb, or set admin.http.auth.");
    }
}
