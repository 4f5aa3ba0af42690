using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Limits;

namespace HaActors.Tests.Fakes;

/// <summary>A data plane without sockets. Records calls and reports the counters that a test sets.</summary>
public sealed partial class FakeDataPlane
{
    /// <summary>Open frontends by name.</summary>
    public ConcurrentDictionary<string, FrontendSettings> Frontends { get; } = new();

    /// <summary>The active pool of each backend.</summary>
    public ConcurrentDictionary<string, ServerPool> Pools { get; } = new();

    /// <summary>The filter and outcome of each request to kill sessions, in order.</summary>
    public ConcurrentQueue<(SessionFilter Which, SessionOutcome Outcome)> KillRequests { get; } = new();

    public ConcurrentQueue<string> ForwardedResets { get; } = new();

    /// <summary>What <see cref="ReadCounters"/> returns for servers.</summary>
    public ImmutableArray<ServerCounters> Servers { get; set; } = [];

    /// <summary>The open connections that <see cref="ReadCounters"/> returns for each frontend.</summary>
    public long Clients { get; set; }

    /// <summary>The received bytes that <see cref="ReadCounters"/> returns for each frontend.</summary>
    public long BytesIn { get; set; }

    /// <summary>If set, opening any frontend throws this exception.</summary>
    public ListenException? ListenError { get; set; }

    /// <summary>True if a frontend was opened before its default backend had a pool.</summary>
    public bool HasOpenedWithoutPool { get; private set; }

    /// <summary>If set, every configuration is rejected with this exception.</summary>
    public ListenException? Rejection { get; set; }

    /// <summary>Until the first, every pool is taken as it is, for tests of a single backend.</summary>
    public ProxyConfiguration? Configuration { get; private set; }

    /// <summary>Every configuration that was applied, in order.</summary>
    public ConcurrentQueue<ProxyConfiguration> Applied { get; } = new();

    public ImmutableDictionary<string, string> Apply(ProxyConfiguration configuration)
    {
        if (Rejection is not null)
            throw Rejection;

        Applied.Enqueue(Configuration = configuration);
        Guard.ApplyLists(configuration.Clients);
        foreach (var pool in configuration.Pools.Values.Where(pool => !ReferenceEquals(pool, Pools.GetValueOrDefault(pool.Name))))
            ReplacePool(pool);
        foreach (var removed in Pools.Keys.Except(configuration.Pools.Keys))
            Pools.TryRemove(removed, out _);
        var listening = configuration.Listening().Select(frontend => frontend.Name).ToList();
        if (ListenError is { } error)
            return listening.ToImmutableDictionary(name => name, _ => error.Message);

        listening.ForEach(OpenFrontend);
        foreach (var closed in Frontends.Keys.Except(listening))
            CloseFrontend(closed);
        return [];
    }

    public void OpenFrontend(string name)
    {
        if (Configuration?.Frontends.FirstOrDefault(each => each.Name == name) is { } frontend)
            OpenFrontend(frontend);
    }

    public void OpenFrontend(FrontendSettings frontend)
    {
        if (ListenError is not null)
            throw ListenError;

        HasOpenedWithoutPool |= !Pools.ContainsKey(frontend.Backend);
        Frontends[frontend.Name] = frontend;
    }

    public void CloseFrontend(string frontend)
    {
        if (Frontends.TryRemove(frontend, out _) && Frontends.IsEmpty)
            HasClosedLastFrontend = true;
    }

    /// <summary>True if there was a moment without any listener.</summary>
    public bool HasClosedLastFrontend { get; private set; }

    public ClientGuard Guard { get; } = new();

    public LimitRegistry Limits { get; } = new();

    public TicketKeyRing TicketKeys { get; } = new();

    /// <summary>How often <see cref="ResetPeaks"/> was called.</summary>
    public int PeakResetCount { get; private set; }

    /// <summary>The results of the next calls of <see cref="TakeTopSample"/>.</summary>
    public ConcurrentQueue<TopSample> TopSamples { get; } = new();

    public TopSample TakeTopSample() => TopSamples.TryDequeue(out var sample) ? sample : TopSample.Empty;

    public void ResetPeaks() => PeakResetCount++;

    /// <summary>Every pool that was applied, in order.</summary>
    public ConcurrentQueue<ServerPool> AllPools { get; } = new();

    public void ReplacePool(ServerPool pool)
    {
        Configuration = Configuration?.WithServers(pool);
        if ((Configuration is null ? pool : Configuration.Pools.GetValueOrDefault(pool.Name)) is not { } active)
            return;
        AllPools.Enqueue(active);
        Pools[pool.Name] = active;
    }

    /// <summary>The last value passed to <see cref="SetStopping"/>; null if it was never called.</summary>
    public bool? IsStopping { get; private set; }

    public void SetStopping(bool isStopping) => IsStopping = isStopping;

    public ImmutableArray<IPAddress> DrainingAddresses { get; private set; } = [];

    public void SetDrainingAddresses(ImmutableArray<IPAddress> addresses) => DrainingAddresses = addresses;

    /// <summary>The open sessions that <see cref="ListSessions"/> filters.</summary>
    public ImmutableArray<SessionInfo> Open { get; set; } = [];

    public void ResetForwarded(string backend, string server) => ForwardedResets.Enqueue($"{backend}/{server}");

    public int KillSessions(SessionFilter which, SessionOutcome outcome = SessionOutcome.Killed)
    {
        KillRequests.Enqueue((which, outcome));
        var killed = ListSessions(which, int.MaxValue);
        Open = Open.RemoveRange(killed);
        if (which == new SessionFilter(Backend: which.Backend))
            Servers = [.. Servers.Select(counters => counters.Backend == which.Backend ? counters with { Sessions = 0 } : counters)];
        return killed.Length;
    }

    public ImmutableArray<SessionInfo> ListSessions(SessionFilter which, int maxCount) =>
    [
        .. Open.Where(session => (which.Id ?? session.Id) == session.Id
            && (which.Frontend ?? session.Frontend) == session.Frontend
            && (which.Backend ?? session.Backend) == session.Backend
            && (which.Server ?? session.Server) == session.Server).Take(maxCount),
    ];

    /// <summary>The entries that <see cref="TakeStickChanges"/> returns, each once.</summary>
    public ConcurrentQueue<StickEntry> PendingStickChanges { get; } = new();

    /// <summary>The contents of the stick tables, if <see cref="HasStickTables"/> is true.</summary>
    public ConcurrentDictionary<(string Backend, string Key), StickEntry> StickEntries { get; } = new();

    /// <summary>False: no backend has a table yet.</summary>
    public bool HasStickTables { get; set; } = true;

    /// <summary>The number of entries rejected because their table did not exist.</summary>
    public long Refused { get; private set; }

    public IReadOnlyList<StickEntry> TakeStickChanges(int maxCount)
    {
        var entries = new List<StickEntry>();
        while (entries.Count < maxCount && PendingStickChanges.TryDequeue(out var entry))
            entries.Add(entry);

        MergeStickEntries(entries);
        return entries;
    }

    public StickPage ReadStickEntries(string? backend, StickCursor from, int maxCount)
    {
        StickEntry[] all =
        [
            .. StickEntries.Values.Where(entry => entry.Backend == (backend ?? entry.Backend))
                .OrderBy(entry => entry.Key, StringComparer.Ordinal),
        ];
        return new StickPage(
            [.. all.Skip(from.Place).Take(maxCount)],
            from.Place + maxCount < all.Length ? new StickCursor("", from.Place + maxCount) : null);
    }

    public IReadOnlyList<StickEntry> MergeStickEntries(IReadOnlyCollection<StickEntry> entries)
    {
        if (!HasStickTables)
        {
            Refused += entries.Count;
            return [.. entries];
        }

        foreach (var entry in entries)
            StickEntries.AddOrUpdate((entry.Backend, entry.Key), entry, (_, known) => entry.UsedUnixMs > known.UsedUnixMs ? entry : known);

        return [];
    }

    public IReadOnlyList<StickTableInfo> ListStickTables() =>
        [new StickTableInfo("app", new StickSettings(StickKey.Source, "", 1000, TimeSpan.FromMinutes(30)), StickEntries.Count)];

    /// <summary>The calls of <see cref="PurgeCache"/>, in order.</summary>
    public ConcurrentQueue<CachePurge> Purges { get; } = new();

    /// <summary>The result of each <see cref="PurgeCache"/>.</summary>
    public int PurgedResponses { get; set; }

    public int PurgeCache(CachePurge purge)
    {
        Purges.Enqueue(purge);
        return PurgedResponses;
    }

    /// <summary>Runs at the start of each <see cref="ReadCounters"/>.</summary>
    public Action? OnRead { get; set; }

    public DataPlaneCounters ReadCounters()
    {
        OnRead?.Invoke();
        return BuildCounters();
    }

    private DataPlaneCounters BuildCounters() =>
        new(
            [
                .. Frontends.Keys.Order(StringComparer.Ordinal)
                    .Select(name =>
                        new FrontendCounters(name, Clients, 0, 0, BytesIn, 0)
                        {
                            FullPauses = FullPauses,
                            AcceptPauses = AcceptPauses,
                            FullQueues = FullQueues,
                            QueueSize = 4096,
                            MaxConnections = 2000,
                            Outcomes = Outcomes,
                        }),
            ],
            [.. Pools.Keys.Union(Servers.Select(server => server.Backend)).Order(StringComparer.Ordinal)
                .Select(name =>
                    new BackendCounters(name, 0)
                    {
                        Servers = Servers.All(server => server.Backend == name)
                            ? Servers
                            : [.. Servers.Where(server => server.Backend == name)],
                    })])
        {
            LostLogLines = LostLogLines,
            Places = 300,
            Descriptors = 1024,
            Kernel = Kernel,
            Memory = Memory,
        };

    /// <summary>What <see cref="ReadCounters"/> returns for every frontend.</summary>
    public long FullPauses { get; set; }
    public long FullQueues { get; set; }
    public long AcceptPauses { get; set; }
    public ImmutableArray<long> Outcomes { get; set; } = [];

    public ListenQueueCounters Kernel { get; set; } = ListenQueueCounters.None;
    public MemoryLoad Memory { get; set; }

    /// <summary>What <see cref="ReadCounters"/> returns for the session log.</summary>
    public long LostLogLines { get; set; }

    public void Dispose()
    {
    }
}
