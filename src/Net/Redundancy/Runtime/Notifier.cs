using System.Collections.Concurrent;
using System.Diagnostics;
using HaActors.Net.Native;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>A thread that notifies subscribers and runs blocking work, in order, so that the redundancy thread never waits.</summary>
internal sealed class Notifier : IDisposable
{
    private readonly ConcurrentQueue<Notification> _queue = new();
    private readonly List<Subscription> _subscriptions = [];
    private readonly PriorityQueue<Action, long> _delayed = new();
    private readonly EventFd _wake = new();
    private readonly Action<string> _notice;
    private readonly Action<string>? _trace;
    private readonly Thread _thread;
    private volatile bool _stopping;

    /// <param name="trace">Receives a line for each decision; null disables tracing.</param>
    public Notifier(Action<string> notice, Action<string>? trace = null)
    {
        (_notice, _trace) = (notice, trace);
        _thread = new Thread(Run) { Name = "vip-notifier", IsBackground = true };
        _thread.Start();
    }

    public bool IsTracing => _trace is not null;

    /// <summary>Thread-safe and non-blocking.</summary>
    public void Post(in Notification notification)
    {
        _queue.Enqueue(notification);
        _wake.Signal();
    }

    /// <summary>Runs a job on the notifier thread. Thread-safe and non-blocking.</summary>
    public void Post(Action job) => Post(new Notification { Job = job });

    /// <summary>Logs a message for the operator, without deduplication. Thread-safe and non-blocking.</summary>
    public void Notice(string text) => Post(() => _notice(text));

    /// <summary>Writes a trace line; check <see cref="IsTracing"/> first. Thread-safe and non-blocking.</summary>
    public void Trace(string text) => Post(() => _trace?.Invoke(text));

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
            _trace?.Invoke(DecisionText.Of(notification, cause));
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
            _notice($"An observer of the redundancy engine failed: {e.Message}");
        }
    }
}
