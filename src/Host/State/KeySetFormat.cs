using System.Text.Json;
using HaActors.Net.Traffic;

namespace HaActors.Host.State;

/// <summary>Stores the downloaded keys of <c>jwt</c>, so that a node that restarts during the provider's outage still has them.</summary>
internal sealed class KeySetFormat : StateFormat<KeySet[]>
{
    private const int Version = 1;

    public override string Content => "keys for tokens";

    public override byte[] Encode(KeySet[] value) =>
        JsonSerializer.SerializeToUtf8Bytes(new StoredKeySets(Version, value), StateJson.Default.StoredKeySets);

    public override KeySet[] Decode(byte[] bytes)
    {
        var stored = JsonSerializer.Deserialize(bytes, StateJson.Default.StoredKeySets);
        RequireVersion(stored?.Version, Version);
        return RequireValid(stored!.Sets, set => set?.IsValid() == true);
    }
}

internal sealed record StoredKeySets(int Version, KeySet[] Sets);
