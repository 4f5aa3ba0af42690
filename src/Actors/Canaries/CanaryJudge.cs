using HaActors.Net.Traffic.Canaries;

namespace HaActors.Actors.Canaries;

/// <summary>The options of a canary run that decide each step.</summary>
/// <param name="StepTime">The minimum duration of a step.</param>
/// <param name="MinRequests">The attempts that the canaries and the other servers each need in a step.</param>
/// <param name="Timeout">The maximum duration of a step.</param>
/// <param name="MaxSlowdown">The factor by which the canaries may be slower; null for no limit.</param>
public sealed record CanaryLimits(TimeSpan StepTime, int MinRequests, TimeSpan Timeout, double? MaxSlowdown);

/// <summary>The result of a step or a run.</summary>
public enum CanaryVerdict
{
    Undecided,
    Passed,
    Failed,
    TooLittleTraffic,
}

/// <summary>Decides one step of a canary run from the counts of all nodes. It has no clock and no I/O. Not thread-safe.</summary>
/// <param name="percent">The canaries' share in this step.</param>
public sealed class CanaryJudge(CanaryLimits limits, int percent)
{
    /// <summary>With this much evidence against the canaries, a step continues until more requests decide.</summary>
    public const double Doubt = 3.5;

    // A suspicion can rest on the requests of one sticky scanner, so the counts must confirm it.
    private const double ProofForSuspects = 5;

    private const int MinWrites = 3;

    private readonly Dictionary<long, CanaryCounts> _counts = [];

    // The counts when the canaries had warmed up, by backend. Response times are compared only after that.
    private Dictionary<string, BackendComparison>? _cold;

    public BadShares Reads { get; private set; }

    public BadShares Writes { get; private set; }

    /// <summary>The comparison that speaks most against the canaries; null if none does.</summary>
    public CanaryFinding? Worst { get; private set; }

    /// <summary>True if the site has writes, and the canaries have not had their share of the first ones.</summary>
    public bool LacksWrites => Writes.Total < Math.Min(MinWrites, Writes.OthersTotal * percent / (100 - percent));

    /// <param name="counts">The latest counts. Those of a node or worker that has gone remain from earlier calls.</param>
    /// <param name="elapsed">Since the step began.</param>
    /// <param name="mayPass">False while counts are missing, or a canary gets no clients.</param>
    public CanaryVerdict Judge(IEnumerable<CanaryCounts> counts, TimeSpan elapsed, bool mayPass = true)
    {
        foreach (var each in counts)
            _counts[each.Id] = each;
        var backends = _counts.Values.GroupBy(each => each.Backend)
            .ToDictionary(each => each.Key, each => new BackendComparison([.. each]));
        Reads = backends.Values.Aggregate(default(BadShares), (sum, each) => sum.Add(each.Reads.Failures));
        Writes = backends.Values.Aggregate(default(BadShares), (sum, each) => sum.Add(each.Writes.Failures));
        var all = Reads.Add(Writes);
        var requests = Math.Min(all.Total, all.OthersTotal);
        if (_cold is null && elapsed >= limits.StepTime / 2 && requests >= limits.MinRequests / 2)
            _cold = backends;

        var isComplete = elapsed >= limits.StepTime && requests >= limits.MinRequests;
        var findings = backends.Values.SelectMany(backend => backend.CompareResults()).ToList();
        if (isComplete && limits.MaxSlowdown is { } factor)
            findings.AddRange(backends.SelectMany(each => each.Value.CompareTimes(_cold!.GetValueOrDefault(each.Key), factor)));
        Worst = findings.Where(each => each.Evidence > 0).MaxBy(each => (IsProof(each), each.Evidence));
        if (Worst is not null && IsProof(Worst))
            return CanaryVerdict.Failed;
        if (isComplete && mayPass && !LacksWrites && !(Worst?.Evidence >= Doubt))
            return CanaryVerdict.Passed;
        return elapsed >= limits.Timeout ? CanaryVerdict.TooLittleTraffic : CanaryVerdict.Undecided;
    }

    private static bool IsProof(CanaryFinding finding) =>
        finding.IsHalted || finding.Evidence >= (finding.IsSuspect ? ProofForSuspects : BadShares.Proof);
}
