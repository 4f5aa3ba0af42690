namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Formats a step of a VIP's state machine for the trace.</summary>
internal static class DecisionText
{
    /// <summary>Describes the event and the resulting state.</summary>
    public static string Of(in Notification decision, in RedundancyEvent cause)
    {
        var state = decision.State;
        var owner = state.Master.IsNone ? "" : $", owner {state.Master} with priority {state.MasterPriority}";
        var from = decision.Before.State == state.State ? "" : $"{decision.Before.State} to ";
        return $"{decision.Vip}: {Of(cause)}: {from}{state.State}, priority {state.Priority}{owner}{PlanOf(state)}";
    }

    private static string Of(in RedundancyEvent e) => e.Kind switch
    {
        RedundancyEventKind.AdvertReceived => $"advert of {e.Source} with priority {e.Priority}",
        RedundancyEventKind.TimerFired => e.Lateness < 1000 ? $"timer {e.Timer}" : $"timer {e.Timer}, {e.Lateness / 1000} ms late",
        RedundancyEventKind.PriorityChanged => $"priority is to be {e.Priority}",
        _ => e.Kind.ToString(),
    };

    private static string PlanOf(in RedundancyState state) => state switch
    {
        { FastTakeoverReason: FastTakeoverReason.Released } => "; it has released the address, the best Backup takes over",
        { FastTakeoverReason: FastTakeoverReason.Preempting } => "; takes over from it, as it ranks lower",
        { FastTakeoverReason: FastTakeoverReason.Succeeding } => "; its machine is dead, the best Backup takes over",
        { FastTakeoverReason: FastTakeoverReason.Suspecting } => "; asks it whether it lives",
        { IsTimerExtended: true } => "; gives it more time, as this node was late itself",
        { HasUnknownOwner: true, Master.IsNone: true } => "; another machine answers for the address, and gets time to advertise",
        { IsPreemptDelayRunning: true } => "; lets it be for the preempt delay",
        { Leaving: true } => "; waits for a successor",
        _ => "",
    };
}
