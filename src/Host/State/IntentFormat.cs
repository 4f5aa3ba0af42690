using System.Text.Json;
using System.Text.Json.Serialization;
using HaActors.Actors.Intent;
using HaActors.Net.Common;

namespace HaActors.Host.State;

/// <summary>Stores the operator intent (runtime changes such as drains and pins) as JSON in the state folder.</summary>
/// <param name="cluster">The cluster's name. A machine that moves to another cluster must not bring its drains and pins along.</param>
internal sealed class IntentFormat(string cluster) : StateFormat<OperatorIntent>
{
    private const int Version = 1;

    public override string Content => "operator commands";

    // A file without entries would only be rejected if the cluster were renamed.
    public override bool NeedsFile(OperatorIntent value) => !value.Entries.IsEmpty;

    public override byte[] Encode(OperatorIntent value) => JsonSerializer.SerializeToUtf8Bytes(
        new IntentContent(Version, cluster, [.. value.Entries.Values]), IntentJson.Default.IntentContent);

    public override OperatorIntent Decode(byte[] bytes)
    {
        RequireVersion(JsonSerializer.Deserialize(bytes, IntentJson.Default.IntentHeader)?.Format, Version);
        var content = JsonSerializer.Deserialize(bytes, IntentJson.Default.IntentContent)!;
        if (content.Cluster != cluster)
        {
            throw new InvalidDataException(
                $"it belongs to the cluster {PrintableText.From(content.Cluster)}, and ha.cluster.name is {cluster}");
        }

        return OperatorIntent.Empty.Merge(RequireValid(content.Entries, entry => entry is { IsValid: true, HasValidValue: true }));
    }
}

internal sealed record IntentHeader(int Format);

internal sealed record IntentContent(int Format, string Cluster, IntentEntry[] Entries);

[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    WriteIndented = true)]
[JsonSerializable(typeof(IntentHeader))]
[JsonSerializable(typeof(IntentContent))]
internal sealed partial class IntentJson : JsonSerializerContext;
