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

    public ControlThread()
    {
        _thread = new Thread(RunJobs) { Name = "ha-worker-calls", IsBackground = true };
        _thread.Start();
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
