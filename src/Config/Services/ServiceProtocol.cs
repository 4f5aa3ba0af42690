namespace HaActors.Config.Services;

/// <summary>The defaults that the <c>protocol</c> of a service selects.</summary>
/// <param name="Port">0 if it has no standard port.</param>
/// <param name="Check">The type of its health check.</param>
/// <param name="IdleTime">How long a session may be silent; empty with UDP.</param>
internal sealed record ServiceProtocol(string Name, int Port, string Check, string IdleTime)
{
    // An SMTP client waits up to 10 minutes for a reply (RFC 5321 section 4.5.3.2). Servers log idle clients out after at least 10 minutes
    // in POP3 (RFC 1939 section 3) and 30 in IMAP (RFC 9051 section 5.4). 8 hours is the default of MySQL's wait_timeout.
    public static readonly ServiceProtocol[] All =
    [
        new("tcp", 0, "tcp", "8h"),
        new("smtp", 25, "smtp", "15m"),
        new("lmtp", 24, "lmtp", "15m"),
        .. WithTls(new("submission", 587, "smtp", "15m"), 465),
        .. WithTls(new("imap", 143, "imap", "35m"), 993),
        .. WithTls(new("pop3", 110, "pop3", "15m"), 995),
        .. WithTls(new("ldap", 389, "ldap", "8h"), 636),
        new("postgresql", 5432, "postgresql", "8h"),
        new("mysql", 3306, "mysql", "8h"),
        .. WithTls(new("redis", 6379, "redis", "8h"), 6379),
        new("dns", 53, "dns", "") { UsesUdp = true },
        new("udp", 0, "udp", "") { UsesUdp = true, UsesTcp = false },
        new("tcp-udp", 0, "tcp", "") { UsesUdp = true },
    ];

    /// <summary>For a protocol that begins with a TLS handshake, the protocol inside; otherwise null.</summary>
    public ServiceProtocol? Inner { get; private init; }

    public bool UsesTcp { get; private init; } = true;

    /// <summary>True for a protocol that the kernel forwards, because the proxy has no UDP.</summary>
    public bool UsesUdp { get; private init; }

    public bool IsDatabase => Check is "postgresql" or "mysql" or "redis";

    public bool IsMail => Check is "smtp" or "lmtp" or "imap" or "pop3";

    /// <summary>The protocol for clients if the node ends TLS. Null if the clients can only negotiate TLS with the server.</summary>
    public ServiceProtocol? FindEncrypted() => Port == 0 || Inner is not null ? this : Array.Find(All, other => other.Inner == this);

    public static ServiceProtocol? Find(string name) => name switch
    {
        "postgres" => Find("postgresql"),
        "mariadb" => Find("mysql"),
        "valkey" => Find("redis"),
        "valkeys" => Find("rediss"),
        "smtps" => Find("submissions"),
        _ => Array.Find(All, protocol => protocol.Name == name),
    };

    public static ServiceProtocol? FindByPort(int port) => port == 0 ? null : Array.Find(All, protocol => protocol.Port == port);

    private static ServiceProtocol[] WithTls(ServiceProtocol plain, int port) =>
        [plain, plain with { Name = $"{plain.Name}s", Port = port, Inner = plain }];
}
