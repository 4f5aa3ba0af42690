using System.Collections.Immutable;
using Akka.Actor;
using HaActors.Actors.Messages;

namespace HaActors.Actors.Common;

/// <summary>
/// Tracks a supervisor's children by backend. A reload stops the children of some backends. The supervisor's parent is notified once those
/// children have sent their last messages and their actor names can be reused.
/// </summary>
internal sealed class BackendChildren(IActorContext context)
{
    private readonly Dictionary<IActorRef, string> _backends = [];
    private readonly HashSet<IActorRef> _stopping = [];

    public IActorRef Start(Props props, string name, string backend)
    {
        var child = context.Watch(context.ActorOf(props, ChildSupervision.EscapeActorName(name)));
        _backends[child] = backend;
        return child;
    }

    /// <summary>Stops one child at a time when no reload is stopping it. The caller must not reuse the child's actor name.</summary>
    public void Remove(IActorRef child)
    {
        _backends.Remove(child);
        context.Stop(context.Unwatch(child));
    }

    /// <param name="others">More children to stop, whichever backend they belong to.</param>
    public void Stop(ImmutableHashSet<string> backends, params IEnumerable<IActorRef> others)
    {
        _stopping.UnionWith(_backends.Where(each => backends.Contains(each.Value)).Select(each => each.Key).Concat(others));
        foreach (var child in _stopping)
        {
            _backends.Remove(child);
            context.Stop(child);
        }

        NotifyIfAllStopped();
    }

    /// <summary>The supervisor's handler of <see cref="Terminated"/>.</summary>
    public void OnTerminated(Terminated ended)
    {
        if (!_stopping.Remove(ended.ActorRef))
            ChildSupervision.Escalate(ended);
        NotifyIfAllStopped();
    }

    private void NotifyIfAllStopped()
    {
        if (_stopping.Count == 0)
            context.Parent.Tell(ReloadMessages.BackendsStopped.Instance, context.Self);
    }
}
