using Akka.Actor;
using HaActors.Actors.Common;

namespace HaActors.Actors.Traffic;

/// <summary>The children of the traffic supervisor, by the name of their backend or frontend. Runs in the supervisor's context.</summary>
internal sealed class TrafficChildren(IActorContext context)
{
    private readonly HashSet<IActorRef> _stopping = [];

    public Dictionary<string, IActorRef> Backends { get; } = [];

    public Dictionary<string, IActorRef> Handlers { get; } = [];

    public Dictionary<string, IActorRef> Listeners { get; } = [];

    /// <summary>While true, a stopped child may still send a pool or clear a problem, so its successor must not start.</summary>
    public bool IsStopping => _stopping.Count > 0;

    public IActorRef Start(Props props, string name) => context.Watch(context.ActorOf(props, ChildSupervision.EscapeActorName(name)));

    public void Stop(Dictionary<string, IActorRef> children, string name)
    {
        if (!children.Remove(name, out var child))
            return;
        _stopping.Add(child);
        child.Tell(PoisonPill.Instance, context.Self);
    }

    public bool WasStopped(IActorRef child) => _stopping.Contains(child);

    public void OnTerminated(Terminated ended)
    {
        if (!_stopping.Remove(ended.ActorRef))
            ChildSupervision.Escalate(ended);
    }
}
