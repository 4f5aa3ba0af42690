using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health.Databases;

/// <summary>
/// Compares the servers of a pair for a node that may have missed a failover, and has no serving peer. Only writes after the
/// <see cref="PrimaryChoice.Baseline"/> count, which this class also records while the node serves.
/// </summary>
internal sealed class PairStart(TimeProvider time)
{
    // The first position of each spare server that the writer has not applied yet.
    private readonly Dictionary<string, WriterPosition> _unapplied = [];

    /// <summary>The result of comparing the remembered writer with another server.</summary>
    public enum Verdict
    {
        /// <summary>The remembered writer has the other server's later writes, or the two cannot be compared.</summary>
        Resume,

        /// <summary>The remembered writer's report is older than that of the other server.</summary>
        CheckAgain,

        /// <summary>The other server was the last writer.</summary>
        Switch,

        Undecided,
    }

    public static Verdict Compare(PrimaryChoice choice, PairMember remembered, PairMember other)
    {
        if (remembered.Report is not { } own || other.Report is not { Written.Length: > 0 } theirs || own.Covers(theirs.Written))
            return Verdict.Resume;
        var position = LogPositions.First(theirs.Written);
        var hasBaseline = LogPositions.Find(choice.Baseline, position) is not null;
        if (hasBaseline ? LogPositions.Reach(choice.Baseline, position) : !own.CanCompare(theirs.Written))
            return Verdict.Resume;
        if (own.SeenAt < theirs.SeenAt)
            return Verdict.CheckAgain;
        if (theirs.HasReceived(own.Written))
            return Verdict.Switch;

        // Each lacks writes of the other. Those of a former writer that was not seen again were tolerated, unless it has run since.
        if (!hasBaseline)
        {
            var start = LogPositions.Find(choice.Baseline, LogPositions.First(own.Written));
            var hasRun = start is not null && LogPositions.Exceed(theirs.Applied, start);
            return hasRun && !other.IsStopped ? Verdict.Undecided : Verdict.Resume;
        }

        // A server that is still barred has not taken over by the rules. A binary log also grows without a write.
        var isBarred = choice.Barred.ContainsKey(other.Name) && !theirs.HasReceived(choice.Lacking.GetValueOrDefault(other.Name, ""));
        return isBarred || !LogPositions.IsGtid(position) ? Verdict.Undecided : Verdict.Switch;
    }

    /// <summary>Returns the baseline with each server's first position under this writer, or a later one that the writer lacks.</summary>
    public string Record(string baseline, PairMember writer, IEnumerable<PairMember> members)
    {
        foreach (var member in members)
        {
            if (member.Report is not { Written.Length: > 0 } report)
                continue;
            var position = LogPositions.First(report.Written);
            var isNew = LogPositions.Find(baseline, position) is null || LogPositions.Exceed(baseline, position);
            if (isNew || (member != writer && StaysUnapplied(member.Name, report, writer.Report)))
                baseline = LogPositions.Set(baseline, position);
        }

        return baseline;
    }

    // The baseline is stored, so it must not follow each write that is merely on its way.
    private bool StaysUnapplied(string server, PairState report, PairState? writer)
    {
        if (writer is null)
            return false;
        if (!_unapplied.TryGetValue(server, out var first) || writer.Covers(first.Written))
        {
            _unapplied[server] = new WriterPosition(report.Written, report.SeenAt, IsWrite: true);
            return false;
        }

        return time.GetElapsedTime(first.At, writer.SeenAt) >= RoleSettings.DefaultMaxLoss && _unapplied.Remove(server);
    }
}
