using HaActors.Net.Health;
using HaActors.Net.Model;

namespace HaActors.Actors.Serving;

/// <summary>The successive visits of a site's monitor to one server, or to its folder. Times are in seconds.</summary>
internal sealed class MonitorSeries(MonitorSettings settings, ServerSettings server, long createdAt)
{
    public const int FailuresToFall = 2;

    /// <summary>The <see cref="Turn"/> before the first visit, and the lowest in the regular order.</summary>
    public const long FirstTurn = -1;

    // Turns before all others.
    private const long FollowingTurn = -3, ChangedTurn = -2;

    private const int VisitorPauseSeconds = 5;

    private MonitorVisit? _visit;
    private double _previousCost;
    private int _previousRequestCount;
    private long _lastInterval;
    private bool _isOverdue;
    private int _lateSuccesses;

    // When the outstanding request fails next. Null if there is none.
    private long? _failsAt;

    // From a change of the site until the monitor has passed, or has failed twice.
    private bool _isChanged;

    // True if the visit has not waited for the interval.
    private bool _isEarly;

    // When a visitor last failed. Null if none has since the latest visit began.
    private long? _visitorFailedAt;

    // True after a pass, unless it has ended a failure. The URLs that failed together with the monitor have probably recovered with it.
    private bool _excusesKnownFailures;

    public MonitorSettings Settings { get; set; } = settings;

    public ServerSettings Server { get; set; } = server;

    /// <summary>The latest request, or null.</summary>
    public ProbeRun? Run { get; private set; }

    public long FailuresInARow { get; private set; }

    /// <summary>When the first of the failed visits began.</summary>
    public long FailingSince { get; private set; }

    /// <summary>When the last visit that has passed began, or null.</summary>
    public long? PassedAt { get; private set; }

    /// <summary>The last result, such as "status 200"; null before the first.</summary>
    public string? Detail { get; private set; }

    /// <summary>Where the last visit that has passed ended, or null.</summary>
    public VisitEnd? LastPass { get; private set; }

    /// <summary>True while the next request is due, but the server owes another site a response for longer than the timeout.</summary>
    public bool IsBlocked { get; private set; }

    /// <summary>True if the last result is a 5xx, or no complete response.</summary>
    public bool HasServerError { get; private set; }

    /// <summary>False until a visit has begun after the site's last change.</summary>
    public bool IsCurrent { get; private set; }

    /// <summary>The failures in a row since the site's last change. Null until there is a result.</summary>
    public long? CurrentFailures { get; private set; }

    /// <summary>True if the next request probably changes the state: after one failure, or the response that ends a stall.</summary>
    public bool IsUrgent =>
        FailuresInARow == 1 || (_isChanged && CurrentFailures == 1) || (_lateSuccesses == 1 && Run?.Outcome is { Ok: true });

    /// <summary>The lowest goes first.</summary>
    public long Turn => (IsFollowing, _isChanged) switch
    {
        (true, _) => FollowingTurn,
        (_, true) => ChangedTurn,
        _ => _visit?.StartedAt ?? FirstTurn,
    };

    /// <summary>True if the next request is for the target of a redirect.</summary>
    public bool IsFollowing => IsCurrent && _visit!.Next is not null;

    public MonitorHop Next => IsFollowing ? _visit!.Next! : new(Settings);

    /// <summary>False if the latest request will probably get a redirect, which says little about the server.</summary>
    public bool IsAtLastRequest => _visit?.RequestCount >= _previousRequestCount;

    private long Interval => (long)Settings.Interval.TotalSeconds;

    private long Timeout => (long)Settings.Timeout.TotalSeconds;

    // The queue alone would not notice a slow site between fast neighbours.
    private long MinInterval => Math.Max(Interval, ProbeQueue.GetInterval(_visit?.Cost ?? 0, _previousCost));

    public bool IsDue(long now) =>
        _failsAt is null && (!IsCurrent || _isChanged || IsFollowing || now - _visit!.StartedAt >= MinInterval);

    /// <summary>The time between the last two visits, or the wait for the next one if that is longer.</summary>
    public long GetEffectiveInterval(long now) => Math.Max(Math.Max(MinInterval, _lastInterval), now - (_visit?.StartedAt ?? createdAt));

    /// <summary>Requests the URL ahead of its turn, and again after a failure, so that a rollout soon has a result.</summary>
    public void OnSiteChanged()
    {
        _isChanged = true;
        IsCurrent = false;
        CurrentFailures = null;

        // A request that hangs for the previous settings says nothing about the new ones, and must not keep them from being tried.
        Run?.AbandonAfter(Timeout);
    }

    /// <summary>A URL that was already failing when the monitor passed has a fault of its own, and earns no further turn.</summary>
    /// <param name="isNew">True if a path has failed that was not failing before, or many visitors have in a row.</param>
    public void OnVisitorFailed(long now, bool isNew)
    {
        if (isNew || !_excusesKnownFailures)
            _visitorFailedAt = now;
    }

    /// <param name="latest">The latest request to the server, of any site.</param>
    public void OnQueued(ProbeRun? latest, long now) =>
        IsBlocked = latest is not null && latest.IsOverdue(now) && !latest.IsAbandoned(now) && now - latest.StartedAt >= Timeout;

    /// <summary>
    /// True if visitors have failed since the latest visit. Further failures say nothing new about a site that is down, so it waits until
    /// they pause.
    /// </summary>
    public bool WantsNextTurn(long now) =>
        Turn >= FirstTurn && _visitorFailedAt is { } failedAt && (FailuresInARow < FailuresToFall || now - failedAt >= VisitorPauseSeconds);

    /// <param name="run">The request for <see cref="Next"/>.</param>
    public void Start(ProbeRun run)
    {
        if (!IsFollowing)
            BeginVisit(run.StartedAt);
        _visit!.Add(run);
        _failsAt = run.StartedAt + Timeout;
        _isOverdue = IsBlocked = false;
        Run = run;
    }

    /// <summary>Returns true if a visit has passed. A late response does not pass, but lets the next visit start.</summary>
    public bool Collect(long now, MonitorRedirects redirects)
    {
        if (IsFollowing && redirects.Map.FindBackend(Next.Route.Backend) is null)
            IsCurrent = false;
        if (_failsAt is null)
            return false;
        if (Run!.Outcome is not { } outcome)
        {
            if (Run.IsAbandoned(now))
                _failsAt = null;
            else
                Wait(now);
            return false;
        }

        _failsAt = null;
        if (!_isOverdue && _visit!.TryFollow(outcome, Server, redirects))
            return false;
        if (outcome.Ok)
            _lateSuccesses = _isOverdue ? _lateSuccesses + 1 : 0;

        // The node's own lack of sockets says nothing about the site.
        if (_isOverdue || outcome.Code == ProbeCode.SOCKERR)
            return false;
        Count(outcome);
        return outcome.Ok;
    }

    private void BeginVisit(long now)
    {
        _lastInterval = now - (_visit?.StartedAt ?? createdAt);
        _isEarly = _visit is not null && _lastInterval < Interval;
        _visitorFailedAt = null;
        _previousCost = _visit?.Cost ?? 0;
        _previousRequestCount = _visit?.RequestCount ?? 0;
        _visit = new MonitorVisit(Settings, now);
        IsCurrent = true;
    }

    private void Wait(long now)
    {
        if (now >= _failsAt)
        {
            _isOverdue = true;
            _failsAt = now + Interval;
            Count(new(ProbeCode.L7TOUT, $"no answer within {Timeout} s", default));
        }

        // A rollout cannot wait for a long interval.
        if (_isChanged && IsCurrent && now - Run!.StartedAt >= FailuresToFall * Timeout)
            SetCurrentFailures(FailuresToFall);
    }

    private void Count(ProbeResult result)
    {
        if (FailuresInARow == 0)
            FailingSince = _visit!.StartedAt;
        _excusesKnownFailures = result.Ok && FailuresInARow == 0;
        if (result.Ok)
        {
            PassedAt = _visit!.StartedAt;
            LastPass = _visit.End;
        }

        // Two failures within moments are no outage. With a long interval, nothing would soon end it.
        if (result.Ok || !_isEarly || FailuresInARow == 0)
            FailuresInARow = result.Ok ? 0 : FailuresInARow + 1;
        _isEarly = false;
        Detail = _visit!.Describe(result.Detail);
        HasServerError = !result.Ok && result.Page is not { Status: < 500 };
        if (IsCurrent)
            SetCurrentFailures(result.Ok ? 0 : (CurrentFailures ?? 0) + 1);
    }

    private void SetCurrentFailures(long count)
    {
        CurrentFailures = count;
        _isChanged &= count is > 0 and < FailuresToFall;
    }
}
