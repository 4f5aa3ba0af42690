using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Backends.Failover;

/// <summary>
/// Decides from the results of requests which servers of a backend are suspects, and when they get trials. It has no clock and no I/O;
/// times are loop time in milliseconds. All loops share it. Only evidence of a fault takes the lock. Healthy traffic updates the records
/// without one, because a lost update does no harm.
/// </summary>
internal sealed class FailoverPolicy
{
    // A shorter silence is normal for a server with few workers, and is not reported.
    private const long UnresponsiveMilliseconds = 10_000;

    private const long MinConnectMilliseconds = 250;

    // A good response subtracts 1. Three failures in a row make a suspect, and so do two that another server then handles.
    private const int FailurePoints = 4;
    private const int ComparisonPoints = 6;
    private const int SuspectScore = 12;

    // The score that makes a suspect while the other servers fail some requests too.
    private const int MaxScore = 40;

    private const int MaxErrorsOfSubstitute = 4;

    private const int TrialsToClear = 5;
    private const long TrialIntervalMilliseconds = 1000;
    private const long MinBackoffMilliseconds = 500;
    private const long MaxBackoffMilliseconds = 8000;
    private const long MaxConnectBackoffMilliseconds = 2000;
    private const long UnsafeTrialDelayMilliseconds = 5000;

    // Evidence for or against a server lapses after this time.
    private const long EvidenceMilliseconds = 30_000;
    private const long InUseMilliseconds = 600_000;

    private readonly Lock _lock = new();
    private readonly List<ServerRecord> _suspects = [];
    private readonly RequestClasses _classes = new();
    private readonly RepeatBudget _budget = new();
    private volatile ServerRecord[] _active = [];
    private volatile bool _hasSuspects;
    private long _typicalConnect;
    private long _usedAt = ServerRecord.Never;
    private long _safeRequestAt = ServerRecord.Never;

    public Outage Outage { get; } = new();

    public bool HasSuspects => _hasSuspects;

    /// <summary>The time after which a connection attempt is given up, if there is another server.</summary>
    public long ConnectLimit => Math.Max(MinConnectMilliseconds, 4 * _typicalConnect);

    /// <summary>False if the backend has had no requests for minutes, or has been removed.</summary>
    public bool IsInUse(long now) => now - _usedAt < InUseMilliseconds;

    /// <summary>Sets the servers that accept new sessions. One that returns to them is trusted again.</summary>
    public void SetServers(ServerRecord[] active, long now)
    {
        lock (_lock)
        {
            foreach (var added in active.Where(server => !server.IsActive))
            {
                Clear(added);
                added.LimitScores(0);
                added.FailsWrites = false;
                added.Silence.ForgetTimeout();
                Outage.End();
            }

            foreach (var removed in _active.Except(active))
            {
                removed.IsActive = false;
                removed.MayBeRestarting = true;
            }

            foreach (var server in active)
                server.IsActive = true;
            _active = active;
            if (active.Length == 0)
                Outage.Observe(now);
        }
    }

    /// <param name="requests">The backend's requests in the last second.</param>
    public void OnSecond(long requests, long now)
    {
        _budget.OnSecond(requests);
        if (_active.Length > 0)
            Outage.ForgetIfUnobserved(now);
        if (_hasSuspects)
            ClearLapsed(now);
    }

    public ServerRank RankOf(ServerRecord server, TrialUse use, long now) => server.Fault switch
    {
        ServerFault.None => server.Silence.IsSilent ? ServerRank.Silent : ServerRank.Preferred,
        ServerFault.Unresponsive => ServerRank.Unresponsive,
        _ when IsTrialDue(server, use, now) => ServerRank.Preferred,
        ServerFault.Unreachable => ServerRank.Unreachable,
        _ => ServerRank.Responding,
    };

    /// <summary>True if the server may take the turn of another. One that only sends errors is quick, but not better.</summary>
    public static bool CanSubstitute(ServerRecord server) =>
        server is { Fault: ServerFault.None, Silence: { IsSilent: false, HasTimedOut: false }, ErrorsInARow: <= MaxErrorsOfSubstitute };

    /// <summary>Like <see cref="CanSubstitute"/>, but also false until good responses have made up for the server's failures.</summary>
    public static bool HasNoRecentFailure(ServerRecord server, long now) =>
        CanSubstitute(server) && PointsOf(server.ScoreOf(ScoreKind.All), now) < FailurePoints;

    /// <summary>Called when a server has been chosen by its rank.</summary>
    public void OnSelected(ServerRecord server, TrialUse use, long now)
    {
        if (_hasSuspects && use == TrialUse.Safe && _safeRequestAt != now)
            _safeRequestAt = now;
        if (server.Fault != ServerFault.None)
            server.NextTrial = Math.Max(server.NextTrial, now + TrialIntervalMilliseconds);
    }

    /// <param name="duration">The time to connect; negative for a connection that is reused.</param>
    public void OnConnected(ServerRecord server, long duration)
    {
        Outage.End();
        if (duration >= 0 && (_typicalConnect + duration) / 2 is var typical && typical != _typicalConnect)
            _typicalConnect = typical;
        ClearIf(server, ServerFault.Unreachable);
    }

    public void OnConnectFailed(ServerRecord server, long now)
    {
        server.MayBeRestarting = true;
        lock (_lock)
        {
            if (!server.IsActive || server.Fault == ServerFault.Unresponsive)
                return;
            Suspect(server, ServerFault.Unreachable, now);
            server.NextTrial = Math.Min(server.NextTrial, now + MaxConnectBackoffMilliseconds);
        }
    }

    public void OnSent(ServerRecord server, long now)
    {
        server.Silence.OnSent(now);
        if (now - _usedAt > 1000)
            _usedAt = now;
    }

    /// <summary>Handles a response. A status such as 404 counts neither for nor against the server.</summary>
    public void OnResponse(in Attempt attempt, int status, long now)
    {
        var server = attempt.Server;
        server.Silence.OnResponse(now);
        server.MayBeRestarting = false;
        server.ErrorsInARow = status < 400 ? 0 : server.ErrorsInARow + 1;
        ClearIf(server, ServerFault.Unresponsive);
        if (IsFailure(status))
            OnFailure(attempt, now);
        if (status >= 400)
            return;
        _classes.OnSuccess(attempt.Class, now);
        server.ScoreOf(ScoreKind.All).OnSuccess(now);
        server.ScoreOf(KindOf(attempt)).OnSuccess(now);
        if (server.FailsWrites ? attempt.IsWrite : server.Fault == ServerFault.Errors)
            PassTrial(attempt, now);
    }

    /// <summary>501 and 505 concern the request, not the server.</summary>
    public static bool IsFailure(int status) => status is 500 or 502 or 503 or 504;

    /// <summary>Handles a failure status, an invalid response, a timeout, or a new connection that closed without a response.</summary>
    public void OnFailure(in Attempt attempt, long now)
    {
        // A page that has not worked anywhere may be broken itself. Only many different ones are evidence against the server.
        if (_classes.Works(attempt.Class, now))
            Strike(attempt, FailurePoints, now);
        else if (attempt.Class != attempt.Server.FailedClass)
            Strike(attempt, FailurePoints / 2, now);
        attempt.Server.FailedClass = attempt.Class;
    }

    /// <summary>Handles a new or reused connection that closed without a response.</summary>
    public static void OnDropped(ServerRecord server) => server.MayBeRestarting = true;

    /// <summary>Takes a second attempt from the budget.</summary>
    public bool TryBeginRepeat(in Attempt first, long now) => _budget.TryTake(isDoubtful: _classes.IsBroken(first.Class, now));

    /// <summary>Handles the result of an attempt that <see cref="TryBeginRepeat"/> has allowed.</summary>
    public void OnRepeatEnded(in Attempt first, ServerRecord second, bool hasSucceeded, long now)
    {
        if (!hasSucceeded)
        {
            _classes.OnFailedTwice(first.Class, now);
            return;
        }

        _budget.Refund();
        if (second != first.Server)
            Strike(first, ComparisonPoints, now);
    }

    /// <summary>Handles a probe that the server has ignored.</summary>
    public void OnProbeIgnored(ServerRecord server, long now)
    {
        lock (_lock)
        {
            var isLong = server.Silence.IsSilent && now - server.Silence.ProbedAt >= UnresponsiveMilliseconds;
            if (isLong && (server.Fault == ServerFault.Unresponsive || FindBetterThan(server, ScoreKind.All, now) is not null))
                Suspect(server, ServerFault.Unresponsive, now);
        }
    }

    public void OnProbeEnded(ServerRecord server, long now)
    {
        server.Silence.OnProbeEnded(now);
        ClearIf(server, ServerFault.Unresponsive);
    }

    private static ScoreKind KindOf(in Attempt attempt) => attempt.IsWrite ? ScoreKind.Writes : ScoreKind.Reads;

    private static int PointsOf(in FailureScore score, long now) => now - score.StruckAt > EvidenceMilliseconds ? 0 : score.Points;

    private static void AddPoints(ref FailureScore score, int points, long now)
    {
        score.Points = Math.Min(PointsOf(score, now) + points, MaxScore);
        score.StruckAt = now;
    }

    private static bool DoesWell(ServerRecord server, ScoreKind kind, long now) =>
        HasNoRecentFailure(server, now)
        && PointsOf(server.ScoreOf(kind), now) < FailurePoints
        && now - server.ScoreOf(kind).SucceededAt < EvidenceMilliseconds;

    private bool IsTrialDue(ServerRecord server, TrialUse use, long now)
    {
        if (use == TrialUse.Never || now < server.NextTrial || server.Silence.IsSilent)
            return false;
        if (server is { FailsWrites: true, Fault: ServerFault.Errors })
            return use == TrialUse.Write && now - server.EvidenceAt >= UnsafeTrialDelayMilliseconds;
        return use == TrialUse.Safe
            || server.Fault == ServerFault.Unreachable
            || now - Math.Max(_safeRequestAt, server.EvidenceAt) >= UnsafeTrialDelayMilliseconds;
    }

    private void PassTrial(in Attempt attempt, long now)
    {
        lock (_lock)
        {
            var server = attempt.Server;
            if (attempt.SentAt <= server.EvidenceAt)
                return;
            if (server.Fault == ServerFault.Errors)
            {
                server.NextTrial = now;
                if (--server.TrialsLeft == 0)
                    Clear(server);
            }

            server.FailsWrites &= server.Fault != ServerFault.None;
        }
    }

    private void Strike(in Attempt attempt, int points, long now)
    {
        lock (_lock)
        {
            var server = attempt.Server;
            var kind = KindOf(attempt);
            AddPoints(ref server.ScoreOf(ScoreKind.All), points, now);

            // Few successes may offset these points. So they need a success since the last failure, which a URL that has just
            // broken on all servers does not have.
            var worksElsewhere = _classes.Works(attempt.Class, now)
                && _classes.HasSucceededSince(attempt.Class, server.ScoreOf(kind).StruckAt);
            if (worksElsewhere)
                AddPoints(ref server.ScoreOf(kind), points, now);
            if (FindBetterThan(server, ScoreKind.All, now) is null)
                return;

            var failsKind = worksElsewhere && ((attempt.IsWrite && server.FailsWrites) || IsOverLimit(server, kind, now));
            var hasFailedTrial = server.Fault == ServerFault.Errors && attempt.SentAt > server.EvidenceAt;
            if (hasFailedTrial || (server.Fault == ServerFault.None && (failsKind || IsOverLimit(server, ScoreKind.All, now))))
                Suspect(server, ServerFault.Errors, now);

            // A server that also fails reads can show its recovery with reads, which costs no client a write.
            var reads = server.ScoreOf(ScoreKind.Reads);
            if (failsKind && attempt.IsWrite && server.Fault == ServerFault.Errors && reads.SucceededAt >= reads.StruckAt)
                server.FailsWrites = true;
        }
    }

    private bool IsOverLimit(ServerRecord server, ScoreKind kind, long now) =>
        FindBetterThan(server, kind, now) is { } better
        && server.ScoreOf(kind).Points >= (now - better.ScoreOf(kind).StruckAt > EvidenceMilliseconds ? SuspectScore : MaxScore);

    /// <summary>Returns the other server that has done well for the longest time, or null if none does well.</summary>
    private ServerRecord? FindBetterThan(ServerRecord server, ScoreKind kind, long now)
    {
        ServerRecord? best = null;
        foreach (var other in _active)
        {
            if (other == server || !DoesWell(other, kind, now))
                continue;
            if (best is null || other.ScoreOf(kind).StruckAt < best.ScoreOf(kind).StruckAt)
                best = other;
        }

        return best;
    }

    private void Suspect(ServerRecord server, ServerFault fault, long now)
    {
        var isRecent = now - server.EvidenceAt < EvidenceMilliseconds;
        server.Backoff = isRecent ? Math.Min(2 * server.Backoff, MaxBackoffMilliseconds) : MinBackoffMilliseconds;
        server.EvidenceAt = now;
        server.NextTrial = now + server.Backoff;
        server.TrialsLeft = TrialsToClear;
        server.LimitScores(SuspectScore);
        if (server.Fault == ServerFault.None)
        {
            server.Suspicions++;
            _suspects.Add(server);
            _hasSuspects = true;
        }

        server.Fault = fault;
    }

    private void ClearIf(ServerRecord server, ServerFault fault)
    {
        if (server.Fault != fault)
            return;
        lock (_lock)
        {
            if (server.Fault == fault)
                Clear(server);
        }
    }

    private void ClearLapsed(long now)
    {
        lock (_lock)
        {
            for (var i = _suspects.Count - 1; i >= 0; i--)
            {
                if (now - _suspects[i].EvidenceAt > EvidenceMilliseconds)
                    Clear(_suspects[i]);
            }
        }
    }

    private void Clear(ServerRecord server)
    {
        server.Fault = ServerFault.None;
        _suspects.Remove(server);
        _hasSuspects = _suspects.Count > 0;
    }
}
