namespace HaActors.Net.Model;

/// <summary>The <c>ha.replication</c> block: bounds on the tables that nodes share.</summary>
public sealed record ReplicationSettings
{
    /// <summary>The maximum number of banned networks, including lifted bans that have not expired yet; 1-10000000.</summary>
    public int MaxBans { get; init; } = 200_000;

    /// <summary>How many of the cluster's newest events a node keeps; 100-1000000.</summary>
    public int MaxEvents { get; init; } = 2000;

    /// <summary>The maximum number of open connections that each node publishes; 0-1,000,000.</summary>
    public int MaxConnections { get; init; } = 100_000;

    /// <summary>The maximum size of one table's unsent changes for one peer; 1-1024 MB.</summary>
    public int MaxBacklogBytes { get; init; } = 16 << 20;
}
