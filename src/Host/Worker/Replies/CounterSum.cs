using System.Collections.Immutable;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Host.Worker.Replies;

/// <summary>
/// Adds up the counters of several workers, so that totals never decrease when a worker is replaced. Each counter's
/// <see cref="CounterKind"/> says how. Other values are those of the newer worker.
/// </summary>
internal static class CounterSum
{
    public static DataPlaneCounters Add(DataPlaneCounters newer, DataPlaneCounters older) => AddDeclared(older, newer with
    {
        Frontends = Merge(newer.Frontends, older.Frontends, frontend => frontend.Frontend, Add),
        Backends = Merge(newer.Backends, older.Backends, backend => backend.Backend, Add),
        Scripts = newer.Scripts is { } scripts ? [.. scripts.Select(script => Add(script, older.Scripts ?? []))] : older.Scripts,
        Resources = AddDeclared(older.Resources, newer.Resources),
        Process = older.Process is null ? newer.Process : AddDeclared(older.Process, (newer.Process ?? new()) with { }),
    });

    /// <summary>Returns what remains of a worker's counters when it has ended: the totals and peaks.</summary>
    public static DataPlaneCounters End(DataPlaneCounters counters) =>
        ClearEnded(counters, kind => kind is CounterKind.Gauge or CounterKind.Latest);

    /// <param name="ended">A result of <see cref="End"/>.</param>
    public static DataPlaneCounters ResetPeaks(DataPlaneCounters ended) => ClearEnded(ended, kind => kind == CounterKind.Peak);

    /// <summary>Leaves out the frontends and backends that are neither configured nor in use.</summary>
    public static DataPlaneCounters WithoutRemoved(DataPlaneCounters counters, ProxyConfiguration? active)
    {
        if (active is null)
            return counters;
        var frontends = active.Frontends.Select(frontend => frontend.Name).ToHashSet();
        return counters with
        {
            Frontends = counters.Frontends.RemoveAll(each => each.Sessions == 0 && !frontends.Contains(each.Frontend)),
            Backends = counters.Backends.RemoveAll(
                each => !active.Pools.ContainsKey(each.Backend) && each.Servers.All(server => server.Sessions == 0)),
            Scripts = counters.Scripts is null || active.ListScripts().Any() ? counters.Scripts : null,
        };
    }

    private static DataPlaneCounters ClearEnded(DataPlaneCounters counters, Predicate<CounterKind> selects)
    {
        return Clear(counters with
        {
            Frontends = [.. counters.Frontends.Select(frontend => Clear(frontend with { }))],
            Backends = [.. counters.Backends.Select(ClearBackend)],
            Scripts = counters.Scripts is { } scripts ? [.. scripts.Select(script => script with { Failure = null, Lines = [] })] : null,
            Resources = Clear(counters.Resources),
            Process = counters.Process is { } process ? Clear(process with { }) : null,
        });

        BackendCounters ClearBackend(BackendCounters backend) => Clear(backend with
        {
            Exchanges = Clear(backend.Exchanges with { }),
            Cache = backend.Cache is { } cache ? Clear(cache with { }) : null,
            WaitingRoom = backend.WaitingRoom is { } room ? Clear(room with { }) : null,
            Servers = [.. backend.Servers.Where(IsUsed).Select(ClearServer)],
        });

        ServerCounters ClearServer(ServerCounters server) =>
            Clear(server with { Exchanges = Clear(server.Exchanges with { }), Suspicion = null });

        T Clear<T>(T copy)
            where T : notnull => CounterTable<T>.Clear(copy, selects);
    }

    private static bool IsUsed(ServerCounters server) => server.Total > 0 || server.ConnectErrors > 0 || server.NoPorts > 0;

    private static ScriptCounters Add(ScriptCounters newer, ImmutableArray<ScriptCounters> older) =>
        older.FirstOrDefault(each => each.Script == newer.Script) is { } same ? AddDeclared(same, newer with { }) : newer;

    private static FrontendCounters Add(FrontendCounters newer, FrontendCounters older) => AddDeclared(older, newer with { });

    private static BackendCounters Add(BackendCounters newer, BackendCounters older) => AddDeclared(older, newer with
    {
        Exchanges = AddDeclared(older.Exchanges, newer.Exchanges with { }),
        Cache = newer.Cache is null || older.Cache is null ? newer.Cache : AddDeclared(older.Cache, newer.Cache with { }),
        WaitingRoom = older.WaitingRoom is { } room ? AddDeclared(room, (newer.WaitingRoom ?? new()) with { }) : newer.WaitingRoom,
        Servers = Merge(newer.Servers, older.Servers, server => server.Server, Add),
    });

    private static ServerCounters Add(ServerCounters newer, ServerCounters older) =>
        AddDeclared(older, newer with { Exchanges = AddDeclared(older.Exchanges, newer.Exchanges with { }) });

    private static T AddDeclared<T>(T older, T copy)
        where T : notnull => CounterTable<T>.Add(copy, older);

    // Returns the same array if there is nothing to add, so that the node's actors can skip an unchanged backend.
    private static ImmutableArray<T> Merge<T>(ImmutableArray<T> newer, ImmutableArray<T> older, Func<T, string> getName, Func<T, T, T> add)
    {
        if (older.IsEmpty)
            return newer;
        var merged = new SortedDictionary<string, T>(newer.ToDictionary(getName), StringComparer.Ordinal);
        foreach (var item in older)
            merged[getName(item)] = merged.TryGetValue(getName(item), out var known) ? add(known, item) : item;
        return [.. merged.Values];
    }
}
