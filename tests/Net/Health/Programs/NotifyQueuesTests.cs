using System.Collections.Concurrent;
using HaActors.Net.Health;
using HaActors.Net.Health.Programs;

namespace HaActors.Net.Tests.Health.Programs;

public sealed class NotifyQueuesTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(15);

    private readonly HeldPrograms _programs = new();
    private readonly BlockingCollection<NotifyOutcome> _outcomes = [];

    [Fact]
    public void Notify_programs_run_sequentially_for_one_server_and_concurrently_for_different_servers()
    {
        using var queues = Queues();
        Run(queues, "app/s1", "one");
        Run(queues, "app/s1", "two");
        Run(queues, "app/s2", "other");

        Assert.Equal(["one", "other"], new[] { _programs.Next(), _programs.Next() }.Order());
        _programs.End("other");
        Assert.Equal(("app/s2", "other"), NextOutcome());
        Assert.Empty(_programs.Started);
        _programs.End("one");
        Assert.Equal(("app/s1", "one"), NextOutcome());
        Assert.Equal("two", _programs.Next());
        _programs.End("two");
    }

    [Fact]
    public void Full_queue_drops_its_two_oldest_waiting_notifications()
    {
        using var queues = Queues();
        for (var i = 0; i <= 11; i++)
            Run(queues, "app/s1", $"{i}");

        Assert.Equal([("app/s1", "1"), ("app/s1", "2")], [NextOutcome(), NextOutcome()]);
        foreach (var next in new[] { "0", "3", "4" })
        {
            Assert.Equal(next, _programs.Next());
            _programs.End(next);
        }

        _programs.EndAll();
    }

    [Fact]
    public void Program_result_is_stored_until_an_observer_is_registered()
    {
        using var queues = Queues();
        queues.Observer = null;
        Run(queues, "app/s1", "one");
        Run(queues, "app/s1", "two");
        _programs.Next();
        _programs.End("one");
        // The second program starts after the outcome of the first has been stored.
        _programs.Next();

        queues.Observer = _outcomes.Add;

        Assert.Equal(("app/s1", "one"), NextOutcome());
        _programs.End("two");
    }

    [Fact]
    public void Dispose_waits_for_programs_and_kills_those_that_do_not_finish()
    {
        var queues = Queues();
        Run(queues, "app/s1", "one");
        Run(queues, "app/s1", "two");
        Run(queues, "app/s1", "never begins");
        _programs.Next();
        _programs.End("one");

        queues.Dispose();
        Run(queues, "app/s1", "too late");

        Assert.Equal(["two"], _programs.Killed);
        Assert.Equal(["two"], _programs.Started);
    }

    private NotifyQueues Queues() => new(_programs) { Observer = _outcomes.Add };

    private static void Run(NotifyQueues queues, string subject, string program) =>
        queues.Run(subject, program, [program], [], TestTimeout);

    private (string Subject, string Key) NextOutcome()
    {
        Assert.True(_outcomes.TryTake(out var outcome, TestTimeout));
        return (outcome!.Subject, outcome.Key);
    }

    /// <summary>Fake programs that run until the test ends them.</summary>
    private sealed class HeldPrograms : IProgramRunner
    {
        private readonly ConcurrentDictionary<string, TaskCompletionSource<ProbeResult>> _ends = new();
        private volatile bool _isOpen;

        public BlockingCollection<string> Started { get; } = [];

        public ConcurrentQueue<string> Killed { get; } = [];

        public string Next()
        {
            Assert.True(Started.TryTake(out var program, TestTimeout));
            return program!;
        }

        public void End(string program) => EndOf(program).TrySetResult(new ProbeResult(ProbeCode.PROCOK, "", TimeSpan.Zero));

        public void EndAll()
        {
            _isOpen = true;
            foreach (var program in _ends.Keys)
                End(program);
        }

        public async Task<ProbeResult> RunAsync(ProgramCall call, CancellationToken cancel)
        {
            var end = EndOf(call.Command);
            Started.Add(call.Command, CancellationToken.None);
            if (_isOpen)
                End(call.Command);

            await using var killed = cancel.Register(() =>
            {
                Killed.Enqueue(call.Command);
                End(call.Command);
            });
            return await end.Task;
        }

        private TaskCompletionSource<ProbeResult> EndOf(string program) =>
            _ends.GetOrAdd(program, _ => new TaskCompletionSource<ProbeResult>(TaskCreationOptions.RunContinuationsAsynchronously));
    }
}
