using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.State;

/// <summary>Stores the alerts that were sent, so that a restart or an upgrade neither repeats one nor omits its end.</summary>
internal sealed class AlertFormat : StateFormat<AlertEntry[]>
{
    private const int Version = 1;

    public override string Content => "sent alerts";

    public override byte[] Encode(AlertEntry[] value) =>
        JsonSerializer.SerializeToUtf8Bytes(new StoredAlerts(Version, value), AlertJson.Default.StoredAlerts);

    public override AlertEntry[] Decode(byte[] bytes)
    {
        var stored = JsonSerializer.Deserialize(bytes, AlertJson.Default.StoredAlerts);
        RequireVersion(stored?.Version, Version);
        var invalid = Array.FindIndex(stored!.Alerts, entry => entry is null);
        return invalid < 0 ? stored.Alerts : throw new InvalidDataException($"entry {invalid + 1} is invalid");
    }

    public override bool NeedsFile(AlertEntry[] value) => value.Length > 0;
}

internal sealed record StoredAlerts(int Version, AlertEntry[] Alerts);

[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(StoredAlerts))]
internal sealed partial class AlertJson : JsonSerializerContext;
