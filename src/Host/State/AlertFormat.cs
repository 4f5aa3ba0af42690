using System.Text.Json;
using HaActors.Actors.Model.Alerts;

namespace HaActors.Host.State;

/// <summary>Stores the alerts that were sent, so that a restart or an upgrade neither repeats one nor omits its end.</summary>
internal sealed class AlertFormat : StateFormat<AlertEntry[]>
{
    private const int Version = 1;

    public override string Content => "sent alerts";

    public override byte[] Encode(AlertEntry[] value) =>
        JsonSerializer.SerializeToUtf8Bytes(new StoredAlerts(Version, value), StateJson.Default.StoredAlerts);

    public override AlertEntry[] Decode(byte[] bytes)
    {
        var stored = JsonSerializer.Deserialize(bytes, StateJson.Default.StoredAlerts);
        RequireVersion(stored?.Version, Version);
        return RequireValid(stored!.Alerts, entry => entry is not null);
    }

    public override bool NeedsFile(AlertEntry[] value) => value.Length > 0;
}

internal sealed record StoredAlerts(int Version, AlertEntry[] Alerts);
