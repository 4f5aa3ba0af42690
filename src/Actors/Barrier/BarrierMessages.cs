using System.Collections.Immutable;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Barrier;

/// <summary>The requests and replies of the <see cref="BarrierActor"/>.</summary>
public static class BarrierMessages
{
    /// <summary>
    /// Waits until the data plane of every reachable node has applied that node's earlier changes, and the tables have counts that were
    /// read after that. The reply is <see cref="Settled"/>.
    /// </summary>
    /// <param name="Id">Returned in the reply.</param>
    public sealed record Settle(long Id = 0) : IBarrierQuery
    {
        /// <summary>The operator intent that each node merges first.</summary>
        public ImmutableArray<IntentEntry> Entries { get; init; } = [];

        /// <summary>Nodes that are not awaited, because they have just failed to reply.</summary>
        public ImmutableArray<string> Skipped { get; init; } = [];
    }

    /// <summary>The reply to <see cref="Settle"/>.</summary>
    public sealed record Settled(long Id = 0) : INodeMessage
    {
        /// <summary>The reachable members that have not confirmed, in name order.</summary>
        public ImmutableArray<string> Unconfirmed { get; init; } = [];

        /// <summary>The known reasons for that, as sentences for the operator.</summary>
        public ImmutableArray<string> Warnings { get; init; } = [];

        /// <summary>True if a count may be older: a node is unconfirmed, has an old worker or lacks a command.</summary>
        public bool MayLag { get; init; }
    }

    /// <summary>Makes a node apply entries, await its data plane and send its counts. The reply is <see cref="Applied"/>.</summary>
    /// <param name="Origin">The name of the sender's node.</param>
    /// <param name="Total">The number of entries in all pages of this request.</param>
    internal sealed record Apply(long Id, string Origin, ImmutableArray<IntentEntry> Entries, int Total) : IClusterMessage;

    internal sealed record Applied(long Id, string Node, SettleOutcome Outcome) : IClusterMessage;

    /// <summary>Makes a node put the counts that it has received into its tables. The reply is <see cref="Published"/>.</summary>
    internal sealed record Publish(long Id) : IClusterMessage;

    internal sealed record Published(long Id, string Node) : IClusterMessage;
}
