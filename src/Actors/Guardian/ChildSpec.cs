using Akka.Actor;
using HaActors.Actors.Common;
using HaActors.Net.Model;

namespace HaActors.Actors.Guardian;

/// <summary>Describes one child of the guardian. See <see cref="NodeActors"/> for the list.</summary>
internal sealed class ChildSpec(string name, Func<NodeConfiguration, Props> props)
{
    private readonly List<Subscription> _subscriptions = [];

    public string Name => name;

    public IReadOnlyList<Subscription> Subscriptions => _subscriptions;

    public bool IsCritical { get; private set; }

    /// <summary>Returns props that construct the child with the latest settings, also when Akka restarts it.</summary>
    public Props CreateProps(ActiveSettings settings) => Props.CreateBy(new Producer(() => props(settings.Effective)));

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

    private ChildSpec Add(Subscription subscription)
    {
        _subscriptions.Add(subscription);
        return this;
    }

    internal sealed record Subscription(Type Message, bool KeepsSender, Func<object, object>? Convert);

    // The first props are made in the guardian's turn. The child is constructed later, and must not see a reload before its message.
    private sealed class Producer : IIndirectActorProducer
    {
        private readonly Func<Props> _latest;
        private Props? _first;

        public Producer(Func<Props> latest)
        {
            (_latest, _first) = (latest, latest());
            ActorType = _first.Type;
        }

        public Type ActorType { get; }

        public ActorBase Produce() => (Interlocked.Exchange(ref _first, null) ?? _latest()).NewActor();

        public void Release(ActorBase actor)
        {
        }
    }
}
