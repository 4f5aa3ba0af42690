using System.Collections.Immutable;

namespace HaActors.Net.Model.Checks;

/// <summary>The program that promotes a database's servers, and must confirm their roles.</summary>
public abstract record FailoverManagerSettings;

/// <summary>The Sentinels of a Redis primary.</summary>
/// <param name="Name">The name in their <c>sentinel monitor</c> line.</param>
/// <param name="Login">The account and TLS settings for the Sentinels.</param>
public sealed record SentinelSettings(ImmutableArray<(string Host, int Port)> Addresses, string Name, RedisProbeSettings Login)
    : FailoverManagerSettings;

/// <summary>Patroni's REST API on the host of each server.</summary>
/// <param name="Tls">Null for plain HTTP.</param>
public sealed record PatroniSettings(int Port, TlsSettings? Tls) : FailoverManagerSettings
{
    /// <summary>True if the check also logs in to PostgreSQL.</summary>
    public bool LogsIn { get; init; }
}
