using Akka.Actor;
using HaActors.Actors.Common;
using HaActors.Actors.Messages;

namespace HaActors.Actors.Guardian;

/// <summary>Starts the guardian's children and delivers each message to its subscribers. Runs in the guardian's context.</summary>
internal sealed class ChildRouter(IActorContext context, IEnumerable<ChildSpec> specs, ActiveSettings settings)
{
    private readonly Child[] _children = [.. specs.Select(spec => new Child(spec))];
    private readonly Dictionary<Type, (Child Child, ChildSpec.Subscription Subscription)[]> _routes = [];
    private readonly Dictionary<(Type Type, string Subject), object> _states = [];

    public void StartAll()
    {
        foreach (var child in _children)
            Start(child);
    }

    /// <summary>Delivers the guardian's current message. Returns false if it has no subscriber.</summary>
    public bool Route(object message)
    {
        if (NodeActors.GetReplayKey(message) is { } subject)
            _states[(message.GetType(), subject)] = message;

        var routes = RoutesOf(message.GetType());
        foreach (var (child, subscription) in routes)
            Deliver(child, subscription, message);
        return routes.Length > 0;
    }

    /// <summary>Null if the actor is not a running child.</summary>
    public ChildSpec? SpecOf(IActorRef actor) => Array.Find(_children, child => actor.Equals(child.Ref))?.Spec;

    /// <summary>Delivers new settings, and forgets the states that they outdate.</summary>
    public void OnSettingsChanged(SettingsChanged changed)
    {
        foreach (var (key, state) in _states)
        {
            if (LateMessages.IsOutdated(state, changed.Next))
                _states.Remove(key);
        }

        Route(changed);
    }

    /// <summary>Records that a child has stopped.</summary>
    public void OnStopped(ChildSpec spec) => Find(spec.Name).Ref = null;

    /// <summary>Starts a failed child if it has stopped, and replays the current states to it.</summary>
    public void Recover(string name)
    {
        var child = Find(name);
        if (child.Ref is null)
            Start(child);

        foreach (var state in _states.Values)
        {
            foreach (var subscription in child.Spec.Subscriptions.Where(each => each.Message.IsInstanceOfType(state)))
                Deliver(child, subscription, state);
        }
    }

    private Child Find(string name) => _children.Single(child => child.Spec.Name == name);

    private void Start(Child child) => child.Ref = context.Watch(context.ActorOf(child.Spec.CreateProps(settings), child.Spec.Name));

    private void Deliver(Child child, ChildSpec.Subscription subscription, object message) =>
        child.Ref?.Tell(subscription.Convert?.Invoke(message) ?? message, subscription.KeepsSender ? context.Sender : context.Self);

    private (Child Child, ChildSpec.Subscription Subscription)[] RoutesOf(Type type)
    {
        if (_routes.TryGetValue(type, out var known))
            return known;

        var routes = new List<(Child, ChildSpec.Subscription)>();
        foreach (var child in _children)
        {
            if (child.Spec.Subscriptions.FirstOrDefault(each => type.IsAssignableTo(each.Message)) is { } subscription)
                routes.Add((child, subscription));
        }

        return _routes[type] = [.. routes];
    }

    private sealed class Child(ChildSpec spec)
    {
        public ChildSpec Spec => spec;

        /// <summary>Null while the child is not running.</summary>
        public IActorRef? Ref { get; set; }
    }
}
