using HaActors.Config.Routing;
using HaActors.Config.Sites;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;
using static HaActors.Config.Syntax.BlockBuilder;

namespace HaActors.Config.Services;

/// <summary>Translates one entry of <c>ha.services</c>. Values that go into its frontend or backend are validated there.</summary>
/// <param name="ha">The operator's configuration, whose general defaults replace those of a protocol.</param>
/// <param name="defaults">The block <c>service-defaults</c>.</param>
internal sealed class ServiceReader(ConfigObject ha, Section defaults, ConfigObject block)
{
    public static readonly string[] InheritedKeys = ["proxy-protocol", "allow", "deny", "timeout", "login", "check", "backend"];

    private const string PatroniPort = "8008";

    private static readonly string[] OwnKeys =
    [
        "protocol", "listen", "keep-port", "to", "to-nodes", "backup", "certificate", "key", "acme", "health", "role", "patroni",
        "backend-name", "balance",
    ];

    // The keys that identify a server, and the password that only such a server may get.
    private static readonly string[] VerificationKeys = ["sni", "ca-file", "password"];

    private static readonly string[] LoopbackHosts = ["127.", "localhost", "::1", "[::1]"];

    private readonly Section _section = defaults.DefaultsFor(block);

    private ConfigReadContext Reading => _section.Reading;

    /// <summary>The key that makes the node end TLS, or null.</summary>
    private ConfigValue? Certificate => block.Find("acme") ?? SiteEntries.ItemsOf(block.Find("certificate")).FirstOrDefault();

    private bool UsesNodes => block.Find("to-nodes") is not null;

    private ConfigValue[] WrittenServers => [.. SiteEntries.ItemsOf(block.Find("to")), .. SiteEntries.ItemsOf(block.Find("backup"))];

    /// <summary>Returns null if its frontend or backend would only repeat an error in generated terms.</summary>
    public Service? Read(string name)
    {
        foreach (var key in OwnKeys.Concat(InheritedKeys))
            _section.Find(key);
        _section.RejectUnknownKeys();
        if (ReadProtocol(name) is not { } protocol)
            return null;
        var listen = ReadListen(protocol);
        if (!HasServers() || listen.Count == 0 || (protocol.UsesUdp && !SuitsKernel(protocol)))
            return null;

        var ports = listen.SelectMany(PortsOf).Distinct().ToList();
        if (Certificate is { } certificate && protocol.Inner is { } plain && plain.Port != protocol.Port && ports.Contains(plain.Port))
        {
            Reading.Fail(certificate, $"clients of port {plain.Port} use STARTTLS with the server; remove this key or that port. "
                + "acme.export gives the servers an automatic certificate");
        }

        var atServers = Certificate is null ? protocol : protocol.Inner ?? protocol;
        var keepsPort = block.Find("keep-port") is not null && _section.GetBool("keep-port");
        var port = ServerPorts.Choose(atServers, ports, keepsPort);
        if (port == 0 && ports.Count > 1 && !HasServerPorts())
            return null;
        var backend = CreateBackend(name, atServers, port, keepsPort);
        if (!keepsPort)
            WarnOfOtherProtocols(protocol, ports);
        if (atServers.Check == "smtp" && IsServerLocal() && !DecidesOnProxyHeader(name))
        {
            var rule = "must be set, because the mail server sees this machine's address for every client, and relays all mail if it "
                + $"trusts that address. Let the server expect the PROXY header, and then write {block.Path}.proxy-protocol = on. "
                + "Write off if it does not trust that address";
            Reading.FailUndecided($"{block.Path}.proxy-protocol", null, rule, block.Source);
        }

        var login = new ServiceLogin(block, Reading, Certificate);
        var frontend = CreateFrontend(name, protocol, listen);
        var isLmtp = protocol.Name == "lmtp";
        if (ReadsLogin(name, protocol))
            frontend.Set("login", login.CreateBlock(name, protocol, ports, isLmtp ? null : Inherit("login")));
        if (isLmtp || !ReadsLogin(name, protocol))
            login.RejectUnusedKeys();
        if (isLmtp && _section.GetList("allow").IsEmpty)
            Reading.Fail(block, "needs allow = [\"ADDRESS\"] with the machines that run Postfix, because LMTP has no login");
        return new Service(name, ReadBackendName(name), protocol, frontend.Build(), backend)
        {
            DualStackPorts = [.. listen.Where(item => ToBind(item) != item).SelectMany(PortsOf)],
            Allowed = ReadAllowed(),
            Denied = NetworkListReader.ReadAccessList(_section, "deny") ?? NetworkList.Empty,
        };
    }

    private static ConfigScalar ToBind(ConfigScalar item) =>
        item.Text.TrimStart(':') is var ports && ports.All(c => char.IsAsciiDigit(c) || c == '-') && !Endpoints.IsV6(item.Text)
            ? item with { Text = $"*:{ports}" }
            : item;

    private static IEnumerable<int> PortsOf(ConfigScalar item) => Endpoints.ParseBinds(ToBind(item).Text).Select(bind => bind.Port);

    /// <summary>True if the service has <c>balance = user</c>, in any of the places where that key can be written.</summary>
    private bool RoutesByUser(string name) =>
        (ha.Find(["backends", ReadBackendName(name), "balance"]) ?? block.Find("balance") ?? Inherit("backend")?.Find("balance"))
            is ConfigScalar { Text: "user" };

    private bool ReadsLogin(string name, ServiceProtocol protocol) => protocol.Check is "imap" or "pop3" or "lmtp" && RoutesByUser(name);

    private bool HasServerPorts()
    {
        var lacking = WrittenServers.Where(ServerPorts.LacksPort).ToList();
        foreach (var server in lacking)
        {
            Reading.Fail(server, "must be \"HOST:PORT\" to send all ports of listen to one port. Otherwise write one service per "
                + $"port, so that each is checked. For a range, FTP, RADIUS or TURN, set {block.Path}.keep-port = on");
        }

        return lacking.Count == 0;
    }

    /// <summary>Returns null if the service admits every client.</summary>
    private NetworkList? ReadAllowed() => NetworkListReader.ReadAccessList(_section, "allow") is { HasAll: false } list ? list : null;

    private bool SuitsKernel(ServiceProtocol protocol)
    {
        List<ConfigValue?> values = [block.Find("timeout"), block.Find("key")];
        if (_section.GetBool("proxy-protocol"))
            values.Add(_section.Find("proxy-protocol"));
        if (ReadAllowed() is not null)
            values.Add(_section.Find("allow"));
        if (NetworkListReader.ReadAccessList(_section, "deny") is { IsEmpty: false })
            values.Add(_section.Find("deny"));
        var unsupported = values.OfType<ConfigValue>().ToList();
        foreach (var value in unsupported)
            Reading.Fail(value, $"cannot apply to {block.Path}: the kernel forwards {protocol.Name} without inspection");
        return unsupported.Count == 0;
    }

    private void WarnOfOtherProtocols(ServiceProtocol protocol, List<int> ports)
    {
        var others = ports.Where(port => port != protocol.Port).Select(ServiceProtocol.FindByPort).OfType<ServiceProtocol>().ToList();
        if (protocol.Port > 0 && ports.Count > 1 && others.Find(each => (each.Inner is null) != (protocol.Inner is null)) is { } other)
        {
            Reading.Warnings.Add($"{block.Path}: all its ports lead to the same port of the servers. Give port {other.Port} a service of "
                + $"its own, with protocol = {other.Name}.");
        }

        if (protocol.Name is "tcp" or "udp" && others.Exists(each => each.Name == "dns"))
            Reading.Warnings.Add($"{block.Path}: port 53 is served only over {protocol.Name.ToUpperInvariant()}; set protocol = dns");
    }

    private bool IsServerLocal() => UsesNodes || SiteEntries.ItemsOf(block.Find("to")).OfType<ConfigScalar>()
        .Any(server => LoopbackHosts.Any(host => server.Text.StartsWith(host, StringComparison.Ordinal)));

    private bool DecidesOnProxyHeader(string name) => !ReferenceConf.IsDefault(_section.Find("proxy-protocol"))
        || new[] { ha, Inherit("backend"), ha.Find(["backends", ReadBackendName(name)]) }
            .Any(owner => (owner as ConfigObject)?.Find(["server-defaults", "send-proxy"]) is not null);

    private string ReadBackendName(string name) => TargetReader.ReadName(_section, "backend-name") ?? name;

    private ServiceProtocol? ReadProtocol(string service)
    {
        if ((block.Find("protocol") is null ? Derive(block, "tcp") : _section.GetScalar("protocol")) is not { } name)
            return null;
        if (ServiceProtocol.Find(name.Text) is not { } protocol)
        {
            var names = string.Join(", ", ServiceProtocol.All.Select(each => each.Name));
            Reading.Fail(name, $"must be one of: {names}{ServiceHints.FindForUnknownProtocol(name.Text)}");
            return null;
        }

        if (Certificate is not { } certificate || ReadsLogin(service, protocol))
            return protocol;
        if (protocol.UsesUdp)
        {
            Reading.Fail(certificate, $"cannot apply to {protocol.Name}, which the kernel forwards without inspection");
            return null;
        }

        var advice = protocol.Name == "postgresql"
            ? ". For clients with sslnegotiation=direct, use protocol = tcp and set ha.frontends.NAME.tls.alpn = [postgresql]"
            : "";
        if (protocol.FindEncrypted() is null)
            Reading.Fail(certificate, $"clients of {protocol.Name} negotiate TLS with the server; install the certificate there{advice}");
        return protocol.FindEncrypted();
    }

    private List<ConfigScalar> ReadListen(ServiceProtocol protocol)
    {
        if (block.Find("listen") is null && protocol.Port > 0)
            return [Derive(block, $"{protocol.Port}")];
        if (SiteEntries.ItemsOf(block.Find("listen")).Length > 0)
            return [.. _section.GetList("listen")];
        Reading.Fail(block, "needs listen = PORT, or a protocol with a standard port, such as protocol = postgresql");
        return [];
    }

    private bool HasServers()
    {
        var servers = SiteEntries.ItemsOf(block.Find("to"));
        var urls = WrittenServers.OfType<ConfigScalar>()
            .Where(server => server.Text.Contains("://", StringComparison.Ordinal)).ToList();
        urls.ForEach(url => Reading.Fail(url, "must be \"HOST\" or \"HOST:PORT\", without a scheme"));
        if (UsesNodes && block.Find("to") is { } to)
            Reading.Fail(to, "cannot be combined with to-nodes; list spare servers in backup");
        if (servers.Length > 0 || UsesNodes || Inherit("backend")?.Find("discovery") is not null)
            return urls.Count == 0;
        Reading.Fail(block, "needs to = [\"HOST:PORT\"], or to-nodes = PORT if each node runs a server");
        return false;
    }

    private BlockBuilder CreateFrontend(string name, ServiceProtocol protocol, List<ConfigScalar> listen)
    {
        if (block.Find("acme") is ConfigObject acme && SiteEntries.ItemsOf(acme.Find("names")).Length == 0)
            Reading.Fail(acme, "needs names: the DNS names of the certificate");
        // The empty values keep the certificates of frontend-defaults from turning TLS on.
        var tls = new BlockBuilder(block).SetList("certificates", SiteEntries.ItemsOf(block.Find("certificate")))
            .Set("key", block.Find("key") ?? Derive(block, ""))
            .Set("acme", block.Find("acme") ?? new BlockBuilder(block).SetList("names", []).Build())
            .Set("acme-certificates", new BlockBuilder(block)).SetList("internal-names", []);
        var tcp = listen.Where(_ => protocol.UsesTcp).Select(ToBind);
        var udp = listen.Where(_ => protocol.UsesUdp).Select(ToBind).Select(bind => bind with { Text = $"udp {bind.Text}" });
        var frontend = new BlockBuilder(block).Set("mode", protocol.UsesUdp ? "kernel" : "tcp").SetList("bind", [.. tcp, .. udp])
            .Set("backend", ReadBackendName(name));
        // Mode kernel refuses the block, so it gets one only if there are certificates to keep out.
        if (!protocol.UsesUdp || ha.Find(["frontend-defaults", "tls"]) is not null)
            frontend.Set("tls", tls);
        if (!protocol.UsesUdp)
            SetDefault(frontend, "frontend-defaults", "timeout-tunnel", protocol.IdleTime);
        // The node answers the server's own keepalives, so the session of a vanished client would keep its locks.
        if (protocol.IsDatabase)
        {
            SetDefault(frontend, "frontend-defaults", "tcpka", "on");
            SetDefault(frontend, "frontend-defaults", "tcpka-idle", "1m");
        }

        return frontend;
    }

    private ConfigObject CreateBackend(string name, ServiceProtocol protocol, int port, bool keepsPort)
    {
        var servers = TargetReader.ReadServers(_section, block, out _);
        if (servers is ConfigList list)
            servers = list with { Items = [.. list.Items.Select(item => ServerPorts.AddPort(item, port))] };
        var backend = new BlockBuilder(block).Set("servers", servers).Set("check", CreateCheck(name, protocol));
        var routesByUser = RoutesByUser(name);
        TargetReader.AddNodes(backend, block, prefersLocal: !routesByUser);
        backend.Set("keep-port", block.Find("keep-port"));
        // The hash makes all nodes agree from the first connection on. The table keeps a client's server when the usable servers change.
        if (keepsPort)
            backend.Set("balance", "source").Set("stick", "on src").Set("stick-table", new BlockBuilder(block).Set("type", "ip"));
        if (protocol.UsesUdp)
            return Customize(backend.Set("balance", "source"));

        if (!routesByUser)
            SetDefault(backend, "backend-defaults", "server-failover", "on");
        // A mail client opens several connections to one mailbox.
        if (protocol.Check is "imap" or "pop3")
            SetDefault(backend, "backend-defaults", "balance", "source");
        if (_section.GetDuration("timeout", TimeSpan.Zero, TimeSpan.FromHours(24)) > TimeSpan.Zero)
            backend.Set("timeout-tunnel", _section.Find("timeout"));
        // LMTP ports rarely expect the header, because the message itself has the sender's address.
        var proxyProtocol = protocol.Name == "lmtp" ? block.Find("proxy-protocol") : _section.Find("proxy-protocol");
        if (proxyProtocol is { } written && !ReferenceConf.IsDefault(written))
        {
            var header = Certificate is null ? "v2" : "v2-ssl";
            var server = new BlockBuilder(written).Set("send-proxy", _section.GetBool("proxy-protocol") ? header : "none");
            backend.Set("server-defaults", server);
        }

        return Customize(backend);
    }

    private ConfigObject Customize(BlockBuilder backend)
    {
        var customized = SiteEntries.Customize(backend.Build(), Inherit("backend"), defaults: null);
        if (block.Find("balance") is not { } balance)
            return customized;
        if (block.Find(["backend", "balance"]) is { } repeated)
            Reading.Fail(repeated, $"cannot be combined with {balance.Path}; write it once");
        return From(customized).Set("balance", balance).Build();
    }

    private ConfigValue? CreateCheck(string name, ServiceProtocol protocol)
    {
        var own = Merge(Inherit("check"), Inherit("backend")?.Find("check")) as ConfigObject;
        var check = new BlockBuilder(block).Set("type", protocol.Check);
        if (protocol.Check == "udp" && !IsPortProbed(name, own))
            check.Set("type", "icmp");
        if (block.Find("health") is { } uri)
            check.Set("type", "http").Set("uri", uri);
        if (block.Find("health") is not null && own?.Find("type") is null)
            SetCheckDefault(check, "detect-tls", "on");
        if (ReadPatroniPort() is { } patroni)
            SetCheckDefault(check.Set("patroni-port", patroni), "role", "primary");
        check.Set("role", block.Find("role"));

        var usesProtocol = (own?.Find("type") ?? check.Find("type")) is ConfigScalar type && type.Text == protocol.Check;
        var isEncrypted = protocol.Inner is not null || Inherit("backend")?.Find(["tls", "enabled"]) is ConfigScalar
        {
            Text: "on" or "true" or "yes",
        };
        if (usesProtocol && isEncrypted && protocol.Port > 0)
            check.Set("tls", "implicit");
        // Clients verify the certificate themselves, by a name that the node does not know.
        if (usesProtocol && protocol.Inner is not null && !VerificationKeys.Any(IsWritten))
            SetCheckDefault(check, "verify", "none");
        if (!IsWritten("inter"))
            SetIntervals(check, protocol, QueriesRole());
        if (protocol.IsMail && UsesNodes)
            SetCheckDefault(check, "probed-by", "local");
        return Merge(check.Build(), own);

        bool IsWritten(string key) => (own?.Find(key) ?? ha.Find(["check-defaults", key])) is not null;

        // With short intervals, the quick restart of a server would move its clients to a backup.
        bool QueriesRole() => (check.Find("role") ?? own?.Find("role")) is { } role
            && (role is not ConfigScalar { Text: "any" } || IsWritten("max-lag")
                || (check.Find("patroni-port") ?? own?.Find("patroni-port")) is not null);
    }

    // With direct routing, a server may listen only on the VIP. Another address of the check need not have the port either.
    private bool IsPortProbed(string name, ConfigObject? check)
    {
        var direct = ha.Find(["frontends", name, "direct-routing"]) ?? ha.Find(["frontend-defaults", "direct-routing"]);
        ConfigValue?[] checks = [check, ha.Find(["backends", ReadBackendName(name), "check"]), ha.Find("check-defaults")];
        return direct is not ConfigScalar { Text: "on" or "true" or "yes" }
            && checks.OfType<ConfigObject>().All(each => (each.Find("addr") ?? each.Find("port")) is null);
    }

    private void SetIntervals(BlockBuilder check, ServiceProtocol protocol, bool hasRole)
    {
        if (hasRole)
        {
            // Writes wait for the next check after a promotion.
            check.Set("inter", "500ms");
            SetCheckDefault(check, "timeout", "2s");
        }
        else if (protocol.IsMail)
        {
            // Mail servers log each connection and limit their rate. Server failover covers the time between checks.
            check.Set("inter", "7s");
            SetCheckDefault(check, "fastinter", "1s");
            SetCheckDefault(check, "downinter", "2s");
        }
    }

    private ConfigValue? ReadPatroniPort() => block.Find("patroni") switch
    {
        ConfigScalar { Text: [>= '1' and <= '9', ..] } port => port,
        { } flag when _section.GetBool("patroni") => Derive(flag, PatroniPort),
        _ => null,
    };

    private ConfigObject? Inherit(string key) =>
        Merge(defaults.GetBlock(key), _section.GetBlock(key)) is ConfigObject { Fields.IsEmpty: false } merged ? merged : null;

    private void SetCheckDefault(BlockBuilder check, string key, string value) => SetDefault(check, "check-defaults", key, value);

    private void SetDefault(BlockBuilder entry, string generalDefaults, string key, string value)
    {
        if (ha.Find([generalDefaults, key]) is null)
            entry.Set(key, value);
    }
}
