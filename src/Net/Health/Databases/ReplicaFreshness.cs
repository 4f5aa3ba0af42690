namespace HaActors.Net.Health.Databases;

/// <summary>Bounds the lag of a replica that has lost its source. An upgrade passes it on, so property names are JSON keys.</summary>
/// <param name="CurrentAt">The replica has all that the primary had at this time of the monotonic clock.</param>
public sealed record ReplicaFreshness(string Backend, string Server, TimeSpan CurrentAt, TimeSpan MaxLag);
