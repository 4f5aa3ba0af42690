using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;

namespace HaActors.Actors.Commands;

/// <summary>
/// Exchanges the state set by operator commands with members of release 0.1 (<see cref="LegacyIntent"/>). It uses the actor path at which
/// release 0.1 exchanges server and frontend overrides. It is idle once all members are upgraded. One per node, created by the guardian.
/// </summary>
internal sealed class LegacyIntentActor : ReceiveActor
{
    // Release 0.1 does not acknowledge records and loses any that arrive while it reloads, so they are resent at this interval.
    private static readonly TimeSpan ResendInterval = TimeSpan.FromSeconds(2);

    private readonly string _node;
    private readonly IntentHolder _intent;
    private readonly TimeProvider _time;
    private (OperatorIntent? Intent, string Peers, long At) _sent;

    public LegacyIntentActor(string node, IntentHolder intent, TimeProvider time)
    {
        (_node, _intent, _time) = (node, intent, time);

        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<ClusterMessages.Overrides>(records => Import(LegacyIntent.FromOverrides(_intent.Current, records.Entries)));
        Receive<ClusterMessages.TrafficReport>(_ => { });
        Receive<ClusterMessages.UnreadableMessage>(_ => { });
    }

    public static Props Props(string node, IntentHolder intent, TimeProvider time) =>
        Akka.Actor.Props.Create(() => new LegacyIntentActor(node, intent, time));

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        var intent = _intent.Current;
        if (LegacyIntent.NeedsImport(intent, snapshot.Plan))
            Import(LegacyIntent.FromPlan(intent, snapshot.Plan, _time.GetUtcNow(), _node));

        var peers = snapshot.View.ReachablePeers.Where(node => node.IsLegacy).ToList();
        var names = string.Join(' ', peers.Select(node => node.Incarnation));
        if (peers.Count == 0 || ((intent, names) == (_sent.Intent, _sent.Peers) && _time.GetElapsedTime(_sent.At) < ResendInterval))
            return;

        _sent = (intent, names, _time.GetTimestamp());
        foreach (var batch in OverrideTable.ToBatches(intent.Overrides.Entries.Values))
            peers.ForEach(peer => Context.SelectOnNode(peer.Address).Tell(batch));
    }

    private void Import(ImmutableArray<IntentEntry> entries)
    {
        if (!entries.IsEmpty)
            Context.Parent.Tell(new IntentMessages.Import(entries));
    }
}
