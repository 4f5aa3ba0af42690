using Akka.Actor;

namespace HaActors.Sim.Time;

/// <summary>An actor reference that passes each message and its sender to a method.</summary>
internal sealed class CallbackRef(Action<object, IActorRef> receive, ActorPath? path = null) : MinimalActorRef
{
    private static readonly ActorPath DefaultPath = new RootActorPath(Address.AllSystems) / "simulator";

    public override ActorPath Path => path ?? DefaultPath;

    public override IActorRefProvider Provider => throw new NotSupportedException();

    protected override void TellInternal(object message, IActorRef sender) => receive(message, sender);
}
