using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Model.Alerts;
using HaActors.Net.Connections;
using HaActors.Net.Discovery;
using HaActors.Net.Names;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Limits;

namespace HaActors.Actors.Replication;

/// <summary>Converts the entries of a table to and from the lines of a page.</summary>
internal static class EntryCodec<TEntry>
    where TEntry : class
{
    private static readonly JsonTypeInfo<TEntry> Type = (JsonTypeInfo<TEntry>)EntryJson.Default.Options.GetTypeInfo(typeof(TEntry));

    public static byte[] Encode(TEntry entry) => JsonSerializer.SerializeToUtf8Bytes(entry, Type);

    /// <summary>Returns one item per line: the entry, or null if the line is malformed.</summary>
    public static List<TEntry?> Decode(ReadOnlySpan<byte> page)
    {
        var entries = new List<TEntry?>();
        foreach (var line in page.Split((byte)'\n'))
        {
            if (!page[line].IsEmpty)
                entries.Add(DecodeLine(page[line]));
        }

        return entries;
    }

    private static TEntry? DecodeLine(ReadOnlySpan<byte> line)
    {
        try
        {
            return JsonSerializer.Deserialize(line, Type);
        }
        catch (Exception e) when (e is JsonException or NotSupportedException or ArgumentException or InvalidOperationException)
        {
            return null;
        }
    }
}

/// <summary>The entry types of all tables. Their property names are part of the wire format.</summary>
[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    MaxDepth = 8)]
[JsonSerializable(typeof(AlertEntry))]
[JsonSerializable(typeof(Incident))]
[JsonSerializable(typeof(Ban))]
[JsonSerializable(typeof(ConnectionBucket))]
[JsonSerializable(typeof(FailureGroup))]
[JsonSerializable(typeof(DiscoveredList))]
[JsonSerializable(typeof(PurgeEntry))]
[JsonSerializable(typeof(StickEntry))]
[JsonSerializable(typeof(KeySet))]
[JsonSerializable(typeof(TemplateAssignment))]
[JsonSerializable(typeof(SharedTicketKey))]
[JsonSerializable(typeof(AcmeEntry))]
[JsonSerializable(typeof(ListedName))]
[JsonSerializable(typeof(LimitCountBatch))]
[JsonSerializable(typeof(ClusterMessages.TrafficReport))]
[JsonSerializable(typeof(EventMessages.NodeEvent))]
internal sealed partial class EntryJson : JsonSerializerContext;
