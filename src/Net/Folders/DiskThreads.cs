using HaActors.Net.Native.Processes;

namespace HaActors.Net.Folders;

/// <summary>
/// Runs file operations, so that a slow disk blocks neither the event loops nor the thread pool. An operation gets a new thread if none is
/// idle, so the callers limit their operations; see <see cref="DiskQueue"/>.
/// </summary>
internal static class DiskThreads
{
    private const int MaxThreads = 512;
    private const int StackSize = 1024 * 1024;
    private const int IdleSeconds = 10;

    private static readonly WakeSignal Added = new();
    private static readonly Queue<Action> Waiting = [];
    private static int _threads;
    private static int _idle;

    /// <summary>The number of operations that run now, approximately.</summary>
    public static int Busy => _threads - _idle;

    public static Task<T> RunAsync<T>(Func<T> operation)
    {
        var task = new Task<T>(operation, TaskCreationOptions.RunContinuationsAsynchronously);
        Run(() => task.RunSynchronously(TaskScheduler.Default));
        return task;
    }

    /// <param name="operation">Must not throw.</param>
    public static void Run(Action operation)
    {
        bool needsThread;
        lock (Waiting)
        {
            Waiting.Enqueue(operation);
            needsThread = Waiting.Count > _idle && _threads < MaxThreads;
            if (needsThread)
            {
                _threads++;
                _idle++;
            }
        }

        Added.WakeOne();
        if (needsThread)
            StartThread();
    }

    private static void StartThread()
    {
        try
        {
            NamedThread.Create("disk", Work, StackSize).UnsafeStart();
        }
        catch (Exception error) when (error is OutOfMemoryException or ThreadStartException)
        {
            // The process may have no more threads. The operation waits for the next one that becomes idle.
            lock (Waiting)
                Retire();
        }
    }

    private static void Work()
    {
        while (Take() is { } operation)
        {
            operation();
            lock (Waiting)
                _idle++;
        }
    }

    private static Action? Take()
    {
        var hasTimedOut = false;
        while (true)
        {
            var signals = Added.Count;
            lock (Waiting)
            {
                if (Waiting.TryDequeue(out var operation))
                {
                    _idle--;
                    return operation;
                }

                if (hasTimedOut)
                {
                    Retire();
                    return null;
                }
            }

            hasTimedOut = !Added.Wait(signals, IdleSeconds);
        }
    }

    private static void Retire()
    {
        _threads--;
        _idle--;
    }
}
