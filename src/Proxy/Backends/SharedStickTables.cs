using System.Collections.Immutable;
using HaActors.Proxy.Stick;

namespace HaActors.Proxy.Backends;

/// <summary>
/// The stick tables of a site's other paths that have the same servers. They supply a key that a backend's own table lacks, which then
/// gets a copy. When a session moves to another server, all its copies follow. Allocates nothing.
/// </summary>
internal readonly struct SharedStickTables(ImmutableArray<StickTable> tables)
{
    /// <summary>Returns the first of the key's servers that is in the backend's pool, or null.</summary>
    /// <param name="hasEntry">Set to true if a table has the key.</param>
    public LoopServer? Find(ReadOnlySpan<byte> key, LoopBackend backend, ref bool hasEntry)
    {
        foreach (var table in tables.AsSpan())
        {
            if (table.FindName(key, StickTable.UnixNow) is not { } name)
                continue;
            hasEntry = true;
            if (backend.FindByName(name) is { } server)
                return server;
        }

        return null;
    }

    /// <summary>Moves the entries that name the key's former server. Call it before the own table gets the new one.</summary>
    public void Move(ReadOnlySpan<byte> key, StickTable own, string server)
    {
        if (tables.IsDefaultOrEmpty)
            return;
        var now = StickTable.UnixNow;
        var former = own.FindName(key, now);
        foreach (var table in tables)
        {
            var stored = table.FindName(key, now);
            former ??= stored;
            if (stored is null || stored != former || stored == server)
                continue;
            var number = table.GetOrAddServerId(server);
            if (number >= 0)
                table.Put(key, number, now);
        }
    }
}
