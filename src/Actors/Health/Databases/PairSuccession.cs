using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Health.Databases;

/// <summary>
/// Decides whether a spare server of a pair may succeed the writer. It must have received the writes that the checks saw
/// <c>max-loss</c> before the writer's last reply, and have applied all that it has received. A server that lacks such writes is barred.
/// </summary>
internal sealed class PairSuccession(WriterHistory history, TimeSpan maxLoss, TimeProvider time)
{
    /// <summary>Sets the fault of a spare server, and returns the choice with or without its bar.</summary>
    public PrimaryChoice Judge(PrimaryChoice choice, PairMember spare)
    {
        var now = time.GetUtcNow();
        var isBarOverruled = choice.Barred.TryGetValue(spare.Name, out var barredAt) && spare.ConsentAt > barredAt;
        var isHoldOverruled = spare is { IsOverruled: true, Fault: PairFault.LacksWrites or PairFault.Unproven or PairFault.CatchingUp };
        if ((isBarOverruled || isHoldOverruled) && spare.Waiver?.Command != spare.ConsentAt)
            spare.Waiver = new Waiver(spare.ConsentAt, time.GetTimestamp(), SkipsBacklog: spare.Fault == PairFault.CatchingUp);

        var missing = FindMissing(spare);
        if (missing is not null || FollowsWriter(spare))
            spare.Waiver = null;
        var lacks = choice.Lacking.GetValueOrDefault(spare.Name);
        // Without positions, a server that is away may miss any number of writes.
        var hasFault = missing is not null || (spare.Waiver is null && (spare.IsStopped || (history.IsHidden && spare.IsAway)));
        if (!hasFault && (isBarOverruled || !choice.Barred.ContainsKey(spare.Name) || HasCaughtUp(spare, lacks)))
        {
            spare.SetFault(spare.Report is { } report ? FindDelay(spare, report) : PairFault.None, now);
            return choice with { Barred = choice.Barred.Remove(spare.Name), Lacking = choice.Lacking.Remove(spare.Name) };
        }

        spare.SetFault(spare.IsStopped ? PairFault.Stopped : PairFault.LacksWrites, now);
        // Each change of a bar is stored and sent to the peers, so its position stays until the server has reached it.
        if (missing is not null && (lacks is null || spare.LastReport?.HasReceived(lacks) == true))
            choice = choice with { Lacking = choice.Lacking.SetItem(spare.Name, missing.Written) };
        var since = choice.Barred.ContainsKey(spare.Name) && !isBarOverruled ? barredAt : now.ToUnixTimeMilliseconds();
        return choice with { Barred = choice.Barred.SetItem(spare.Name, Math.Max(since, spare.ReadyAt)) };
    }

    private WriterPosition? FindMissing(PairMember spare)
    {
        var due = history.FindOlderThan(maxLoss, spare.Report?.SeenAt ?? long.MaxValue);
        if (due is null || spare is { Report: null, IsAway: false })
            return null;
        return due.IsMissingOn(spare.LastReport) && !(due.At < spare.Waiver?.At) ? due : null;
    }

    private bool FollowsWriter(PairMember spare) => history is { SilentSince: null, IsHidden: false } && !spare.IsStopped
        && history.FindRequired() is { } required && spare.Report?.HasReceived(required.Written) == true;

    /// <param name="lacks">The position in its bar, which a peer or an earlier process may have seen; null if there is none.</param>
    private bool HasCaughtUp(PairMember spare, string? lacks)
    {
        var position = lacks ?? (history.IsHidden ? null : history.Latest?.Written);
        return FollowsWriter(spare) || (position is not null && spare.Report?.HasReceived(position) == true);
    }

    private PairFault FindDelay(PairMember spare, PairState report)
    {
        if (history.SilentSince is not { } silentSince)
            return spare.Waiver is null ? FindLag(report) : PairFault.None;
        if (report.SeenAt < silentSince)
            return PairFault.Trailing;
        if (spare.Waiver is null && !history.HasReplied)
            return PairFault.Unproven;
        if (spare.Waiver is null && history.FindRequired()?.IsMissingOn(report) == true)
            return PairFault.LacksWrites;
        return report.HasBacklog && spare.Waiver is not { SkipsBacklog: true } ? PairFault.CatchingUp : PairFault.None;
    }

    // A writer that still runs is replaced only by a server for which the clients need not wait long.
    private PairFault FindLag(PairState report)
    {
        if (history.FindOlderThan(RoleSettings.DefaultMaxLag, report.SeenAt)?.IsUnappliedOn(report) == true)
            return PairFault.Slow;
        var recent = history.FindOlderThan(RoleSettings.DefaultMaxLoss, report.SeenAt);
        return recent?.IsUnappliedOn(report) == true ? PairFault.Trailing : PairFault.None;
    }
}
