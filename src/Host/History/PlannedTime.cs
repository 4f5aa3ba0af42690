using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.History;

/// <summary>Finds the parts of outages that a silence has covered. Pure.</summary>
internal sealed class PlannedTime(List<Incident> silences)
{
    /// <summary>Whether a silence covers every site of a finding, because it names the finding's subject or everything.</summary>
    public static bool CoversKey(string name, string key) => name.Length == 0 || key == name || key == $"node {name}"
        || key == $"vip {name}" || key == $"server {name}" || key.StartsWith($"server {name}:", StringComparison.Ordinal);

    /// <param name="name">The affected site, service or frontend; empty for all.</param>
    public List<Period> Find(Incident incident, string name, Period period)
    {
        var during = silences.FindAll(silence => silence.End > period.Start && silence.Start < period.End);
        if (during.Count == 0)
            return [];
        var key = incident.Kind == IncidentKind.Offline ? $"node {incident.Node}" : incident.Key;
        var covering = during.Where(silence => silence.Key == name || CoversKey(silence.Key, key) || silence.ListAffected().Contains(name));
        return [.. period.Clip(covering.Select(silence => new Period(silence.Start, silence.End)))];
    }
}
