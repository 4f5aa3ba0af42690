using HaActors.Actors.Messages;
using HaActors.Net.Health;

namespace HaActors.Actors.Traffic;

/// <summary>How much is known about the servers of a backend whose actor has started.</summary>
internal enum BackendProgress
{
    None,
    HasPool,
    Resolved,
    Checked,
}

/// <summary>The backends for which a configuration waits before it is applied. The previous one serves meanwhile.</summary>
internal sealed class AwaitedBackends
{
    private readonly Dictionary<string, (BackendProgress Reached, BackendProgress Needed)> _backends = [];

    public bool IsEmpty => _backends.Count == 0;

    public void Add(string backend, BackendProgress needed) => _backends[backend] = (BackendProgress.None, needed);

    public void Remove(string backend) => _backends.Remove(backend);

    public void OnReport(HealthMessages.BackendChanged report)
    {
        if (_backends.TryGetValue(report.Backend, out var known))
            Update(report.Backend, ProgressOf(report), known.Needed);
    }

    /// <summary>Stops waiting for lookups and checks.</summary>
    public void AwaitOnlyPools()
    {
        foreach (var (backend, known) in _backends.ToList())
            Update(backend, known.Reached, BackendProgress.HasPool);
    }

    private static BackendProgress ProgressOf(HealthMessages.BackendChanged report)
    {
        if (report.IsResolving)
            return BackendProgress.HasPool;
        var isChecked = !report.IsDiscoveryPending && report.Servers.All(server => server.State != HealthState.Starting);
        return isChecked ? BackendProgress.Checked : BackendProgress.Resolved;
    }

    private void Update(string backend, BackendProgress reached, BackendProgress needed)
    {
        if (reached >= needed)
            _backends.Remove(backend);
        else
            _backends[backend] = (reached, needed);
    }
}
