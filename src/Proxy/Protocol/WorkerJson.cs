using System.Collections;
using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Canaries;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Actions;

namespace HaActors.Proxy.Protocol;

/// <summary>
/// The JSON form of requests and replies. Settings travel as the records that they are, so a new setting needs no code here. The metadata
/// is generated, because reflection would delay the start of a worker.
/// </summary>
[JsonSourceGenerationOptions(
    GenerationMode = JsonSourceGenerationMode.Metadata,
    IncludeFields = true,
    MaxDepth = 1024,
    Converters =
    [
        typeof(AddressConverter), typeof(EndpointConverter), typeof(NetworkConverter), typeof(BytesConverter),
        typeof(AcmeIdentityConverter), typeof(ActionConverter),
    ])]
[JsonSerializable(typeof(WorkerRequest))]
[JsonSerializable(typeof(ProxyConfiguration))]
[JsonSerializable(typeof(RuleAction))]
[JsonSerializable(typeof(RequestFailure))]
[JsonSerializable(typeof(DataPlaneCounters))]
[JsonSerializable(typeof(ImmutableArray<CanaryCounts>))]
[JsonSerializable(typeof(ImmutableArray<ClientCount>))]
[JsonSerializable(typeof(ImmutableArray<ExampleResult>))]
[JsonSerializable(typeof(ImmutableArray<FailureCount>))]
[JsonSerializable(typeof(ImmutableArray<LimitCountBatch>))]
[JsonSerializable(typeof(ImmutableArray<LimitName>))]
[JsonSerializable(typeof(ImmutableArray<LimitRefusals>))]
[JsonSerializable(typeof(ImmutableArray<NamedLimitHit>))]
[JsonSerializable(typeof(ImmutableArray<QuicCount>))]
[JsonSerializable(typeof(ImmutableArray<RouteStep>))]
[JsonSerializable(typeof(ImmutableArray<SessionInfo>))]
[JsonSerializable(typeof(ImmutableArray<StickEntry>))]
[JsonSerializable(typeof(ImmutableArray<StickTableInfo>))]
[JsonSerializable(typeof(StickPage))]
[JsonSerializable(typeof(TopSample))]
[JsonSerializable(typeof(WorkerReport))]
[JsonSerializable(typeof(WorkerStarted))]
[JsonSerializable(typeof(bool))]
[JsonSerializable(typeof(int))]
internal sealed partial class WorkerJson : JsonSerializerContext
{
    /// <summary>Identifies this build of the proxy. A worker of another build could misread the node's settings.</summary>
    public static Guid Build => typeof(WorkerJson).Module.ModuleVersionId;

    /// <summary>For writing, and for reading the node's requests.</summary>
    public static JsonSerializerOptions Trusted => field ??= new(Default.Options)
    {
        TypeInfoResolver = Default.WithAddedModifier(OmitComputedProperties),
    };

    /// <summary>For reading a worker's replies. Rejects missing and null values, and truncates texts.</summary>
    public static JsonSerializerOptions Untrusted => field ??= new(Default.Options)
    {
        TypeInfoResolver = Default.WithAddedModifier(OmitComputedProperties).WithAddedModifier(RequireValues),
        RespectNullableAnnotations = true,
        Converters = { new BoundedTextConverter() },
    };

    private static void OmitComputedProperties(JsonTypeInfo type)
    {
        foreach (var computed in type.Properties.Where(each => each.Set is null && each.AssociatedParameter is null).ToList())
            type.Properties.Remove(computed);
    }

    private static void RequireValues(JsonTypeInfo type)
    {
        foreach (var property in type.Properties)
            property.IsRequired = property is { PropertyType.IsPrimitive: false, IsSetNullable: false };
        if (type is { Kind: JsonTypeInfoKind.Enumerable, ElementType.IsValueType: false })
            type.OnDeserialized = RejectNullItems;
    }

    private static void RejectNullItems(object list)
    {
        foreach (var item in (IEnumerable)list)
            _ = item ?? throw new JsonException("a list contains null");
    }
}
