using System.Text.Json;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.State;

/// <summary>Stores the history of incidents.</summary>
internal sealed class IncidentFormat : StateFormat<Incident[]>
{
    private const int Version = 1;

    public override string Content => "incidents";

    public override byte[] Encode(Incident[] value) =>
        JsonSerializer.SerializeToUtf8Bytes(
            new StoredIncidents(Version, value, RecordsUndecided: true), StateJson.Default.StoredIncidents);

    public override Incident[] Decode(byte[] bytes)
    {
        var stored = JsonSerializer.Deserialize(bytes, StateJson.Default.StoredIncidents);
        RequireVersion(stored?.Version, Version);
        return RequireValid(stored!.Incidents, entry => entry?.IsValid() == true);
    }

    public override bool NeedsFile(Incident[] value) => value.Length > 0;
}

/// <param name="RecordsUndecided">Always true. Release 0.13 would otherwise start with any <see cref="UndecidedSettings"/>.</param>
internal sealed record StoredIncidents(int Version, Incident[] Incidents, bool RecordsUndecided = false);
