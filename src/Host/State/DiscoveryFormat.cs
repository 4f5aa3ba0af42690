using System.Text.Json;
using HaActors.Net.Discovery;

namespace HaActors.Host.State;

/// <summary>Stores the discovered servers, so that a node that restarts while a source is unavailable still has its last list.</summary>
internal sealed class DiscoveryFormat : StateFormat<DiscoveredList[]>
{
    private const int Version = 1;

    public override string Content => "discovered servers";

    public override byte[] Encode(DiscoveredList[] value) =>
        JsonSerializer.SerializeToUtf8Bytes(new StoredDiscovery(Version, value), StateJson.Default.StoredDiscovery);

    public override DiscoveredList[] Decode(byte[] bytes)
    {
        var stored = JsonSerializer.Deserialize(bytes, StateJson.Default.StoredDiscovery);
        RequireVersion(stored?.Version, Version);
        return RequireValid(stored!.Lists, list => list?.IsValid() == true);
    }
}

internal sealed record StoredDiscovery(int Version, DiscoveredList[] Lists);
