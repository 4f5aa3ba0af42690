using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Intent;
using HaActors.Actors.Model;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Barrier;

/// <summary>A barrier's request on its way through the actors of one node.</summary>
/// <param name="Origin">The node that awaits the counts. Empty while they are published.</param>
internal sealed record BarrierPass(long Id, IActorRef ReplyTo, string Origin = "", SettleOutcome Outcome = SettleOutcome.Settled);

/// <summary>
/// One actor's part in a barrier. The actor publishes its results and then <see cref="Done"/>. The guardian routes both in that order, so
/// the actor of the next step has the results.
/// </summary>
internal abstract record BarrierStep(BarrierPass Pass) : INodeMessage
{
    /// <summary>Applies the command's entries to this node's intent.</summary>
    public sealed record MergeIntent(BarrierPass Pass, ImmutableArray<IntentEntry> Entries) : BarrierStep(Pass);

    /// <summary>The drain of a node reaches the traffic actors through the cluster snapshot.</summary>
    public sealed record AwaitSnapshot(BarrierPass Pass) : BarrierStep(Pass);

    /// <summary>Awaits the data plane, reads its counters, and sets the outcome of the pass.</summary>
    public sealed record SettleTraffic(BarrierPass Pass) : BarrierStep(Pass);

    /// <summary>Sends this node's report, which has its sessions, to the peers.</summary>
    public sealed record SendReport(BarrierPass Pass) : BarrierStep(Pass);

    /// <summary>Sends the counts of servers and frontends to the peers, and awaits the origin's acknowledgement.</summary>
    public sealed record SendTotals(BarrierPass Pass) : BarrierStep(Pass);

    /// <summary>Gives the latest node reports to the tables.</summary>
    public sealed record PublishReports(BarrierPass Pass) : BarrierStep(Pass);

    /// <summary>Gives the latest counts of all nodes to the tables.</summary>
    public sealed record PublishTotals(BarrierPass Pass) : BarrierStep(Pass);

    /// <summary>Returns a finished step to the barrier actor.</summary>
    public sealed record Done(BarrierStep Step) : INodeMessage;
}
