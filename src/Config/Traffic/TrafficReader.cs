using System.Collections.Immutable;
using System.Net;
using HaActors.Config.Checks;
using HaActors.Config.Routing;
using HaActors.Config.Syntax;
using HaActors.Config.Tls;
using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Model.Tls;
using HaActors.Net.Names;

namespace HaActors.Config.Traffic;

/// <summary>Reads <c>ha.frontends</c> and <c>ha.backends</c>, with their defaults.</summary>
internal static class TrafficReader
{
    private enum FrontendMode
    {
        Tcp,
        Http,
        Kernel,
    }

    private static readonly Dictionary<string, FrontendMode> Modes = new()
    {
        ["tcp"] = FrontendMode.Tcp,
        ["http"] = FrontendMode.Http,
        ["kernel"] = FrontendMode.Kernel,
    };

    private const string UdpPrefix = "udp ";

    private static readonly Dictionary<string, Redispatch> Redispatches = new()
    {
        ["each"] = Redispatch.Each,
        ["last"] = Redispatch.Last,
        ["never"] = Redispatch.Never,
    };

    private static readonly Dictionary<string, ProxyHeader> ProxyHeaders = new()
    {
        ["none"] = ProxyHeader.None,
        ["v1"] = ProxyHeader.Version1,
        ["v2"] = ProxyHeader.Version2,
        ["v2-ssl"] = ProxyHeader.Version2Tls,
        ["v2-ssl-cn"] = ProxyHeader.Version2TlsName,
    };

    // As in HAProxy, hash-balance-factor must be either 0 or at least 101.
    private const int MinBalanceFactor = 101;

    private static readonly TimeSpan MinTimeout = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan MaxTimeout = TimeSpan.FromHours(24);

    public static ImmutableArray<FrontendSettings> ReadFrontends(Section ha)
    {
        var defaults = ha.GetDefaults(ConfigSchema.Frontends);
        var blank = new FrontendSettings("", [], "", 1, new TrafficTimeouts(default, default, default));
        ReadCommon(defaults, blank);
        defaults.RejectUnknownKeys();
        var frontends = ha.GetEntries(ConfigSchema.Frontends);
        return [.. frontends.Select(entry => ReadFrontend(entry.Key, defaults.DefaultsFor(entry.Value), blank))];
    }

    public static ImmutableArray<BackendSettings> ReadBackends(Section ha)
    {
        var defaults = ha.GetDefaults(ConfigSchema.Backends);
        var serverDefaults = ha.GetDefaults(ConfigSchema.Servers);
        var checkDefaults = ha.GetSection("check-defaults");
        ReadCommon(defaults, "", null, []);
        defaults.GetBool("disabled");
        defaults.GetBool("server-failover");
        HttpReader.ReadBackend(defaults);
        ServerTlsReader.Read(defaults.GetSection("tls"));
        ReadServerCommon(serverDefaults, new ServerSettings("", "", 0, 0, false));
        CheckReader.Read(checkDefaults, areDefaults: true);
        foreach (var section in new[] { defaults, serverDefaults, checkDefaults })
            section.RejectUnknownKeys();
        return
        [
            .. ha.GetEntries(ConfigSchema.Backends).Select(entry =>
                ReadBackend(entry.Key, defaults.DefaultsFor(entry.Value), defaults, serverDefaults, checkDefaults)),
        ];
    }

    private static FrontendSettings ReadFrontend(string name, Section section, FrontendSettings blank)
    {
        var (binds, udpBinds) = (ImmutableArray.CreateBuilder<IPEndPoint>(), ImmutableArray.CreateBuilder<IPEndPoint>());
        var isKernel = section.GetChoice("mode", Modes) == FrontendMode.Kernel;
        var texts = section.GetList("bind");
        foreach (var text in texts)
        {
            var isUdp = text.Text.StartsWith(UdpPrefix, StringComparison.Ordinal);
            if (isUdp && !isKernel)
            {
                section.Reading.Fail(text, "needs mode = kernel: the proxy does not support UDP");
            }
            else if (Endpoints.ParseBinds(isUdp ? text.Text[UdpPrefix.Length..] : text.Text) is { IsEmpty: false } endpoints)
            {
                (isUdp ? udpBinds : binds).AddRange(endpoints);
                if (!isUdp && endpoints is [var single])
                    blank = blank with { SinglePorts = blank.SinglePorts.Add(single.Port) };
            }
            else
            {
                section.Reading.Fail(text, "must be \"*:PORT\", \"ADDRESS:PORT\" or \"[IPV6-ADDRESS]:PORT\", in quotes, with a port "
                    + "1-65535 or a range FIRST-LAST of at most 1000 ports; write a longer range as several");
            }
        }

        if (texts.Length == 0 && section.Find("bind") is ConfigList empty)
            section.Reading.Fail(empty, "must name at least one endpoint");
        var frontend = ReadCommon(
            section,
            blank with { Name = name, Binds = binds.ToImmutable(), Kernel = isKernel ? new KernelSettings(udpBinds.ToImmutable()) : null });
        // In mode http the default backend is optional, because rules may respond to every request or select a backend for it.
        frontend = frontend with
        {
            Backend = frontend.Http is not null && section.Find("backend") is null ? "" : section.GetText("backend"),
            Http3 = frontend.Http3 && CanServeHttp3(frontend, section),
        };
        ProxySenderChoice.Require(frontend, section);
        section.RejectUnknownKeys();
        return frontend;
    }

    // A default applies to the frontends that serve HTTPS.
    private static bool CanServeHttp3(FrontendSettings frontend, Section section)
    {
        var isHttps = frontend is { Http: not null, Tls: not null };
        if (!isHttps && section.FindOwn("http3") is { } own)
            section.Reading.Fail(own, "needs mode = http and a certificate in tls");
        else if (isHttps && frontend.AcceptProxy)
            section.Reading.Fail(section.Find("http3")!, $"needs accept-proxy = off in frontend {frontend.Name}: QUIC has no PROXY header");
        return isHttps;
    }

    private static FrontendSettings ReadCommon(Section section, FrontendSettings frontend)
    {
        var acls = new AclReader(section);
        var http = HttpReader.ReadFrontend(section, acls, section.GetChoice("mode", Modes) == FrontendMode.Http);
        var tls = BindTlsReader.Read(section.GetSection("tls"), http is not null);
        var isDirect = section.GetBool("direct-routing");
        var replicates = section.GetBool("replicate-connections");
        var senders = NetworkListReader.ReadProxySenders(section);
        return frontend with
        {
            Kernel = frontend.Kernel is { } kernel ? kernel with { IsDirect = isDirect, ReplicatesConnections = replicates } : null,
            Http = http,
            Tls = tls,
            Login = LoginReader.Read(section.GetSection("login")),
            Http3 = section.GetBool("http3"),
            AcceptProxy = section.GetBool("accept-proxy"),
            ProxySenders = senders?.Join(),
            ProxySenderDownloads = senders?.Downloads ?? [],
            ServerNames = ReadServerNames(section),
            ConnectionRules =
                RuleReader.Read(section, "connection-rules", acls, http is null ? RuleKind.Connection : RuleKind.HttpConnection),
            Limits = LimitReader.Read(section, acls, http is not null),
            GreetingDelay = ReadGreetingDelay(section, http is not null || tls is not null),
            InspectTimeout = section.GetDuration("inspect-timeout", MinTimeout, MaxTimeout),
            DeferAccept = section.GetBool("defer-accept"),
            TcpKeepAlive = section.GetBool("tcpka"),
            TcpKeepAliveIdle = section.GetDuration("tcpka-idle", TimeSpan.Zero, TimeSpan.FromHours(9)),
            Log = section.GetBool("log"),
            LogFormat = LogFormatReader.Read(section, isHttp: http is not null),
            Disabled = section.GetBool("disabled"),
            MaxConnections = section.GetInt("maxconn", 1, 1_000_000),
            HasDefaultMaxConnections = ReferenceConf.IsDefault(section.Find("maxconn")),
            Timeouts = new TrafficTimeouts(
                section.GetDuration("timeout-connect", MinTimeout, MaxTimeout),
                section.GetDuration("timeout-client", MinTimeout, MaxTimeout),
                section.GetDuration("timeout-server", MinTimeout, MaxTimeout))
            {
                Tunnel = section.GetDuration("timeout-tunnel", TimeSpan.Zero, MaxTimeout),
            },
        };
    }

    private static TimeSpan ReadGreetingDelay(Section section, bool clientSpeaksFirst)
    {
        var delay = section.GetDuration("greeting-delay", TimeSpan.Zero, TimeSpan.FromMinutes(1));
        if (delay > TimeSpan.Zero && clientSpeaksFirst)
        {
            section.Reading.Fail(section.GetScalar("greeting-delay")!,
                "needs mode = tcp without tls: this setting is for protocols in which the server sends data first");
        }

        return delay;
    }

    private static ImmutableArray<ServerNameRule> ReadServerNames(Section section)
    {
        var rules = ImmutableArray.CreateBuilder<ServerNameRule>();
        foreach (var text in section.GetList("server-names"))
        {
            var words = text.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (words.Length != 2 || !Names.IsHostName(words[0].StartsWith("*.", StringComparison.Ordinal) ? words[0][2..] : words[0]))
                section.Reading.Fail(text, "must be \"NAME BACKEND\" with a host name or \"*.DOMAIN\"");
            else
                rules.Add(new ServerNameRule(words[0], words[1]));
        }

        return rules.ToImmutable();
    }

    private static BackendSettings ReadBackend(
        string name, Section section, Section defaults, Section serverDefaults, Section checkDefaults)
    {
        var discovery = DiscoveryReader.Read(section);
        if (section.GetBlock("server-defaults") is { } ownServerDefaults)
            serverDefaults = serverDefaults.DefaultsFor(ownServerDefaults);
        var defaultServer = ReadServerCommon(serverDefaults, new ServerSettings("", "", 0, 0, false));
        if (section.FindOwn("server-defaults") is not null)
            serverDefaults.RejectUnknownKeys();
        var trust = section.GetSection("tls");
        var (tls, certificate) = ServerTlsReader.Read(trust);
        // Health checks inherit the backend's TLS settings, because a server presents the same certificate to checks as to regular traffic.
        if (tls is not null)
            checkDefaults = trust.WithFallback(checkDefaults);
        else if (certificate is not null && section.FindOwn("tls") is ConfigObject forChecks)
            checkDefaults = checkDefaults.DefaultsFor(forChecks);
        var (check, ownDefaults) = ReadCheck(section, checkDefaults, certificate);
        var servers = ServerList.Read(section)
            .SelectMany(entry => ReadServers(entry.Key, serverDefaults.DefaultsFor(entry.Value), ownDefaults, certificate))
            .ToImmutableArray();
        if (tls is null && certificate is not null && trust.FindOwn("certificate") is { } unused
            && !servers.Select(server => server.Health.Check).Append(check).Any(each => each is { Probe.UsesTls: true }))
        {
            section.Reading.Warnings.Add($"{unused.Path}: no connection presents it. Set tls.enabled = true, or use a check with TLS.");
        }

        var http = HttpReader.ReadBackend(section) with { Route = section.Reading.Routes.GetValueOrDefault(name) };
        // A page that a start has left out still counts.
        var hasErrorFiles = section.GetBlock("error-files")?.Fields.Any() == true;
        if (servers.IsEmpty && discovery is null && !hasErrorFiles && http is { Folder: null, Route: null, Rules.IsEmpty: true })
        {
            section.Reading.Fail($"{section.Path}.servers", null,
                "must have at least one server, unless rules or error-files provide the responses", section.Source);
        }

        if (section.GetBool("disabled"))
            servers = [.. servers.Select(server => server with { Disabled = true })];
        var backend = ReadCommon(section, name, check, servers);
        backend = backend with
        {
            Balancing = backend.Balancing with { Failover = FailoverReader.Read(section, defaults, backend.Balancing) },
            Discovery = discovery,
            ServerDefaults = section.GetBool("disabled") ? defaultServer with { Disabled = true } : defaultServer,
            Http = http,
            Tls = tls is { Protocols.IsEmpty: true } && http.UsesHttp2 ? tls with { Protocols = ["h2"] } : tls,
        };
        section.RejectUnknownKeys();
        return PhpReader.AdaptChecks(backend);
    }

    /// <summary>Reads a section's check, if any, and returns the defaults for checks nested in the section.</summary>
    private static (CheckSettings? Check, Section DefaultsWithin) ReadCheck(Section section, Section defaults, TlsCertificate? certificate)
    {
        if (section.GetBlock("check") is not { } block)
            return (null, defaults);
        var checkSection = defaults.DefaultsFor(block);
        var check = CheckReader.Read(checkSection) with { ClientCertificate = certificate };
        checkSection.RejectUnknownKeys();
        return (check, checkSection);
    }

    private static BackendSettings ReadCommon(
        Section section, string name, CheckSettings? check, ImmutableArray<ServerSettings> servers) => new(
        name,
        BalanceReader.Algorithm(section).Algorithm,
        section.GetBool("prefer-local"),
        check,
        servers)
        {
            Notify = NotifyReader.Read(section),
            MayBeEmpty = section.GetBool("may-be-empty"),
            HoldsFailedServers = section.GetBool("hold-failed-servers"),
            UsesStatusProbe = section.GetBool("status-probe"),
            FailingPercent = section.GetInt("failing-percent", 0, 100),
            ResolveInterval = section.GetDuration("resolve-interval", TimeSpan.FromSeconds(1), BackendSettings.MaxResolveInterval),
            Timeouts = new ServerTimeouts(
                section.GetDuration("timeout-connect", TimeSpan.Zero, MaxTimeout),
                section.GetDuration("timeout-server", TimeSpan.Zero, MaxTimeout),
                section.GetDuration("timeout-tunnel", TimeSpan.Zero, MaxTimeout)),
            Balancing = new BalanceSettings
            {
                AllBackups = section.GetBool("all-backups"),
                Spill = section.GetBool("spill"),
                RandomDraws = section.GetInt("random-draws", 1, 64),
                HashBalanceFactor = ReadBalanceFactor(section),
                Retries = section.GetInt("retries", 0, 100),
                KeepsPort = section.GetBool("keep-port"),
                SourceClient = section.GetBool("source-client"),
                TcpKeepAlive = section.GetBool("tcpka"),
                AbortOnClose = section.GetBool("abortonclose"),
                Stick = StickReader.Read(section),
                Redispatch = section.GetChoice("redispatch", Redispatches),
                FailOpen = section.GetBool("fail-open"),
                QueueTimeout = section.GetDuration("timeout-queue", MinTimeout, MaxTimeout),
            },
        };

    private static int ReadBalanceFactor(Section section)
    {
        var factor = section.GetInt("hash-balance-factor", 0, 65535);
        if (factor is > 0 and < MinBalanceFactor && section.GetScalar("hash-balance-factor") is { } scalar)
            section.Reading.Fail(scalar, $"must be 0, or {MinBalanceFactor}-65535: it is a percentage of the average load");
        return factor;
    }

    /// <summary>Reads one server or, with <c>template</c>, several that share a name prefix.</summary>
    private static IEnumerable<ServerSettings> ReadServers(string name, Section section, Section checkDefaults, TlsCertificate? certificate)
    {
        var count = section.Find("template") is null ? 0 : section.GetInt("template", 1, TemplateAssignment.MaxSize);
        var server = ReadServer(name, section, checkDefaults, certificate);
        if (count > 0 && IPAddress.TryParse(server.Host, out _))
        {
            section.Reading.Fail(section.GetScalar("template")!,
                "needs a host name as the address: a template creates its servers from DNS records");
        }

        return count == 0
            ? [server]
            : Enumerable.Range(1, count)
                .Select(number => server with { Name = $"{name}{number}", AddressPosition = number, TemplateSize = count });
    }

    private static ServerSettings ReadServer(string name, Section section, Section checkDefaults, TlsCertificate? certificate)
    {
        var address = section.GetScalar("address");
        HostPort hostPort = default;
        if (address is not null && address.Text.StartsWith("unix:/", StringComparison.Ordinal))
        {
            hostPort = new HostPort(address.Text["unix:".Length..], 0);
        }
        else if (address is not null
            && Endpoints.TryParseIPv6Endpoint(address.Text, out var v6)
            && v6.Address is { IsIPv6Multicast: false, IsIPv6LinkLocal: false }
            && !v6.Address.Equals(IPAddress.IPv6Any))
        {
            hostPort = new HostPort(v6.Address.ToString(), v6.Port);
        }
        else if (address is not null && (address.Text.StartsWith('/') || address.Text.StartsWith("unix/", StringComparison.Ordinal)))
        {
            section.Reading.Fail(address, "must be \"HOST:PORT\", or \"unix:/PATH\" for a Unix socket");
        }
        else if (address is not null && !Endpoints.TryParseHostPort(address.Text, out hostPort))
        {
            section.Reading.Fail(
                address, "must be \"HOST:PORT\", in quotes: an IPv4 address, an IPv6 one in brackets or a host name, and a port 1-65535");
        }

        var server = ReadServerCommon(section, new ServerSettings(name, hostPort.Host ?? "", hostPort.Port, 0, false));
        server = server with { Health = server.Health with { Check = ReadCheck(section, checkDefaults, certificate).Check } };
        section.RejectUnknownKeys();
        return server;
    }

    private static ServerSettings ReadServerCommon(Section section, ServerSettings server) => server with
    {
        // As in HAProxy, the weight is 0-256, and a server with weight 0 gets no new connections.
        Weight = section.GetInt("weight", 0, 256),
        Backup = section.GetBool("backup"),
        MaxConnections = section.GetInt("maxconn", 0, 1_000_000),
        SendProxy = section.GetChoice("send-proxy", ProxyHeaders),
        SkipsTls = section.GetBool("no-ssl"),
        Cookie = HttpReader.ReadServerCookie(section),
        Disabled = section.GetBool("disabled"),
        Health = ServerHealthReader.Read(section),
    };
}
