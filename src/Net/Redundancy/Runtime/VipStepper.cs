using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Adverts;
using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Runs an event through a VIP's state machine, performs the effects and reports changes. Redundancy thread only.</summary>
internal sealed class VipStepper(
    VipTable vips, AdvertSender adverts, VipAddressManager addresses, Announcer announcer, IBackgroundWork background, Notifier notifier)
{
    private const int AdvertSlotsPerInterval = 8;

    private long _stepStartedAt;

    /// <summary>
    /// When the trigger of the next steps occurred, in ticks: a timer was due, a frame arrived or a command was dequeued.
    /// </summary>
    public long CausedAt { get; set; }

    /// <summary>
    /// The due time of a timer started now. Adverts of different VIPs are batched and sent up to an eighth of their interval early. If they
    /// were sent separately, each advert would wake this thread and two threads on every other node.
    /// </summary>
    /// <param name="now">Ticks.</param>
    internal static long ComputeDueTime(in RedundancyEffect effect, long now)
    {
        var delay = effect.Delay * Ticks.PerMicrosecond;
        var due = now + delay;
        return effect.Timer == RedundancyTimer.Advert && delay > AdvertSlotsPerInterval
            ? due - due % (delay / AdvertSlotsPerInterval)
            : due;
    }

    public void Step(VipMachine machine, in RedundancyEvent e)
    {
        if (machine.IsInherited && TryResume(machine, e.Kind))
            return;
        EffectList effects = default;
        var before = machine.State;
        _stepStartedAt = vips.Now;
        var parameters = machine.Parameters with { TrustsSilence = TrustsSilence(machine) };
        if (before.State == VipState.Backup && MustRelieveMaster(machine, e))
            parameters = parameters with { Preempt = true, PreemptDelay = 0 };
        machine.State = RedundancyMachine.Step(parameters, machine.State, e, ref effects);
        if (notifier.IsTracing && machine.State.DiffersIgnoringCounters(before))
            notifier.Post(Notification.ForDecision(machine, before, e));
        var done = ApplyEffects(machine, effects, isBurst: e.Timer == RedundancyTimer.GarpRound || machine.State.State != before.State);
        if (machine.State.State != before.State)
            PublishTransition(machine, before.State);
        else if (machine.State.Priority != before.Priority && machine.State is { State: not VipState.Initialize, Leaving: false })
            notifier.Post(Notification.ForTransition(machine, before.State, machine.Since) with { Reason = null });
        if (!done)
            Step(machine, RedundancyEvent.From(RedundancyEventKind.EffectFailed));
        else if (machine is { IsClosing: true, State.State: VipState.Initialize })
            Remove(machine);
        else if (before.State == VipState.Master && machine.State.State != VipState.Master)
            DropOwnerPriority(machine);
    }

    /// <summary>
    /// Whether the Master is replaced regardless of the settings for preemption. That needs a peer with the lowest priority, which has
    /// either only stood in during a shared outage, or cannot serve what this node offers.
    /// </summary>
    private bool MustRelieveMaster(VipMachine machine, in RedundancyEvent e)
    {
        var isAdvert = e.Kind == RedundancyEventKind.AdvertReceived;
        if ((isAdvert ? e.Priority : machine.State.MasterPriority) > RedundancyMachine.MinPriority + Math.Max(0, machine.TrackWeight))
            return false;
        if (machine.Outage is { IsOpen: true, WasOwner: true })
            return true;
        foreach (var peer in machine.Link.Peers)
        {
            if (peer.HasAddress(isAdvert ? e.Source : machine.State.Master))
                return vips.IsOffered(machine) && !peer.Offers.Contains(machine.Vip.Id, machine.Vip.IsV6);
        }

        return false;
    }

    // An owner that returns from a short loss of its carrier has no successor yet, unless that one replies. Unicast peers may be on another
    // segment, which probes do not reach.
    private bool TrustsSilence(VipMachine machine) =>
        (machine.CarrierLostAt > machine.LastAdvertAt && vips.Now - machine.CarrierLostAt < Ticks.From(TakeoverPolicy.MaxPause))
        || (machine.Vip.UnicastPeers.IsEmpty && !vips.DecideTakeover(machine).IsHarmful());

    /// <summary>Starts an inherited VIP as Master, or removes its addresses if it cannot start.</summary>
    /// <returns>True if the event has been handled.</returns>
    private bool TryResume(VipMachine machine, RedundancyEventKind kind)
    {
        switch (kind)
        {
            case RedundancyEventKind.Startup:
                machine.IsInherited = false;
                Step(machine, RedundancyEvent.From(RedundancyEventKind.Resume));
                return true;
            case RedundancyEventKind.Fault or RedundancyEventKind.LinkDown or RedundancyEventKind.Shutdown:
                machine.IsInherited = false;
                addresses.Remove(machine);
                return false;
            default:
                return false;
        }
    }

    /// <summary>
    /// Lowers this node's priority to a backup's level as soon as it stops being the VIP's Master. Waiting for the actors to request that
    /// would take milliseconds, or seconds while the node rejoins the cluster. If this node kept an owner's priority that long, it would
    /// preempt its successor without a handover when the successor lowers its own priority.
    /// </summary>
    private void DropOwnerPriority(VipMachine machine)
    {
        machine.PlannedPriority = Math.Min(machine.PlannedPriority, OwnerPriority.MaxBackup);
        Step(machine, RedundancyEvent.PriorityChanged(machine.EffectivePriority, isPlanned: false));
    }

    private void PublishTransition(VipMachine machine, VipState before)
    {
        machine.Since = vips.Now;
        if (before == VipState.Initialize)
        {
            machine.JoinedAt = machine.Since;
            vips.AdvertRequestId++;
            if (machine.State.State == VipState.Backup && !vips.DecideTakeover(machine).IsHarmful())
                adverts.SendOwedRelease(machine);
            announcer.ProbeOwner(machine);
        }

        notifier.Post(Notification.ForTransition(machine, before, machine.Since) with
        {
            Decide = Math.Max(0, _stepStartedAt - CausedAt),
            Announce = machine.Since - _stepStartedAt,
        });
        machine.Reason = null;
    }

    private void Remove(VipMachine machine)
    {
        vips.Remove(machine);
        if (machine.Vip.VirtualMac is not null)
            background.DeleteLink(machine);
    }

    /// <returns>False if an effect failed and the rest were skipped.</returns>
    private bool ApplyEffects(VipMachine machine, in EffectList effects, bool isBurst)
    {
        for (var i = 0; i < effects.Count; i++)
        {
            var effect = effects[i];
            switch (effect.Kind)
            {
                case RedundancyEffectKind.SendAdvert:
                    adverts.Send(machine, effect.Priority);
                    break;
                case RedundancyEffectKind.ProbeMaster:
                    adverts.SendToMaster(machine, effect.Priority);
                    break;
                case RedundancyEffectKind.AddAddresses:
                    if (!addresses.TryAdd(machine))
                        return false;
                    break;
                case RedundancyEffectKind.RemoveAddresses:
                    addresses.Remove(machine);
                    break;
                case RedundancyEffectKind.SendGratuitous:
                    announcer.Announce(machine, isBurst);
                    break;
                case RedundancyEffectKind.ProbeNeighbours:
                    announcer.ProbeNeighbours(machine);
                    break;
                case RedundancyEffectKind.EvaluateNeighbours:
                    announcer.ReportSilentGateways(machine);
                    break;
                case RedundancyEffectKind.StartTimer:
                    vips.Timers.Start(machine.Slot, effect.Timer, ComputeDueTime(effect, vips.Now));
                    break;
                case RedundancyEffectKind.StopTimer:
                    vips.Timers.Stop(machine.Slot, effect.Timer);
                    break;
                case RedundancyEffectKind.StopTimers:
                    vips.Timers.StopAll(machine.Slot);
                    break;
                default:
                    throw new InvalidOperationException($"Unknown effect {effect.Kind}.");
            }
        }

        return true;
    }
}
