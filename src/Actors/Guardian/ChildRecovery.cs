using Akka.Actor;
using HaActors.Actors.Common;
using HaActors.Actors.Model;

namespace HaActors.Actors.Guardian;

/// <summary>
/// The guardian's supervisor strategy. The fault of a critical child is escalated, which restarts all children. Any other child restarts
/// alone and then receives the current states again.
/// </summary>
internal sealed class ChildRecovery(ChildRouter children, Func<ITimerScheduler> timers, TimeProvider time) : OneForOneStrategy
{
    // The minimum time between two recoveries of a child. A message that is replayed during recovery may be the cause of the fault, so
    // without this limit the child could fail and recover in a tight loop.
    private static readonly TimeSpan MinInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, long> _lastRecovery = [];

    public void OnTerminated(Terminated terminated)
    {
        if (children.SpecOf(terminated.ActorRef) is not { } spec)
            return;
        if (spec.IsCritical)
            throw new ChildLostException($"{spec.Name} has stopped unexpectedly");

        children.OnStopped(spec);
        Schedule(spec.Name);
    }

    public void OnDue(RecoveryDue due)
    {
        _lastRecovery[due.Child] = time.GetTimestamp();
        children.Recover(due.Child);
    }

    protected override Directive Handle(IActorRef child, Exception exception)
    {
        if (children.SpecOf(child) is not { } spec)
            return Directive.Stop;
        if (spec.IsCritical)
            return Directive.Escalate;
        if (exception is ActorInitializationException)
            return Directive.Stop;

        Schedule(spec.Name);
        return Directive.Restart;
    }

    private void Schedule(string child)
    {
        var due = new RecoveryDue(child);
        var isRepeated = _lastRecovery.TryGetValue(child, out var last) && time.GetElapsedTime(last) < MinInterval;
        if (!timers().IsTimerActive(due))
            timers().StartSingleTimer(due, due, isRepeated ? MinInterval : TimeSpan.Zero);
    }

    internal sealed record RecoveryDue(string Child) : INodeMessage;
}
