using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Messages;

namespace HaActors.Actors;

/// <summary>
/// The children of one supervisor, by the backend that each works for. A reload ends those of some backends; the supervisor's parent hears when they
/// have said their last word, and their names are free.
/// </summary>
internal sealed class BackendChildren(IActorContext context)
{
    private readonly Dictionary<IActorRef, string> _backends = [];
    private readonly HashSet<IActorRef> _ending = [];

    public IActorRef Start(Props props, string name, string backend)
    {
        var child = context.Watch(context.ActorOf(props, ChildSupervision.PathElement(name)));
        _backends[child] = backend;
        return child;
    }

    /// <param name="others">Children that end too, whatever their backend.</param>
    public void End(ImmutableHashSet<string> backends, params IEnumerable<IActorRef> others)
    {
        _ending.UnionWith(_backends.Where(each => backends.Contains(each.Value)).Select(each => each.Key).Concat(others));
        foreach (var child in _ending)
        {
            _backends.Remove(child);
            context.Stop(child);
        }

        TellIfEnded();
    }

    /// <summary>The supervisor's handler of <see cref="Terminated"/>.</summary>
    public void Ended(Terminated ended)
    {
        if (!_ending.Remove(ended.ActorRef))
            ChildSupervision.Escalate(ended);
        TellIfEnded();
    }

    private void TellIfEnded()
    {
        if (_ending.Count == 0)
            context.Parent.Tell(ReloadMessages.BackendsEnded.Instance, context.Self);
    }
}
