using HaActors.Actors.Common;
using HaActors.Actors.Messages;
using HaActors.Net.Redundancy;

namespace HaActors.Actors.Vip;

/// <summary>The states of this node's VIP state machines, derived from their transitions. Owned by one actor.</summary>
internal sealed class VipStates(TimeProvider time)
{
    private readonly Dictionary<string, VipMessages.VipStateChanged> _states = [];

    /// <summary>The VIPs that this node owns.</summary>
    public IEnumerable<string> Masters => _states.Values.Where(state => state.State == VipState.Master).Select(state => state.Vip);

    /// <summary>Whether every state machine has left the election.</summary>
    public bool AreAllStopped => _states.Values.All(state => state.State == VipState.Initialize);

    /// <summary>Returns the VIP's state, or null if its state machine has not reported.</summary>
    public VipState? GetState(string vip) => _states.GetValueOrDefault(vip)?.State;

    public void Remove(string vip) => _states.Remove(vip);

    /// <summary>Records a transition.</summary>
    /// <returns>The new state, or null if the transition only repeats the current one.</returns>
    public VipMessages.VipStateChanged? Update(VipMessages.VipTransitioned stepped)
    {
        var step = stepped.Transition;
        var before = _states.GetValueOrDefault(step.Vip);
        if (before?.State == step.To && before.Priority == step.Priority && before.Foreign == step.Foreign)
            return null;

        return _states[step.Vip] = before?.State == step.To
            ? before with { Priority = step.Priority, Foreign = step.Foreign }
            : ToStateChange(step);
    }

    private VipMessages.VipStateChanged ToStateChange(VipTransition step) =>
        new(step.Vip, step.To, step.Priority, time.GetUtcNow() - time.GetElapsedTime(step.Timestamp), step.Cause)
        {
            Trigger = step.Trigger,
            Foreign = step.Foreign,
            Timing = DisplayText.Format(step.Timing, step.Detect),
            GapMs = step.OwnerSilence is { } silence ? Math.Round(silence.TotalMilliseconds, 1) : -1,
        };
}
