using System.Globalization;
using HaActors.Net.Native;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Native;

public sealed class JobQueueTests
{
    private const int Fifo = 1;     // SCHED_FIFO, linux/sched.h

    [Fact]
    public void Only_urgent_jobs_run_with_real_time_priority()
    {
        var policies = new List<int>();
        var thread = new Thread(() =>
        {
            using var jobs = new JobQueue();
            foreach (var isUrgent in (bool[])[false, true, true, false])
                jobs.Add(() => policies.Add(Policy()), isUrgent);
            jobs.Close();
            while (!jobs.IsCompleted)
                Assert.True(jobs.TryRunNext(null));
            Assert.False(jobs.TryRunNext(null));
        });
        thread.Start();
        thread.Join();

        Assert.SkipWhen(policies.All(policy => policy != Fifo), "needs CAP_SYS_NICE");
        Assert.Equal([0, Fifo, Fifo, 0], policies);
    }

    /// <summary>The queue raises the priority of its thread, which other tests must not inherit.</summary>
    [Fact]
    public Task Waiting_for_a_job_times_out_when_the_queue_is_empty() => DedicatedThread.Run(() =>
    {
        using var jobs = new JobQueue();
        Assert.False(jobs.TryRunNext(TimeSpan.FromMilliseconds(1)));
    });

    /// <summary>The 41st field, proc_pid_stat(5); the second is a name in brackets.</summary>
    private static int Policy() =>
        int.Parse(File.ReadAllText("/proc/thread-self/stat").Split(')')[^1].Split(' ')[39], CultureInfo.InvariantCulture);
}
