using System.Collections.Concurrent;
using HaActors.Net.Model;

namespace HaActors.Actors.Health;

/// <summary>One thing to remember of each server. Safe from any thread.</summary>
internal sealed class ServerNotes<T>
    where T : class
{
    private readonly ConcurrentDictionary<ServerName, Entry> _notes = [];

    public bool IsEmpty => _notes.IsEmpty;

    public void Remember(string backend, ServerSettings server, T note) => _notes[new ServerName(backend, server.Name)] = new Entry(server.Host, server.Port, note);

    /// <summary>Null: nothing is known of the server.</summary>
    public T? Recall(string backend, string server) => _notes.TryGetValue(new ServerName(backend, server), out var known) ? known.Note : null;

    /// <summary>Of some backends, forgets all servers but these, and what was known of one that stood at another address.</summary>
    public void Keep(Func<string, bool> backends, IEnumerable<(BackendSettings Backend, ServerSettings Server)> servers)
    {
        var kept = servers.ToDictionary(each => new ServerName(each.Backend.Name, each.Server.Name), each => each.Server);
        foreach (var (server, known) in _notes)
        {
            if (backends(server.Backend) && (!kept.TryGetValue(server, out var now) || (now.Host, now.Port) != (known.Host, known.Port)))
                _notes.TryRemove(server, out _);
        }
    }

    private sealed record Entry(string Host, int Port, T Note);
}
