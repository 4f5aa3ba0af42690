using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Backends;

/// <summary>
/// A server's load and counters, shared by all loops and kept across pool changes. Sampled and read under the data plane's lock.
/// </summary>
internal sealed class SharedServer(string backend, string server, int loops, StrongBox<bool> isBackendUsed)
{
    private readonly RateMeter _rate = new();
    private ServerCounters? _unused;
    private ExchangeReader _exchanges;

    public ServerLoad Load { get; } = new(loops, isBackendUsed);

    public ImmutableArray<CounterCell> Cells { get; } = [.. Enumerable.Range(0, loops).Select(_ => new CounterCell(ServerCounter.Count))];

    /// <summary>The sequence number of the last <c>PoolPlan</c> that included this server.</summary>
    public long LastPlan { get; set; }

    /// <summary>
    /// Adds another server's counters, except its timing statistics, to this server's. No loop may be using either server.
    /// </summary>
    public void AddCountsOf(SharedServer other)
    {
        if (!other.Load.WasUsed)
            return;

        // Acquire and release a slot only to mark this server as used, so that its counters are read.
        Load.TryAcquire(ServerLoad.NoLimit);
        Load.Release();
        for (var counter = 0; counter < ServerCounter.Count; counter++)
        {
            if (counter - ServerCounter.Exchange is < ExchangeCounter.LastSession or >= ExchangeCounter.Latency)
                Cells[0].Add(counter, other.Cells.Sum(counter));
        }
    }

    /// <summary>Samples the rate. Called once a second.</summary>
    /// <returns>The total number of sessions.</returns>
    public long SampleRate()
    {
        if (!Load.WasUsed)
            return 0;
        var total = Cells.Sum(ServerCounter.Connected);
        _rate.Sample(total);
        return total;
    }

    /// <inheritdoc cref="SharedBackend.ResetPeaks"/>
    public void ResetPeaks(int loop)
    {
        _rate.ResetPeak();
        Load.ResetPeaks();
        ExchangeCounter.ResetMaxTimes(Cells[loop], ServerCounter.Exchange);
    }

    /// <summary>
    /// Returns the current counters. Returns a cached object if this node has never used the server, which is common when there are
    /// thousands of servers.
    /// </summary>
    public ServerCounters ReadCounters()
    {
        if (!Load.WasUsed)
            return _unused ??= new ServerCounters(backend, server, 0, 0, 0, 0, 0);
        var counters = new ServerCounters(
            backend,
            server,
            Load.OwnSessions,
            Cells.Sum(ServerCounter.Connected),
            Cells.Sum(ServerCounter.ConnectErrors),
            Cells.Sum(ServerCounter.BytesIn),
            Cells.Sum(ServerCounter.BytesOut))
        {
            Exchanges = _exchanges.Read(Cells, ServerCounter.Exchange),
            PeakWaiting = Load.Waiting.Peak,
            Rate = _rate.Current,
            PeakRate = _rate.Peak,
            PeakSessions = Load.Peak,
            Waiting = Load.Waiting.Count,
            HandshakeFault = Load.HandshakeError,
            InvalidResponses = Load.InvalidResponses,
            ResponseFault = Load.ResponseFault,
            ErrorsInARow = Load.ConnectionErrors.Count,
            BadAnswersInARow = Load.BadResponses.Count,
            Suspicion = Load.Record is { IsActive: true, Fault: not ServerFault.None and var fault } ? fault : null,
            FailsWrites = Load.Record is { IsActive: true, FailsWrites: true },
            Suspicions = Load.Record.Suspicions,
        };
        return CounterTable<ServerCounters>.Read(counters, Cells);
    }
}
