using HaActors.Proxy.Backends;

namespace HaActors.Proxy.Tests.Backends;

public sealed class SharedServerTests
{
    [Fact]
    public void Success_on_one_event_loop_resets_the_consecutive_error_count_on_all_event_loops()
    {
        var shared = new SharedServer("app", "s1", loops: 3, new());
        LoopServer[] loops =
            [.. Enumerable.Range(0, 3).Select(i => new LoopServer(new LoopBackend(null!, "app"), "s1", shared.Load, shared.Cells[i], i))];
        // A server that never had a session is reported as unused.
        Assert.True(loops[0].TryAcquireSlot());
        loops[0].RecordConnectionError();
        loops[1].RecordConnectionError();
        loops[1].RecordBadResponse();
        Assert.True(shared.ReadCounters() is { ErrorsInARow: 2, BadAnswersInARow: 1 });

        loops[2].RecordResponse(status: 200);

        Assert.True(shared.ReadCounters() is { ErrorsInARow: 0, BadAnswersInARow: 0 });
    }
}
