using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy.Runtime.Timing;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Stores the current track results and applies them to the VIPs that reference them. Redundancy thread only.</summary>
internal sealed class TrackRegistry(VipTable vips, VipStepper stepper)
{
    private readonly Dictionary<string, (TrackEffect Effect, string Detail)> _tracks = [];

    public void Set(string track, TrackEffect effect, string detail)
    {
        var known = _tracks.TryGetValue(track, out var before) && before.Effect == effect;
        _tracks[track] = (effect, detail);
        if (known)
            return;
        foreach (var machine in vips.All)
        {
            if (!machine.IsClosing && machine.Vip.Track.Contains(track))
                Apply(machine);
        }
    }

    /// <summary>Applies all tracks of the VIP. A track without a result has no effect.</summary>
    public void Apply(VipMachine machine, bool isPlanned = false)
    {
        var (weight, fault, worst) = (0, (string?)null, "");
        var failures = default(TrackEffect);
        foreach (var name in machine.Vip.Track)
        {
            if (!_tracks.TryGetValue(name, out var track))
                continue;
            weight += track.Effect.Priority;
            if (track.Effect.Priority < 0)
                worst = $"{name}: {track.Detail}";
            if (!track.Effect.IsMaintenance)
                failures = new TrackEffect(failures.IsFault || track.Effect.IsFault, failures.Priority + track.Effect.Priority);
            if (track.Effect.IsFault)
                fault ??= $"{name}: {track.Detail}";
        }

        machine.HasFailedTrack = failures.IsFault || failures.Priority < -OwnerPriority.MaxRankStep;
        if (weight != machine.TrackWeight)
            machine.Reason = $"track weights add {weight} to the priority {machine.PlannedPriority}, {worst}";
        var wasDegraded = machine.IsDegraded;
        machine.TrackWeight = weight;
        if (wasDegraded && !machine.IsDegraded && machine.State.State == VipState.Backup)
            StartRecoveryDelay(machine);
        if (fault is not null && !machine.IsFaulted)
        {
            machine.IsFaulted = true;
            machine.Reason = fault;
            stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.Fault));
        }
        else if (fault is null && machine.IsFaulted)
        {
            machine.IsFaulted = false;
            if (machine.CanRun)
                stepper.Step(machine, RedundancyEvent.From(RedundancyEventKind.FaultCleared));
        }

        ApplyPriority(machine, isPlanned);
    }

    /// <summary>Passes the effective priority to the state machine.</summary>
    public void ApplyPriority(VipMachine machine, bool isPlanned) =>
        stepper.Step(machine, RedundancyEvent.PriorityChanged(machine.EffectivePriority, isPlanned && !MustKeepPreemptDelay(machine)));

    /// <summary>
    /// A planned promotion usually skips the preempt delay, because the actors have already waited for it. They do not wait after the
    /// recovery of weighted tracks. After a return, the priority that they use while waiting outranks routers outside the cluster.
    /// </summary>
    private bool MustKeepPreemptDelay(VipMachine machine)
    {
        var mayBeExternal = machine.IsSoleNode || machine.ExternalMaster != default;
        var since = Math.Max(machine.RecoveredAt, mayBeExternal ? machine.JoinedAt : 0);
        return since != 0 && vips.Now - since < machine.Parameters.PreemptDelay * Ticks.PerMicrosecond;
    }

    private void StartRecoveryDelay(VipMachine machine)
    {
        machine.RecoveredAt = vips.Now;
        machine.State = machine.State with { IsPreemptDelayOver = false };
    }
}
