using System.Diagnostics;
using HaActors.Net.Traffic;
using HaActors.Proxy.Jwt;
using HaActors.Proxy.Protocol;

namespace HaActors.Host.Worker;

/// <summary>The sum of all workers' counters. The control thread updates it, and any thread may read it without waiting.</summary>
internal sealed class CounterState(ControlThread control, WorkerSet workers, ListenerState listeners, ConfigurationState configuration)
{
    private const int MaxFaults = 256;

    private readonly Lock _lock = new();
    private volatile DataPlaneCounters _sum = new([], []);
    private long _receivedAt = Stopwatch.GetTimestamp();
    private ProxyHealth? _health;

    /// <inheritdoc cref="IDataPlane.CountersPushed"/>
    public event Action? Pushed;

    /// <summary>Raised on the control thread for each key set for which the worker's requests wait.</summary>
    public event Action<KeySetDemand>? KeysDemanded;

    public DataPlaneCounters Latest => _sum with { AgeSeconds = Stopwatch.GetElapsedTime(Volatile.Read(ref _receivedAt)).TotalSeconds };

    /// <summary>Makes a worker push its counters for as long as it is the current one.</summary>
    /// <inheritdoc cref="ReportReceiver.Start" path="/exception"/>
    public void Subscribe(WorkerProcess worker) => new ReportReceiver(worker, report => control.Run(() => Accept(worker, report))).Start();

    /// <summary>Reads the workers that accept clients. <see cref="OldWorkerLoad"/> reads the retired ones.</summary>
    public void Refresh()
    {
        foreach (var worker in workers.All.Where(worker => !worker.IsRetired || worker.Counters is null))
        {
            if (worker.TryReadCounters())
                Volatile.Write(ref _receivedAt, Stopwatch.GetTimestamp());
        }

        Sum();
    }

    /// <inheritdoc cref="WorkerProxy.TakeHealth"/>
    public ProxyHealth? TakeHealth()
    {
        lock (_lock)
        {
            var health = _health;
            _health = null;
            return health;
        }
    }

    private bool Accept(WorkerProcess worker, WorkerReport report)
    {
        if (worker != workers.Current)
            return false;
        worker.UpdateCounters(report.Counters);
        lock (_lock)
            _health = new ProxyHealth(report.Counters.Resources, [.. (_health?.Faults ?? []).Concat(report.Faults).Take(MaxFaults)]);
        Volatile.Write(ref _receivedAt, Stopwatch.GetTimestamp());
        Sum();
        Pushed?.Invoke();
        foreach (var demand in report.Demands)
            KeysDemanded?.Invoke(demand);
        return true;
    }

    private void Sum()
    {
        var sum = workers.SumCounters(configuration.Exists ? configuration.Active : null);
        HashSet<string> open = [.. listeners.Binds.All.Select(bind => bind.Frontend), .. workers.InheritedFrontends];
        _sum = sum with { Frontends = [.. sum.Frontends.Select(each => each with { IsOpen = open.Contains(each.Frontend) })] };
    }
}
