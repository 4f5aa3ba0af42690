using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.State;

/// <summary>Stores the history of incidents.</summary>
internal sealed class IncidentFormat : StateFormat<Incident[]>
{
    private const int Version = 1;

    public override string Content => "incidents";

    public override byte[] Encode(Incident[] value) =>
        JsonSerializer.SerializeToUtf8Bytes(new StoredIncidents(Version, value), IncidentJson.Default.StoredIncidents);

    public override Incident[] Decode(byte[] bytes)
    {
        var stored = JsonSerializer.Deserialize(bytes, IncidentJson.Default.StoredIncidents);
        RequireVersion(stored?.Version, Version);
        var invalid = Array.FindIndex(stored!.Incidents, entry => entry?.IsValid() != true);
        return invalid < 0 ? stored.Incidents : throw new InvalidDataException($"entry {invalid + 1} is invalid");
    }

    public override bool NeedsFile(Incident[] value) => value.Length > 0;
}

internal sealed record StoredIncidents(int Version, Incident[] Incidents);

[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(StoredIncidents))]
internal sealed partial class IncidentJson : JsonSerializerContext;
