using HaActors.Net.Traffic.Stats;

namespace HaActors.Proxy.Backends.Failover;

/// <summary>
/// Decides from the results of requests which servers of a backend are suspects, when they get trials, and when a request that waits for a
/// response may move. It has no clock and no I/O; times are loop time in milliseconds. All loops share it. Only evidence of a fault takes
/// the lock. Healthy traffic updates estimates without one, because a lost update does no harm.
/// </summary>
internal sealed class FailoverPolicy
{
    /// <summary>How long a server must be silent before a request that may be the cause, or a sticky client, leaves it.</summary>
    public const long LongSilenceMilliseconds = 5000;

    // The same for requests that may take nearly as long on a healthy server.
    private const long LongestSilenceMilliseconds = 8000;

    private const long MinOverdueMilliseconds = 500;
    private const long MaxOverdueMilliseconds = 2000;
    private const long MinConnectMilliseconds = 250;

    // A good response subtracts 1. Three failures in a row make a suspect, and so do two that another server then handles.
    private const int FailurePoints = 4;
    private const int ComparisonPoints = 6;
    private const int SuspectScore = 12;
    private const int MaxScore = 16;

    private const int TrialsToClear = 5;
    private const long MinBackoffMilliseconds = 500;
    private const long MaxBackoffMilliseconds = 8000;
    private const long MaxConnectBackoffMilliseconds = 2000;
    private const long UnsafeTrialDelayMilliseconds = 5000;

    private const int StalledRequests = 4;
    private const long MinProbeIntervalMilliseconds = 1000;
    private const long MaxProbeIntervalMilliseconds = 8000;

    // Evidence for or against a server lapses after this time.
    private const long EvidenceMilliseconds = 30_000;
    private const long InUseMilliseconds = 600_000;

    private readonly Lock _lock = new();
    private readonly List<ServerRecord> _suspects = [];
    private readonly RequestClasses _classes = new();
    private readonly RepeatBudget _budget = new();
    private volatile ServerRecord[] _active = [];
    private volatile bool _hasSuspects;
    private long _typicalResponse = 50;
    private long _typicalConnect;
    private long _sampledAt = ServerRecord.Never;
    private long _usedAt = ServerRecord.Never;
    private long _safeRequestAt = ServerRecord.Never;

    public Outage Outage { get; } = new();

    public bool HasSuspects => _hasSuspects;

    /// <summary>The time after which a response is overdue.</summary>
    public long OverdueAfter => Math.Clamp(4 * _typicalResponse, MinOverdueMilliseconds, MaxOverdueMilliseconds);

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
                added.Score = 0;
                Outage.End();
            }

            foreach (var removed in _active.Except(active))
                removed.IsActive = false;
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
        if (requests > 0)
            _usedAt = now;
        if (_active.Length > 0)
            Outage.ForgetIfUnobserved(now);
        if (_hasSuspects)
            ClearLapsed(now);
    }

    public ServerRank RankOf(ServerRecord server, TrialUse use, long now) => server.Fault switch
    {
        ServerFault.None => IsStalled(server, now) ? ServerRank.Stalled : ServerRank.Preferred,
        ServerFault.Unresponsive => ServerRank.Unresponsive,
        _ when IsTrialDue(server, use, now) => ServerRank.Preferred,
        ServerFault.Unreachable => ServerRank.Unreachable,
        _ => ServerRank.Responding,
    };

    /// <summary>
    /// True for a moment after several requests got no response. At a high rate, this keeps hundreds of requests from a server that has
    /// frozen, until a probe decides.
    /// </summary>
    public bool IsStalled(ServerRecord server, long now) =>
        server.Unanswered >= StalledRequests
        && now - server.WaitingSince > (2 * _typicalResponse) + 50
        && now - server.WaitingSince < 3 * OverdueAfter;

    /// <summary>Called when a server has been chosen by its rank.</summary>
    public void OnSelected(ServerRecord server, TrialUse use, long now)
    {
        if (use == TrialUse.Safe && _safeRequestAt != now)
            _safeRequestAt = now;
        if (server.Fault != ServerFault.None)
            server.NextTrial = Math.Max(server.NextTrial, now + (2 * OverdueAfter));
    }

    /// <param name="duration">The time to connect; negative for a connection that is reused.</param>
    public void OnConnected(ServerRecord server, long duration)
    {
        Outage.End();
        if (duration >= 0 && (_typicalConnect + duration) / 2 is var typical && typical != _typicalConnect)
            _typicalConnect = typical;
        if (server.Fault != ServerFault.Unreachable)
            return;
        lock (_lock)
        {
            if (server.Fault == ServerFault.Unreachable)
                Clear(server);
        }
    }

    public void OnConnectFailed(ServerRecord server, long now)
    {
        lock (_lock)
        {
            if (!server.IsActive || server.Fault == ServerFault.Unresponsive)
                return;
            Suspect(server, ServerFault.Unreachable, now);
            server.NextTrial = Math.Min(server.NextTrial, now + MaxConnectBackoffMilliseconds);
        }
    }

    /// <param name="isAlone">True if the server has no other request from this node.</param>
    public static void OnSent(ServerRecord server, bool isAlone, long now)
    {
        if (isAlone || server.Unanswered == 0)
        {
            server.WaitingSince = now;
            server.Unanswered = 0;
        }

        server.Unanswered++;
    }

    /// <summary>Handles a response whose status is not a failure.</summary>
    public void OnSuccess(in Attempt attempt, long now)
    {
        var server = attempt.Server;
        OnResponded(server, now);
        var duration = now - attempt.SentAt;
        if (duration < OverdueAfter)
        {
            _classes.OnTimely(attempt.Class, now);
            SampleResponseTime(duration, now);
        }
        else
        {
            var wasExpected = !_classes.IsQuick(attempt.Class);
            if (server.Fault == ServerFault.None)
                _classes.OnLate(attempt.Class, duration, now);
            if (!wasExpected)
                return;
        }

        server.SucceededAt = now;
        if (server.Score is > 0 and var score)
            server.Score = score - 1;
        if (server.Fault != ServerFault.None)
            PassTrial(attempt, now);
    }

    /// <summary>Handles a failure status, an invalid response, or a connection that closed without a response.</summary>
    public void OnFailure(in Attempt attempt, bool hasResponded, long now)
    {
        if (hasResponded)
            OnResponded(attempt.Server, now);
        if (_classes.Works(attempt.Class, now))
            Strike(attempt, ServerFault.Errors, FailurePoints, now);
    }

    /// <summary>Called once for a request that has had no response for <see cref="OverdueAfter"/>.</summary>
    public void OnOverdue(in Attempt attempt, long now)
    {
        if (_classes.IsQuick(attempt.Class))
            Strike(attempt, ServerFault.Slow, FailurePoints, now);
    }

    /// <summary>
    /// True if the evidence about the server justifies sending an overdue request again. The time that the request has taken never does.
    /// </summary>
    public bool MayMove(in Attempt attempt, bool isSticky, long now)
    {
        var server = attempt.Server;
        var longest = _classes.GetLongest(attempt.Class, now);
        var isQuick = _classes.IsQuick(attempt.Class);
        var silence = isQuick && longest < 2 * MaxOverdueMilliseconds ? LongSilenceMilliseconds : LongestSilenceMilliseconds;
        // The server passes probes, but responds neither to this request nor to its trials.
        if (server.Fault == ServerFault.Slow)
            return isQuick && !isSticky && server.FailedTrials >= 2 && now - Math.Max(attempt.SentAt, server.RespondedAt) >= silence;
        if (server.Fault != ServerFault.Unresponsive)
            return false;
        // A server with a single worker fails a probe while it works on one slow request. That request was sent before the others.
        var mayBeCause = attempt.SentAt <= server.SilentSince || !isQuick || longest >= MaxOverdueMilliseconds;
        return !(mayBeCause || isSticky) || now - Math.Max(attempt.SentAt, server.SilentSince) >= silence;
    }

    /// <summary>Takes a second attempt from the budget.</summary>
    public bool TryBeginRepeat(in Attempt first, long now) => _budget.TryTake(isDoubtful: _classes.IsBroken(first.Class, now));

    /// <summary>Handles the result of an attempt that <see cref="TryBeginRepeat"/> has allowed.</summary>
    /// <param name="fault">What went wrong in the first attempt.</param>
    public void OnRepeatEnded(in Attempt first, ServerFault fault, ServerRecord second, bool hasSucceeded, long now)
    {
        if (!hasSucceeded)
        {
            _classes.OnFailedTwice(first.Class, now);
            return;
        }

        _budget.Refund();
        if (fault == ServerFault.Errors && second != first.Server)
            Strike(first, fault, ComparisonPoints, now);
    }

    /// <summary>Returns true if the caller must now probe the server of an overdue request, and report the result.</summary>
    public bool TryBeginProbe(in Attempt attempt, long now)
    {
        var server = attempt.Server;
        var silence = _classes.IsSlow(attempt.Class) ? 4 * OverdueAfter : OverdueAfter / 2;
        // The interval doubles while the same request waits, as a long poll does.
        var interval = Math.Clamp(server.ProbedAt - attempt.SentAt, MinProbeIntervalMilliseconds, MaxProbeIntervalMilliseconds);
        if (server.Fault == ServerFault.Unresponsive || now - server.RespondedAt < silence || now - server.ProbedAt < interval)
            return false;
        lock (_lock)
        {
            if (server.IsBeingProbed || !HasControlFor(server, now))
                return false;
            server.ProbedAt = now;
            return server.IsBeingProbed = true;
        }
    }

    /// <summary>Handles a probe that the server has ignored while another server responded to it.</summary>
    public void OnProbeFailed(ServerRecord server, long now)
    {
        lock (_lock)
        {
            server.IsBeingProbed = false;
            if (server.RespondedAt > server.ProbedAt)
                return;
            server.SilentSince = server.Unanswered > 0 ? Math.Min(server.WaitingSince, server.ProbedAt) : server.ProbedAt;
            Suspect(server, ServerFault.Unresponsive, now);
        }
    }

    /// <summary>Handles a probe that has shown nothing against the server.</summary>
    public static void OnProbeEnded(ServerRecord server) => server.IsBeingProbed = false;

    /// <summary>Handles a further probe that an unresponsive server has ignored.</summary>
    public static void OnStillSilent(ServerRecord server, long now) => server.EvidenceAt = now;

    /// <summary>Lets a server that was unresponsive have trials.</summary>
    public void OnSilenceEnded(ServerRecord server)
    {
        lock (_lock)
        {
            if (server.Fault == ServerFault.Unresponsive)
                server.Fault = ServerFault.Slow;
        }
    }

    private static bool DoesWell(ServerRecord server, long now) =>
        server.Fault == ServerFault.None
        && (server.Score < FailurePoints || now - server.StruckAt > EvidenceMilliseconds)
        && now - server.SucceededAt < EvidenceMilliseconds;

    private bool IsTrialDue(ServerRecord server, TrialUse use, long now)
    {
        if (use == TrialUse.Never || now < server.NextTrial)
            return false;
        return use == TrialUse.Safe
            || server.Fault == ServerFault.Unreachable
            || now - Math.Max(_safeRequestAt, server.EvidenceAt) >= UnsafeTrialDelayMilliseconds;
    }

    private void OnResponded(ServerRecord server, long now)
    {
        server.RespondedAt = now;
        server.Unanswered = 0;
        if (server.Fault == ServerFault.Unresponsive)
            OnSilenceEnded(server);
    }

    // Moves the estimate a step towards the sample, which approximates the median. One sample per tick of the clock is enough.
    private void SampleResponseTime(long duration, long now)
    {
        if (now == _sampledAt)
            return;
        _sampledAt = now;
        var typical = _typicalResponse;
        _typicalResponse = typical + (Math.Sign(duration - typical) * (1 + (typical / 16)));
    }

    private void PassTrial(in Attempt attempt, long now)
    {
        lock (_lock)
        {
            var server = attempt.Server;
            if (server.Fault is not (ServerFault.Errors or ServerFault.Slow) || attempt.SentAt <= server.EvidenceAt)
                return;
            server.NextTrial = now;
            server.FailedTrials = 0;
            if (--server.TrialsLeft == 0)
                Clear(server);
        }
    }

    private void Strike(in Attempt attempt, ServerFault fault, int points, long now)
    {
        lock (_lock)
        {
            var server = attempt.Server;
            server.Score = Math.Min((now - server.StruckAt > EvidenceMilliseconds ? 0 : server.Score) + points, MaxScore);
            server.StruckAt = now;
            if (!HasBetterThan(server, now))
            {
                // All servers are in trouble, as under overload. The capacity of the slow ones is needed.
                if (_hasSuspects && server is { Fault: ServerFault.None, Score: >= 2 * FailurePoints })
                    ClearWhere(static suspect => suspect.Fault == ServerFault.Slow);
            }
            else if (server.Fault == ServerFault.None)
            {
                if (server.Score >= SuspectScore)
                    Suspect(server, fault, now);
            }
            else if (server.Fault is ServerFault.Errors or ServerFault.Slow && attempt.SentAt > server.EvidenceAt)
            {
                server.FailedTrials++;
                Suspect(server, fault, now);
            }
        }
    }

    private bool HasBetterThan(ServerRecord server, long now)
    {
        foreach (var other in _active)
        {
            if (other != server && DoesWell(other, now))
                return true;
        }

        return false;
    }

    // If the other servers are late too, a probe would show nothing and only add to their load.
    private bool HasControlFor(ServerRecord server, long now)
    {
        foreach (var other in _active)
        {
            var isWaiting = other.Unanswered > 0 && now - other.WaitingSince > OverdueAfter / 2;
            var isStruck = other.Score >= FailurePoints && now - other.StruckAt < MinProbeIntervalMilliseconds;
            if (other != server && other.Fault == ServerFault.None && !isWaiting && !isStruck)
                return true;
        }

        return false;
    }

    private void Suspect(ServerRecord server, ServerFault fault, long now)
    {
        var isRecent = now - server.EvidenceAt < EvidenceMilliseconds;
        // A probe confirms the evidence of the request that caused it, so it does not lengthen the pause again.
        if (!isRecent || fault != ServerFault.Unresponsive)
            server.Backoff = isRecent ? Math.Min(2 * server.Backoff, MaxBackoffMilliseconds) : MinBackoffMilliseconds;
        server.EvidenceAt = now;
        server.NextTrial = now + server.Backoff;
        server.TrialsLeft = TrialsToClear;
        if (server.Fault == ServerFault.None)
        {
            server.FailedTrials = 0;
            server.Suspicions++;
            _suspects.Add(server);
            _hasSuspects = true;
        }

        server.Fault = fault;
    }

    private void ClearLapsed(long now) => ClearWhere(server => now - server.EvidenceAt > EvidenceMilliseconds);

    private void ClearWhere(Predicate<ServerRecord> matches)
    {
        lock (_lock)
        {
            for (var i = _suspects.Count - 1; i >= 0; i--)
            {
                if (matches(_suspects[i]))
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
