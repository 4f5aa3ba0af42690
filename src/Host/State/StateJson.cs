using System.Text.Json.Serialization;

namespace HaActors.Host.State;

/// <summary>The serializer of the state files that hold unindented JSON.</summary>
[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true, RespectNullableAnnotations = true, PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(MailboxFile))]
[JsonSerializable(typeof(MemberList))]
[JsonSerializable(typeof(StoredAlerts))]
[JsonSerializable(typeof(StoredDiscovery))]
[JsonSerializable(typeof(StoredIncidents))]
[JsonSerializable(typeof(StoredKeySets))]
[JsonSerializable(typeof(StoredPrimaries))]
[JsonSerializable(typeof(StoredVips))]
internal sealed partial class StateJson : JsonSerializerContext;
