using System.Collections.Immutable;
using HaActors.Net.Native.Network;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Listening;

namespace HaActors.Proxy.Frontends;

/// <summary>The data plane's state for a frontend, which outlasts reloads: its slots, rates and counters.</summary>
internal sealed class SharedFrontend
{
    private readonly SessionLimit _limit;
    private readonly RateMeter _sessionRate = new();
    private readonly RateMeter _requestRate = new();
    private long _fullQueues;
    private int _queueSize;

    /// <param name="all">The session limit across all frontends.</param>
    public SharedFrontend(int loops, SessionLimit all)
    {
        _limit = new SessionLimit(all);
        Loops = [.. Enumerable.Range(0, loops).Select(_ => new FrontendRuntime(_limit))];
    }

    public int MaxConnections { get; set; }

    public bool HasSessions => _limit.Open > 0;

    /// <summary>Indexed by loop.</summary>
    public ImmutableArray<FrontendRuntime> Loops { get; }

    /// <summary>Samples the rates and checks the accept queues. Called once a second.</summary>
    public void SampleRates(IEnumerable<Bind> binds)
    {
        foreach (var socket in binds.SelectMany(bind => bind.Sockets))
        {
            // The kernel admits one connection more than the backlog (sk_acceptq_is_full, include/net/sock.h).
            if (Sockets.AcceptQueue(socket) is var (waiting, backlog) && waiting > backlog)
                (_fullQueues, _queueSize) = (_fullQueues + 1, backlog);
        }

        _sessionRate.Sample(Sum(FrontendCounter.Accepted));
        _requestRate.Sample(Sum(FrontendCounter.Requests));
    }

    /// <inheritdoc cref="SessionLimit.SetOldSessions"/>
    public void SetOldSessions(long sessions) => _limit.SetOldSessions(sessions);

    public void ResetPeaks()
    {
        _limit.ResetPeak();
        _sessionRate.ResetPeak();
        _requestRate.ResetPeak();
    }

    public FrontendCounters ReadCounters(string name, bool isOpen)
    {
        // Read the count of ended sessions before the count of started ones, so that their difference is never negative.
        var ended = Sum(FrontendCounter.Ended);
        ImmutableArray<long> outcomes =
            [.. Enum.GetValues<SessionOutcome>().Select(outcome => Sum(FrontendCounter.Outcome + (int)outcome))];
        var refused = outcomes[(int)SessionOutcome.NoServer] + outcomes[(int)SessionOutcome.ConnectFailed]
            + outcomes[(int)SessionOutcome.ConnectTimeout];
        var accepted = Sum(FrontendCounter.Accepted);
        var counters = new FrontendCounters(
            name, accepted - ended, accepted, refused, Sum(FrontendCounter.BytesIn), Sum(FrontendCounter.BytesOut))
        {
            Outcomes = outcomes,
            Rate = _sessionRate.Current,
            PeakRate = _sessionRate.Peak,
            RequestRate = _requestRate.Current,
            PeakRequestRate = _requestRate.Peak,
            Answers = [.. Enumerable.Range(FrontendCounter.Responses, ExchangeCounter.StatusClasses).Select(Sum)],
            PeakSessions = _limit.Peak,
            MaxConnections = MaxConnections,
            IsOpen = isOpen,
            FullQueues = _fullQueues,
            QueueSize = _queueSize,
            Offences = [.. Enum.GetValues<Http2Abuse>().Select(abuse => Sum(FrontendCounter.Http2Abuses + (int)abuse))],
        };
        return CounterTable<FrontendCounters>.Read(counters, [.. Loops.Select(loop => loop.Counters)]);
    }

    private long Sum(int counter) => Loops.Sum(loop => loop.Counters.Read(counter));
}
