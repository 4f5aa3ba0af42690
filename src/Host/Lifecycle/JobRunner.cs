using HaActors.Net.Common;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Lifecycle;

/// <summary>Work that the process repeats.</summary>
/// <param name="Name">Its name in the status and the log.</param>
/// <param name="Interval">The pause between two runs. Zero if each run waits for its own work.</param>
internal sealed record BackgroundJob(string Name, TimeSpan Interval, Func<Task> RunAsync)
{
    public BackgroundJob(string name, TimeSpan interval, Action run)
        : this(name, interval, () =>
        {
            run();
            return Task.CompletedTask;
        })
    {
    }

    /// <summary>True if the first run follows a pause, so that it does not delay the start.</summary>
    public bool WaitsFirst { get; init; }
}

/// <summary>Repeats the background jobs of the process. An exception is reported in the status and the log, and ends no job.</summary>
internal sealed partial class JobRunner(NodeProblems problems, ILogger logger)
{
    // The problem outlasts the next runs, so that a job that fails only sometimes is noticed too.
    private static readonly TimeSpan ProblemLifetime = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan MinRetryPause = TimeSpan.FromSeconds(1);

    /// <inheritdoc cref="TimerGrid.WaitAsync"/>
    public Func<TimeSpan, Task, Task<bool>> WaitAsync { get; init; } = TimerGrid.WaitAsync;

    public void Start(Task stop, params BackgroundJob[] jobs)
    {
        foreach (var job in jobs)
            _ = RepeatAsync(job, stop);
    }

    private async Task RepeatAsync(BackgroundJob job, Task stop)
    {
        var pause = job.WaitsFirst ? job.Interval : TimeSpan.Zero;
        while (pause == TimeSpan.Zero ? !stop.IsCompleted : await WaitAsync(pause, stop))
        {
            try
            {
                await job.RunAsync();
                pause = job.Interval;
            }
            catch (Exception error)
            {
                // The services of a stopping node may already be disposed of.
                if (!stop.IsCompleted)
                    Report(job, error);
                pause = job.Interval > MinRetryPause ? job.Interval : MinRetryPause;
            }
        }
    }

    private void Report(BackgroundJob job, Exception error)
    {
        if (!problems.Current.Any(problem => problem.Kind == ProblemKind.Job && problem.Subject == job.Name))
            LogFailed(logger, job.Name, error);
        problems.Raise(
            ProblemKind.Job,
            job.Name,
            $"the background job {job.Name} failed with {error.GetType().Name} and runs again. "
                + "Report the stack trace in this node's log as a bug.",
            lifetime: ProblemLifetime);
    }

    [LoggerMessage(LogLevel.Error, "The background job {Job} failed and runs again. Repetitions are not logged")]
    private static partial void LogFailed(ILogger logger, string job, Exception error);
}
