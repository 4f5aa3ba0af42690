using HaActors.Actors.Model;
using HaActors.Net.Status;

namespace HaActors.Actors.Serving;

/// <summary>A backend's verdict, with the details for the node's report.</summary>
internal sealed record VisitFinding(RequestVerdict Verdict, FailureShare Share);

/// <summary>
/// Derives the verdict and the period of failures from the evidence of one reading. The first row that applies decides, and each class
/// has its own thresholds. A page is a success other than a redirect or an asset. Pure. Times are in seconds.
/// <code>
/// evidence                                                            verdict  it ends when
/// ProbeJudge: the probe fails, and visitors confirm that              outage   the probe passes, or a page succeeds
/// VisitorTrouble: visitors leave working paths while the probe waits  outage   the probe has a result, or a response arrives
/// LossStreak: successive losses on paths that had worked              outage   a request succeeds, if only after its client has left
/// FailureQuota: a quarter of the requests fail                        outage   three succeed in a row, or the share is below 10%
/// LossStreak of one path, while others work                           warning  a request for that path succeeds
/// LastingErrors: errors that a bot could explain                      warning  requests succeed, and none has failed for a while
/// SlowResponses: responses arrive after their clients have left       warning  a page succeeds, or no client has left for a while
/// </code>
/// A streak or a quota that neither a failed probe nor its duration confirms ends soon after its last failure, so a burst sends no alert.
/// </summary>
internal static class VisitRules
{
    // For how long a failure counts as current. Both are well below the delay of an alert.
    private const int MinCurrentSeconds = 2, MaxCurrentSeconds = 5;

    // Visitors who leave need only a probe that has waited this long, so that a short hang is on record too.
    private const int StalledProbeSeconds = 2;

    // A period of failures has an end after this pause. A repeated probe needs the longer one.
    private const int EndSeconds = 3, ProbedEndSeconds = 7;

    /// <summary>Returns null if the backend works.</summary>
    /// <param name="outage">The previous reading's share if that was an outage; otherwise null.</param>
    /// <param name="delay">The delay of alerts.</param>
    /// <param name="origin">Second 0, in Unix milliseconds.</param>
    public static VisitFinding? Decide(VisitEvidence seen, OutageClock clock, FailureShare? outage, long delay, long origin)
    {
        var isConfirmed = seen.Probe.IsFailing || seen.Streak.IsConfirmed
            || seen.Quota?.LastFailureAt - seen.Quota?.FirstFailureAt >= delay;
        return seen switch
        {
            { Probe.IsDown: true } => Outage(100),
            { Probe: { Wait: >= StalledProbeSeconds, Trouble: { HasRegressed: true, Abandoned: > 0, IsStalled: true } } } => Outage(100),
            { Streak: { IsLong: true, HasBrokenPath: true } } when IsCurrent(clock.LastFailureAt) => Outage(100),
            { Quota: { } quota } when IsCurrent(quota.LastFailureAt) => Outage(quota.Percent),
            { Streak: { IsLong: true, HasBrokenPath: false } } or { LosesEveryVisit: true } => Warning(100),
            { ErrorPercent: { } percent } => Warning(seen.Streak.IsLong ? 100 : percent),
            { IsTooSlow: true } => new(RequestVerdict.Doubtful, new(100, 0) { IsSlow = true }),
            _ => null,
        };

        bool IsCurrent(long failedAt) => isConfirmed || seen.Now - failedAt < Math.Clamp(delay / 6, MinCurrentSeconds, MaxCurrentSeconds);

        VisitFinding Warning(int percent) => new(RequestVerdict.Doubtful, new(percent, seen.FailedStatus));

        VisitFinding Outage(int percent) => new(RequestVerdict.Failing, new(percent, seen.FailedStatus)
        {
            IsBrief = !isConfirmed,
            LeadSeconds = outage?.LeadSeconds ?? (int)(seen.Now - FindStart(seen, clock)),
            Period = FindPeriod(seen, clock, outage?.Period, origin),
        });
    }

    private static long FindStart(in VisitEvidence seen, OutageClock clock) =>
        clock.IsRunning || seen.Quota is not null ? clock.Start : clock.WaitingSince ?? seen.Now;

    private static FailurePeriod FindPeriod(in VisitEvidence seen, OutageClock clock, FailurePeriod? previous, long origin)
    {
        var hasVictim = previous?.Start > 0 || clock.IsRunning || clock.LastFailureAt == seen.Now;
        if (!hasVictim)
            return FailurePeriod.None;
        var hasEnded = seen.Now - clock.LastFailureAt >= (seen.Probe is { IsDown: true, IsReliable: true } ? ProbedEndSeconds : EndSeconds);
        return new(origin + (1000 * clock.Start), hasEnded ? origin + (1000 * clock.LastFailureAt) : 0);
    }
}
