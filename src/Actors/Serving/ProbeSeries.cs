using HaActors.Net.Health;

namespace HaActors.Actors.Serving;

/// <summary>What one reading has added to a <see cref="ProbeSeries"/>.</summary>
internal enum ProbeEvent
{
    None,
    Passed,

    /// <summary>A probe has passed, and the one before it had failed.</summary>
    Recovered,

    /// <summary>An error, a timeout or a late response.</summary>
    Failed,
}

/// <summary>
/// The successive status probes of one backend or server. Its owner collects each result with the next reading of the counters. Times are
/// in seconds.
/// </summary>
internal sealed class ProbeSeries
{
    /// <summary>The limits of the pause after a failure, which starts at a second and doubles.</summary>
    public const int ShortPause = 4, MediumPause = 40, LongPause = 600;

    public const int NotFound = 404;
    public const string NotFoundText = "status 404";

    private const int PauseAfterPass = 10;
    private const int IntervalPerCost = 10, MaxSlowInterval = 180;
    private const string VisitorsText = "the home page fails";

    private static readonly string TimeoutText = $"no answer within {ProbeRun.TimeoutSeconds} s";

    private List<ProbeRun> _runs = [];
    private bool _awaitsResult;
    private bool _awaitsLateResponse;
    private double _previousCost;
    private int _backOff;

    /// <summary>Why the last probe has failed on all servers. Null if it has passed, or there was none.</summary>
    public string? Failure { get; private set; }

    /// <summary>Like <see cref="Failure"/>, but null if only visitors have seen it.</summary>
    public string? ProbedFailure => Failure == VisitorsText ? null : Failure;

    public bool HasTimedOut => Failure == TimeoutText;

    public bool LacksPage => Failure == NotFoundText;

    /// <summary>That of the last <see cref="DueProbe"/>.</summary>
    public bool SeeksPage { get; private set; }

    /// <summary>True if the last probe has got a status below 400.</summary>
    public bool HasFoundPage => _runs.Exists(run => run.Outcome?.Page is { Status: < 400 });

    public long StartedAt { get; private set; } = -1;

    /// <summary>When the last result was collected.</summary>
    public long EndedAt { get; private set; } = -PauseAfterPass;

    private double Cost => _runs.Select(run => run.Cost).DefaultIfEmpty().Min();

    /// <summary>For how long the current probe has been without a result.</summary>
    public long GetWait(long now) => _awaitsResult ? now - StartedAt : 0;

    /// <param name="maxPause">One of the constants.</param>
    public bool MayStart(long now, int maxPause) => !_awaitsResult
        && now - EndedAt >= (_backOff == 0 ? PauseAfterPass : Math.Min(_backOff, maxPause))
        && now - StartedAt >= Math.Min(IntervalPerCost * Math.Min(Cost, _previousCost), MaxSlowInterval);

    public void Start(List<ProbeRun> runs, long now, bool seeksPage = false)
    {
        SeeksPage = seeksPage;
        _previousCost = Cost;
        _runs = runs;
        _awaitsResult = true;
        _awaitsLateResponse = false;
        StartedAt = now;
    }

    /// <summary>No probe can start, because each server still owes the response to an earlier one.</summary>
    public void ShareTimeout() => Failure = TimeoutText;

    /// <summary>No probe can start, but visitors have made the same request in vain.</summary>
    public void AdoptVisitorsFailure() => Failure ??= VisitorsText;

    /// <summary>Discards the last and the outstanding result, because a visitor has given better evidence.</summary>
    public void Dismiss()
    {
        Failure = null;
        _awaitsResult = _awaitsLateResponse = false;
    }

    public void EndBackOff()
    {
        _backOff = Math.Min(_backOff, 1);
        _previousCost = 0;
    }

    public ProbeEvent Collect(long now)
    {
        if (_awaitsResult)
            return CollectResult(now);
        if (!_awaitsLateResponse || _runs.Exists(run => run.Outcome is null))
            return ProbeEvent.None;
        _awaitsLateResponse = false;
        return Cost > 0 ? ProbeEvent.Failed : ProbeEvent.None;
    }

    private ProbeEvent CollectResult(long now)
    {
        var outcomes = _runs.ConvertAll(run => SeeksPage && run.Outcome is { Page.Status: NotFound } missing
            ? missing with { Code = ProbeCode.L7STS, Detail = NotFoundText }
            : run.Outcome);
        var isIncomplete = outcomes.Exists(outcome => outcome is null);
        var hasPassed = outcomes.Exists(outcome => outcome is { Ok: true });
        if (isIncomplete && !hasPassed && GetWait(now) < ProbeRun.TimeoutSeconds)
            return ProbeEvent.None;

        _awaitsResult = false;
        EndedAt = now;
        if (hasPassed)
        {
            var result = Failure is null ? ProbeEvent.Passed : ProbeEvent.Recovered;
            Failure = null;
            _backOff = 0;
            return result;
        }

        if (outcomes[0] is { Code: ProbeCode.SOCKERR })
            return ProbeEvent.None;
        Failure = outcomes[0]?.Detail ?? TimeoutText;
        _awaitsLateResponse = isIncomplete;
        _backOff = Math.Clamp(2 * _backOff, 1, LongPause);
        return ProbeEvent.Failed;
    }
}
