using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Actors.Alerts;

/// <summary>Copies silences to the history, where they mark outages as planned. All nodes derive the same entries.</summary>
public static class SilenceRecorder
{
    public static void Record(IEnumerable<AlertEntry> alerts, IncidentTable table, ServiceMap map)
    {
        foreach (var silence in alerts.Where(entry => entry.Reason == AlertReason.Silence))
        {
            var name = silence.Text;
            var known = table.Read().Where(entry => entry.Kind == IncidentKind.Silence && entry.Key == name).ToList();

            // A new silence replaces the previous one of its name, and one without an end has been lifted.
            var replaced = known.Where(entry => entry.Start < silence.Since || (entry.Start == silence.Since && silence.Until == 0));
            table.Write(replaced.Where(entry => entry.End > silence.Stamp).Select(entry => entry with { End = silence.Stamp }));
            if (silence.Until == 0 || known.Exists(entry => entry.Start == silence.Since))
                continue;
            var users = map.EntriesOf(name).Select(entry => entry.Name);
            table.Write(Incident.At(IncidentKind.Silence, name, silence.Node, silence.Since, "", users) with { End = silence.Until });
        }
    }
}
