using System.Collections.Concurrent;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>Stores one value per server. Thread-safe.</summary>
/// <param name="exists">Whether the active settings have a server that needs a value, at this host and port.</param>
internal sealed class PerServerStore<T>(Func<ServerName, string, int, bool> exists)
    where T : class
{
    private readonly ConcurrentDictionary<ServerName, Entry> _entries = [];
    private readonly Lock _pruning = new();

    public bool IsEmpty => _entries.IsEmpty;

    public IEnumerable<T> Values => _entries.Values.Select(entry => entry.Value);

    /// <summary>Ignores a value from an actor that a reload has outdated but not yet stopped.</summary>
    public void Set(string backend, ServerSettings server, T value)
    {
        var name = new ServerName(backend, server.Name);
        lock (_pruning)
        {
            if (exists(name, server.Host, server.Port))
                _entries[name] = new Entry(server.Host, server.Port, value);
        }
    }

    /// <summary>Returns the server's value, or null if there is none.</summary>
    public T? Get(string backend, string server) =>
        _entries.TryGetValue(new ServerName(backend, server), out var known) ? known.Value : null;

    /// <summary>Also returns null if the value was stored for another address.</summary>
    public T? Get(string backend, ServerSettings server) =>
        _entries.TryGetValue(new ServerName(backend, server.Name), out var known) && (known.Host, known.Port) == (server.Host, server.Port)
            ? known.Value
            : null;

    public void Remove(string backend, string server) => _entries.TryRemove(new ServerName(backend, server), out _);

    public StoredServer<T>[] Export() =>
    [
        .. from each in _entries
           select new StoredServer<T>(each.Key.Backend, each.Key.Server, each.Value.Host, each.Value.Port, each.Value.Value),
    ];

    public void Import(IEnumerable<StoredServer<T>> servers)
    {
        foreach (var server in servers)
            _entries[new ServerName(server.Backend, server.Server)] = new Entry(server.Host, server.Port, server.Value);
    }

    /// <summary>Removes the values of servers that no longer exist.</summary>
    /// <param name="backends">Null for all.</param>
    public void Prune(IReadOnlySet<string>? backends)
    {
        lock (_pruning)
        {
            foreach (var (server, known) in _entries)
            {
                if (backends?.Contains(server.Backend) != false && !exists(server, known.Host, known.Port))
                    _entries.TryRemove(server, out _);
            }
        }
    }

    private sealed record Entry(string Host, int Port, T Value);
}

/// <summary>An entry of a <see cref="PerServerStore{T}"/> in a <see cref="HealthHandoff"/>.</summary>
internal sealed record StoredServer<T>(string Backend, string Server, string Host, int Port, T Value);
