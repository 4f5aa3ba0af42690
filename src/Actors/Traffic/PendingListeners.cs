using HaActors.Actors.Messages;
using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Traffic;

/// <summary>
/// Holds frontends back until their backends can serve clients. A new port waits until the backends have given their servers to the data
/// plane. A port that is already open also waits for the first checks, because the old frontend serves meanwhile.
/// </summary>
internal sealed class PendingListeners
{
    private readonly HashSet<string> _unstarted = [];
    private readonly HashSet<string> _unchecked = [];
    private readonly Dictionary<string, Entry> _entries = [];

    /// <summary>Whether a new port also waits for the first address of its backends. A starting process has already waited.</summary>
    public bool AwaitsLookups { get; set; }

    /// <summary>Records a backend whose actor is starting.</summary>
    public void AddBackend(string backend)
    {
        _unstarted.Add(backend);
        _unchecked.Add(backend);
    }

    public void RemoveBackend(string backend)
    {
        _unstarted.Remove(backend);
        _unchecked.Remove(backend);
    }

    /// <returns>False if the frontend can open now.</returns>
    public bool TryHold(FrontendSettings frontend, bool isPortOpen)
    {
        _entries.Remove(frontend.Name);
        var backends = frontend.ServedBackends().Where((isPortOpen ? _unchecked : _unstarted).Contains).ToHashSet();
        return backends.Count > 0 && _entries.TryAdd(frontend.Name, new Entry(frontend, isPortOpen, backends));
    }

    /// <summary>Removes and returns the frontends that can open after a backend's report.</summary>
    public List<FrontendSettings> Release(HealthMessages.BackendChanged report)
    {
        if (AwaitsLookups && report.IsResolving)
            return [];

        var isChecked = !report.IsDiscoveryPending && report.Servers.All(server => server.State != HealthState.Starting);
        _unstarted.Remove(report.Backend);
        if (isChecked)
            _unchecked.Remove(report.Backend);

        List<FrontendSettings> released = [];
        foreach (var (frontend, needsChecks, backends) in _entries.Values)
        {
            if ((isChecked || !needsChecks) && backends.Remove(report.Backend) && backends.Count == 0)
                released.Add(frontend);
        }

        released.ForEach(frontend => _entries.Remove(frontend.Name));
        return released;
    }

    /// <summary>
    /// Stops waiting for checks and lookups. Frontends in mode http still wait until each returned backend has set a pool, so that
    /// they never open with a backend's previous rules.
    /// </summary>
    /// <param name="released">The frontends that can open now.</param>
    public HashSet<string> StopAwaitingChecks(out List<FrontendSettings> released)
    {
        AwaitsLookups = false;
        released = [.. _entries.Values.Select(entry => entry.Frontend).Where(frontend => frontend.Http is null)];
        released.ForEach(frontend => _entries.Remove(frontend.Name));
        HashSet<string> awaited = [.. _entries.Values.SelectMany(entry => entry.Backends)];
        _unstarted.Clear();
        _unchecked.Clear();
        return awaited;
    }

    /// <summary>Removes and returns the frontends that waited only for this backend.</summary>
    public List<FrontendSettings> Release(string backend)
    {
        List<FrontendSettings> released = [];
        foreach (var entry in _entries.Values.Where(entry => entry.Backends.Remove(backend) && entry.Backends.Count == 0))
            released.Add(entry.Frontend);
        released.ForEach(frontend => _entries.Remove(frontend.Name));
        return released;
    }

    /// <summary>Stops waiting for any backend. Removes and returns all frontends.</summary>
    public List<FrontendSettings> ReleaseAll()
    {
        var released = _entries.Values.Select(entry => entry.Frontend).ToList();
        _entries.Clear();
        _unstarted.Clear();
        _unchecked.Clear();
        return released;
    }

    /// <param name="Backends">The backends that the frontend still waits for.</param>
    private sealed record Entry(FrontendSettings Frontend, bool NeedsChecks, HashSet<string> Backends);
}
