using HaActors.Lab.Explore.Probes;

namespace HaActors.Lab.Explore;

/// <summary>Formats a timeline of the explorer's actions and observations in one round, for comparison with the node logs.</summary>
internal static class Timeline
{
    public static IEnumerable<string> FormatRound(RoundRecord round) => round.Actions
        .Concat(
            FindChanges(
                round.Owners, sample => sample.Address, sample => new(sample.Time, $"owner of {sample.Address}: {sample.OwnerNames}")))
        .Concat(
            FindChanges(
                round.Requests,
                sample => sample.Address,
                sample => new(sample.Time, $"requests to {sample.Address}: {sample.Error ?? "served"}")))
        .Concat(FindChanges(round.Status, sample => sample.Node, sample => new(sample.Received, $"status of {sample.Node}: {sample.Text}")))
        .Concat(
            round.Losses.Select(loss =>
                new TimelineEntry(loss.Lost, $"lost a connection to {loss.Address} through {loss.Node}: {loss.Error}")))
        .Concat(round.Stalls.Select(stall => new TimelineEntry(
            stall.From,
            $"the machine stalled {(stall.OfProbes ? "the probes" : "a node")} for {(stall.To - stall.From).TotalMilliseconds:0} ms")))
        .OrderBy(entry => entry.Time)
        .Select(entry => $"{Clock.Format(entry.Time)} {entry.Text}");

    private static IEnumerable<TimelineEntry> FindChanges<T>(
        IEnumerable<T> samples, Func<T, string> subject, Func<T, TimelineEntry> describe) =>
        from series in samples.GroupBy(subject, describe)
        let entries = series.OrderBy(entry => entry.Time).ToList()
        from entry in entries.Where((entry, index) => index == 0 || entry.Text != entries[index - 1].Text)
        select entry;
}
