using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Net.Model;

namespace HaActors.Actors.Guardian;

/// <summary>Which reloads replace a child of the guardian.</summary>
internal enum Lifetime
{
    /// <summary>Every reload replaces the child.</summary>
    Revision,

    /// <summary>
    /// The child survives a reload that changes only backends, and then receives <see cref="ReloadMessages.BackendsReplaced"/>. Use this
    /// for actors with state per server or VIP, which is expensive to rebuild.
    /// </summary>
    Topology,

    /// <summary>The child survives every reload.</summary>
    Node,
}

/// <summary>Describes one child of the guardian. See <see cref="NodeActors"/> for the list.</summary>
internal sealed class ChildSpec(string name, Lifetime lifetime, Func<ServiceSettings, Props> props)
{
    private readonly List<Subscription> _subscriptions = [];

    public string Name => name;

    public Lifetime Lifetime => lifetime;

    public IReadOnlyList<Subscription> Subscriptions => _subscriptions;

    public bool IsCritical { get; private set; }

    public bool FollowsBackends { get; private set; } = lifetime == Lifetime.Topology;

    /// <summary>The type of the message that starts the child; null if it starts with the others.</summary>
    public Type? Trigger { get; private set; }

    public Props Props(ServiceSettings settings) => props(settings);

    /// <summary>
    /// Subscribes the child to a message type that other children publish. The child sees the guardian as the sender, so any reply goes to
    /// the guardian and is published too.
    /// </summary>
    /// <param name="convert">Converts the published message to the message that the child receives.</param>
    public ChildSpec Receives<T>(Func<T, object>? convert = null) =>
        Add(new Subscription(typeof(T), KeepsSender: false, convert is null ? null : message => convert((T)message)));

    /// <summary>
    /// Subscribes the child to a request type. Requests are forwarded with their original sender. Only one child may handle each request
    /// type.
    /// </summary>
    public ChildSpec Handles<T>() => Add(new Subscription(typeof(T), KeepsSender: true, null));

    /// <summary>
    /// Makes a fault of this child restart all children, because the other children hold state that only this child can correct. By
    /// default, only the failed child restarts.
    /// </summary>
    public ChildSpec AsCritical()
    {
        IsCritical = true;
        return this;
    }

    /// <summary>The child does not need <see cref="ReloadMessages.BackendsReplaced"/>.</summary>
    public ChildSpec IgnoresBackends()
    {
        FollowsBackends = false;
        return this;
    }

    /// <summary>Delays the start until another child publishes a <typeparamref name="T"/>.</summary>
    public ChildSpec StartsOn<T>()
    {
        Trigger = typeof(T);
        return this;
    }

    private ChildSpec Add(Subscription subscription)
    {
        _subscriptions.Add(subscription);
        return this;
    }

    internal sealed record Subscription(Type Message, bool KeepsSender, Func<object, object>? Convert);
}
