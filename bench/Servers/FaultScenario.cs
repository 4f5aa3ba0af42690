using HaActors.Lab.Network;

namespace HaActors.Bench.Servers;

/// <summary>One row of the benchmark.</summary>
/// <param name="Schedule">Schedules the steps of the fault.</param>
internal sealed record FaultScenario(string Name, int Servers, Action<FaultSite> Schedule)
{
    /// <summary>Shows whether the machine itself has disturbed a run.</summary>
    public static FaultScenario None { get; } = new("no fault", 3, _ => { }) { IsInSum = false };

    /// <summary>Healthy servers with one worker each, and sticky users. No request should run twice, and no user should move.</summary>
    public static FaultScenario Busy { get; } = new("busy with reports", 3, Report) { IsInSum = false, IsSticky = true };

    public static IReadOnlyList<FaultScenario> All { get; } =
    [
        OfOne("one is killed", server => server.Stop(isGraceful: false)),
        OfOne("one loses its cable", DropPackets),
        OfOne("one is frozen", server => server.Hangs = _ => true),
        OfOne("one hangs on pages only", server => server.Hangs = target => target != "/health"),
        OfOne("one responds with 500", server => server.ErrorShare = 1),
        OfOne("the same, half of the time", server => server.ErrorShare = 0.5),
        OfOne("one is 20 times slower", server => server.PageTime *= 20),
        Restart("three restart in turn, 3 s each", 3, 3),
        Restart("two restart in turn, 7 s each", 2, 7),
        Restart("the only one restarts, 3 s", 1, 3),
        Restart("the only one restarts, 7 s", 1, 7),
        new("a crawler hits a broken URL", 3, Crawl),
        new("one GET crashes its server", 3, Crash),
        OfAll("all health URLs fail", server => server.HealthStatus = 503) with { HasHealthUrl = true, IsInSum = false },
        Busy,
        OfAll("twice the capacity", Overload) with { IsInSum = false },
        None,
    ];

    public bool IsInSum { get; private init; } = true;

    /// <summary>True if even the default configurations check <c>/health</c>.</summary>
    public bool HasHealthUrl { get; private init; }

    /// <summary>True if half of the requests come from users who are bound to a server.</summary>
    public bool IsSticky { get; private init; }

    private static FaultScenario OfOne(string name, Action<ModelServer> spoil) =>
        new(name, 3, site => site.At(0, () => spoil(site.Servers[0])));

    private static FaultScenario OfAll(string name, Action<ModelServer> spoil) =>
        new(name, 3, site => site.At(0, () => Array.ForEach(site.Servers, spoil)));

    // The next server stops half a second after the previous one is back.
    private static FaultScenario Restart(string name, int servers, double seconds) => new(name, servers, site =>
    {
        foreach (var (index, server) in site.Servers.Index())
        {
            site.At(index * (seconds + 0.5), () => server.Stop(isGraceful: true));
            site.At((index * (seconds + 0.5)) + seconds, server.Start);
        }
    });

    private static void DropPackets(ModelServer server) => Shell.Run(
        "nft",
        "add table ip cable; add chain ip cable cut { type filter hook input priority 0; }; "
        + $"add rule ip cable cut ip daddr {server.Endpoint.Address} tcp dport 8080 drop; "
        + $"add rule ip cable cut ip saddr {server.Endpoint.Address} tcp sport 8080 drop");

    private static void Overload(ModelServer server)
    {
        server.Workers = new SemaphoreSlim(2);
        server.PageTime *= 10;
    }

    private static void Report(FaultSite site)
    {
        site.At(0, () => Array.ForEach(site.Servers, server => server.Workers = new SemaphoreSlim(1)));
        site.At(1, () => _ = site.SendAsync("GET /report?n=1"));
        site.At(12, () => _ = site.SendAsync("GET /report?n=2"));
    }

    // Forty requests in a row, every 4 s. Only the other pages count.
    private static void Crawl(FaultSite site)
    {
        for (var i = 0; i < 200; i++)
            site.At((i / 40 * 4) + (i % 40 * 0.005), () => _ = site.SendAsync("GET /broken"));
    }

    // A supervisor starts the crashed servers after 5 s.
    private static void Crash(FaultSite site)
    {
        site.At(0, () => _ = site.SendAsync("GET /crash"));
        site.At(5, () => site.Servers.Where(server => !server.IsRunning).ToList().ForEach(server => server.Start()));
    }
}
