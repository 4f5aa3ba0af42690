using System.Text.Json;
using HaActors.Actors.Model;

namespace HaActors.Host.State;

/// <summary>Stores the replaced database primaries, so that a node that restarts does not return to one.</summary>
internal sealed class StalePrimaryFormat : StateFormat<StalePrimary[]>
{
    private const int Version = 1;

    public override string Content => "database failovers";

    public override byte[] Encode(StalePrimary[] value) =>
        JsonSerializer.SerializeToUtf8Bytes(new StoredPrimaries(Version, value), StateJson.Default.StoredPrimaries);

    public override StalePrimary[] Decode(byte[] bytes)
    {
        var stored = JsonSerializer.Deserialize(bytes, StateJson.Default.StoredPrimaries);
        RequireVersion(stored?.Version, Version);
        return RequireValid(stored!.Stale, entry => entry?.IsValid() == true);
    }

    public override bool NeedsFile(StalePrimary[] value) => value.Length > 0;
}

internal sealed record StoredPrimaries(int Version, StalePrimary[] Stale);
