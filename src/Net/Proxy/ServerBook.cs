using System.Collections.Immutable;
using System.Runtime.CompilerServices;

namespace HaActors.Net.Proxy;

/// <summary>The load and the counters of one server, over all pools that it was in. Rates and readings are taken under the data plane's lock.</summary>
internal sealed class ServerBook(string backend, string server, int loops, StrongBox<bool> isBackendUsed)
{
    private readonly RateMeter _rate = new();
    private ServerCounters? _unused;

    public ServerLoad Load { get; } = new(loops, isBackendUsed);

    public ImmutableArray<CounterCell> Cells { get; } = [.. Enumerable.Range(0, loops).Select(_ => new CounterCell(ServerCounter.Count))];

    /// <summary>Takes the rate; once a second.</summary>
    /// <returns>Sessions so far.</returns>
    public long Sample()
    {
        if (!Load.WasUsed)
            return 0;
        var total = Cells.Sum(ServerCounter.Connected);
        _rate.Sample(total);
        return total;
    }

    /// <inheritdoc cref="BackendBook.ForgetMost"/>
    public void ForgetMost(int loop)
    {
        _rate.ForgetMost();
        Load.ForgetMost();
        ExchangeCounter.ForgetLongest(Cells[loop], ServerCounter.Exchange);
    }

    /// <summary>The present reading; of a server that this node has never used, which most of thousands are, the same object each time.</summary>
    public ServerCounters Read()
    {
        if (!Load.WasUsed)
            return _unused ??= new ServerCounters(backend, server, 0, 0, 0, 0, 0);
        var ended = Cells.Sum(ServerCounter.Ended);
        var connected = Cells.Sum(ServerCounter.Connected);
        return new ServerCounters(
            backend,
            server,
            connected - ended,
            connected,
            Cells.Sum(ServerCounter.ConnectErrors),
            Cells.Sum(ServerCounter.BytesIn),
            Cells.Sum(ServerCounter.BytesOut))
        {
            Exchanges = ExchangeCounters.Of(Cells, ServerCounter.Exchange),
            MostWaiting = Load.Waiting.Most,
            Rate = _rate.Current,
            MostRate = _rate.Most,
            MostSessions = Load.Most,
            Waiting = Load.Waiting.Count,
            Retries = Cells.Sum(ServerCounter.Retries),
            Redispatches = Cells.Sum(ServerCounter.Redispatches),
            HandshakeErrors = Cells.Sum(ServerCounter.HandshakeErrors),
            HandshakeFault = Load.HandshakeFault,
            InvalidResponses = Load.InvalidResponses,
            ResponseFault = Load.ResponseFault,
            NoPorts = Cells.Sum(ServerCounter.NoPorts),
            ErrorsInARow = Load.Errors.Count,
            BadAnswersInARow = Load.BadAnswers.Count,
        };
    }
}
