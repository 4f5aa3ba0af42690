using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Akka.Actor;
using Akka.Event;
using Akka.Serialization;
using HaActors.Actors.Barrier;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;

namespace HaActors.Actors.Serialization;

/// <summary>
/// Serializes cluster messages as UTF-8 JSON with custom manifests, each a type code and a version. Unreadable bytes become
/// <see cref="ClusterMessages.UnreadableMessage"/> and are logged once per manifest, because a newer peer or a damaged frame must not end
/// the association. Bound to <see cref="IClusterMessage"/> in the host's configuration.
/// </summary>
/// <remarks>
/// An optional field can be added within a version: older readers skip it, and newer ones tolerate its absence. For any other change, ship
/// the reader of the new version one release before the writer.
/// </remarks>
/// <param name="system">Null outside an actor system; unreadable messages are then not reported.</param>
public sealed class ClusterMessageSerializer(ExtendedActorSystem? system) : SerializerWithStringManifest(system)
{
    /// <summary>
    /// The maximum body size in bytes, also after decompression. A plan of 1000 VIPs with long names on 64 nodes has 300 kB.
    /// </summary>
    public const int MaxBodyBytes = 1 << 20;

    // Akka does not send messages over its maximum-frame-size of 128000 bytes. Plans and reports of large clusters exceed it and are
    // compressed.
    private const int MaxUncompressedBytes = 100_000;

    // The maximum of ha.node.weight.
    private const int MaxWeight = 1000;

    private const string NodeReport = "NR1";
    private const string PackedNodeReport = "NR2";
    private const string HealthReport = "HR1";
    private const string Plan = "PL1";
    private const string PackedPlan = "PL2";
    private const string Ping = "PING1";
    private const string Pong = "PONG1";
    private const string GetConfigKeys = "GK1";
    private const string ConfigKeys = "CK1";
    private const string IntentShard = "IS1";
    private const string AskCluster = "AC1";
    private const string ClusterHere = "CH1";
    private const string Forwarding = "OT1";
    private const string BeginForwarding = "HO1";
    private const string EndForwarding = "KE1";
    private const string TablePage = "RP1";
    private const string TableAck = "RA1";
    private const string MoveUdpFlows = "MU1";
    private const string GetMailRules = "GM1";
    private const string MailRules = "MR1";
    private const string GetRanking = "GR1";
    private const string NodeRanking = "RK1";
    private const string RenewCanary = "CR1";
    private const string CanaryCounts = "CC1";
    private const string BarrierApply = "BA1";
    private const string BarrierApplied = "BAR1";
    private const string BarrierPublish = "BP1";
    private const string BarrierPublished = "BPR1";

    // The manifests of unreadable messages are remembered so that each is logged only once. A peer can send arbitrary manifests, so the
    // number remembered is limited.
    private const int MaxLoggedManifests = 64;

    private readonly ConcurrentDictionary<string, bool> _logged = new();

    // Cached, because Akka requests the manifest and the body separately, and once per peer.
    private readonly ConditionalWeakTable<object, Body> _bodies = [];

    /// <summary>Akka reserves 0-100. This number is part of the wire format and must never change.</summary>
    public override int Identifier => 4053;

    public override string Manifest(object o) => o switch
    {
        ClusterMessages.NodeReport => BodyOf(o).IsPacked ? PackedNodeReport : NodeReport,
        StatusMessages.Ping => Ping,
        StatusMessages.Pong => Pong,
        StatusMessages.GetConfigKeys => GetConfigKeys,
        StatusMessages.ConfigKeys => ConfigKeys,
        ClusterMessages.HealthReport => HealthReport,
        Model.Plan => BodyOf(o).IsPacked ? PackedPlan : Plan,
        Intent.IntentShard => IntentShard,
        ClusterMessages.AskCluster => AskCluster,
        ClusterMessages.ClusterHere => ClusterHere,
        OutsideOwnerMessages.Forwarding => Forwarding,
        OutsideOwnerMessages.BeginForwarding => BeginForwarding,
        OutsideOwnerMessages.EndForwarding => EndForwarding,
        ReplicationMessages.Page => TablePage,
        ReplicationMessages.Ack => TableAck,
        ServerMessages.MoveUdpFlows => MoveUdpFlows,
        MailboxMessages.GetRules => GetMailRules,
        MailboxMessages.RulesPage => MailRules,
        TopMessages.GetRanking => GetRanking,
        TopMessages.NodeRanking => NodeRanking,
        CanaryMessages.Renew => RenewCanary,
        CanaryMessages.NodeCounts => CanaryCounts,
        BarrierMessages.Apply => BarrierApply,
        BarrierMessages.Applied => BarrierApplied,
        BarrierMessages.Publish => BarrierPublish,
        BarrierMessages.Published => BarrierPublished,
        _ => throw new ArgumentException($"{o.GetType()} has no manifest", nameof(o)),
    };

    public override byte[] ToBinary(object obj) => obj switch
    {
        ClusterMessages.NodeReport or Model.Plan => BodyOf(obj).Bytes,
        StatusMessages.Ping ping => JsonSerializer.SerializeToUtf8Bytes(ping, WireJson.Default.Ping),
        StatusMessages.Pong pong => JsonSerializer.SerializeToUtf8Bytes(pong, WireJson.Default.Pong),
        StatusMessages.GetConfigKeys request => JsonSerializer.SerializeToUtf8Bytes(request, WireJson.Default.GetConfigKeys),
        StatusMessages.ConfigKeys page => JsonSerializer.SerializeToUtf8Bytes(page, WireJson.Default.ConfigKeys),
        ClusterMessages.HealthReport report => JsonSerializer.SerializeToUtf8Bytes(report, WireJson.Default.HealthReport),
        Intent.IntentShard shard => IntentShardCodec.Write(shard),
        ReplicationMessages.Page page => JsonSerializer.SerializeToUtf8Bytes(page, WireJson.Default.Page),
        ReplicationMessages.Ack ack => JsonSerializer.SerializeToUtf8Bytes(ack, WireJson.Default.Ack),
        ServerMessages.MoveUdpFlows move => JsonSerializer.SerializeToUtf8Bytes(move, WireJson.Default.MoveUdpFlows),
        MailboxMessages.GetRules request => JsonSerializer.SerializeToUtf8Bytes(request, WireJson.Default.GetRules),
        MailboxMessages.RulesPage page => JsonSerializer.SerializeToUtf8Bytes(page, WireJson.Default.RulesPage),
        TopMessages.GetRanking query => JsonSerializer.SerializeToUtf8Bytes(query, WireJson.Default.GetRanking),
        TopMessages.NodeRanking ranking => JsonSerializer.SerializeToUtf8Bytes(ranking, WireJson.Default.NodeRanking),
        ClusterMessages.AskCluster asker => JsonSerializer.SerializeToUtf8Bytes(asker, WireJson.Default.AskCluster),
        ClusterMessages.ClusterHere here => JsonSerializer.SerializeToUtf8Bytes(here, WireJson.Default.ClusterHere),
        OutsideOwnerMessages.Forwarding reply => JsonSerializer.SerializeToUtf8Bytes(reply, WireJson.Default.Forwarding),
        OutsideOwnerMessages.BeginForwarding begin => JsonSerializer.SerializeToUtf8Bytes(begin, WireJson.Default.BeginForwarding),
        OutsideOwnerMessages.EndForwarding ended => JsonSerializer.SerializeToUtf8Bytes(ended, WireJson.Default.EndForwarding),
        CanaryMessages.Renew renew => JsonSerializer.SerializeToUtf8Bytes(renew, WireJson.Default.Renew),
        CanaryMessages.NodeCounts counts => JsonSerializer.SerializeToUtf8Bytes(counts, WireJson.Default.NodeCounts),
        BarrierMessages.Apply apply => JsonSerializer.SerializeToUtf8Bytes(apply, WireJson.Default.Apply),
        BarrierMessages.Applied applied => JsonSerializer.SerializeToUtf8Bytes(applied, WireJson.Default.Applied),
        BarrierMessages.Publish publish => JsonSerializer.SerializeToUtf8Bytes(publish, WireJson.Default.Publish),
        BarrierMessages.Published published => JsonSerializer.SerializeToUtf8Bytes(published, WireJson.Default.Published),
        _ => throw new ArgumentException($"{obj.GetType()} has no manifest", nameof(obj)),
    };

    public override object FromBinary(byte[] bytes, string manifest)
    {
        if (bytes.Length > MaxBodyBytes)
            return Reject(manifest, $"{bytes.Length} bytes exceed the limit of {MaxBodyBytes}");

        return manifest switch
        {
            PackedNodeReport => Unpack(bytes, manifest, NodeReport),
            PackedPlan => Unpack(bytes, manifest, Plan),
            NodeReport => Read(bytes, manifest, WireJson.Default.NodeReport, IsValid),
            Ping => Read(bytes, manifest, WireJson.Default.Ping, _ => true),
            Pong => Read(bytes, manifest, WireJson.Default.Pong, _ => true),
            GetConfigKeys => Read(bytes, manifest, WireJson.Default.GetConfigKeys, request => request.Offset >= 0),
            ConfigKeys => Read(bytes, manifest, WireJson.Default.ConfigKeys, page => HasNoNulls(page.Keys)),
            HealthReport =>
                Read(bytes, manifest, WireJson.Default.HealthReport, report => HasNoNulls(report.Servers) && report.Piece.IsValid),
            Plan => Read(bytes, manifest, WireJson.Default.PlanBody, body => body.IsValid) is PlanBody body
                ? body.ToPlan() ?? Reject(manifest, "not a plan")
                : new ClusterMessages.UnreadableMessage(manifest),
            IntentShard => IntentShardCodec.Read(bytes) ?? RejectShard(manifest),
            TablePage => Read(bytes, manifest, WireJson.Default.Page, _ => true),
            TableAck => Read(bytes, manifest, WireJson.Default.Ack, _ => true),
            MoveUdpFlows => Read(bytes, manifest, WireJson.Default.MoveUdpFlows, _ => true),
            GetMailRules => Read(bytes, manifest, WireJson.Default.GetRules, request => request.Offset >= 0),
            MailRules => Read(bytes, manifest, WireJson.Default.RulesPage, _ => true),
            GetRanking =>
                Read(bytes, manifest, WireJson.Default.GetRanking, query => Enum.IsDefined(query.Subject) && Enum.IsDefined(query.Order)),
            NodeRanking => Read(bytes, manifest, WireJson.Default.NodeRanking, ranking => HasNoNulls(ranking.Entries)),
            AskCluster => Read(bytes, manifest, WireJson.Default.AskCluster, _ => true),
            ClusterHere => Read(bytes, manifest, WireJson.Default.ClusterHere, here => HasNoNulls(here.Members)),
            Forwarding => Read(bytes, manifest, WireJson.Default.Forwarding, _ => true),
            BeginForwarding => Read(bytes, manifest, WireJson.Default.BeginForwarding, _ => true),
            EndForwarding => Read(bytes, manifest, WireJson.Default.EndForwarding, _ => true),
            RenewCanary => Read(bytes, manifest, WireJson.Default.Renew, renew => renew.Percent is >= 0 and < 100),
            CanaryCounts => Read(bytes, manifest, WireJson.Default.NodeCounts, IsValid),
            BarrierApply => Read(bytes, manifest, WireJson.Default.Apply, IsValid),
            BarrierApplied => Read(bytes, manifest, WireJson.Default.Applied, _ => true),
            BarrierPublish => Read(bytes, manifest, WireJson.Default.Publish, _ => true),
            BarrierPublished => Read(bytes, manifest, WireJson.Default.Published, _ => true),
            _ => Reject(manifest, "unknown manifest"),
        };
    }

    private Body BodyOf(object message) => _bodies.GetValue(message, static message =>
    {
        var plain = message is Model.Plan plan
            ? JsonSerializer.SerializeToUtf8Bytes(PlanBody.From(plan), WireJson.Default.PlanBody)
            : JsonSerializer.SerializeToUtf8Bytes((ClusterMessages.NodeReport)message, WireJson.Default.NodeReport);
        return plain.Length > MaxUncompressedBytes ? new Body(BrotliCodec.Compress(plain), true) : new Body(plain, false);
    });

    // Returns an empty shard instead of Unreadable, because Akka's replicator cannot handle any other type.
    private Intent.IntentShard RejectShard(string manifest)
    {
        Reject(manifest, "a field is missing or out of range");
        return Intent.IntentShard.Empty;
    }

    private object Unpack(byte[] bytes, string manifest, string plain) =>
        BrotliCodec.Decompress(bytes, MaxBodyBytes) is { } body
            ? FromBinary(body, plain)
            : Reject(manifest, $"the message body is damaged or larger than {MaxBodyBytes} bytes");

    private static bool IsValid(ClusterMessages.NodeReport report) =>
        HasNoNulls(report.FailedBackends)
        && (report.FailedTracks is not { } tracks || HasNoNulls(tracks))
        && HasNoNulls(report.EmptyBackends ?? [])
        && HasNoNulls(report.Stays ?? []) && HasNoNulls(report.Reserved ?? []) && HasNoNulls(report.Databases ?? [])
        && IsValidTimestamp(report.ClockUnixMs ?? 0)
        && HasNoNulls(report.Owned)
        && report.Weight is >= 0 and <= MaxWeight
        && (report.Load is not { } load || (HasNoNulls(load.Unreachable) && HasNoNulls(load.Idle)))
        && (report.Seats is not { } seats || HasNoNulls(seats))
        && (report.Problems is not { } problems || (HasNoNulls(problems) && problems.All(problem => IsValidTimestamp(problem.SinceUnixMs))))
        && (report.Observed is not { } wire
            || (HasNoNulls(wire.Addresses) && HasNoNulls(wire.Silent) && HasNoNulls(wire.Lossy) && HasNoNulls(wire.Rivals)))
        && report.Catalog?.IsValid != false
        && report.Mailboxes?.IsValid() != false
        && (report.Routes is not { } routes || HasNoNulls(routes))
        && (report.Relay is not { } relay || HasNoNulls(relay))
        && HasNoNulls(report.Connections ?? [])
        && HasNoNulls(report.Flapping ?? [])
        && (report.Kept is not { } kept || HasNoNulls(kept))
        && (report.StalePrimaries is not { } stale || (HasNoNulls(stale) && stale.All(entry => entry.IsValid())))
        && (report.Absent is not { } absent || (HasNoNulls(absent) && absent.All(entry => entry.IsValid)));

    private static bool IsValid(BarrierMessages.Apply page) => HasNoNulls(page.Entries) && page.Entries.All(entry => entry.IsValid);

    private static bool IsValid(CanaryMessages.NodeCounts counts) =>
        HasNoNulls(counts.Backends) && counts.Backends.All(backend => HasNoNulls(backend.Paths));

    // Ensures that a time received from a peer can be formatted.
    private static bool IsValidTimestamp(long unixMs) => unixMs >= 0 && unixMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    /// <summary>JSON allows null list items, and the deserializer enforces nullability only on object members.</summary>
    private static bool HasNoNulls<T>(ImmutableArray<T> items)
        where T : class => !items.IsDefault && !items.Any(item => item is null);

    private object Read<T>(byte[] bytes, string manifest, JsonTypeInfo<T> type, Func<T, bool> isValid)
        where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(bytes, type) is { } body && isValid(body) ? body : Reject(manifest,
                "a field is missing or out of range");
        }
        catch (Exception e) when (e is JsonException or NotSupportedException or ArgumentException or InvalidOperationException)
        {
            return Reject(manifest, e.Message);
        }
    }

    private object Reject(string manifest, string reason)
    {
        if (_logged.Count < MaxLoggedManifests && _logged.TryAdd(manifest, true))
            system?.Log.Warning("Ignoring cluster messages with manifest {0}: {1}", manifest, reason);

        var unreadable = new ClusterMessages.UnreadableMessage(manifest);
        system?.EventStream.Publish(unreadable);
        return unreadable;
    }

    private sealed record Body(byte[] Bytes, bool IsPacked);
}

/// <summary>The JSON context for message bodies. A missing or null field is an error and gets no default.</summary>
[JsonSourceGenerationOptions(
    RespectRequiredConstructorParameters = true,
    RespectNullableAnnotations = true,
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    MaxDepth = 8)]
[JsonSerializable(typeof(ClusterMessages.NodeReport))]
[JsonSerializable(typeof(StatusMessages.Ping))]
[JsonSerializable(typeof(StatusMessages.Pong))]
[JsonSerializable(typeof(StatusMessages.GetConfigKeys))]
[JsonSerializable(typeof(StatusMessages.ConfigKeys))]
[JsonSerializable(typeof(ClusterMessages.HealthReport))]
[JsonSerializable(typeof(ReplicationMessages.Page))]
[JsonSerializable(typeof(ReplicationMessages.Ack))]
[JsonSerializable(typeof(ServerMessages.MoveUdpFlows))]
[JsonSerializable(typeof(MailboxMessages.GetRules))]
[JsonSerializable(typeof(MailboxMessages.RulesPage))]
[JsonSerializable(typeof(TopMessages.GetRanking))]
[JsonSerializable(typeof(TopMessages.NodeRanking))]
[JsonSerializable(typeof(ClusterMessages.AskCluster))]
[JsonSerializable(typeof(ClusterMessages.ClusterHere))]
[JsonSerializable(typeof(OutsideOwnerMessages.Forwarding))]
[JsonSerializable(typeof(OutsideOwnerMessages.BeginForwarding))]
[JsonSerializable(typeof(OutsideOwnerMessages.EndForwarding))]
[JsonSerializable(typeof(Intent.IntentEntry[]))]
[JsonSerializable(typeof(CanaryMessages.Renew))]
[JsonSerializable(typeof(CanaryMessages.NodeCounts))]
[JsonSerializable(typeof(BarrierMessages.Apply))]
[JsonSerializable(typeof(BarrierMessages.Applied))]
[JsonSerializable(typeof(BarrierMessages.Publish))]
[JsonSerializable(typeof(BarrierMessages.Published))]
[JsonSerializable(typeof(PlanBody))]
internal sealed partial class WireJson : JsonSerializerContext;
