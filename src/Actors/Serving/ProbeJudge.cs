using HaActors.Net.Traffic.Stats;

namespace HaActors.Actors.Serving;

/// <summary>
/// Decides when the servers of a backend are probed, and whether a failed probe proves an outage. A probe is sent when a visitor has
/// failed, left or waited, and none has got a page for a while. The first probe does not wait for that, because it shows whether the probe
/// works: an API may have no home page. A probe that is known to work needs one failed visitor as a witness, and any other needs several.
/// Times are in seconds.
/// </summary>
/// <param name="resemblesVisit">See <see cref="PageChecks.ResemblesVisit"/>.</param>
internal sealed class ProbeJudge(ExchangeCounters first, bool resemblesVisit)
{
    // The time without a page before a probe is sent, and before its failure counts.
    private const int SecondsBeforeProbe = 5, QuietSeconds = 10;

    // Applies once pages have succeeded although the probe got an error.
    private const int ContradictedSeconds = 30;

    // A probe that is not known to work needs this many failed visitors. A site that has never worked needs more than a crawler causes.
    private const int MinWitnesses = 3, MinFailuresFromStart = 10;

    private long _now;
    private long _lastPageAt = -ContradictedSeconds;
    private bool _hasHomePage = first.HomeResponses > 0;
    private bool _hasHadPages = first.GoodPages > 0;
    private bool _hasPassed;
    private bool _isContradicted;

    // The last probe got its response while visitors waited, as long polls do.
    private bool _waitsByDesign;

    public ProbeSeries Probes { get; } = new();

    /// <summary>True while an outage from before a restart, a reload or a move of the VIP has not ended.</summary>
    public bool InheritsOutage { get; set; }

    /// <inheritdoc cref="DueProbe.IsUrgent"/>
    public bool IsUrgent => Probes.Failure is null && (Trouble.HasBrokenPath || MayHang);

    /// <inheritdoc cref="DueProbe.SharesTimeout"/>
    public bool MayHang => Trouble.IsStalled && (!_waitsByDesign || Trouble.HasRegressed);

    /// <inheritdoc cref="DueProbe.HasLostHomePage"/>
    public bool HasLostHomePage => IsReliable && _hasHomePage && Trouble.HasLostHomePage;

    private VisitorTrouble Trouble { get; } = new();

    private bool IsDown { get; set; }

    private bool HasEverSucceeded => _hasHadPages || _lastPageAt >= 0;

    /// <inheritdoc cref="ProbeEvidence.IsReliable"/>
    private bool IsReliable => (_hasPassed || (_hasHomePage && resemblesVisit)) && !_isContradicted;

    /// <param name="awaitsRecovery">True if a finding would end with a probe that passes.</param>
    public bool WantsProbe(bool awaitsRecovery)
    {
        var isUndecided = IsReliable && Probes is { Failure: not null, HasTimedOut: false };
        var hasReason = awaitsRecovery || isUndecided || Trouble.LastAt > Probes.StartedAt;
        var backOff = awaitsRecovery ? ProbeSeries.MediumPause : ProbeSeries.LongPause;

        // The first probe shows whether the probe works, which makes the alert of a later outage quicker.
        var isFirst = Probes.StartedAt < 0 && !IsReliable;
        return hasReason && (isFirst || _now - _lastPageAt >= SecondsBeforeProbe)
            && Probes.MayStart(_now, IsReliable || (MayHang && !IsDown) ? ProbeSeries.ShortPause : backOff);
    }

    public ProbeEvidence Add(VisitCounts visits, long now)
    {
        _now = now;
        var result = Probes.Collect(now);
        CountProbe(result);
        CountSuccesses(visits);
        if (visits.BrokenPaths > 0 && !Trouble.HasBrokenPath)
            Probes.EndBackOff();
        Trouble.Add(visits, now);

        var quiet = _isContradicted && !Probes.HasTimedOut && !Trouble.HasBrokenPath ? ContradictedSeconds : QuietSeconds;
        var continues = IsDown && (Trouble.Victims > 0 || (Probes.HasTimedOut && visits.Waiting > 0));
        IsDown = Probes.Failure is not null && (continues || (now - _lastPageAt >= quiet && HasWitnesses()));
        return new(result, Probes.Failure is not null, Probes.HasTimedOut, Probes.EndedAt, Probes.GetWait(now))
        {
            IsDown = IsDown,
            IsReliable = IsReliable,
            HasEverSucceeded = HasEverSucceeded,
            LacksHomePage = HasEverSucceeded && !_hasHomePage && !_hasPassed,
            HasServedPage = _lastPageAt == now,
            Trouble = Trouble.Evidence,
        };
    }

    private void CountProbe(ProbeEvent result)
    {
        var hasPassed = result is ProbeEvent.Passed or ProbeEvent.Recovered;
        if (hasPassed || (result == ProbeEvent.Failed && !Probes.HasTimedOut))
            _waitsByDesign = Trouble.IsStalled && result != ProbeEvent.Recovered;
        if (!hasPassed)
            return;
        _hasPassed = true;
        _isContradicted = false;
        Trouble.Clear();
    }

    private void CountSuccesses(VisitCounts visits)
    {
        // A site without a working home page may consist of assets or redirects.
        _hasHomePage |= visits.HomeResponses > 0;
        _hasHadPages |= visits.Pages > 0;
        if (visits.Pages == 0 && (visits.Good == 0 || _hasHadPages || _hasHomePage || _hasPassed))
            return;

        var endsOutage = IsReliable && Trouble.HasRegressed;
        _isContradicted |= Probes is { Failure: not null, HasTimedOut: false } && !endsOutage;
        _lastPageAt = _now;
        Probes.Dismiss();
        Trouble.Clear();
    }

    private bool HasWitnesses()
    {
        var needed = IsReliable ? 1 : MinWitnesses;
        if (Probes.HasTimedOut)
            return Trouble.Victims + Trouble.Overdue >= needed && (Trouble.HasRegressed || Trouble.Abandoned + Trouble.Overdue > 0);

        // A scanner must not take down an API whose home page has always been broken.
        if (IsReliable || Trouble.HasRegressed)
            return Trouble.Victims >= needed;
        return !HasEverSucceeded && Trouble.Failed >= (InheritsOutage ? MinWitnesses : MinFailuresFromStart);
    }
}
