using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Net.Proxy;

namespace HaActors.Actors.Traffic;

/// <summary>
/// What a node tells the others of its traffic: an entry for every server, for every backend as a whole, and for every frontend. Those of a backend that
/// nobody uses, as most are on a large site, are made once.
/// </summary>
internal sealed class TrafficEntries
{
    private readonly Dictionary<string, Unused> _unused = [];

    /// <param name="backends">Sessions of the servers that are configured.</param>
    /// <returns>By backend; those of the empty name are frontends.</returns>
    public IEnumerable<(string Backend, IReadOnlyCollection<ClusterMessages.ServerSessions> Entries)> Of(
        IEnumerable<TrafficMessages.BackendTraffic> backends, DataPlaneCounters counters)
    {
        var byName = counters.Backends.ToDictionary(backend => backend.Backend);
        yield return ("", [.. counters.Frontends.Select(EntryOf)]);
        foreach (var backend in backends)
        {
            var read = byName.GetValueOrDefault(backend.Backend);
            var isQuiet = read is { Rate: 0, Waiting: 0 } && ReferenceEquals(read.Exchanges, ExchangeCounters.None);
            if (isQuiet && _unused.TryGetValue(backend.Backend, out var known) && ReferenceEquals(known.Said, backend) && known.Servers == read!.Servers)
            {
                yield return (backend.Backend, known.Entries);
                continue;
            }

            var used = read?.Servers.Where(IsUsed).ToDictionary(server => server.Server) ?? [];
            var entries = EntriesOf(backend, read, used);
            _unused.Remove(backend.Backend);
            if (isQuiet && used.Count == 0)
                _unused[backend.Backend] = new Unused(backend, read!.Servers, entries);
            yield return (backend.Backend, entries);
        }
    }

    /// <summary>Without the servers that have carried nothing.</summary>
    public static ImmutableArray<ClusterMessages.ServerSessions> WorthTelling(string backend, ImmutableArray<ClusterMessages.ServerSessions> entries) =>
        backend.Length == 0 ? entries : entries.RemoveAll(entry => entry is { Server.Length: > 0, Sessions: 0, Total: 0, Waiting: 0, Counts: null });

    private static ClusterMessages.ServerSessions[] EntriesOf(
        TrafficMessages.BackendTraffic backend, BackendCounters? whole, Dictionary<string, ServerCounters> used)
    {
        var entries = backend.Servers.Select(server => EntryOf(server, used.GetValueOrDefault(server.Server)));
        return whole is null ? [.. entries] : [.. entries, EntryOf(whole, used.Values)];
    }

    private static bool IsUsed(ServerCounters server) =>
        server.Total > 0 || server.ConnectErrors > 0 || server.Waiting > 0 || !ReferenceEquals(server.Exchanges, ExchangeCounters.None);

    private static ClusterMessages.ServerSessions EntryOf(FrontendCounters read) => new(read.Frontend, read.Sessions, read.Total)
    {
        Rate = Math.Max(read.Rate, read.RequestRate),
        IsClosed = !read.IsOpen,
        Counts = TrafficCounts.Of(read),
    };

    private static ClusterMessages.ServerSessions EntryOf(TrafficMessages.ServerTraffic server, ServerCounters? read) =>
        read is null ? new(server.Server, server.Sessions, server.Total) : new(server.Server, server.Sessions, server.Total)
        {
            Rate = read.Rate,
            Waiting = read.Waiting,
            Latency = LatencyOf(read.Exchanges),
            Counts = TrafficCounts.Of(read),
        };

    private static ClusterMessages.ServerSessions EntryOf(BackendCounters read, IReadOnlyCollection<ServerCounters> servers) =>
        new("", servers.Sum(server => server.Sessions), servers.Sum(server => server.Total))
        {
            Rate = read.Rate,
            Waiting = read.Waiting + servers.Sum(server => server.Waiting),
            Latency = LatencyOf(read.Exchanges),
            Counts = TrafficCounts.Of(read, servers),
        };

    // All but the last, which is the time until the end.
    private static long LatencyOf(ExchangeCounters read) => read.Times.Take(ExchangeCounters.None.Times.Length - 1).Sum(time => time.Average);

    private sealed record Unused(TrafficMessages.BackendTraffic Said, ImmutableArray<ServerCounters> Servers, ClusterMessages.ServerSessions[] Entries);
}
