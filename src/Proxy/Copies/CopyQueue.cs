using System.Collections.Concurrent;
using System.Diagnostics;
using HaActors.Net.Folders;

namespace HaActors.Proxy.Copies;

/// <summary>Runs one job at a time, on at most a quarter of a processor. It has no thread while it is empty. Thread-safe.</summary>
internal sealed class CopyQueue
{
    private const int PausePerWork = 3;

    // The work that is measured may include a time in which the process was stopped.
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentQueue<CopyJob> _jobs = [];
    private int _count;
    private long _waitingBytes;
    private long _workingSince;

    /// <summary>The length of the sources that wait or are in progress.</summary>
    public long WaitingBytes => Volatile.Read(ref _waitingBytes);

    public void Add(CopyJob job)
    {
        Interlocked.Add(ref _waitingBytes, job.Length);
        _jobs.Enqueue(job);
        if (Interlocked.Increment(ref _count) == 1)
            DiskThreads.Run(Drain);
    }

    /// <summary>The running job calls it after each slice of its work.</summary>
    public void Pause()
    {
        var pause = Stopwatch.GetElapsedTime(_workingSince) * PausePerWork;
        Thread.Sleep((int)Math.Ceiling(Math.Min(pause.TotalMilliseconds, MaxPause.TotalMilliseconds)));
        _workingSince = Stopwatch.GetTimestamp();
    }

    private void Drain()
    {
        _workingSince = Stopwatch.GetTimestamp();
        while (_jobs.TryDequeue(out var job))
        {
            job.Run();
            Pause();
            Interlocked.Add(ref _waitingBytes, -job.Length);
            if (Interlocked.Decrement(ref _count) == 0)
                return;
        }
    }
}
