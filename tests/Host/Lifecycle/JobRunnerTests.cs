using HaActors.Host.Lifecycle;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Lifecycle;

public sealed class JobRunnerTests
{
    private readonly NodeProblems _problems = new(new ManualClock());
    private readonly TaskCompletionSource _stop = new();
    private readonly List<double> _pauses = [];
    private int _runs;

    [Fact]
    public void Job_that_throws_appears_in_the_status_and_runs_again_after_a_pause()
    {
        Run(new("alerts", TimeSpan.Zero, () => Step(failsAt: 2)));

        Assert.Equal(4, _runs);
        Assert.Equal([1], _pauses);
        Assert.StartsWith("the background job alerts failed with FormatException", Assert.Single(_problems.Current).Text);
    }

    [Fact]
    public void Failure_after_the_stop_is_no_problem()
    {
        Run(new("disks", TimeSpan.FromSeconds(5), () => Step(failsAt: 4)) { WaitsFirst = true });

        Assert.Equal([5, 5, 5, 5, 5], _pauses);
        Assert.Empty(_problems.Current);
    }

    private void Step(int failsAt)
    {
        if (++_runs == 4)
            _stop.SetResult();
        if (_runs == failsAt)
            throw new FormatException();
    }

    private void Run(BackgroundJob job)
    {
        var runner = new JobRunner(_problems, NullLogger.Instance)
        {
            WaitAsync = (pause, stop) =>
            {
                _pauses.Add(pause.TotalSeconds);
                return Task.FromResult(!stop.IsCompleted);
            },
        };
        runner.Start(_stop.Task, job);
    }
}
