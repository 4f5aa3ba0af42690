using HaActors.Net.Model.Vips;

namespace HaActors.Net.Providers;

/// <summary>The next call for an address.</summary>
/// <param name="IsUrgent">True if clients may be waiting for the call. It may then use the reserve of the <see cref="CallBudget"/>.</param>
internal readonly record struct ProviderCall(TimeSpan At, bool IsClaim, bool IsUrgent);

/// <summary>
/// Decides when to query the provider's route for one address, and when to claim the address (request that it be routed to this node). It
/// has no clock or I/O: times are offsets from any fixed start.
/// </summary>
internal sealed class RouteState(ProviderSettings provider)
{
    // A backup also queries, at a longer interval, so that an expired API token is noticed before a failover needs it.
    private const int BackupIntervalFactor = 10;

    // Limits the back-off, because a long one would delay the recovery from an API outage. During a long outage, the call budget limits the
    // call rate instead.
    private const int MaxRetryDoublings = 2;
    private const int MaxClaimDoublings = 6;

    private static readonly TimeSpan FailedClaimMemory = TimeSpan.FromHours(1);

    private bool _isOwner;
    private bool _isVerified;           // a query has succeeded since the takeover
    private bool _isQueryWanted = true; // an event since the last query began calls for another query
    private bool _isSuspect;            // another node may have claimed the address since the last successful query began
    private bool _isClaimNext;          // the last query found the address routed elsewhere, or failed while a claim was owed
    private bool _isClaimOwed;          // neither a query nor an accepted claim has settled the route since it became doubtful
    private bool _hasClaimFailed;       // the error stems from a claim
    private ClaimProgress _claim;
    private int _failures;
    private int _recentClaims;
    private TimeSpan _ownerSince;
    private TimeSpan _providerSince;
    private TimeSpan _lastCallAt;
    private TimeSpan _failingSince;
    private TimeSpan _nextClaimAt;
    private TimeSpan _yieldUntil;
    private TimeSpan _watchUntil;
    private TimeSpan _claimExpiresAt;
    private TimeSpan? _claimFailedAt;

    /// <summary>
    /// The progress of this node's last claim (its request to move the route). A claim is tracked even after this node has lost the VIP,
    /// until it can no longer route clients here.
    /// </summary>
    private enum ClaimProgress
    {
        Closed,
        Requested,
        InEffect,
    }

    public ProviderSettings Provider { get; private set; } = provider;

    /// <summary>The result of the last successful query.</summary>
    public RouteTarget? Target { get; private set; }

    public string Error { get; private set; } = "";

    public long Claims { get; private set; }

    /// <summary>
    /// True if this node is the owner and a query has confirmed its route. An API outage does not change a route, so failed calls make this
    /// false only if another node may have claimed the address.
    /// </summary>
    public bool IsRouted => _isOwner && _isVerified && IsHere && !(_isSuspect && Error.Length > 0);

    /// <inheritdoc cref="RouteStatus.HasLateClaim"/>
    public bool HasLateClaim => !_isOwner && _claim != ClaimProgress.Closed;

    /// <inheritdoc cref="RouteStatus.HasFailedClaim"/>
    public bool HasFailedClaim => _claimFailedAt >= _providerSince && _lastCallAt - _claimFailedAt < FailedClaimMemory;

    public ProviderCall Next
    {
        get
        {
            // Queries that keep failing after an accepted claim must not use up the reserve for the next takeover.
            var isFutile = !_isClaimOwed && _failures > MaxRetryDoublings && _lastCallAt >= _watchUntil;
            var isUrgent = _isOwner && !isFutile && _lastCallAt >= _yieldUntil && (_isSuspect || (!IsRouted && Target?.IsBlocked != true));
            var retryAt = _lastCallAt + (Timings.RetryInterval * (1 << Math.Clamp(_failures - 1, 0, MaxRetryDoublings)));
            var claimAt = new[] { _nextClaimAt, _yieldUntil, _ownerSince + Timings.ClaimDelay }.Max();
            if (_isOwner && _isClaimNext && claimAt <= retryAt)
                return new ProviderCall(claimAt, IsClaim: true, IsUrgent: true);

            var isWatching = HasLateClaim || (_isOwner && _lastCallAt < _watchUntil);
            var queryAt = _isQueryWanted ? _lastCallAt
                : isUrgent || isWatching || (Error.Length > 0 && _failures <= MaxRetryDoublings) ? retryAt
                : _lastCallAt + RoutineDelay;
            if (_isOwner && _lastCallAt < _yieldUntil && _yieldUntil < queryAt)
                queryAt = _yieldUntil;
            return new ProviderCall(queryAt, IsClaim: false, isUrgent);
        }
    }

    private ProviderTimings Timings => Provider.Timings;

    // After errors, the delay equals the time for which calls have been failing. This doubles the delay each time, yet clears the warning
    // soon after a short outage.
    private TimeSpan RoutineDelay => Error.Length > 0
        ? TimeSpan.FromTicks(Math.Min((_lastCallAt - _failingSince + Timings.RetryInterval).Ticks, Timings.Interval.Ticks))
        : Timings.Interval * (_isOwner ? 1 : BackupIntervalFactor);

    private bool IsHere => Target is { IsBlocked: false } && Target.Server == Provider.Server;

    public void SetOwner(bool isOwner, TimeSpan now)
    {
        if (isOwner == _isOwner)
            return;

        (_isOwner, _ownerSince, _isVerified, _isClaimNext) = (isOwner, now, false, false);
        ScheduleRecheck(now);
    }

    /// <summary>Requests a query and ends any back-off, because a node that no longer competes may have claimed the address.</summary>
    public void ScheduleRecheck(TimeSpan now)
    {
        _recentClaims = 0;
        _nextClaimAt = _yieldUntil = default;
        OnContested(now);
    }

    /// <summary>Requests a query, because another owner may have claimed the address. Claims continue to back off.</summary>
    public void OnContested(TimeSpan now)
    {
        if (!_isOwner)
            return;

        _isSuspect = _isQueryWanted = _isClaimOwed = true;
        StartFastPolling(now);
    }

    /// <summary>Leaves the route to another owner until the given time.</summary>
    public void YieldUntil(TimeSpan end) => _yieldUntil = end;

    /// <summary>Switches to the short query interval for the maximum duration of a claim that starts now.</summary>
    public void StartFastPolling(TimeSpan now) => _watchUntil = now + Timings.Timeout;

    /// <summary>Applies changed settings. Earlier query results are discarded if the API, account or program has changed.</summary>
    public void SetProvider(ProviderSettings next, TimeSpan now)
    {
        if (next != Provider with { Name = next.Name, Timings = next.Timings })
            (Target, _providerSince, _recentClaims, _nextClaimAt) = (null, now, 0, default);
        (Provider, _isQueryWanted, _isClaimNext) = (next, true, false);
    }

    public void OnCallStarted(ProviderCall call, TimeSpan now)
    {
        (_isQueryWanted, _isClaimNext) = (false, false);
        if (!call.IsClaim)
            return;

        (_claim, _claimExpiresAt) = (ClaimProgress.Requested, TimeSpan.MaxValue);
        // During a partition, both sides have a VIP owner. Back off, so that they do not use up the API rate limit by taking the route from
        // each other.
        var backOff = Timings.SwitchTime * (1 << Math.Min(_recentClaims++, MaxClaimDoublings));
        _nextClaimAt = now + (backOff < Timings.Interval ? backOff : Timings.Interval);
    }

    public void OnQueried(RouteTarget target, TimeSpan startedAt, TimeSpan now)
    {
        if (startedAt < _providerSince)
            return;

        (Target, _lastCallAt) = (target, now);
        _isVerified = startedAt >= _ownerSince;
        _isSuspect &= _isQueryWanted;
        _isClaimNext = _isOwner && !IsHere && !target.IsBlocked;
        _isClaimOwed = _isClaimNext || _isSuspect;
        // Keep the error of a failed claim visible until the address is routed to this node.
        if (!_isClaimNext)
            (Error, _failures) = ("", 0);
        if (IsRouted)
            _claimFailedAt = null;
        if (IsHere && now > _watchUntil)
            _recentClaims = 0;
        _claim = (_claim, IsHere) switch
        {
            _ when now >= _claimExpiresAt || IsRouted => ClaimProgress.Closed,
            (ClaimProgress.Requested, true) => ClaimProgress.InEffect,
            (ClaimProgress.InEffect, false) => ClaimProgress.Closed,
            _ => _claim,
        };
    }

    public void OnClaimed(TimeSpan now)
    {
        (Error, _failures, _lastCallAt, _isQueryWanted) = ("", 0, now, true);
        _isClaimOwed = false;
        _claimFailedAt = null;
        OnClaimEnded(now);
        StartFastPolling(now);
    }

    public void OnFailed(ProviderCall call, string error, TimeSpan now)
    {
        // Queries and claims alternate during an outage. The claim's error matters more, and a steady text is logged only once.
        _hasClaimFailed = call.IsClaim || (_hasClaimFailed && _isOwner && _failures > 0);
        if (call.IsClaim || !_hasClaimFailed)
            Error = error;
        _lastCallAt = now;
        if (_failures == 0)
            _failingSince = now;
        _failures = Math.Min(_failures + 1, MaxRetryDoublings + 1);
        if (now >= _claimExpiresAt)
            _claim = ClaimProgress.Closed;
        if (!call.IsClaim)
        {
            ClaimWithoutQuery();
            return;
        }

        _claimFailedAt = now;
        // A claim that timed out may still take effect.
        OnClaimEnded(now);
        (_nextClaimAt, _recentClaims) = (default, Math.Max(0, _recentClaims - 1));
    }

    /// <summary>Records that an urgent call is delayed by the call budget.</summary>
    public void OnThrottled(TimeSpan now)
    {
        _lastCallAt = now;
        Error = "the rate limit is reached (calls-per-hour, or the provider's own)";
        ClaimWithoutQuery();
    }

    // A needless claim is harmless, whereas a missing one leaves the clients with a dead node.
    private void ClaimWithoutQuery() => _isClaimNext = _isOwner && _isClaimOwed && Target?.IsBlocked != true;

    private void OnClaimEnded(TimeSpan now)
    {
        Claims++;
        _claimExpiresAt = now + Timings.Timeout;
    }
}
