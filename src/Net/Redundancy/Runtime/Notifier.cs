using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>Queues notifications and blocking work, in order, so that the redundancy thread never waits.</summary>
/// <param name="wake">Requests a call of <see cref="RunDue"/>. Called on any thread; must not block.</param>
internal sealed class Notifier(ILogger logger, TimeProvider time, Action wake)
{
    private readonly ConcurrentQueue<Notification> _queue = new();
    private readonly List<Subscription> _subscriptions = [];
    private readonly PriorityQueue<Action, long> _delayed = new();

    public bool IsTracing => logger.IsEnabled(LogLevel.Debug);

    /// <summary>Thread-safe and non-blocking.</summary>
    public void Post(in Notification notification)
    {
        _queue.Enqueue(notification);
        wake();
    }

    /// <summary>Runs a job on the notifier thread. Thread-safe and non-blocking.</summary>
    public void Post(Action job) => Post(new Notification { Job = job });

    /// <summary>Logs a <see cref="RedundancyLog"/> message on the notifier thread. Thread-safe and non-blocking.</summary>
    public void Log(Action<ILogger> message) => Post(() => message(logger));

    public void Log<T>(Action<ILogger, T> message, T value) => Post(() => message(logger, value));

    public void Log<T1, T2>(Action<ILogger, T1, T2> message, T1 first, T2 second) => Post(() => message(logger, first, second));

    public void Log<T1, T2, T3>(Action<ILogger, T1, T2, T3> message, T1 first, T2 second, T3 third) =>
        Post(() => message(logger, first, second, third));

    /// <summary>Runs a job after a delay, unless the thread ends first. Call only from a job.</summary>
    public void Delay(TimeSpan delay, Action job) =>
        _delayed.Enqueue(job, time.GetTimestamp() + (long)(delay.TotalSeconds * time.TimestampFrequency));

    /// <summary>Adds a subscriber; call it from a job.</summary>
    public void Add(Subscription subscription) => _subscriptions.Add(subscription);

    /// <summary>Runs the delayed jobs that are due, then everything that is queued.</summary>
    /// <returns>The time until the next delayed job; null if there is none.</returns>
    public TimeSpan? RunDue()
    {
        while (_delayed.TryPeek(out _, out var due) && due <= time.GetTimestamp())
            RunGuarded(_delayed.Dequeue());
        while (_queue.TryDequeue(out var notification))
            Deliver(notification);

        var now = time.GetTimestamp();
        return _delayed.TryPeek(out _, out var next) ? time.GetElapsedTime(now, Math.Max(now, next)) : null;
    }

    private void Deliver(in Notification notification)
    {
        if (notification.Job is { } job)
        {
            RunGuarded(job);
            return;
        }

        if (notification.Event is { } cause)
        {
            RedundancyLog.Decision(logger, DecisionText.Format(notification, cause));
            return;
        }

        var transition = notification.ToTransition();
        if (notification.Target is { } target)
        {
            Notify(target, transition);
            return;
        }

        _subscriptions.RemoveAll(subscription => subscription.Ended);
        foreach (var subscription in _subscriptions)
            Notify(subscription, transition);
    }

    private void Notify(Subscription subscription, VipTransition transition)
    {
        if (!subscription.Ended)
            RunGuarded(() => subscription.Observer(transition));
    }

    /// <summary>Catches exceptions, so that a faulty observer does not affect the others.</summary>
    private void RunGuarded(Action action)
    {
        try
        {
            action();
        }
        catch (Exception e)
        {
            RedundancyLog.ObserverFailed(logger, e.Message);
        }
    }
}
