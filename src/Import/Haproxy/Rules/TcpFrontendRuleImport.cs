using HaActors.Import.Haproxy.Acls;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy.Rules;

/// <summary>
/// Imports the rules of a TCP frontend. Access control becomes <c>connection-rules</c>. Backend selection becomes <c>server-names</c> if it
/// depends only on SNI, and <c>connection-rules</c> if it does not. Access rules that cannot be imported fail closed.
/// </summary>
/// <param name="factsOf">Returns the facts with which a backend's own rules are imported.</param>
internal sealed class TcpFrontendRuleImport(
    HaproxySection section, FrontendFacts facts, IReadOnlyDictionary<string, HaproxySection> backends,
    Func<HaproxySection, FrontendFacts> factsOf, ImportWarnings warnings)
{
    // The ACL criteria that connection rules support. Each entry is the first word of a criterion, so "src" also covers src-rate.
    private static readonly string[] SupportedCriteria = ["sni", "alpn", "src", "dst", "nbsrv", "stopping", "ssl", "req", "str"];

    private readonly HashSet<string> _routedNames = new(StringComparer.OrdinalIgnoreCase);

    /// <summary>The backend for connections that match no rule or server name; null if there is none.</summary>
    public string? Backend { get; private set; }

    /// <summary>
    /// The access-control line that could not be imported and so causes the frontend to be closed; null if there is none.
    /// </summary>
    public Statement? ClosedBy { get; private set; }

    /// <summary>Entries of the form "NAME BACKEND".</summary>
    public List<HoconItem> ServerNames { get; } = [];

    public List<ImportedRule> Rules { get; } = [];

    public void Read()
    {
        var own = ReadAccessRules(section, "");
        var defaultBackend = HttpFrontendRuleImport.ReadDefaultBackend(section);
        var criteria = new AclCriterionImport(facts, "", isResponse: false);
        var choices = new UseBackendImport(section, own, criteria, backends, defaultBackend, warnings);
        var chosen = new List<BackendChoice>();
        foreach (var choice in choices.ReadAll())
        {
            if (choice.When == Formula.True)
            {
                defaultBackend = choice.Backend;
                break;
            }

            if (!IsSupported(choice.When))
            {
                warnings.AddBlocker(
                    choice.Line, "this condition is not supported in mode tcp. Connections that match no earlier rule reach no server.");
                warnings.AddClosure(choice.Line, RefusedClients.OfRoute(section, Formula.True));
                defaultBackend = "";
                break;
            }

            chosen.Add(CheckBackendMode(choice.Backend, choice.When) ? choice : choice with { Backend = "" });
        }

        if (defaultBackend is not null && !CheckBackendMode(defaultBackend, Formula.True))
            defaultBackend = "";
        var byName = chosen.TrueForAll(choice => HostsOf(choice.When) is not null);
        foreach (var (line, backend, when) in chosen)
        {
            if (byName)
                AddServerNames(HostsOf(when)!, backend, line);
            else
                Rules.Add(new ImportedRule($"use-backend {ResolveBackend(backend)}", when, line));
        }

        Backend = defaultBackend is null ? null : ResolveBackend(defaultBackend);
        string[] reached =
        [
            .. new[] { defaultBackend }.Concat(chosen.Select(choice => choice.Backend))
                .OfType<string>()
                .Distinct()
                .Where(backends.ContainsKey),
        ];
        foreach (var backend in reached)
        {
            // A frontend and a backend may share a name. Equal names mean the same section only if it is a listen section.
            var isOwn = section.IsBackend && backend == section.Name;
            ReadUseServer(backends[backend], isOwn ? own : ReadAccessRules(backends[backend], reached.Length == 1 ? "" : backend), byName);
        }

        if (facts.InspectsContent && ServerNames.Count == 0 && !Rules.Exists(rule => WaitsForData(rule.When)))
            KeepInspectDelay(own);
        Rules.ForEach(ReportInspection);
    }

    /// <summary>An <c>accept</c> on which no other rule depends still delays the server connection until the client sends data.</summary>
    private void KeepInspectDelay(SectionAcls acls)
    {
        var isFirst = true;
        foreach (var line in section.Lines.Where(line => line.Words is ["tcp-request", "content", "accept", ..]))
        {
            var when = acls.ParseIfOrUnless(line.WordsFrom(3), line);
            var tests = when.Acls.SelectMany(acl => acl.Lines).ToArray();

            // A frontend waits for all clients or for none, and first.CONDITION would reset invalid requests.
            if (isFirst && when.IsExact && tests.Length > 0 && tests.All(test => test is { WaitsForData: true, ReadsFirstRequest: false }))
            {
                Rules.Add(new ImportedRule("accept", when, line));
                return;
            }

            if (!when.IsExact || WaitsForData(when))
                warnings.AddChanged(line, "the server is connected immediately. HAProxy waits up to inspect-delay for this condition.");
            isFirst = false;
        }
    }

    private static bool WaitsForData(Formula when) => when.Acls.SelectMany(acl => acl.Lines).Any(test => test.WaitsForData);

    private void ReportInspection(ImportedRule rule)
    {
        var tests = rule.When.Acls.SelectMany(acl => acl.Lines).ToArray();
        if (tests.Any(test => test.ReadsContent))
        {
            warnings.AddDifference(rule.At, "connections wait up to inspect-timeout until every test of their data has a result. "
                + "HAProxy stops waiting when a tcp-request content rule accepts them.");
        }

        if (tests.Any(test => test.Criterion == "req-http"))
            warnings.AddDifference(rule.At, "the ACL HTTP also matches requests with invalid header values, such as a bad Content-Length.");
        if (tests.Any(test => test.ReadsFirstRequest))
        {
            warnings.AddDifference(rule.At, "HTTP conditions in mode tcp reset a connection whose first request is invalid in mode http, "
                + "such as CONNECT, RTSP or HTTP/1.1 without Host. They read an absolute URI as a path.");
        }
    }

    /// <summary>
    /// Warns about a backend in mode http. Returns false if the route must be closed, because connections would bypass the backend's rules
    /// or the backend only generates responses.
    /// </summary>
    private bool CheckBackendMode(string name, Formula when)
    {
        if (!backends.TryGetValue(name, out var backend) || !backend.IsHttp)
            return true;

        // The warnings about these rules are reported when the backend is written.
        var rules = new SectionRuleImport(backend, factsOf(backend), name, new ImportWarnings());
        rules.Read();
        var isUsable = backend.HasServers && rules.Rules.Count == 0
            && !backend.Lines.Any(line => line.Keyword is "server" or "default-server" && line.Words.Contains("redir"));
        var effect = isUsable
            ? $"its HTTP settings do not apply to {section.Title}, which is in mode tcp."
            : $"its rules and responses need mode http, so the route from {section.Title}, which is in mode tcp, is closed.";
        var text = $"{effect} Serve this backend from a frontend in mode http.";
        if (isUsable)
        {
            warnings.AddLoss(backend.Head, backend.Title, text, isHarmless: !backend.Lines.Any(ChangesMessages));
            return true;
        }

        warnings.AddBlocker(backend.Head, backend.Title, text);
        warnings.AddClosure(backend.Head, RefusedClients.OfRoute(section, when));
        return false;
    }

    private static bool ChangesMessages(Statement line) => line.Words
        is ["cookie" or "http-response" or "http-after-response", ..] or ["option", "forwardfor" or "forwarded", ..]
        or ["stick", _, not "src", ..];

    /// <summary>Imports the access rules of a section and returns its ACLs.</summary>
    /// <param name="backend">
    /// The name of the backend that the rules are limited to; empty if they apply to all connections of the frontend.
    /// </param>
    private SectionAcls ReadAccessRules(HaproxySection from, string backend)
    {
        var rules = new SectionRuleImport(from, facts, backend, warnings)
        {
            HasHttpBackend = from == section && section.FindBackends(backends).Any(each => each.IsHttp),
        };
        rules.Read();
        if (rules.ClosedBy is { } cause)
            Close(cause);
        foreach (var rule in rules.ConnectionRules.Where(rule => IsSupported(rule.When)))
            Rules.Add(rule);
        if (rules.Rules.Concat(rules.ConnectionRules.Where(rule => !IsSupported(rule.When))).FirstOrDefault() is { } guard)
        {
            warnings.AddBlocker(guard.At,
                $"not supported in mode tcp. Use the frontend's connection-rules instead. {ClosedFrontend.Notice}");
            Close(guard.At);
        }

        return rules.Acls;
    }

    /// <summary><see cref="ClosedFrontend"/> reports the first cause.</summary>
    private void Close(Statement cause)
    {
        ClosedBy ??= cause;
        if (cause != ClosedBy)
            warnings.AddClosure(cause, RefusedClients.OfGuard(section, Formula.True));
    }

    /// <summary>Imports <c>use-server</c> lines that select by SNI.</summary>
    private void ReadUseServer(HaproxySection backend, SectionAcls acls, bool byName)
    {
        foreach (var line in backend.LinesOf("use-server"))
        {
            if (byName
                && facts.BackendName(backend.Name) == Backend
                && facts.BackendName(UseServerImport.NameOf(backend, line)) is not null
                && HostsOf(acls.ParseIfOrUnless(line.Consume().WordsFrom(2), line)) is { } hosts)
            {
                AddServerNames(hosts, UseServerImport.NameOf(backend, line), line);
            }
            else
            {
                var advice = line.Words.Any(word => word.StartsWith("nbsrv(", StringComparison.Ordinal))
                    ? " If it counts the votes of Redis Sentinels, use a check with role = primary and sentinels instead."
                    : "";
                warnings.AddBlocker(line, $"not imported: give the server its own backend, and select it in connection-rules.{advice}");
            }
        }
    }

    private void AddServerNames(IEnumerable<string> hosts, string backend, Statement line)
    {
        // In HAProxy the first match wins, but in server-names the most specific one does.
        foreach (var host in hosts.Where(host => !WildcardsOf(host).Any(_routedNames.Contains) && _routedNames.Add(host)))
            ServerNames.Add(new HoconItem($"{host} {ResolveBackend(backend)}", line));

        static IEnumerable<string> WildcardsOf(string host) => Enumerable.Range(0, host.Length + 1).Select(start => $"*{host[start..]}");
    }

    private string ResolveBackend(string backend) => facts.BackendName(backend) ?? facts.ClosedBackend();

    /// <summary>True if connection-rules support every criterion in the condition.</summary>
    private static bool IsSupported(Formula when) =>
        when.IsExact
        && when.Acls.SelectMany(test => test.Lines)
            .All(line => line.ReadsContent || SupportedCriteria.Contains(line.Criterion.Split('(', ' ', '-', ',')[0]));

    /// <summary>Returns the host names if the condition only tests whether the SNI is one of those names; otherwise null.</summary>
    private static IEnumerable<string>? HostsOf(Formula when)
    {
        var lines = when.Acls.SelectMany(test => test.Lines).ToArray();
        // The formula must be a plain OR of its tests.
        if (lines.Any(line => line.Values is [] or ["-f" or "-M" or "-m", ..]))
            return null;
        if (lines.Length == 0 || !when.IsExact || when.Key != Formula.Or(when.Acls.Select(test => new Formula.AclTest(test))).Key)
            return null;
        return Array.TrueForAll(
            lines, line => line.Criterion == "sni" || (line.Criterion == "sni-end" && line.Values.All(value => value.StartsWith('.'))))
            ? lines.SelectMany(line => line.Values.Select(value => line.Criterion == "sni" ? value : "*" + value))
            : null;
    }
}
