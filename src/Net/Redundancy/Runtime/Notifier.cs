using System.Collections.Concurrent;
using System.Diagnostics;
using HaActors.Net.Native;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>A thread that notifies subscribers and runs blocking work, in order, so that the redundancy thread never waits.</summary>
internal sealed class Notifier : IDisposable
{
    private readonly ConcurrentQueue<Notification> _queue = new();
    private readonly List<Subscription> _subscriptions = [];
    private readonly PriorityQueue<Action, long> _delayed = new();
    private readonly EventFd _wake = new();
    private readonly ILogger _logger;
    private readonly Thread _thread;
    private volatile bool _stopping;

    public Notifier(ILogger logger)
    {
        _logger = logger;
        _thread = new Thread(Run) { Name = "vip-notifier", IsBackground = true };
        _thread.Start();
    }

    public bool IsTracing => _logger.IsEnabled(LogLevel.Debug);

    /// <summary>Thread-safe and non-blocking.</summary>
    public void Post(in Notification notification)
    {
        _queue.Enqueue(notification);
        _wake.Signal();
    }

    /// <summary>Runs a job on the notifier thread. Thread-safe and non-blocking.</summary>
    public void Post(Action job) => Post(new Notification { Job = job });

    /// <summary>Logs a <see cref="RedundancyLog"/> message on the notifier thread. Thread-safe and non-blocking.</summary>
    public void Log(Action<ILogger> message) => Post(() => message(_logger));

    public void Log<T>(Action<ILogger, T> message, T value) => Post(() => message(_logger, value));

    public void Log<T1, T2>(Action<ILogger, T1, T2> message, T1 first, T2 second) => Post(() => message(_logger, first, second));

    public void Log<T1, T2, T3>(Action<ILogger, T1, T2, T3> message, T1 first, T2 second, T3 third) =>
        Post(() => message(_logger, first, second, third));

    /// <summary>Runs a job after a delay, unless the thread ends first. Call only from a job.</summary>
    public void Delay(TimeSpan delay, Action job) =>
        _delayed.Enqueue(job, Stopwatch.GetTimestamp() + (long)(delay.TotalSeconds * Stopwatch.Frequency));

    /// <summary>Adds a subscriber; call it from a job.</summary>
    public void Add(Subscription subscription) => _subscriptions.Add(subscription);

    /// <summary>Delivers what is queued, then ends the thread.</summary>
    public void Dispose()
    {
        _stopping = true;
        _wake.Signal();
        if (Thread.CurrentThread != _thread)
            _thread.Join();
        _wake.Dispose();
    }

    private void Run()
    {
        var poll = new PollSet(_wake.Fd);
        while (!_stopping || !_queue.IsEmpty)
        {
            poll.Wait(_queue.IsEmpty ? NanosecondsToWait() : 0);
            _wake.Drain();
            while (_delayed.TryPeek(out var job, out var due) && due <= Stopwatch.GetTimestamp())
            {
                _delayed.Dequeue();
                RunGuarded(job);
            }

            while (_queue.TryDequeue(out var notification))
                Deliver(notification);
        }
    }

    private long NanosecondsToWait() => _stopping ? 0
        : _delayed.TryPeek(out _, out var due) ? Math.Max(0, (long)Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), due).TotalNanoseconds)
        : -1;

    private void Deliver(in Notification notification)
    {
        if (notification.Job is { } job)
        {
            RunGuarded(job);
            return;
        }

        if (notification.Event is { } cause)
        {
            RedundancyLog.Decision(_logger, DecisionText.Format(notification, cause));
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
            RedundancyLog.ObserverFailed(_logger, e.Message);
        }
    }
}
