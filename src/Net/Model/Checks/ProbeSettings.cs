namespace HaActors.Net.Model.Checks;

/// <summary>
/// Describes what a probe does. Each <c>type</c> of <c>check</c> block has its own derived record, which holds the keys of that type.
/// </summary>
public abstract record ProbeSettings
{
    /// <summary>For database checks: the required replication state. Null if it is not queried.</summary>
    public RoleSettings? Role { get; init; }

    /// <summary>For HTTP and send-expect checks: a failed probe that has received this text means "standby". Empty for none.</summary>
    public string StandbyText { get; init; } = "";

    /// <summary>Whether the probe makes a TLS handshake with the server or its failover manager.</summary>
    public bool UsesTls => this is TlsProbeSettings or HttpProbeSettings { Tls: not null } or GrpcProbeSettings { Tls: not null }
        or MailProbeSettings { Tls: not null } or LdapProbeSettings { Tls: not null } or ScriptProbeSettings { Tls: not null }
        or RedisProbeSettings { Tls: not null } or PostgresqlProbeSettings { Tls: not null } or MysqlProbeSettings { Tls: not null }
        or { Role.Manager: PatroniSettings { Tls: not null } };

    private protected ProbeSettings()
    {
    }

    /// <summary>The secrets that a probe sends, in wire form. They are redacted from results in case a server echoes them.</summary>
    public virtual IEnumerable<string> Secrets => [];
}

/// <summary>A check that passes if the server accepts a TCP connection (<c>type = tcp</c>).</summary>
public sealed record TcpProbeSettings : ProbeSettings;
