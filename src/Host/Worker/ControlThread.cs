using System.Collections.Concurrent;

namespace HaActors.Host.Worker;

/// <summary>
/// The thread that owns the node's side of the proxy. Callers wait for a task, so the thread pool adds threads if a worker hangs, which it
/// would not do for a lock or a blocked read. Thread-safe.
/// </summary>
internal sealed class ControlThread : IDisposable
{
    private readonly BlockingCollection<Action> _jobs = [];
    private readonly Lock _closing = new();
    private readonly Thread _thread;
    private readonly HashSet<int> _silentWorkers = [];
    private readonly ConcurrentDictionary<object, Task> _abandoned = [];
    private volatile TaskCompletionSource _silence = new();     // completed while a worker is silent

    public ControlThread()
    {
        _thread = new Thread(RunJobs) { Name = "ha-worker-calls", IsBackground = true };
        _thread.Start();
    }

    /// <summary>Raised with a worker's ID when it falls silent (true), and when it responds again or ends (false).</summary>
    public event Action<int, bool>? SilenceChanged;

    public void SetSilent(int worker, bool isSilent)
    {
        lock (_silentWorkers)
        {
            if (!(isSilent ? _silentWorkers.Add(worker) : _silentWorkers.Remove(worker)))
                return;
            if (_silentWorkers.Count > 0)
                _silence.TrySetResult();
            else
                _silence = new TaskCompletionSource();
        }

        SilenceChanged?.Invoke(worker, isSilent);
    }

    /// <summary>Like <see cref="Run{T}"/>, but returns a fallback instead of waiting for a silent worker.</summary>
    /// <param name="keepAs">
    /// For a job that takes data from the worker: the next call with this key returns the result for which this one has not waited.
    /// </param>
    public T Query<T>(Func<T> job, T fallback, object? keepAs = null)
    {
        var silence = _silence.Task;
        if (silence.IsCompleted)
            return fallback;
        if (keepAs is null || !_abandoned.TryRemove(keepAs, out var task))
        {
            var started = task = new Task<T>(job);
            Post(() => started.RunSynchronously(TaskScheduler.Default));
        }

        if (Task.WaitAny(task, silence) == 0)
            return ((Task<T>)task).GetAwaiter().GetResult();
        if (keepAs is not null)
            _abandoned[keepAs] = task;
        return fallback;
    }

    /// <summary>Queues a job, which must not throw. After disposal, the job runs on the caller's thread.</summary>
    public void Post(Action job)
    {
        lock (_closing)
        {
            if (!_jobs.IsAddingCompleted)
            {
                _jobs.Add(job);
                return;
            }

            _thread.Join();
            job();
        }
    }

    /// <summary>Runs a job after those that are queued, and returns its result or throws its exception.</summary>
    public T Run<T>(Func<T> job)
    {
        var task = new Task<T>(job);
        Post(() => task.RunSynchronously(TaskScheduler.Default));
        return task.GetAwaiter().GetResult();
    }

    public void Run(Action job) => Run(() =>
    {
        job();
        return true;
    });

    public void Dispose()
    {
        lock (_closing)
            _jobs.CompleteAdding();
    }

    private void RunJobs()
    {
        foreach (var job in _jobs.GetConsumingEnumerable())
            job();
    }
}
