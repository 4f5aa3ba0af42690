using Akka.Actor;
using HaActors.Actors.Barrier;

namespace HaActors.Sim.Model;

/// <summary>Lets barriers pass without traffic totals, which the simulator does not replicate.</summary>
internal sealed class NoTotalsActor : ReceiveActor
{
    public NoTotalsActor() => Receive<BarrierStep>(step => Context.Parent.Tell(new BarrierStep.Done(step)));
}
