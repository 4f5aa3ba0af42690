using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Finds nodes whose clocks differ from the median clock. Clocks order commands, end bans and time renewals.</summary>
internal static class ClockSkew
{
    // Twice the age at which a report is stale, so that a delayed report does not look like a wrong clock.
    private static readonly TimeSpan MaxSkew = TimeSpan.FromSeconds(10);

    public static IEnumerable<StatusMessages.ProblemRow> Find(ClusterObservation observation)
    {
        var clocks = (from report in observation.CurrentReports
                      where report.ClockUnixMs is not null
                      let age = observation.Time.GetElapsedTime(observation.Snapshot.ReceivedAt[report.Node])
                      let now = TimeSpan.FromMilliseconds(report.ClockUnixMs!.Value) + age
                      orderby now
                      select (report.Node, Now: now)).ToList();
        return from clock in clocks
               let median = clocks[clocks.Count / 2]
               let skew = clock.Now - median.Now
               where skew.Duration() > MaxSkew
               let reference = clocks.Where(each => (each.Now - median.Now).Duration() <= MaxSkew).Select(each => each.Node)
               let text = $"the clock of {clock.Node} is {Format(skew.Duration())} {(skew.Ticks > 0 ? "ahead of" : "behind")} that of "
                   + $"{NameList.Format(reference.Order(StringComparer.Ordinal))}. Check their time synchronization."
               select new StatusMessages.ProblemRow(ProblemKind.Clock, ProblemSeverity.Warning, text, "") { Nodes = [clock.Node] };
    }

    private static string Format(TimeSpan skew) => skew switch
    {
        { TotalDays: >= 2 } => $"{skew.TotalDays:0} days",
        { TotalMinutes: >= 2 } => $"{skew.TotalMinutes:0} minutes",
        _ => $"{skew.TotalSeconds:0} s",
    };
}
