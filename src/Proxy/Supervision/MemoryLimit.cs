using HaActors.Net.Native.Processes;

namespace HaActors.Proxy.Supervision;

/// <summary>The tightest limit on the memory of this process, and the budget for traffic that follows from it.</summary>
/// <param name="Source">The name of the limit, for operators.</param>
/// <param name="Reserve">The bytes that the node needs without traffic.</param>
public sealed record MemoryLimit(string Source, long Bytes, long Reserve = MemoryLimit.MinReserve)
{
    // An idle node takes about 135 MB. The rest is for reloads, the admin interfaces and the cluster's tables.
    private const long MinReserve = 256L << 20;

    // The threads that may start after the proxy. Resource limits count their whole stacks, even if they are not used.
    private const int LaterThreads = 24;

    /// <summary>Half of what the reserve leaves. The other half covers garbage, free lists and fragmentation.</summary>
    public long Budget => Math.Max((Bytes - Reserve) / 2, Math.Min(Bytes, MinReserve) / 8);

    /// <summary>The memory.stat file of the process's control group, if its limit includes socket buffers (cgroup v2).</summary>
    public string? SocketStatistics { get; init; }

    /// <param name="root">The folder that contains proc and sys.</param>
    public static MemoryLimit Read(string root = "")
    {
        var groups = ReadControlGroups(root).ToList();
        var machine = KernelFile.FindNumber(KernelFile.Read($"{root}/proc/meminfo"), "MemTotal:") << 10;
        MemoryLimit[] limits =
        [
            new("the machine's memory", machine ?? long.MaxValue),
            .. groups,
            .. ReadResourceLimits(root),
            new("the .NET heap limit", GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, Reserve: 0),
        ];
        return limits.MinBy(limit => limit.Budget)! with { SocketStatistics = groups.MinBy(limit => limit.Bytes)?.SocketStatistics };
    }

    /// <summary>The bytes in the socket buffers of the control group. Requires <see cref="SocketStatistics"/>.</summary>
    public long ReadSocketBuffers() => KernelFile.FindNumber(KernelFile.Read(SocketStatistics!), "sock ") ?? 0;

    private static IEnumerable<MemoryLimit> ReadControlGroups(string root)
    {
        foreach (var line in KernelFile.Read($"{root}/proc/self/cgroup").Split('\n'))
        {
            if (line.Split(':', 3) is not [_, ("" or "memory") and var controller, var own])
                continue;
            var mount = Path.Join($"{root}/sys/fs/cgroup", controller);
            string[] files = controller == "" ? ["memory.max", "memory.high"] : ["memory.limit_in_bytes"];
            var statistics = controller == "" ? Path.Join(mount, own, "memory.stat") : null;
            // The limits of all ancestors apply too.
            for (var group = own; group is not null; group = Path.GetDirectoryName(group))
            {
                foreach (var file in files)
                {
                    if (KernelFile.FindNumber(KernelFile.Read(Path.Join(mount, group, file))) is { } bytes)
                        yield return new MemoryLimit($"{file} of the control group", bytes) { SocketStatistics = statistics };
                }
            }
        }
    }

    private static IEnumerable<MemoryLimit> ReadResourceLimits(string root)
    {
        var limits = KernelFile.Read($"{root}/proc/self/limits");
        var status = KernelFile.Read($"{root}/proc/self/status");
        var growth = (MinReserve / 2) + (LaterThreads * (KernelFile.FindNumber(limits, "Max stack size") ?? 8 << 20));
        if (KernelFile.FindNumber(limits, "Max data size") is { } data)
            yield return new MemoryLimit("RLIMIT_DATA", data, GetReserve("VmData:"));
        if (KernelFile.FindNumber(limits, "Max address space") is { } space)
            yield return new MemoryLimit("RLIMIT_AS", space, GetReserve("VmSize:"));

        long GetReserve(string label) => Math.Max(MinReserve, ((KernelFile.FindNumber(status, label) ?? 0) << 10) + growth);
    }
}
