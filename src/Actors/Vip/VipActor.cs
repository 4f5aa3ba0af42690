using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Common;
using HaActors.Actors.Logging;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using Microsoft.Extensions.Logging;
using LogLevel = Microsoft.Extensions.Logging.LogLevel;

namespace HaActors.Actors.Vip;

/// <summary>
/// Applies the <see cref="DesiredState"/> of one VIP to the redundancy engine. Created by the VIP supervisor, one per VIP. The supervisor
/// forwards each transition of the VIP's state machine, and the current state after a restart. Stopping the actor leaves the state machine
/// unchanged.
/// </summary>
public sealed partial class VipActor : ReceiveActor, IWithTimers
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
    private readonly VipSettings _vip;
    private readonly IRedundancyEngine _engine;
    private readonly IActorRef _handover;
    private readonly TimeProvider _time;
    private readonly TimeSpan _handoverTimeout;
    private DesiredState _desired = DesiredState.Initial;
    private VipMessages.SetPreference? _logged;
    private VipState? _state;
    private int _retries;

    public VipActor(VipSettings vip, IRedundancyEngine engine, IActorRef handover, TimeProvider time, TimeSpan handoverTimeout)
    {
        (_vip, _engine, _handover, _time, _handoverTimeout) = (vip, engine, handover, time, handoverTimeout);

        Receive<VipMessages.SetPreference>(SetPreference);
        Receive<VipMessages.VipTransitioned>(stepped => OnTransition(stepped.Transition));
        Receive<VipMessages.ReleaseVips>(release => Apply(_desired.OnReleased(release.Cause)));
        Receive<HandoverTimedOut>(_ => Apply(_desired.OnHandoverTimeout()));
        Receive<HandoverMessages.TakeoverPrepared>(may => Apply(_desired.OnPrepared(may.IsAgreed)));
        Receive<PreparationTimedOut>(_ => Apply(_desired.OnPreparationTimeout()));
        Receive<ElectionOver>(_ => Apply(_desired.OnElectionClosed()));
        Receive<RetryDue>(_ => Apply(_desired.OnRetryDue()));
        Receive<PreemptDelayOver>(_ => Apply(_desired.OnPreemptDelayElapsed()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="handover">The handover actor.</param>
    /// <param name="handoverTimeout">See <see cref="NodeTimings.HandoverTimeout"/>.</param>
    public static Props Props(VipSettings vip, IRedundancyEngine engine, IActorRef handover, TimeProvider time, TimeSpan handoverTimeout) =>
        Akka.Actor.Props.Create(() => new VipActor(vip, engine, handover, time, handoverTimeout));

    protected override void PreStart() => Context.Parent.Tell(new VipMessages.VipActorStarted(_vip.Name));

    private void SetPreference(VipMessages.SetPreference preference)
    {
        var next = _desired.WithPreference(preference);
        if (ReferenceEquals(next, _desired))
            return;

        if (_logged is null || (_logged.Priority, _logged.MustWait) != (preference.Priority, preference.MustWait))
            _log.Info("{0}: priority {1}: {2}", _vip.Name, preference.Priority?.ToString() ?? "none", preference.Cause);

        (_logged, _retries) = (preference, 0);
        Apply(next);
    }

    private void Apply(DesiredState next)
    {
        var before = _desired;
        _desired = next;
        if (next.Preparation != before.Preparation)
            OnPreparationChanged(next.Preparation);

        if (!next.IsYieldPending)
            Timers.Cancel(nameof(HandoverTimedOut));
        else if (!before.IsYieldPending)
            Timers.StartSingleTimer(nameof(HandoverTimedOut), HandoverTimedOut.Instance, _handoverTimeout);

        if (!next.IsRetryPending)
            Timers.Cancel(nameof(RetryDue));
        else if (!before.IsRetryPending)
            Timers.StartSingleTimer(nameof(RetryDue), RetryDue.Instance, NextRetryDelay());

        if (next.Command is { } command && command != before.Command)
            SendToEngine(command);
    }

    private TimeSpan NextRetryDelay() => _handoverTimeout / FirstRetryDivisor * (1 << Math.Min(_retries++, MaxRetryDoublings));

    private void OnPreparationChanged(PreparationState preparation)
    {
        Timers.Cancel(nameof(PreparationTimedOut));
        if (preparation == PreparationState.Requested)
        {
            Timers.StartSingleTimer(nameof(PreparationTimedOut), PreparationTimedOut.Instance, _handoverTimeout);
            _handover.Tell(new HandoverMessages.PrepareTakeover(_vip.Name, AwaitOwner: _desired.WasCutOff));
        }
        else if (preparation == PreparationState.Agreed && (_vip.Preempt || _desired.Command?.IsRelief == true))
        {
            Timers.StartSingleTimer(
                nameof(PreparationTimedOut), PreparationTimedOut.Instance, _handoverTimeout + (AdvertsPerMove * _vip.AdvertInterval));
        }
    }

    private void SendToEngine(VipCommand command)
    {
        LogRequest(_debug, _vip.Name, command.Priority?.ToString() ?? "none", _desired.Preparation, command.Cause);
        if (command.Priority is not { } priority)
        {
            _engine.Close(_vip.Name, command.Cause);
            return;
        }

        // Open applies the settings and starts the state machine if needed. SetPriority then records the reason for the priority.
        _engine.Open(_vip with { Preempt = _vip.Preempt || command.IsRelief }, priority);
        _engine.SetPriority(_vip.Name, priority, command.Cause);
    }

    private void OnTransition(VipTransition step)
    {
        if (_state == step.To)
            return;

        // The first transition after a reload only reports the current state, so it is not a failover.
        var isFailover = _state == VipState.Backup && step.To == VipState.Master && step.Trigger != TransitionCause.Preempted;
        if (isFailover)
            Timers.StartSingleTimer(nameof(ElectionOver), ElectionOver.Instance, ElectionTime);

        _state = step.To;
        Apply(_desired.OnStateEntered(step.To, isDelayed: StartPreemptDelay(step), isFailover));
    }

    /// <returns>True if the preempt delay is now running.</returns>
    private bool StartPreemptDelay(VipTransition step)
    {
        // The delay runs from this node's return to the election. After a reload or a rejoin, that moment may be earlier than the start of
        // this actor.
        var left = step.IsReturn ? _vip.PreemptDelay - _time.GetElapsedTime(step.Timestamp) : TimeSpan.Zero;
        if (left <= TimeSpan.Zero)
        {
            Timers.Cancel(nameof(PreemptDelayOver));
            return false;
        }

        Timers.StartSingleTimer(nameof(PreemptDelayOver), PreemptDelayOver.Instance, left);
        return true;
    }

    private sealed class PreparationTimedOut : INodeMessage
    {
        public static readonly PreparationTimedOut Instance = new();
    }

    private sealed class ElectionOver : INodeMessage
    {
        public static readonly ElectionOver Instance = new();
    }

    private sealed class RetryDue : INodeMessage
    {
        public static readonly RetryDue Instance = new();
    }

    private sealed class PreemptDelayOver : INodeMessage
    {
        public static readonly PreemptDelayOver Instance = new();
    }

    private sealed class HandoverTimedOut : INodeMessage
    {
        public static readonly HandoverTimedOut Instance = new();
    }

    [LoggerMessage(LogLevel.Debug, "{Vip}: requesting priority {Priority} (move prepared: {Preparation}): {Cause}")]
    private static partial void LogRequest(ILogger logger, string vip, string priority, PreparationState preparation, string cause);
}
