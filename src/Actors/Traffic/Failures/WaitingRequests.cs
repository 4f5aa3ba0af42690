using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Traffic.Failures;

/// <summary>Finds the backends whose requests wait while none gets a response. The proxy records a request only at its end.</summary>
internal sealed class WaitingRequests(TimeProvider time)
{
    // Shorter than the 10 s after which the status counts them, so that they are listed by then.
    private static readonly TimeSpan MinSilence = TimeSpan.FromSeconds(8);

    private Dictionary<string, Wait> _waits = [];

    /// <summary>Call it with each reading of the counters.</summary>
    public List<FailureCount> Find(IEnumerable<BackendCounters> backends)
    {
        _waits = backends.Where(backend => backend.Exchanges.WaitingVisits > 0).ToDictionary(backend => backend.Backend, Continue);
        return
        [
            .. from each in _waits
               where time.GetElapsedTime(each.Value.SilentSince) >= MinSilence
               let kind = new FailureKind("", each.Key, "", 0, default, IsDenied: false) { IsWaiting = true }
               select new FailureCount(kind, each.Value.Count, "", ""),
        ];
    }

    private Wait Continue(BackendCounters backend)
    {
        var read = backend.Exchanges;
        var responses = read.Visits - read.AbandonedVisits + read.SlowVisits;
        var known = _waits.GetValueOrDefault(backend.Backend);
        return new(read.WaitingVisits, responses, known?.Responses == responses ? known.SilentSince : time.GetTimestamp());
    }

    private sealed record Wait(long Count, long Responses, long SilentSince);
}
