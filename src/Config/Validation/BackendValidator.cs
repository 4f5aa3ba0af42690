using System.Text;
using HaActors.Net.Discovery;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Config.Validation;

/// <summary>Validates that each backend is consistent in itself and with the frontends that use it.</summary>
internal sealed class BackendValidator(ConfigValidationContext context)
{
    private readonly ILookup<string, FrontendSettings> _frontendsByBackend = context.Services.Frontends
        .SelectMany(frontend => frontend.ServedBackends().Distinct(), (frontend, backend) => (Frontend: frontend, Backend: backend))
        .ToLookup(pair => pair.Backend, pair => pair.Frontend);

    public void Validate()
    {
        foreach (var backend in context.Services.Backends)
        {
            ValidateTemplates(backend);
            ValidateDiscovery(backend);
            ValidateTracks(backend);
            ValidateObserve(backend);
            ValidateHold(backend);
            ValidateBalancing(backend);
            ValidateFastCgi(backend);
            ValidateTcpMode(backend);
            ValidateCookie(backend);
            ValidateKeptPorts(backend);
            ValidateUnixSockets(backend);
        }

        context.MustBeUnique(
            context.Services.Backends.Where(b => b.Http.Cookie is not null).SelectMany(b => b.Servers.Select(
                s => (Key: (b.Name, Value: s.Cookie.Length > 0 ? s.Cookie : s.Name), PathOf(b, s, "cookie"), s.Cookie))),
            other => $"must be unique in its backend; {other} has the same value");
    }

    private static string PathOf(BackendSettings backend, string key) => $"ha.backends.{backend.Name}.{key}";

    private static string PathOf(BackendSettings backend, ServerSettings server, string key) =>
        PathOf(backend, $"servers.{server.Name}.{key}");

    private IEnumerable<FrontendSettings> TcpFrontendsOf(BackendSettings backend) =>
        _frontendsByBackend[backend.Name].Where(frontend => frontend is { Http: null, Kernel: null });

    private IEnumerable<FrontendSettings> HttpFrontendsOf(BackendSettings backend) =>
        _frontendsByBackend[backend.Name].Where(frontend => frontend.Http is not null);

    /// <summary>
    /// Returns the configured servers. If the backend uses discovery, adds the server defaults as a representative of all discovered
    /// servers.
    /// </summary>
    private static IEnumerable<ServerSettings> AllServers(BackendSettings backend) =>
        backend.Discovery is null ? backend.Servers : backend.Servers.Add(backend.ServerDefaults);

    private void ValidateDiscovery(BackendSettings backend)
    {
        if (backend.Discovery is { } source
            && RuntimeServerValidator.Validate(
                context.Services, backend, backend.ServerDefaults with { Name = "server-defaults" }) is { } error)
        {
            context.Fail(PathOf(backend, $"discovery.{source.Type}"), source.Target, $"conflicts with {error}");
        }
    }

    private void ValidateHold(BackendSettings backend)
    {
        if (backend is { HoldsFailedServers: true, SharesServersOf: null } && !AllServers(backend).All(backend.IsChecked))
            context.Fail(PathOf(backend, "hold-failed-servers"), "on", "needs a health check for each server");
    }

    private void ValidateTemplates(BackendSettings backend)
    {
        foreach (var duplicates in backend.Servers.GroupBy(server => server.Name).Where(servers => servers.Count() > 1))
        {
            var generated = duplicates.First(server => server.AddressPosition > 0);
            var path = PathOf(backend, $"servers.{generated.Name[..^$"{generated.AddressPosition}".Length]}.template");
            context.Fail(path, context.TextOf(path), $"generates the server name {generated.Name}, which already exists in this backend");
        }
    }

    /// <summary>A chain of tracked servers must end at a server with its own check, so a cycle is an error.</summary>
    private void ValidateTracks(BackendSettings backend)
    {
        foreach (var server in backend.Servers)
        {
            if (server.Health.Track is not [var track, ..] all)
                continue;
            var last = context.Services.Backends.FirstOrDefault(b => b.Name == all[^1].Backend);
            var target = last?.Servers.FirstOrDefault(s => s.Name == all[^1].Server);
            // Report a missing server only if this server tracks it directly. If it is tracked indirectly, the error is reported for the
            // server in the chain that does track it directly.
            if (target is null && all.Length == 1)
            {
                context.Fail(PathOf(backend, server, "track"), $"{track.Backend}/{track.Server}", "must be a server of a backend");
            }
            else if (target is not null && last!.CheckOf(target) is null)
            {
                context.Fail(PathOf(backend, server, "track"), $"{track.Backend}/{track.Server}",
                    "must refer to a server that has its own health check");
            }
        }
    }

    /// <summary>
    /// Rejects layer 7 observation in mode tcp. That mode sees no HTTP responses, so no success would ever reset the error count.
    /// </summary>
    private void ValidateObserve(BackendSettings backend)
    {
        if (TcpFrontendsOf(backend).FirstOrDefault() is not { } tcp
            || AllServers(backend).FirstOrDefault(server => backend.CheckOf(server)?.Observe == ObserveLayer.Layer7) is not { } server)
        {
            return;
        }

        var path = server.Health.Check is null ? PathOf(backend, "check.observe") : PathOf(backend, server, "check.observe");
        context.Fail(path, "layer7", $"must be layer4 or none: frontend {tcp.Name} has mode tcp");
    }

    /// <summary>True if only servers with <c>no-ssl</c> get the backend's plain HTTP check.</summary>
    private static bool HasPlainCheckedServers(BackendSettings backend) => AllServers(backend).Any(server => server.SkipsTls)
        && AllServers(backend).All(server => server.SkipsTls || backend.CheckOf(server)?.Probe is not HttpProbeSettings { Tls: null });

    private void ValidateBalancing(BackendSettings backend)
    {
        if (backend.Balancing.Spill && !backend.PreferLocal)
            context.Fail(PathOf(backend, "spill"), "true", "needs prefer-local = true: without it all servers are used anyway");
        if (backend.Balancing.Spill && AllServers(backend).All(s => s.MaxConnections == 0))
            context.Fail(PathOf(backend, "spill"), "true", "needs maxconn on the servers: a server without a limit is never full");
        if (backend.Balance == BalanceAlgorithm.First && AllServers(backend).All(s => s.MaxConnections == 0))
        {
            context.Fail(PathOf(backend, "balance"), "first",
                "needs maxconn on the servers: without it the first server gets all connections");
        }

        if (backend is { Tls: not null, Check.Probe: HttpProbeSettings { Tls: null } } && !HasPlainCheckedServers(backend))
            context.Fail(PathOf(backend, "check.type"), "http", "must be https: the servers use TLS because tls.enabled = true");
        foreach (var frontend in backend is { Http.UsesHttp2: false } && backend.Tls?.Protocols.Contains("h2") == true
            ? HttpFrontendsOf(backend)
            : [])
        {
            context.Fail(PathOf(backend, "tls.alpn"), "h2", $"needs proto = h2: frontend {frontend.Name} has mode http");
        }
    }

    private void ValidateFastCgi(BackendSettings backend)
    {
        const string rule = "cannot be combined with proto = fastcgi; turn it off for this backend, and set a fixed name in tls.sni";
        if (backend is { Tls.SendsRequestHost: true, Http.Php: not null })
            context.Fail(PathOf(backend, "tls.sni-from-host"), "on", rule);
    }

    private void ValidateKeptPorts(BackendSettings backend)
    {
        var frontends = _frontendsByBackend[backend.Name];
        if (!backend.Balancing.KeepsPort || !frontends.Any())
            return;
        if (HttpFrontendsOf(backend).FirstOrDefault() is { } http)
            context.FailAtOrigin(PathOf(backend, "keep-port"), "on", $"needs mode = tcp or kernel; frontend {http.Name} has mode http");

        const string rule = "must use a port to which clients connect, because keep-port translates none; to check another, set check.port";
        foreach (var server in backend.Servers.Where(server => !server.IsUnixSocket && !IsListened(server.Port)))
            context.FailAtOrigin(PathOf(backend, "servers"), server.Address, rule);
        if (backend.Discovery is NodeDiscovery nodes && !IsListened(nodes.Port))
            context.FailAtOrigin(PathOf(backend, "discovery.nodes"), $"{nodes.Port}", rule);

        bool IsListened(int port) => frontends.Any(frontend => frontend.HasPort(port));
    }

    private void ValidateUnixSockets(BackendSettings backend)
    {
        // The size of sun_path in struct sockaddr_un, minus the terminating NUL.
        const int maxPathLength = 107;
        foreach (var server in backend.Servers.Where(server => server.IsUnixSocket))
        {
            var conflict = backend.CheckOf(server) switch
            {
                _ when Encoding.UTF8.GetByteCount(server.Host) > maxPathLength => $"a path of more than {maxPathLength} bytes",
                _ when server.Host.Any(char.IsControl) => "control characters in its path",
                _ when server.TemplateSize > 0 => "template",
                _ when backend.Balancing.SourceClient => "source-client",
                _ when backend.Balancing.KeepsPort => "keep-port",
                { ProbedBy: > 0 } => "check.probed-by, because each node has its own socket",
                { Probe: IcmpProbeSettings or DnsProbeSettings } => "a check of type icmp or dns",
                { Probe: UdpProbeSettings } => "a check of type udp",
                { Probe.Role.Manager: PatroniSettings, Host: null } => "check.patroni-port, unless the check has addr and port",
                { Host: not null, Port: 0 } => "a check that has another address but no port",
                _ => null,
            };
            if (conflict is not null)
                context.Fail(PathOf(backend, server, "address"), server.Address, $"a Unix socket cannot have {conflict}");
        }
    }

    private void ValidateTcpMode(BackendSettings backend)
    {
        foreach (var frontend in TcpFrontendsOf(backend))
        {
            if (backend.Balance is BalanceAlgorithm.Uri or BalanceAlgorithm.Header)
            {
                context.Fail(
                    PathOf(backend, "balance"), backend.Balance == BalanceAlgorithm.Uri ? "uri" : $"hdr({backend.Http.HashHeader})",
                    $"needs mode = http; frontend {frontend.Name} has mode tcp");
            }

            if (backend.Http.HashParameter is [_, ..] name)
                context.Fail(PathOf(backend, "balance"), $"url_param({name})", $"needs mode = http; frontend {frontend.Name} has mode tcp");
            if (backend.Http.Folder is { } folder)
                context.Fail(PathOf(backend, "root"), folder.Root, $"needs mode = http; frontend {frontend.Name} has mode tcp");
            var sniFromHost = PathOf(backend, "tls.sni-from-host");
            if (backend.Tls is { SendsRequestHost: true } && context.IsSetExplicitly(sniFromHost) && !HttpFrontendsOf(backend).Any())
                context.Fail(sniFromHost, "on", $"needs mode = http; frontend {frontend.Name} has mode tcp");
            string[] httpKeys =
            [
                "rules", "response-rules", "error-files", "compression", "retry-on", "cache", "buffer-requests", "buffer-responses",
                "x-accel-buffering", "server-error-pages", "server-error-pages-for", "abandoned-requests",
            ];
            foreach (var key in httpKeys.Where(key => context.IsSetExplicitly(PathOf(backend, key)) && !HttpFrontendsOf(backend).Any()))
                context.Fail(PathOf(backend, key), "…", $"needs mode = http; frontend {frontend.Name} has mode tcp");
            if (backend.Http.Route is { HasLogin: true } or { Allowed: not null } or { Denied.IsEmpty: false }
                || backend.Http.Rules.Any(rule => rule.Action.IsLogin))
            {
                context.Fail(PathOf(backend, "rules"), "…", $"frontend {frontend.Name} has mode tcp and would bypass the authentication");
            }

            if (backend.Balancing.Stick is { NeedsHttp: true } stick)
            {
                context.Fail(PathOf(backend, "stick"), stick.Name,
                    $"needs mode = http; frontend {frontend.Name} has mode tcp, which supports only stick \"on src\"");
            }
        }
    }

    /// <summary>
    /// A cookie from backend-defaults applies only to HTTP backends. Only a cookie that a TCP backend sets itself is an error.
    /// </summary>
    private void ValidateCookie(BackendSettings backend)
    {
        foreach (var server in backend.Servers.Where(server => backend.Http.Cookie is { Prefix: true } && server.Cookie.Contains('~')))
            context.Fail(PathOf(backend, server, "cookie"), server.Cookie, "must not contain ~, which ends the prefix of cookie.prefix");
        if (backend.Http.Cookie is { } cookie && context.IsSetExplicitly(PathOf(backend, "cookie"))
            && !HttpFrontendsOf(backend).Any()
            && TcpFrontendsOf(backend).FirstOrDefault() is { } tcp)
        {
            context.Fail(PathOf(backend, "cookie.name"), cookie.Name,
                $"needs mode = http; frontend {tcp.Name} has mode tcp, which supports only stick \"on src\"");
        }
    }
}
