using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Formats warnings about exhausted resources, with the limit and a remedy: when the shortage begins, and once a minute while it lasts.
/// Used by the traffic supervisor.
/// </summary>
internal sealed class ResourceWarnings(TimeProvider time)
{
    private readonly FaultLogThrottle _slots = new(time);
    private readonly FaultLogThrottle _queues = new(time);
    private readonly FaultLogThrottle _evictions = new(time);
    private readonly FaultLogThrottle _system = new(time);
    private readonly FaultLogThrottle _node = new(time);
    private bool _isMemoryShort;
    private long _memoryShortages;

    /// <summary>Returns the warnings that are due for one frontend.</summary>
    /// <param name="timestamp">The time of the reading, from <see cref="TimeProvider.GetTimestamp"/>.</param>
    public IEnumerable<string> GetFrontendWarnings(FrontendCounters frontend, DataPlaneCounters all, long timestamp)
    {
        if (_slots.TryReport(frontend.Frontend, frontend.FullPauses, "", timestamp))
        {
            yield return $"clients are waiting: all {all.Places} connection slots are in use, because the process is limited to "
                + $"{all.Descriptors} file descriptors. Raise LimitNOFILE";
        }

        if (_queues.TryReport(frontend.Frontend, frontend.FullQueues, "", timestamp))
        {
            yield return $"new connections are dropped: the listen queue is full with {frontend.QueueSize} clients (net.core.somaxconn); "
                + $"{frontend.Sessions} of maxconn = {frontend.MaxConnections} are open";
        }

        if (_system.TryReport(frontend.Frontend, frontend.AcceptPauses, "", timestamp))
        {
            yield return $"clients are waiting: the system ran out of file descriptors or memory, {frontend.AcceptPauses} times so far. "
                + "Check fs.file-max, fs.epoll.max_user_watches and net.ipv4.tcp_mem";
        }

        var evicted = frontend.GetOutcomeCount(SessionOutcome.Evicted);
        if (_evictions.TryReport(frontend.Frontend, evicted, "", timestamp))
        {
            yield return $"evicted {evicted} clients that sent no request, because such clients held half of the "
                + $"{Math.Min(frontend.MaxConnections, all.Places)} connection slots. Add a src conn-cur limit";
        }
    }

    /// <summary>Returns the warnings that are due for the whole node.</summary>
    public IEnumerable<string> GetNodeWarnings(DataPlaneCounters all, long timestamp)
    {
        var kernel = all.Kernel;
        if (_node.TryReport("cookies", kernel.Cookies, "", timestamp))
        {
            yield return "possible SYN flood: more connections are half-open than net.core.somaxconn allows; the kernel is sending SYN "
                + $"cookies, {kernel.Cookies} so far";
        }

        if (_node.TryReport("drops", kernel.Drops, "", timestamp))
        {
            yield return $"new connections are dropped, {kernel.Drops} so far: more connections are half-open than net.core.somaxconn "
                + "allows. Set net.ipv4.tcp_syncookies = 1";
        }

        // Count only the changes from enough memory to low memory, so that a machine that is always low on memory warns once.
        if (all.Memory.IsHigh && !_isMemoryShort)
            _memoryShortages++;
        _isMemoryShort = all.Memory.IsHigh;
        if (_isMemoryShort && _node.TryReport("memory", _memoryShortages, "", timestamp))
        {
            yield return $"low memory: {all.Memory.Used >> 20} MB in use (warning threshold {all.Memory.High >> 20} MB). The kernel may "
                + "kill this process. Lower maxconn, add memory or raise MemoryMax";
        }
    }
}
