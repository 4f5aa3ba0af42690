namespace HaActors.Net.Proxy;

/// <summary>
/// Limits the file descriptors that traffic may use. If no descriptors are left, the .NET runtime cannot start a thread and terminates the
/// process, and the node then loses its virtual IP addresses. Excess clients must therefore wait instead. HAProxy also derives its global
/// maxconn from this limit.
/// </summary>
/// <param name="limit">The descriptor limit of the process.</param>
/// <param name="loops">1-64.</param>
internal sealed class DescriptorBudget(int limit, int loops)
{
    // Descriptors that are open before the first client: 182 were measured on two processors in a single-node cluster.
    private const int BaselineDescriptors = 200;

    // The limit on splice pipes. A pipe saves a copy in bulk transfers, but uses a megabyte of kernel memory.
    private const int MaxPipes = 256;

    // Reserve is the number of descriptors kept free for health checks, operators and other nodes. Spare is the number for pipes and for
    // idle server connections.
    private int Reserve => limit / 10;
    private int Spare => limit / 16;

    public int Limit => limit;

    /// <summary>The maximum number of pipes per loop. Each uses two descriptors.</summary>
    public int Pipes => Math.Min(MaxPipes, Spare / 2 / loops);

    /// <summary>The maximum number of idle server connections per loop.</summary>
    public int IdleConnections => Spare / loops;

    /// <summary>
    /// The maximum number of concurrent sessions across all frontends. Each counts as two descriptors, for client and server.
    /// </summary>
    /// <param name="listeners">The number of listening sockets.</param>
    public int MaxSessions(int listeners) =>
        Math.Max(1, (limit - BaselineDescriptors - Reserve - (loops * ((2 * Pipes) + IdleConnections)) - listeners) / 2);
}
