namespace HaActors.Net.Proxy.Core;

/// <summary>
/// The memory and the file descriptors that traffic may use. The .NET runtime terminates the process if either runs out, and the node then
/// loses its virtual IP addresses. Excess clients must therefore wait or be evicted. Shared by all loops, without a lock.
/// </summary>
/// <param name="descriptors">The descriptor limit of the process.</param>
/// <param name="loops">1-64.</param>
/// <param name="memory">The bytes that connections, streams and buffers may use together.</param>
internal sealed class ResourceBudget(int descriptors, int loops, long memory = 1L << 40)
{
    // Descriptors that are open before the first client: 182 were measured on two processors in a single-node cluster.
    private const int BaselineDescriptors = 200;

    // The limit on splice pipes. A pipe saves a copy in bulk transfers, but uses a megabyte of kernel memory.
    private const int MaxPipes = 256;

    private long _charged;
    private volatile MemoryPressure _pressure;

    // Reserve is the number of descriptors kept free for health checks, operators and other nodes. Spare is the number for pipes and for
    // idle server connections.
    private int Reserve => descriptors / 10;
    private int Spare => descriptors / 16;

    public int Descriptors => descriptors;

    public int Loops => loops;

    public long Memory => memory;

    public long UsedMemory => Volatile.Read(ref _charged);

    public MemoryPressure Pressure => _pressure;

    /// <summary>The maximum number of pipes per loop. Each uses two descriptors. All pipes get a quarter of the memory.</summary>
    public int Pipes { get; } = (int)Math.Min(MaxPipes, Math.Min(descriptors / 32, memory / 4 / LoopMemory.PipeSize) / loops);

    /// <summary>The maximum number of idle server connections per loop.</summary>
    public int IdleConnections => Spare / loops;

    /// <summary>
    /// The maximum number of concurrent sessions across all frontends. Each counts as two descriptors, for client and server.
    /// </summary>
    /// <param name="listeners">The number of listening sockets.</param>
    public int MaxSessions(int listeners) =>
        Math.Max(1, (descriptors - BaselineDescriptors - Reserve - (loops * ((2 * Pipes) + IdleConnections)) - listeners) / 2);

    /// <summary>Charges memory or, if negative, releases it. A loop calls <see cref="LoopMemory.Charge"/> instead.</summary>
    public void AddMemory(long bytes)
    {
        Interlocked.Add(ref _charged, bytes);
        UpdatePressure();
    }

    private void UpdatePressure()
    {
        // Check again after each write, because another thread may have changed the usage in the meantime.
        while (ComputePressure() is var current && current != _pressure)
            Interlocked.Exchange(ref _pressure, current);
    }

    private MemoryPressure ComputePressure() => (UsedMemory * 8 / memory) switch
    {
        < 4 => MemoryPressure.None,
        < 6 => MemoryPressure.Saving,
        6 => MemoryPressure.Evicting,
        7 => MemoryPressure.Queueing,
        _ => MemoryPressure.Exhausted,
    };
}
