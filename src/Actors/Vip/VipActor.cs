using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Common;
using HaActors.Actors.Logging;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Vip.Network;
using HaActors.Actors.Vip.Ownership;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using Microsoft.Extensions.Logging;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace HaActors.Actors.Vip;

/// <summary>
/// Sends the priority of one VIP's <see cref="OwnershipState"/> to the network actor. Created by the VIP supervisor, one per VIP. The
/// supervisor forwards each transition of the VIP's state machine, and the current state after a restart.
/// </summary>
internal sealed partial class VipActor : ReceiveActor, IWithTimers
{
    // Retries begin after 1/16 of the handover timeout and slow down to twice that timeout.
    private const int FirstRetryDivisor = 16;
    private const int MaxRetryDoublings = 5;

    // A move that the owner has agreed to takes up to this many advert intervals. That time is added to the handover timeout.
    private const int AdvertsPerMove = 3;

    // After a failover, the successor keeps its priority low for this long. An old owner that was cut off or stalled lowers its own
    // priority after a second, and until then that old owner must be able to win the VIP back.
    private static readonly TimeSpan ElectionTime = TimeSpan.FromSeconds(1);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly ILogger _debug = LoggingSetup.GetLoggerFactory(Context.System).CreateLogger("ha/vips");
    private readonly IActorRef _network;
    private readonly IActorRef _handover;
    private readonly TimeProvider _time;
    private readonly TimeSpan _handoverTimeout;
    private VipSettings _vip;
    private OwnershipState _ownership = OwnershipState.Initial;
    private TimeSpan _preemptDelayLeft;
    private VipState? _state;
    private int _retries;

    public VipActor(VipSettings vip, IActorRef network, IActorRef handover, TimeProvider time, TimeSpan handoverTimeout)
    {
        (_vip, _network, _handover, _time, _handoverTimeout) = (vip, network, handover, time, handoverTimeout);

        Receive<VipMessages.ConfigureVip>(configure => Configure(configure.Vip));
        Receive<Assignment>(OnAssignment);
        Receive<VipMessages.VipTransitioned>(stepped => OnTransition(stepped.Transition));
        Receive<VipMessages.ReleaseVips>(release => Release(release.Cause));
        Receive<HandoverMessages.TakeoverPrepared>(prepared => Apply(_ownership.OnPrepared(prepared.IsAgreed)));
        Receive<PhaseTimedOut>(_ => Apply(_ownership.OnTimeout()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="handover">Prepares planned moves.</param>
    /// <param name="handoverTimeout">See <see cref="NodeTimings.HandoverTimeout"/>.</param>
    public static Props Props(VipSettings vip, IActorRef network, IActorRef handover, TimeProvider time, TimeSpan handoverTimeout) =>
        Akka.Actor.Props.Create(() => new VipActor(vip, network, handover, time, handoverTimeout));

    protected override void PreStart() => Context.Parent.Tell(new VipMessages.VipActorStarted(_vip.Name));

    // The log names the priority of the rank. The priorities of the other phases appear at the debug level.
    private static string DescribeRank(Assignment assignment)
    {
        var phase = assignment.Role is VipRole.First or VipRole.Waiting ? OwnershipPhase.Agreed : OwnershipPhase.Standby;
        return PriorityTable.Find(assignment, phase)?.ToString() ?? "none";
    }

    private void Configure(VipSettings vip)
    {
        _vip = vip;
        if (_ownership.Assignment is { } assignment)
            SendPriority(assignment.Cause);
    }

    private void OnAssignment(Assignment assignment)
    {
        var before = _ownership.Assignment;
        if (assignment.IsEquivalentTo(before))
            return;

        if (before?.Role != assignment.Role || DescribeRank(before) != DescribeRank(assignment))
            _log.Info("{0}: priority {1}: {2}", _vip.Name, DescribeRank(assignment), assignment.Cause);
        _retries = 0;
        Apply(_ownership.With(assignment));
    }

    private void OnTransition(VipTransition step)
    {
        if (_state == step.To)
            return;

        // The first transition after a restart only reports the current state, so it is not a failover.
        var isFailover = _state == VipState.Backup && step.Trigger != TransitionCause.Preempted;
        _state = step.To;

        // The delay runs from this node's return to the election, which may be earlier than the start of this actor.
        _preemptDelayLeft = step.IsReturn ? _vip.PreemptDelay - _time.GetElapsedTime(step.Timestamp) : TimeSpan.Zero;
        Apply(step.To switch
        {
            VipState.Master => _ownership.OnMaster(isFailover),
            VipState.Backup => _ownership.OnBackup(isDelayed: _preemptDelayLeft > TimeSpan.Zero),
            _ => _ownership.OnStopped(),
        });
    }

    private void Release(string cause)
    {
        _ownership = _ownership.OnReleased();
        _network.Tell(new NetworkMessages.Withdraw(_vip.Name, cause));
    }

    private void Apply(OwnershipState next)
    {
        var before = _ownership;
        _ownership = next;
        if (next.Phase != before.Phase || next.HasTimeout != before.HasTimeout)
            RestartTimeout();
        if (next.Phase != before.Phase && next.Phase == OwnershipPhase.Requested)
            _handover.Tell(new HandoverMessages.PrepareTakeover(_vip.Name, AwaitOwner: next.IsReturning));
        if (next.Assignment is { } assignment
            && (before.Assignment is null || next.Priority != before.Priority || next.ForcesPreemption != before.ForcesPreemption))
        {
            SendPriority(assignment.Cause);
        }
    }

    private void RestartTimeout()
    {
        if (_ownership.HasTimeout && NextTimeout() is { } timeout)
            Timers.StartSingleTimer(nameof(PhaseTimedOut), PhaseTimedOut.Instance, timeout);
        else
            Timers.Cancel(nameof(PhaseTimedOut));
    }

    private TimeSpan? NextTimeout() => _ownership.Phase switch
    {
        OwnershipPhase.Delayed => _preemptDelayLeft,
        OwnershipPhase.Agreed when !_vip.Preempt && !_ownership.ForcesPreemption => null,
        OwnershipPhase.Agreed => _handoverTimeout + (AdvertsPerMove * _vip.AdvertInterval),
        OwnershipPhase.NotAgreed => _handoverTimeout / FirstRetryDivisor * (1 << Math.Min(_retries++, MaxRetryDoublings)),
        OwnershipPhase.Elected => ElectionTime,
        _ => _handoverTimeout,
    };

    private void SendPriority(string cause)
    {
        LogRequest(_debug, _vip.Name, _ownership.Priority?.ToString() ?? "none", _ownership.Phase, cause);
        if (_ownership.Priority is not { } priority)
        {
            _network.Tell(new NetworkMessages.Withdraw(_vip.Name, cause));
            return;
        }

        _network.Tell(new NetworkMessages.Advertise(_vip.Name, priority, cause)
        {
            ForcesPreemption = _ownership.ForcesPreemption,
            IsAgreed = _ownership.Phase == OwnershipPhase.Agreed,
        });
    }

    private sealed class PhaseTimedOut : INodeMessage
    {
        public static readonly PhaseTimedOut Instance = new();
    }

    [LoggerMessage(LogLevel.Debug, "{Vip}: requesting priority {Priority} (phase: {Phase}): {Cause}")]
    private static partial void LogRequest(ILogger logger, string vip, string priority, OwnershipPhase phase, string cause);
}
