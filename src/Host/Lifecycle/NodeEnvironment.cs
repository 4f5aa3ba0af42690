using HaActors.Actors.Common;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Host.Admin.Management;

namespace HaActors.Host.Lifecycle;

/// <summary>What a <see cref="NodeRunner"/> uses of its process and machine. Tests run several nodes in one process.</summary>
/// <param name="Time">Times the start, the search for a cluster, the backoff and the stop. Akka has its own scheduler.</param>
/// <param name="StateFolder">Null if the node has none.</param>
internal sealed record NodeEnvironment(
    TimeProvider Time, string? StateFolder, NodeRequests Requests, SystemdNotifier Systemd, ProgressWait Progress, JobRunner Jobs)
{
    public NodeTimings Timings { get; init; } = new();

    /// <summary>How long a management command waits for the actors.</summary>
    public TimeSpan CommandTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Null if the proxy runs in this process.</summary>
    public WorkerDetector? Workers { get; init; }

    public Func<Interfaces> ReadInterfaces { get; init; } = Interfaces.ReadLocal;

    public Func<HostPort, Task<(bool Listens, bool Refuses)>> ProbePortAsync { get; init; } = ClusterDiscovery.ProbePortAsync;

    /// <summary>Registers work that precedes the last write of the state, at a stop and at an upgrade.</summary>
    public Action<Action> AddFlush { get; init; } = _ => { };

    public Task DelayAsync(TimeSpan delay) => Task.Delay(delay, Time);
}
