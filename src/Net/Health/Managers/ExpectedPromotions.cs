using System.Collections.Concurrent;

namespace HaActors.Net.Health.Managers;

/// <summary>
/// The backends whose primary runs on without its Patroni. Nothing demotes such a primary, so it takes writes until this node notices the
/// promotion of a replica, and those writes are lost. One per process. Thread-safe.
/// </summary>
internal sealed class ExpectedPromotions(TimeProvider time)
{
    // The leader key lasts 30 s by default. If nothing is promoted in this time, the cluster is paused or only the API has failed.
    private static readonly TimeSpan MaxWait = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, Leader> _leaders = [];

    /// <summary>Records the result of a check for the primary role, and marks that of a replica whose promotion is expected.</summary>
    public ProbeResult Observe(string backend, string server, ProbeResult result)
    {
        if (result is { Ok: true, Manager: ManagerOpinion.Confirmed })
        {
            _leaders[backend] = new Leader(server, time.GetTimestamp(), IsUnmanaged: false);
            foreach (var expired in _leaders.Where(each => HasExpired(each.Value)))
                _leaders.TryRemove(expired);
            return result;
        }

        if (!_leaders.TryGetValue(backend, out var leader) || HasExpired(leader))
            return result;
        if (leader.Server != server)
            return result with { IsChangeExpected = leader.IsUnmanaged && result.Code == ProbeCode.L7ROLE };

        _leaders.TryUpdate(backend, leader with { IsUnmanaged = result is { Ok: true, Manager: ManagerOpinion.Unavailable } }, leader);
        return result;
    }

    private bool HasExpired(Leader leader) => time.GetElapsedTime(leader.ConfirmedAt) > MaxWait;

    private sealed record Leader(string Server, long ConfirmedAt, bool IsUnmanaged);
}
