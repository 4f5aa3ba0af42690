namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Formats a step of a VIP's state machine for the trace.</summary>
internal static class DecisionText
{
    /// <summary>Describes the event and the resulting state.</summary>
    public static string Format(in Notification decision, in RedundancyEvent cause)
    {
        var state = decision.State;
        var owner = state.Master.IsNone ? "" : $", owner {state.Master} with priority {state.MasterPriority}";
        var from = decision.Before.State == state.State ? "" : $"{decision.Before.State} to ";
        return $"{decision.Vip}: {DescribeEvent(cause)}: {from}{state.State}, priority {state.Priority}{owner}{DescribeTakeover(state)}";
    }

    private static string DescribeEvent(in RedundancyEvent e) => e.Kind switch
    {
        RedundancyEventKind.AdvertReceived => $"advert from {e.Source} with priority {e.Priority}",
        RedundancyEventKind.TimerFired => e.Lateness < 1000 ? $"timer {e.Timer}" : $"timer {e.Timer}, {e.Lateness / 1000} ms late",
        RedundancyEventKind.PriorityChanged => $"priority set to {e.Priority}",
        _ => e.Kind.ToString(),
    };

    private static string DescribeTakeover(in RedundancyState state) => state switch
    {
        { FastTakeoverReason: FastTakeoverReason.Released } => "; the owner released the address, so the highest-ranked Backup takes over",
        { FastTakeoverReason: FastTakeoverReason.Preempting } => "; preempting the owner, which ranks lower",
        { FastTakeoverReason: FastTakeoverReason.Succeeding } => "; the owner's machine is dead, so the highest-ranked Backup takes over",
        { FastTakeoverReason: FastTakeoverReason.Suspecting } => "; probing the owner",
        { IsTimerExtended: true } => "; extending the timeout, because this node stalled",
        { HasUnknownOwner: true, Master.IsNone: true } => "; another machine answers for the address; waiting for its advert",
        { IsPreemptDelayRunning: true } => "; waiting for the preempt delay",
        { Leaving: true } => "; waiting for a successor",
        _ => "",
    };
}
