using System.Collections.Immutable;
using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Scripts;

/// <summary>The scripts of a data plane. An unchanged script keeps its Lua states across reloads. Thread-safe.</summary>
internal sealed class ScriptRegistry
{
    private readonly Lock _lock = new();

    // Weak, so that a version is freed with the last rule that uses it.
    private readonly Dictionary<(string Name, string Version), WeakReference<SharedScript>> _versions = [];
    private readonly Dictionary<string, ScriptStats> _stats = [];
    private SharedScript[] _active = [];

    public SharedScript Get(ScriptSettings script)
    {
        lock (_lock)
        {
            if (_versions.GetValueOrDefault((script.Name, script.Version))?.TryGetTarget(out var known) == true)
                return known!;
            var shared = new SharedScript(script, _stats[script.Name] = _stats.GetValueOrDefault(script.Name) ?? new ScriptStats());
            _versions[(script.Name, script.Version)] = new(shared);
            return shared;
        }
    }

    /// <summary>Selects the scripts whose counters are reported. Any other version starts at zero if it returns.</summary>
    public void Activate(IEnumerable<ScriptSettings> scripts)
    {
        lock (_lock)
        {
            _active = [.. scripts.Select(Get)];
            foreach (var key in _versions.Keys.Except(_active.Select(each => (each.Settings.Name, each.Settings.Version))).ToList())
                _versions.Remove(key);
            foreach (var name in _stats.Keys.Except(_active.Select(each => each.Settings.Name)).ToList())
                _stats.Remove(name);
        }
    }

    /// <summary>Returns null if there are no scripts.</summary>
    public ImmutableArray<ScriptCounters>? ReadCounters()
    {
        lock (_lock)
            return _active is [] ? null : [.. _active.Select(script => script.ReadCounters())];
    }
}
