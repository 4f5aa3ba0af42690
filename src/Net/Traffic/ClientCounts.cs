namespace HaActors.Net.Traffic;

/// <summary>Identifies counts per client: those of a table that rules track, or those of a limit.</summary>
/// <param name="Frontend">The frontend of a limit; null for a tracked table.</param>
/// <param name="HasHashes">True if the key is a text, of which the table has only the hash.</param>
public sealed record CounterSource(string Name, TimeSpan Period, string? Frontend, bool HasHashes = false);

/// <summary>What has been counted for one client.</summary>
/// <param name="Source">The position of the <see cref="CounterSource"/> in the query.</param>
/// <param name="Key">An address, a network, or a text or its hash.</param>
/// <param name="Rate">The amount within the last period.</param>
/// <param name="Open">The open connections that a tracked table counts.</param>
/// <param name="ExpiresMs">The time until the rate is zero, unless more is counted.</param>
public sealed record ClientCount(int Source, string Key, long Rate, long Open, long ExpiresMs);
