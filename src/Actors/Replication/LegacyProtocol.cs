using System.Collections.Immutable;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Proxy.Stick;

namespace HaActors.Actors.Replication;

/// <summary>Translates the pages of one table to and from the messages of release 0.1, for rolling upgrades.</summary>
/// <param name="Encode">Converts a page's number and entries to messages.</param>
/// <param name="Decode">Interprets a received message. Returns null if the message does not belong to this table.</param>
internal sealed record LegacyProtocol<TEntry>(
    Func<long, ImmutableArray<TEntry>, IEnumerable<IClusterMessage>> Encode, Func<IClusterMessage, LegacyInput<TEntry>?> Decode)
{
    /// <summary>Whether a node of release 0.1 acknowledges the pages of this table. If it does not, each page is sent only once.</summary>
    public bool Acknowledges { get; init; }

    /// <summary>
    /// The request to send to a node of release 0.1 when it becomes reachable. Set only for tables that such a node sends only on request.
    /// </summary>
    public IClusterMessage? CopyRequest { get; init; }
}

/// <summary>The meaning of one message from a node of release 0.1.</summary>
internal sealed record LegacyInput<TEntry>(IReadOnlyList<TEntry> Entries, IClusterMessage? Reply = null, long? AcknowledgedPage = null);

/// <summary>
/// Defines the protocols of the tables that are exchanged with nodes of release 0.1. Limit counts and traffic totals are not exchanged with
/// such nodes.
/// </summary>
internal static class LegacyProtocol
{
    /// <summary>
    /// Nodes of release 0.1 do not acknowledge the pages of some tables. Such a page counts as acknowledged after this delay, which limits
    /// the sending rate.
    /// </summary>
    public static readonly TimeSpan AssumedAckDelay = TimeSpan.FromMilliseconds(100);

    // A key has at most 64 characters of up to six bytes each in JSON, so a batch fits Akka's frame of 128,000 bytes.
    private const int StickEntriesPerBatch = 250;

    private static readonly LegacyProtocol<Ban> Bans = new(
        (number, bans) => [new ClusterMessages.Bans(bans) { Number = number }],
        message => message switch
        {
            ClusterMessages.Bans bans => new LegacyInput<Ban>(bans.Entries, new ClusterMessages.BansTaken(bans.Number)),
            ClusterMessages.BansTaken taken => new LegacyInput<Ban>([], AcknowledgedPage: taken.Number),
            _ => null,
        })
    {
        Acknowledges = true,
    };

    private static readonly LegacyProtocol<StickEntry> Stick = new(
        (_, entries) => ToBatches(entries),
        message => message switch
        {
            ClusterMessages.StickBatch batch => new LegacyInput<StickEntry>([.. FromBatch(batch)]),
            ClusterMessages.StickPiece piece => new LegacyInput<StickEntry>(
                [.. piece.Batches.SelectMany(FromBatch)],
                piece.NextPlace < 0 ? null : new ClusterMessages.AskStick(piece.Attempt, piece.NextBackend, piece.NextPlace)),
            // This node sends a full copy of the table to a node of release 0.1 unprompted, so an explicit request from that node is
            // answered with an empty last page.
            ClusterMessages.AskStick ask => new LegacyInput<StickEntry>([], new ClusterMessages.StickPiece(ask.Attempt, [], "", -1)),
            _ => null,
        })
    {
        CopyRequest = new ClusterMessages.AskStick(0, "", 0),
    };

    private static readonly LegacyProtocol<EventMessages.NodeEvent> Events = new(
        (_, events) => [new EventMessages.EventBatch(events)],
        message => message is EventMessages.EventBatch batch ? new LegacyInput<EventMessages.NodeEvent>(batch.Events) : null);

    /// <summary>Returns the protocol for a table, or null if the table is not exchanged with old nodes.</summary>
    public static LegacyProtocol<TEntry>? ForEntryType<TEntry>() =>
        new object[] { Bans, Stick, Events }.OfType<LegacyProtocol<TEntry>>().SingleOrDefault();

    /// <summary>
    /// Creates an acknowledgement on behalf of a node of release 0.1. Its session ID is 0, because that release has no replication
    /// sessions.
    /// </summary>
    public static ReplicationMessages.Ack CreateAck(long page) => new(Session: 0, page);

    private static IEnumerable<ClusterMessages.StickBatch> ToBatches(IEnumerable<StickEntry> entries) =>
        from backend in entries.GroupBy(entry => entry.Backend)
        from chunk in backend.Chunk(StickEntriesPerBatch)
        let servers = chunk.Select(entry => entry.Server).Distinct().ToImmutableArray()
        select new ClusterMessages.StickBatch(
            backend.Key,
            servers,
            [.. chunk.Select(entry => new ClusterMessages.StickBinding(entry.Key, servers.IndexOf(entry.Server), entry.UsedUnixMs))]);

    private static IEnumerable<StickEntry> FromBatch(ClusterMessages.StickBatch batch) =>
        batch.Entries.Select(entry => new StickEntry(batch.Backend, entry.Key, batch.Servers[entry.Server], entry.UsedUnixMs));
}
