using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Net.Discovery;

namespace HaActors.Host.State;

/// <summary>Stores the discovered servers, so that a node that restarts while a source is unavailable still has its last list.</summary>
internal sealed class DiscoveryFormat : StateFormat<DiscoveredList[]>
{
    private const int Version = 1;

    public override string Content => "discovered servers";

    public override byte[] Encode(DiscoveredList[] value) =>
        JsonSerializer.SerializeToUtf8Bytes(new StoredDiscovery(Version, value), DiscoveryJson.Default.StoredDiscovery);

    public override DiscoveredList[] Decode(byte[] bytes)
    {
        var stored = JsonSerializer.Deserialize(bytes, DiscoveryJson.Default.StoredDiscovery);
        RequireVersion(stored?.Version, Version);
        return Array.FindIndex(stored!.Lists, list => list?.IsValid() != true) is var invalid and >= 0
            ? throw new InvalidDataException($"entry {invalid + 1} is invalid")
            : stored.Lists;
    }
}

internal sealed record StoredDiscovery(int Version, DiscoveredList[] Lists);

[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(StoredDiscovery))]
internal sealed partial class DiscoveryJson : JsonSerializerContext;
