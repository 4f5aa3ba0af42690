using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Cluster;
using HaActors.Actors.Common;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Monitoring;

namespace HaActors.Actors.Commands;

/// <summary>
/// Executes the operator commands that change replicated state, such as drains, pins and server weights. It replies once the change is
/// stored, replicated and applied by the workers. For a drain or a pin, it also waits until this node has a placement plan that reflects
/// the command. One per node, created by the guardian.
/// </summary>
internal sealed class CommandActor : ReceiveActor, IWithTimers
{
    private static readonly TimeSpan PruneInterval = TimeSpan.FromSeconds(10);

    private readonly UnreachedNodes _unreached;
    private readonly IntentPruner _pruner;
    private readonly Dictionary<long, PendingCommand> _pending = [];
    private readonly ActiveSettings _settings;
    private readonly IntentHolder _intent;
    private readonly NodeTimings _timings;
    private ClusterSnapshot _snapshot = ClusterSnapshot.Empty(Context.GetSelfMember().Address);
    private long _lastId;

    public CommandActor(ActiveSettings settings, IntentHolder intent, UnreachedNodes unreached, TimeProvider time, NodeTimings timings)
    {
        (_settings, _intent, _timings) = (settings, intent, timings);
        _unreached = unreached;
        _pruner = new IntentPruner(time);

        Receive<AdminMessages.MoveVip>(move => ExecuteInCluster(Commands.Move(move.Vip, move.Node)));
        Receive<AdminMessages.ReleaseVip>(release => ExecuteInCluster(Commands.Unpin(release.Vip)));
        Receive<AdminMessages.DrainNode>(drain => ExecuteOnWorkers(RequireLeader(Commands.Drain(drain.Node, drain.Drain))));
        Receive<AdminMessages.ForgetNode>(forget => Execute(Commands.ForgetNode(forget.Node)));
        Receive<AdminMessages.ForgetSelf>(_ => Execute(Commands.ForgetSelf()));
        Receive<AdminMessages.SetServer>(set => ExecuteOnWorkers(Commands.SetServer(set)));
        Receive<ServerMessages.DrainAddress>(drain => ExecuteOnWorkers(Commands.DrainAddress(drain)));
        Receive<CanaryMessages.Mark>(mark => ExecuteOnWorkers(Commands.MarkCanaries(mark)));
        Receive<CanaryMessages.Promote>(promote => ExecuteOnWorkers(Commands.PromoteCanaries(promote)));
        Receive<ServerMessages.AddServer>(add => ExecuteOnWorkers(Commands.EnforceEntryLimit(Servers.Add(add))));
        Receive<ServerMessages.SetAddress>(set => ExecuteOnWorkers(Servers.SetAddress(set)));
        Receive<ServerMessages.RemoveServer>(remove => ExecuteOnWorkers(Servers.Remove(remove)));
        Receive<ServerMessages.GetServerStatus>(query => Sender.Tell(Servers.StatusOf(query.Backend, query.Server)));
        Receive<AdminMessages.SetFrontend>(set => ExecuteOnWorkers(Commands.SetFrontend(set)));
        Receive<AdminMessages.GetFrontendAdminState>(query =>
            Sender.Tell(new AdminMessages.FrontendAdminState(_intent.Current.Overrides.StateOf("", query.Frontend))));
        Receive<DrillMessages.Hold>(hold => ExecuteForDrill(Commands.HoldForDrill(hold.Vip, hold.Node), hold.Lifetime));
        Receive<DrillMessages.Move>(move => ExecuteForDrill(Commands.MoveForDrill(move.Vip, move.Node), move.Lifetime));
        Receive<DrillMessages.End>(_ => Execute(Commands.EndDrill()));
        Receive<HealthMessages.HoldServer>(hold => Hold(hold, time.GetUtcNow()));
        Receive<DrillExpired>(_ => ExpireDrillPins());
        Receive<PruneDue>(_ => Prune());
        Receive<IntentMessages.Written>(OnWritten);
        Receive<ClusterSnapshot>(OnSnapshot);
        Receive<TimedOut>(timeout => OnTimedOut(timeout.Id));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    private IntentCommands Commands => new(_settings.Effective, _snapshot with { Intent = _intent.Current });

    private ServerCommands Servers => new(_settings.Current, _settings.Effective, _intent.Current);

    public static Props Props(
        ActiveSettings settings, IntentHolder intent, UnreachedNodes unreached, TimeProvider time, NodeTimings timings) =>
        Akka.Actor.Props.Create(() => new CommandActor(settings, intent, unreached, time, timings));

    protected override void PreStart() => Timers.StartPeriodicTimer(nameof(PruneDue), new PruneDue(), PruneInterval);

    private void ExecuteForDrill(IntentCommand command, TimeSpan lifetime)
    {
        Timers.StartSingleTimer(nameof(DrillExpired), new DrillExpired(), lifetime);
        ExecuteInCluster(command);
    }

    private void Hold(HealthMessages.HoldServer hold, DateTimeOffset now) => CleanUp(
        ServerHolds.Create(_intent.Current, hold.Backend, hold.Server, now.ToUnixTimeMilliseconds(), _settings.Current.Node.Name));

    // The restored pins get the lowest possible stamps, so that they lose against any command that this node has not seen yet.
    private void ExpireDrillPins()
    {
        var intent = _intent.Current;
        var self = _settings.Current.Node.Name;
        CleanUp([.. DrillPins.Restore(intent, HasEnded)
            .Select(value => IntentEntry.CreateNext(intent.Entries[value.Key], value.Key, value.Value, nowUnixMs: 0, self))]);

        bool HasEnded(string node) =>
            node == self ? !Timers.IsTimerActive(nameof(DrillExpired)) : _snapshot.View.SelfIsUp && !_snapshot.View.Nodes.ContainsKey(node);
    }

    // A node that is cut off may have accepted commands that a new horizon would delete.
    private void Prune()
    {
        var snapshot = _snapshot with { Intent = _intent.Current };
        var addresses = new AddressMigration(_settings.Effective, snapshot.Intent);
        if (IntentPruner.MayPrune(snapshot) && _unreached.Find(snapshot).IsEmpty)
            CleanUp(addresses.Compact() is { IsEmpty: false } step ? step : _pruner.Prune(_settings.Effective, snapshot));
    }

    private void CleanUp(ImmutableArray<IntentEntry> entries)
    {
        if (!entries.IsEmpty)
            Context.Parent.Tell(new IntentMessages.CleanUp(entries));
    }

    private IntentCommand RequireLeader(IntentCommand command) => _snapshot.View.Leader is null
        ? IntentCommand.Refused("the cluster has no leader, so VIP placement cannot change; try again shortly")
        : command;

    private void ExecuteInCluster(IntentCommand command) => Execute(RequireLeader(command));

    private void ExecuteOnWorkers(IntentCommand command) => Execute(command, changesTraffic: true);

    private void Execute(IntentCommand command, bool changesTraffic = false)
    {
        var needsPlan = command.IsFollowedBy is not null;
        if (command.Refusal is { } refusal)
        {
            Sender.Tell(new AdminMessages.ChangeResult(false, refusal) { IsRedundant = command.IsRedundant });
            return;
        }

        var key = command.Values.FirstOrDefault()?.Key;
        foreach (var (id, _) in _pending.Where(other => needsPlan && other.Value.Command.Values.Any(value => value.Key == key)))
            Reply(id, false, $"a later command on {key?.Subject} replaced this one");

        var isRedundant = command.Values.All(value => value.MinStamp == 0 && _intent.Current.ValueOf(value.Key) == value.Value);
        _pending[++_lastId] = new PendingCommand(command with { IsRedundant = isRedundant }, Sender, Written: null);
        Timers.StartSingleTimer(_lastId, new TimedOut(_lastId), _timings.MoveTimeout);
        Context.Parent.Tell(new IntentMessages.Write(_lastId, command.Values, changesTraffic));
        if (needsPlan && !isRedundant)
            Context.System.EventStream.Publish(new GossipMessages.PlanAwaited());
    }

    private void OnWritten(IntentMessages.Written written)
    {
        if (!_pending.TryGetValue(written.Id, out var pending))
            return;

        _pending[written.Id] = pending with { Written = written };
        ReplyToCompleted();
    }

    private void OnSnapshot(ClusterSnapshot snapshot)
    {
        var hasNewPeer = !snapshot.Reports.Keys.All(_snapshot.Reports.ContainsKey);
        var hasJoined = snapshot.View.SelfIsUp && !_snapshot.View.SelfIsUp;
        _snapshot = snapshot;
        if (hasNewPeer || hasJoined)
            Prune();
        ExpireDrillPins();
        CleanUp(Commands.ReleaseRetiredNodes());
        ReplyToCompleted();
    }

    private void ReplyToCompleted()
    {
        foreach (var (id, pending) in _pending.Where(each => each.Value.Written is not null))
        {
            var text = pending.Command.Describe(_intent.Current);
            if (pending.Command.IsFollowedBy is not { } isFollowedBy)
            {
                Reply(id, true, text);
            }
            else if (isFollowedBy(_snapshot.Plan) && IsPlanCurrent)
            {
                Reply(id, true, $"{text} by plan {_snapshot.Plan.Epoch}");
                if (_pending.Count == 0 && FindUnreached(pending).IsEmpty)
                    Context.System.EventStream.Publish(new GossipMessages.PlanArrived());
            }
        }
    }

    // A node that has just joined may not have the plan yet.
    private bool IsPlanCurrent => _snapshot.Plan.Epoch > 0 || _snapshot.IsSettled();

    private void OnTimedOut(long id)
    {
        if (!_pending.TryGetValue(id, out var pending))
            return;

        var seconds = $"{_timings.MoveTimeout.TotalSeconds:0.#} s";
        if (pending.Command.Values.Any(value => _intent.Current.ValueOf(value.Key) != value.Value))
        {
            Reply(id, false, "A later command on another node has replaced this one. See haactors events tail.");
        }
        else
        {
            Reply(
                id,
                true,
                $"{pending.Command.Describe(_intent.Current)}. No leader made a plan within {seconds}; the next plan applies it.");
        }
    }

    private void Reply(long id, bool isAccepted, string text)
    {
        _pending.Remove(id, out var pending);
        Timers.Cancel(id);
        text = pending!.Written?.Warning is { Length: > 0 } warning ? $"{text}\n{warning}" : text;
        pending.Requester.Tell(new AdminMessages.ChangeResult(isAccepted, text)
        {
            IsRedundant = isAccepted && pending.Command.IsRedundant,
            Unreached = isAccepted ? FindUnreached(pending) : [],
        });
    }

    private ImmutableArray<string> FindUnreached(PendingCommand pending) =>
        [.. _unreached.Find(_snapshot).Union(pending.Written?.Unconfirmed ?? [])];

    private sealed record PendingCommand(IntentCommand Command, IActorRef Requester, IntentMessages.Written? Written);

    private sealed record DrillExpired : INodeMessage;

    private sealed record PruneDue : INodeMessage;

    private sealed record TimedOut(long Id) : INodeMessage;
}
