using HaActors.Host.Worker;

namespace HaActors.Host.Tests.Worker;

public sealed class ControlThreadTests
{
    [Fact]
    public async Task Data_that_a_silent_worker_returns_late_reaches_the_next_query()
    {
        using var control = new ControlThread();
        var started = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var reply = new TaskCompletionSource<string>();
        var first = Task.Run(() => control.Query(Take, "nothing", keepAs: "changes"));
        await started.Task;

        control.SetSilent(1, true);
        Assert.Equal("nothing", await first);
        reply.SetResult("taken");
        control.SetSilent(1, false);

        Assert.Equal("taken", control.Query(() => "later", "nothing", keepAs: "changes"));
        Assert.Equal("later", control.Query(() => "later", "nothing", keepAs: "changes"));

        string Take()
        {
            started.SetResult();
            return reply.Task.Result;
        }
    }
}
