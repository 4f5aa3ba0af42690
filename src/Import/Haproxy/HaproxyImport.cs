using System.Collections.Immutable;
using HaActors.Import.Haproxy.Rules;
using HaActors.Import.Haproxy.Sections;
using HaActors.Import.Haproxy.Syntax;

namespace HaActors.Import.Haproxy;

/// <summary><c>haactors import --haproxy</c>: converts an HAProxy configuration to frontends and backends.</summary>
internal static class HaproxyImport
{
    /// <param name="ha">The <c>ha</c> block to fill.</param>
    /// <param name="options">Null if nothing is known about the machine.</param>
    public static HaproxySource Read(
        IEnumerable<(string File, string Text)> files, HoconBlock ha, ImportWarnings warnings, ImportOptions? options = null)
    {
        var statements = HaproxyParser.Read(files, warnings);
        var paths = new RelativePaths(statements, options?.OriginalFolder, warnings);
        var isTemplate = statements.ToLookup(ServerImport.IsNamedDefault);
        foreach (var template in isTemplate[true])
            warnings.AddCosmetic(template, "not imported: it applies only to servers that name it with from.");
        var parsed = HaproxySection.Split([.. isTemplate[false].Select(paths.ResolveInRule)], warnings);
        parsed = HealthcheckSections.Merge(AcmeAdvice.RemoveChallengeRules(parsed, warnings), warnings);
        var routes = new ProxyRoutes(parsed);
        ImmutableArray<HaproxySection> sections = [.. parsed.Select(section => ResolveMode(section, routes, warnings))];
        var global = new HaproxyGlobals(ha, paths, warnings);
        foreach (var section in sections.Where(section => section.Head.Keyword == "global"))
            global.Read(section, sections);
        global.Stores.Read(sections);
        var served = BackendsByPort.Expand(StatsImport.Import(sections, ha, global, warnings), warnings);
        served = TrustedProxyImport.Apply(served, ha, warnings);
        var file = new HaproxyFile(served, ha, global, warnings) { Machine = options?.Machine ?? new() };
        new ProxyChains(served, file).WriteFrontends(ha);

        var scripts = new SocketScripts(sections, warnings);
        var ports = ClientPorts.FindByBackend(sections, routes);
        foreach (var (backend, section) in file.Backends.Where(each => file.IsNeeded(each.Value)).ToArray())
        {
            var block = ha.GetOrAddBlock("backends").GetOrAddBlock(file.BackendName(backend)!, section.Head);
            var clientPort = section.ClientPort ?? ports.GetValueOrDefault(section.GeneratedFrom ?? backend)
                ?? BackendsByPort.TryKeepPort(section, block, routes, warnings);
            new BackendImport(section, file, scripts).Write(block, clientPort);
            new DatabaseChecks(section, warnings).Adapt(block);
        }

        foreach (var unused in sections.Where(section => section.Head.Keyword == "backend" && !file.IsNeeded(section)))
        {
            if (unused.FindLast("stick-table") is null)
                warnings.AddCosmetic(unused.Head, "not imported: the backend has no servers and serves no requests.");
            unused.ConsumeOwnLines();
        }

        file.AllowUnclosedPlaceholder();
        scripts.WriteNames(ha, file.Lists);
        AcmeAdvice.Report(sections, ha, global.Stores, warnings);
        EmailAlertImport.Write(sections, ha, warnings);
        HaproxyDifferences.Report(served, warnings);
        file.NamePlaceholders.Report(file);
        ResolverImport.ConsumeUnused(sections, file);
        HaproxyAudit.ReportUnimported(
            sections, served.RemoveAll(section => section.Head.Keyword == "backend" && !file.IsNeeded(section)), warnings);
        var idle = sections.Where(section => IsIdle(section, routes)).SelectMany(section => section.OwnLines).ToHashSet();
        warnings.ExcuseClosures(sections.Where(section => IsIdle(section, routes)).Select(section => section.Head).ToHashSet());
        // Other backends may depend on the checks of an idle one.
        if (!sections.SelectMany(section => section.Lines).SelectMany(line => line.Words).Any(ReadsOtherBackend))
        {
            warnings.ExcuseLosses(idle);
            file.OriginalServers.RemoveAll(server => idle.Contains(server.Line));
        }

        return new HaproxySource(sections, file.OriginalServers)
        {
            Lines = [.. statements.Select(HaproxySource.TextOf)],
            Scripts = file.Variables.Scripts,
        };
    }

    private static bool ReadsOtherBackend(string word) => word.Split('(')[0] is "track" or "nbsrv" or "srv_is_up";

    private static bool IsIdle(HaproxySection section, ProxyRoutes routes) =>
        section.IsDisabled || (section.Head.Keyword == "backend" && !routes.FrontendsOf(section.Name).Any());

    /// <summary>
    /// Switches a TCP frontend to mode http if all its backends are in mode http, because HAProxy then treats its traffic as HTTP (HAProxy
    /// manual, mode).
    /// </summary>
    private static HaproxySection ResolveMode(HaproxySection section, ProxyRoutes routes, ImportWarnings warnings)
    {
        if (!section.IsFrontend && !section.IsBackend)
            return section;
        if (section.FindLast("mode")?[1] is "http" or "tcp")
            section.Consume("mode");
        section.Consume("disabled", values: 0);

        // Mark the acl lines as handled: each ACL is translated, or reported as unsupported, together with the rules that use it.
        foreach (var acl in section.LinesOf("acl"))
            acl.Consume();
        if (!section.IsFrontend || section.IsHttp)
            return section;
        var backends = routes.BackendsOf(section).ToLookup(backend => backend.IsHttp);
        if (backends[true].Any() && !backends[false].Any())
        {
            if (section.Lines.FirstOrDefault(IsHttpRule) is { } rule)
            {
                warnings.AddNeedsAction(rule, section.Title, "its HTTP rules are imported. HAProxy reports them as ignored in mode tcp, "
                    + "but applies them because the backends are in mode http. Remove the rules if they are not intended.");
            }

            foreach (var route in section.LinesOf("use_backend"))
            {
                warnings.AddChanged(route, $"use_backend {route[1]}", "this route is now evaluated for each HTTP request. In mode tcp, "
                    + "HAProxy may choose before the request arrives, when HTTP conditions are false. Check that it is intended.");
            }

            // After a backend upgrades the connection to HTTP, HAProxy applies all HTTP settings of the frontend except the ones that are
            // filtered out here.
            var lines = section.Lines.Where(line =>
                line.Words is not (["stats", ..] or ["option", "forwardfor" or "forwarded" or "originalto", ..]));
            return section with { Lines = [.. lines, section.Head.Rewrite("mode", "http").Consume()] };
        }

        foreach (var rule in section.Lines.Where(line => backends[true].Any() && (IsHttpRule(line) || line.Keyword == "monitor-uri")))
            warnings.AddLoss(rule, "not imported: HAProxy applies this line to connections that reach a backend in mode http.");
        return section;
    }

    private static bool IsHttpRule(Statement line) =>
        line.Keyword is "http-request" or "http-response" or "http-after-response" or "redirect";
}

/// <summary>Finds the port that the clients of a backend connect to, which is the default for servers without a port.</summary>
internal static class ClientPorts
{
    /// <summary>
    /// Maps each backend to the port that its clients connect to. Backends that are reached through several ports are omitted.
    /// </summary>
    public static Dictionary<string, string> FindByBackend(ImmutableArray<HaproxySection> sections, ProxyRoutes routes)
    {
        var ports = new Dictionary<string, HashSet<string>>();
        foreach (var section in sections.Where(section => section.IsFrontend))
        {
            // With accept-proxy, the port comes from the PROXY header and is not known.
            var bound = section.Binds.SelectMany(line => line.Words.Contains("accept-proxy") ? [""] : line[1].Split(','))
                .Select(text => text[(text.LastIndexOf(':') + 1)..]).ToArray();
            foreach (var backend in routes.BackendsOf(section).Append(section).Where(other => other.IsBackend).Select(other => other.Name))
            {
                if (!ports.TryGetValue(backend, out var known))
                    ports[backend] = known = [];
                known.UnionWith(bound);
            }
        }

        return ports.Where(each => each.Value.Count == 1 && ushort.TryParse(each.Value.Single(), out _))
            .ToDictionary(each => each.Key, each => each.Value.Single());
    }
}
