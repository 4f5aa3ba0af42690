using Akka.Actor;
using Akka.Event;
using HaActors.Actors.Messages;
using HaActors.Net.Model;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Vip;

/// <summary>
/// One VIP on this node: tells the redundancy engine what <see cref="DesiredState"/> comes to. Created by the VIP supervisor, one per VIP, which
/// tells it each step of the VIP's machine, and one that begins anew how things stand. Stopping it leaves the machine in the engine as it is.
/// </summary>
public sealed class VipActor : ReceiveActor, IWithTimers
{
    // Retries begin after 1/16 of the handover timeout and slow down to twice that timeout.
    private const int FirstRetryDivisor = 16;
    private const int MaxRetryDoublings = 5;

    // An agreed move takes up to this many advertisement intervals. The preparation itself lasts one interval longer.
    private const int AdvertsPerMove = 3;

    // Longer than the skew time of VRRP version 2 for the first successor, which is 164 ms.
    private static readonly TimeSpan ElectionTime = TimeSpan.FromMilliseconds(300);

    private readonly ILoggingAdapter _log = Context.GetLogger();
    private readonly VipSettings _vip;
    private readonly IRedundancyEngine _engine;
    private readonly IActorRef _handover;
    private readonly TimeProvider _time;
    private readonly TimeSpan _handOverLimit;
    private DesiredState _desired = DesiredState.Nothing;
    private VipMessages.SetPreference? _logged;
    private VipState? _state;
    private int _retries;

    public VipActor(VipSettings vip, IRedundancyEngine engine, IActorRef handover, TimeProvider time, TimeSpan handOverLimit)
    {
        (_vip, _engine, _handover, _time, _handOverLimit) = (vip, engine, handover, time, handOverLimit);

        Receive<VipMessages.SetPreference>(SetPreference);
        Receive<VipMessages.VipStepped>(stepped => Stepped(stepped.Transition));
        Receive<VipMessages.ReleaseVips>(release => Follow(_desired.Released(release.Cause)));
        Receive<HandOverTimedOut>(_ => Follow(_desired.Unrelieved()));
        Receive<HandoverMessages.MayTake>(may => Follow(_desired.Prepared(may.IsAgreed)));
        Receive<PreparationTimedOut>(_ => Follow(_desired.PreparationTimedOut()));
        Receive<ElectionOver>(_ => Follow(_desired.ElectionClosed()));
        Receive<RetryDue>(_ => Follow(_desired.Retried()));
        Receive<PreemptDelayOver>(_ => Follow(_desired.Undelayed()));
    }

    public ITimerScheduler Timers { get; set; } = null!;

    /// <param name="handover">The handover actor.</param>
    /// <param name="handOverLimit">See <see cref="NodeTimings.HandOverLimit"/>.</param>
    public static Props Props(VipSettings vip, IRedundancyEngine engine, IActorRef handover, TimeProvider time, TimeSpan handOverLimit) =>
        Akka.Actor.Props.Create(() => new VipActor(vip, engine, handover, time, handOverLimit));

    protected override void PreStart() => Context.Parent.Tell(new VipMessages.VipActorBegan(_vip.Name));

    private void SetPreference(VipMessages.SetPreference preference)
    {
        var next = _desired.Placed(preference);
        if (ReferenceEquals(next, _desired))
            return;

        if (_logged is null || (_logged.Priority, _logged.MustWait) != (preference.Priority, preference.MustWait))
            _log.Info("{0}: priority {1}: {2}", _vip.Name, preference.Priority?.ToString() ?? "none", preference.Cause);

        (_logged, _retries) = (preference, 0);
        Follow(next);
    }

    private void Follow(DesiredState next)
    {
        var before = _desired;
        _desired = next;
        if (next.Preparation != before.Preparation)
            OnPreparationChanged(next.Preparation);

        if (!next.IsYieldPending)
            Timers.Cancel(nameof(HandOverTimedOut));
        else if (!before.IsYieldPending)
            Timers.StartSingleTimer(nameof(HandOverTimedOut), HandOverTimedOut.Instance, _handOverLimit);

        if (!next.IsRetryPending)
            Timers.Cancel(nameof(RetryDue));
        else if (!before.IsRetryPending)
            Timers.StartSingleTimer(nameof(RetryDue), RetryDue.Instance, NextRetryDelay());

        if (next.Order is { } order && order != before.Order)
            Tell(order);
    }

    private TimeSpan NextRetryDelay() => _handOverLimit / FirstRetryDivisor * (1 << Math.Min(_retries++, MaxRetryDoublings));

    private void OnPreparationChanged(Preparation preparation)
    {
        Timers.Cancel(nameof(PreparationTimedOut));
        if (preparation == Preparation.Asked)
        {
            Timers.StartSingleTimer(nameof(PreparationTimedOut), PreparationTimedOut.Instance, _handOverLimit);
            _handover.Tell(new HandoverMessages.PrepareToTake(_vip.Name, AwaitOwner: _desired.WasCutOff));
        }
        else if (preparation == Preparation.Agreed && (_vip.Preempt || _desired.Order?.IsRelief == true))
        {
            Timers.StartSingleTimer(
                nameof(PreparationTimedOut), PreparationTimedOut.Instance, _handOverLimit + (AdvertsPerMove * _vip.AdvertInterval));
        }
    }

    private void Tell(VipOrder order)
    {
        _log.Debug("{0}: asks for priority {1}, move prepared: {2}: {3}", _vip.Name, order.Priority?.ToString() ?? "none", _desired.Preparation, order.Cause);
        if (order.Priority is not { } priority)
        {
            _engine.Close(_vip.Name, order.Cause);
            return;
        }

        // Open sets the settings, and starts the machine if there is none; the cause belongs to the priority.
        _engine.Open(_vip with { Preempt = _vip.Preempt || order.IsRelief }, priority);
        _engine.SetPriority(_vip.Name, priority, order.Cause);
    }

    private void Stepped(VipTransition step)
    {
        if (_state == step.To)
            return;

        // The first step after a reload only reports the current state.
        var isFailover = _state == VipState.Backup && step.To == VipState.Master && step.Trigger != TransitionCause.Preempted;
        if (isFailover)
            Timers.StartSingleTimer(nameof(ElectionOver), ElectionOver.Instance, ElectionTime);

        _state = step.To;
        Follow(_desired.Entered(step.To, isDelayed: StartPreemptDelay(step), isFailover));
    }

    /// <returns>Whether there is one.</returns>
    private bool StartPreemptDelay(VipTransition step)
    {
        // After a reload or a rejoin this node may have come back before this actor began.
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

    private sealed class HandOverTimedOut : INodeMessage
    {
        public static readonly HandOverTimedOut Instance = new();
    }
}
