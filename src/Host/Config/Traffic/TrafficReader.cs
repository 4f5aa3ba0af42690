using System.Collections.Immutable;
using System.Net;
using HaActors.Host.Config.Checks;
using HaActors.Host.Config.Routing;
using HaActors.Host.Config.Syntax;
using HaActors.Host.Config.Tls;
using HaActors.Host.Config.Values;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Net.Names;
using HaActors.Net.Proxy.Log;

namespace HaActors.Host.Config.Traffic;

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

    // HAProxy: hash-balance-factor 0, or 101 and more.
    private const int MinBalanceFactor = 101;

    private static readonly TimeSpan MinTimeout = TimeSpan.FromMilliseconds(10);

    private static readonly TimeSpan MaxTimeout = TimeSpan.FromHours(24);

    public static ImmutableArray<FrontendSettings> ReadFrontends(Section ha)
    {
        var defaults = ha.Sub("frontend-defaults");
        var blank = new FrontendSettings("", [], "", 1, new TrafficTimeouts(default, default, default));
        ReadCommon(defaults, blank);
        defaults.RejectUnknown();
        return [.. ha.Entries("frontends").Select(entry => ReadFrontend(entry.Key, defaults.DefaultsFor(entry.Value), blank))];
    }

    public static ImmutableArray<BackendSettings> ReadBackends(Section ha)
    {
        var defaults = ha.Sub("backend-defaults");
        var serverDefaults = ha.Sub("server-defaults");
        var checkDefaults = ha.Sub("check-defaults");
        ReadCommon(defaults, "", null, []);
        defaults.Flag("disabled");
        HttpReader.Backend(defaults);
        ServerTlsReader.Read(defaults.Sub("tls"));
        ReadServerCommon(serverDefaults, new ServerSettings("", "", 0, 0, false));
        CheckReader.Read(checkDefaults, areDefaults: true);
        foreach (var section in new[] { defaults, serverDefaults, checkDefaults })
            section.RejectUnknown();
        return
        [
            .. ha.Entries("backends").Select(entry =>
                ReadBackend(entry.Key, defaults.DefaultsFor(entry.Value), serverDefaults, checkDefaults)),
        ];
    }

    private static FrontendSettings ReadFrontend(string name, Section section, FrontendSettings blank)
    {
        var (binds, udpBinds) = (ImmutableArray.CreateBuilder<IPEndPoint>(), ImmutableArray.CreateBuilder<IPEndPoint>());
        var isKernel = section.Choice("mode", Modes) == FrontendMode.Kernel;
        var texts = section.List("bind");
        foreach (var text in texts)
        {
            var isUdp = text.Text.StartsWith(UdpPrefix, StringComparison.Ordinal);
            if (isUdp && !isKernel)
            {
                section.Reading.Fail(text, "needs mode = kernel: the proxy does not support UDP");
            }
            else if (Endpoints.BindsOf(isUdp ? text.Text[UdpPrefix.Length..] : text.Text) is { IsEmpty: false } endpoints)
            {
                (isUdp ? udpBinds : binds).AddRange(endpoints);
            }
            else
            {
                section.Reading.Fail(text, "must be \"*:PORT\", \"ADDRESS:PORT\" or \"[IPV6-ADDRESS]:PORT\", in quotes, with a port "
                    + "1-65535 or a range FIRST-LAST of at most 1000 ports");
            }
        }

        if (texts.Length == 0 && section.Find("bind") is ConfigList empty)
            section.Reading.Fail(empty, "must name at least one endpoint");
        var frontend = ReadCommon(
            section,
            blank with { Name = name, Binds = binds.ToImmutable(), Kernel = isKernel ? new KernelSettings(udpBinds.ToImmutable()) : null });
        // In mode http the backend is optional: rules may respond to every request, or select all backends.
        frontend = frontend with { Backend = frontend.Http is not null && section.Find("backend") is null ? "" : section.Text("backend") };
        section.RejectUnknown();
        return frontend;
    }

    private static FrontendSettings ReadCommon(Section section, FrontendSettings frontend)
    {
        var acls = new AclReader(section);
        var http = HttpReader.Frontend(section, acls, section.Choice("mode", Modes) == FrontendMode.Http);
        var tls = BindTlsReader.Read(section.Sub("tls"), http is not null);
        var isDirect = section.Flag("direct-routing");
        return frontend with
        {
            Kernel = frontend.Kernel is { } kernel ? kernel with { IsDirect = isDirect } : null,
            Http = http,
            Tls = tls,
            AcceptProxy = section.Flag("accept-proxy"),
            ServerNames = ServerNames(section),
            ConnectionRules =
                RuleReader.Read(section, "connection-rules", acls, http is null ? RuleKind.Connection : RuleKind.HttpConnection),
            Limits = LimitReader.Read(section, acls, http is not null),
            GreetingDelay = GreetingDelay(section, http is not null || tls is not null),
            InspectTimeout = section.Duration("inspect-timeout", MinTimeout, MaxTimeout),
            DeferAccept = section.Flag("defer-accept"),
            TcpKeepAlive = section.Flag("tcpka"),
            Log = section.Flag("log"),
            LogFormat = FormatOf(section),
            Disabled = section.Flag("disabled"),
            MaxConnections = section.Integer("maxconn", 1, 1_000_000),
            Timeouts = new TrafficTimeouts(
                section.Duration("timeout-connect", MinTimeout, MaxTimeout),
                section.Duration("timeout-client", MinTimeout, MaxTimeout),
                section.Duration("timeout-server", MinTimeout, MaxTimeout))
            {
                Tunnel = section.Duration("timeout-tunnel", TimeSpan.Zero, MaxTimeout),
            },
        };
    }

    private static TimeSpan GreetingDelay(Section section, bool clientSpeaksFirst)
    {
        var delay = section.Duration("greeting-delay", TimeSpan.Zero, TimeSpan.FromMinutes(1));
        if (delay > TimeSpan.Zero && clientSpeaksFirst)
        {
            section.Reading.Fail(section.Scalar("greeting-delay")!,
                "needs mode = tcp without tls: it is for protocols in which the server sends first");
        }

        return delay;
    }

    private static string FormatOf(Section section)
    {
        if (section.Scalar("log-format") is { } format)
            RuleErrors.Catch(section.Reading, format, () => LogFormat.Parse(format.Text));
        return section.Text("log-format");
    }

    private static ImmutableArray<ServerNameRule> ServerNames(Section section)
    {
        var rules = ImmutableArray.CreateBuilder<ServerNameRule>();
        foreach (var text in section.List("server-names"))
        {
            var words = text.Text.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (words.Length != 2 || !Names.IsHostName(words[0].StartsWith("*.", StringComparison.Ordinal) ? words[0][2..] : words[0]))
                section.Reading.Fail(text, "must be \"NAME BACKEND\" with a host name or \"*.DOMAIN\"");
            else
                rules.Add(new ServerNameRule(words[0], words[1]));
        }

        return rules.ToImmutable();
    }

    private static BackendSettings ReadBackend(string name, Section section, Section serverDefaults, Section checkDefaults)
    {
        var discovery = DiscoveryReader.Read(section);
        if (section.Block("server-defaults") is { } ownServerDefaults)
            serverDefaults = serverDefaults.DefaultsFor(ownServerDefaults);
        var defaultServer = ReadServerCommon(serverDefaults, new ServerSettings("", "", 0, 0, false));
        if (section.Own("server-defaults") is not null)
            serverDefaults.RejectUnknown();
        var trust = section.Sub("tls");
        var tls = ServerTlsReader.Read(trust);
        // Checks inherit the backend's TLS settings, because they see the same certificates as the traffic.
        var (check, ownDefaults) = ReadCheck(section, tls is null ? checkDefaults : trust.WithFallback(checkDefaults));
        var servers = section.Entries("servers")
            .SelectMany(entry => ReadServers(entry.Key, serverDefaults.DefaultsFor(entry.Value), ownDefaults)).ToImmutableArray();
        var http = HttpReader.Backend(section);
        if (servers.IsEmpty && discovery is null && http.Rules.IsEmpty && http.ErrorFiles.IsEmpty)
        {
            section.Reading.Fail($"{section.Path}.servers", null,
                "must have at least one server, unless rules or error-files provide the responses", section.Source);
        }

        if (section.Flag("disabled"))
            servers = [.. servers.Select(server => server with { Disabled = true })];
        var backend = ReadCommon(section, name, check, servers) with
        {
            Discovery = discovery,
            ServerDefaults = section.Flag("disabled") ? defaultServer with { Disabled = true } : defaultServer,
            Http = http,
            Tls = tls is { Protocols.IsEmpty: true } && http.UsesHttp2 ? tls with { Protocols = ["h2"] } : tls,
        };
        section.RejectUnknown();
        return backend;
    }

    /// <summary>Reads a section's check, if any, and returns the defaults for checks nested in the section.</summary>
    private static (CheckSettings? Check, Section DefaultsWithin) ReadCheck(Section section, Section defaults)
    {
        if (section.Block("check") is not { } block)
            return (null, defaults);
        var checkSection = defaults.DefaultsFor(block);
        var check = CheckReader.Read(checkSection);
        checkSection.RejectUnknown();
        return (check, checkSection);
    }

    private static BackendSettings ReadCommon(
        Section section, string name, CheckSettings? check, ImmutableArray<ServerSettings> servers) => new(
        name,
        BalanceReader.Algorithm(section).Algorithm,
        section.Flag("prefer-local"),
        check,
        servers)
        {
            Notify = NotifyReader.Read(section),
            Timeouts = new ServerTimeouts(
                section.Duration("timeout-connect", TimeSpan.Zero, MaxTimeout),
                section.Duration("timeout-server", TimeSpan.Zero, MaxTimeout),
                section.Duration("timeout-tunnel", TimeSpan.Zero, MaxTimeout)),
            Balancing = new BalanceSettings
            {
                AllBackups = section.Flag("all-backups"),
                Spill = section.Flag("spill"),
                RandomDraws = section.Integer("random-draws", 1, 64),
                HashBalanceFactor = BalanceFactor(section),
                Retries = section.Integer("retries", 0, 100),
                SourceClient = section.Flag("source-client"),
                TcpKeepAlive = section.Flag("tcpka"),
                AbortOnClose = section.Flag("abortonclose"),
                Stick = BalanceReader.Stick(section),
                Redispatch = section.Choice("redispatch", Redispatches),
                QueueTimeout = section.Duration("timeout-queue", MinTimeout, MaxTimeout),
            },
        };

    private static int BalanceFactor(Section section)
    {
        var factor = section.Integer("hash-balance-factor", 0, 65535);
        if (factor is > 0 and < MinBalanceFactor && section.Scalar("hash-balance-factor") is { } scalar)
            section.Reading.Fail(scalar, $"must be 0, or {MinBalanceFactor}-65535: it is a percentage of the average load");
        return factor;
    }

    /// <summary>Reads one server or, with <c>template</c>, several that share a name prefix.</summary>
    private static IEnumerable<ServerSettings> ReadServers(string name, Section section, Section checkDefaults)
    {
        var count = section.Find("template") is null ? 0 : section.Integer("template", 1, TemplateAssignment.MaxSize);
        var server = ReadServer(name, section, checkDefaults);
        if (count > 0 && IPAddress.TryParse(server.Host, out _))
        {
            section.Reading.Fail(section.Scalar("template")!,
                "needs a host name as the address: a template creates its servers from DNS records");
        }

        return count == 0
            ? [server]
            : Enumerable.Range(1, count)
                .Select(number => server with { Name = $"{name}{number}", AddressPosition = number, TemplateSize = count });
    }

    private static ServerSettings ReadServer(string name, Section section, Section checkDefaults)
    {
        var address = section.Scalar("address");
        HostPort hostPort = default;
        if (address is not null && address.Text.StartsWith("unix:/", StringComparison.Ordinal))
        {
            hostPort = new HostPort(address.Text["unix:".Length..], 0);
        }
        else if (address is not null
            && Endpoints.TryV6(address.Text, out var v6)
            && v6.Address is { IsIPv6Multicast: false, IsIPv6LinkLocal: false }
            && !v6.Address.Equals(IPAddress.IPv6Any))
        {
            hostPort = new HostPort(v6.Address.ToString(), v6.Port);
        }
        else if (address is not null && !Endpoints.TryHostPort(address.Text, out hostPort))
        {
            section.Reading.Fail(
                address, "must be \"HOST:PORT\", in quotes: an IPv4 address, an IPv6 one in brackets or a host name, and a port 1-65535");
        }

        var server = ReadServerCommon(section, new ServerSettings(name, hostPort.Host ?? "", hostPort.Port, 0, false));
        server = server with { Health = server.Health with { Check = ReadCheck(section, checkDefaults).Check } };
        section.RejectUnknown();
        return server;
    }

    private static ServerSettings ReadServerCommon(Section section, ServerSettings server) => server with
    {
        // HAProxy: weight 0-256, 0 takes no new connections.
        Weight = section.Integer("weight", 0, 256),
        Backup = section.Flag("backup"),
        MaxConnections = section.Integer("maxconn", 0, 1_000_000),
        SendProxy = section.Choice("send-proxy", ProxyHeaders),
        Cookie = HttpReader.ServerCookie(section),
        Disabled = section.Flag("disabled"),
        Health = ServerHealthReader.Read(section),
    };
}
