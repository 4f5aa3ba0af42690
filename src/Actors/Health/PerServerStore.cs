using System.Collections.Concurrent;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health;

/// <summary>Stores one value per server. Thread-safe.</summary>
internal sealed class PerServerStore<T>
    where T : class
{
    private readonly ConcurrentDictionary<ServerName, Entry> _entries = [];

    public bool IsEmpty => _entries.IsEmpty;

    public IEnumerable<T> Values => _entries.Values.Select(entry => entry.Value);

    public void Set(string backend, ServerSettings server, T note) =>
        _entries[new ServerName(backend, server.Name)] = new Entry(server.Host, server.Port, note);

    /// <summary>Returns the server's value, or null if there is none.</summary>
    public T? Get(string backend, string server) =>
        _entries.TryGetValue(new ServerName(backend, server), out var known) ? known.Value : null;

    /// <summary>Also returns null if the value was stored for another address, by an actor that had earlier settings.</summary>
    public T? Get(string backend, ServerSettings server) =>
        _entries.TryGetValue(new ServerName(backend, server.Name), out var known) && (known.Host, known.Port) == (server.Host, server.Port)
            ? known.Value
            : null;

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

    /// <summary>Within the selected backends, removes the servers that are not listed or whose address has changed.</summary>
    public void Retain(Func<string, bool> backends, IEnumerable<(BackendSettings Backend, ServerSettings Server)> servers)
    {
        var kept = servers.ToDictionary(each => new ServerName(each.Backend.Name, each.Server.Name), each => each.Server);
        foreach (var (server, known) in _entries)
        {
            if (backends(server.Backend) && (!kept.TryGetValue(server, out var now) || (now.Host, now.Port) != (known.Host, known.Port)))
                _entries.TryRemove(server, out _);
        }
    }

    private sealed record Entry(string Host, int Port, T Value);
}

/// <summary>An entry of a <see cref="PerServerStore{T}"/> in a <see cref="HealthHandoff"/>.</summary>
internal sealed record StoredServer<T>(string Backend, string Server, string Host, int Port, T Value);
