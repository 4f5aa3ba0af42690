namespace HaActors.Net.Model.Checks;

/// <summary>PING to a Redis server (<c>type = redis</c>).</summary>
/// <param name="User">Null: the default user.</param>
/// <param name="Password">Null: no AUTH.</param>
/// <param name="Tls">Null: no TLS.</param>
public sealed record RedisProbeSettings(string? User, string? Password, TlsSettings? Tls) : ProbeSettings
{
    /// <inheritdoc/>
    public override IEnumerable<string> Secrets => [Password ?? ""];

    /// <summary>Omits the password.</summary>
    public override string ToString() => $"redis {User}";
}

/// <summary>The first exchange of a PostgreSQL session (<c>type = postgresql</c>; HAProxy <c>option pgsql-check</c>).</summary>
/// <param name="User">Name in the startup message.</param>
/// <param name="Tls">Null for no TLS; otherwise TLS is negotiated by SSLRequest.</param>
public sealed record PostgresqlProbeSettings(string User, TlsSettings? Tls) : ProbeSettings
{
    /// <summary>The database in the startup message; null for the default.</summary>
    public string? Database { get; init; }

    /// <summary>If set, the login must succeed. If null, the check passes even if the server rejects the user.</summary>
    public string? Password { get; init; }

    /// <inheritdoc/>
    public override IEnumerable<string> Secrets => [Password ?? ""];

    /// <summary>Omits the password.</summary>
    public override string ToString() => $"postgresql {User}";
}

/// <summary>The first exchange of a MySQL or MariaDB session (<c>type = mysql</c>; HAProxy <c>option mysql-check</c>).</summary>
/// <param name="User">The user name, which need not exist if there is no password.</param>
/// <param name="Tls">Null for no TLS; otherwise TLS is negotiated after the greeting.</param>
public sealed record MysqlProbeSettings(string User, TlsSettings? Tls = null) : ProbeSettings
{
    /// <summary>If set, the login must succeed. If null, the check passes even if the server rejects the user.</summary>
    public string? Password { get; init; }

    /// <inheritdoc/>
    public override IEnumerable<string> Secrets => [Password ?? ""];

    /// <summary>Omits the password.</summary>
    public override string ToString() => $"mysql {User}";
}
