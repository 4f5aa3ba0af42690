using HaActors.Net.Model;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>A server of one backend that the worker suspects or has suspected. Times are in seconds.</summary>
internal sealed class Suspect(ServerSettings server, ServerCounters first, long since)
{
    // After this time without a response on this node, the clients are assumed to use another node, which judges their writes.
    private const int SecondsUntilUnused = 30;

    private bool _hasSucceeded;
    private long _usedAt;
    private bool _isUsed = true;
    private long? _peerSuccesses;

    public ServerSettings Server => server;

    public long Since => since;

    public ServerCounters Read { get; private set; } = first;

    /// <summary>The worker's last suspicion.</summary>
    public ServerFault Fault { get; private set; }

    public ProbeSeries Probes { get; } = new();

    /// <summary>The health check sees refused connections, so only errors and a failed probe need a proof of their end.</summary>
    public bool HasRecovered => _hasSucceeded || (Fault != ServerFault.Errors && Probes.Failure is null);

    /// <summary>A probe that has passed beside the failures cannot show their end.</summary>
    public bool WantsProbe(long now) => Probes.MayStart(now, ProbeSeries.MediumPause) && (Probes.Failure is not null || Probes.EndedAt < 0);

    public void Add(ServerCounters read, long now)
    {
        var hasResponded = CountSuccesses(read) > CountSuccesses(Read);
        if (hasResponded || read.Suspicion is not null)
            _usedAt = now;
        _isUsed = now - _usedAt < SecondsUntilUnused;
        if (Probes.Collect(now) == ProbeEvent.Recovered || hasResponded)
            _hasSucceeded = !read.FailsWrites;
        else if (CountFailures(read) > CountFailures(Read))
            _hasSucceeded = false;
        Fault = read.Suspicion ?? Fault;
        Read = read;
    }

    /// <param name="total">The server's successful responses to the other nodes so far.</param>
    public void SetPeerSuccesses(long total)
    {
        _hasSucceeded |= total > _peerSuccesses && !(Read.FailsWrites && _isUsed);
        _peerSuccesses = total;
    }

    private static long CountSuccesses(ServerCounters read) => read.Exchanges.Answers[1] + read.Exchanges.Answers[2];

    private static long CountFailures(ServerCounters read) => read.Exchanges.Answers[4] + read.ConnectErrors + read.Saved;
}
