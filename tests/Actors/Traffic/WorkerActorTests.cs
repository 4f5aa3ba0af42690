using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic;
using HaActors.Net.Status;
using HaActors.Net.Traffic;

namespace HaActors.Actors.Tests.Traffic;

public sealed class WorkerActorTests : VirtualTimeTest
{
    private static readonly WorkerFailure Crash = new("worker 7 was killed by signal 9", HasRun: true);
    private static readonly WorkerFailure NoStart = new("the worker cannot start: no memory", HasRun: false);

    private readonly FakeWorker _worker = new();

    [Fact]
    public void Crashed_worker_is_replaced_at_once_and_the_tables_are_told()
    {
        StartActor();

        _worker.Report(Crash);

        Assert.Equal(1, _worker.Restarts);
        Assert.Contains("worker 7 was killed by signal 9", Assert.Single(Received<EventMessages.WarningRaised>()).Text);
        Assert.False(HasProblem(ProblemKind.UnstableWorker));
        _worker.Report(null);
        Assert.Single(Received<TrafficMessages.WorkerReplaced>());
    }

    [Fact]
    public void Worker_of_a_stopping_node_is_reported_and_not_replaced()
    {
        StartActor().Tell(TrafficMessages.StopAccepting.Instance);

        _worker.Report(Crash);

        Assert.Single(Received<EventMessages.WarningRaised>());
        Assert.Equal(0, _worker.Restarts);
    }

    [Fact]
    public void Worker_that_ended_before_the_actor_started_is_replaced()
    {
        _worker.Report(Crash);
        StartActor();
        Assert.Equal(1, _worker.Restarts);
    }

    [Fact]
    public void Failed_start_is_retried_after_a_delay_and_is_a_problem_until_one_succeeds()
    {
        StartActor();
        _worker.Report(NoStart);
        Assert.Equal(0, _worker.Restarts);

        Advance(WorkerActor.RetryDelay);
        _worker.Report(NoStart);

        Assert.Equal(1, _worker.Restarts);
        Assert.Single(Received<EventMessages.WarningRaised>());
        Assert.True(HasProblem(ProblemKind.NoWorker));
        _worker.Report(null);
        Assert.False(HasProblem(ProblemKind.NoWorker));
    }

    [Theory]
    [InlineData(29, true)]
    [InlineData(31, false)]
    public void Node_is_unfit_from_the_third_failure_in_a_minute_until_a_minute_passes_without_one(int secondsApart, bool isUnfit)
    {
        StartActor();
        for (var i = 0; i < WorkerActor.MaxFailures; i++)
        {
            Assert.False(HasProblem(ProblemKind.UnstableWorker));
            _worker.Report(Crash);
            Clock.Advance(TimeSpan.FromSeconds(secondsApart));
        }

        Assert.Equal(isUnfit, HasProblem(ProblemKind.UnstableWorker));
        Clock.Advance(WorkerActor.Window - TimeSpan.FromSeconds(secondsApart));
        Assert.False(HasProblem(ProblemKind.UnstableWorker));
    }

    private IActorRef StartActor() => Start(WorkerActor.Props("h1", _worker, Services.Problems, Clock));

    private bool HasProblem(ProblemKind kind) => Services.Problems.Current.Any(problem => problem.Kind == kind);

    private sealed class FakeWorker : IProxyWorker
    {
        public WorkerFailure? Failure { get; private set; }

        public Action<WorkerFailure?>? Observer { get; set; }

        public int Restarts { get; private set; }

        public void Restart() => Restarts++;

        public void Report(WorkerFailure? failure)
        {
            Failure = failure;
            Observer?.Invoke(failure);
        }
    }
}
