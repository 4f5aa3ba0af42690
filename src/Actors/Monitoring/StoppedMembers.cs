using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Status;

namespace HaActors.Actors.Monitoring;

/// <summary>Lists the members that have stopped cleanly, and warns of those that take longer than a reboot. Pure.</summary>
internal static class StoppedMembers
{
    public static IEnumerable<StatusMessages.ProblemRow> Find(ClusterObservation observation)
    {
        var snapshot = observation.Snapshot;
        if (!snapshot.View.SelfIsUp)
            yield break;

        var forgotten = snapshot.Intent.Forgotten.Select(absence => absence.Node);
        foreach (var name in snapshot.Roster.Select(member => member.Name).Except(snapshot.View.Nodes.Keys).Except(forgotten))
        {
            if (snapshot.Absent.Entries.GetValueOrDefault(name) is not { IsExpected: true } absence)
                continue;

            var since = DateTimeOffset.FromUnixTimeMilliseconds(absence.UnixMs);
            var isOverdue = observation.Time.GetUtcNow() - since >= observation.Settings.Alerts.RebootTime;
            var text = isOverdue
                ? $"{name} was stopped and has not returned, so it cannot take over. Start it, or remove it: haactors node forget {name}."
                : $"{name} stopped";
            yield return new(ProblemKind.StoppedMember, ProblemSeverity.Warning, text, DisplayText.Format(since))
            {
                Nodes = [name],
                IsExpected = !isOverdue,
            };
        }
    }
}
