using HaActors.Actors.Messages;
using HaActors.Host.Commands;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Commands;

public sealed class WorkerLinkTests
{
    private readonly TaskCompletionSource _silence = new();
    private readonly WorkerLink _link;
    private int _asked;

    public WorkerLinkTests() => _link = new WorkerLink(new FakeDataPlane { Silence = _silence.Task });

    [Fact]
    public async Task Command_fails_when_the_worker_falls_silent_and_later_ones_are_not_sent()
    {
        var first = FailAsync(AdminMessages.ResetPeaks.Instance);
        _silence.SetResult();

        Assert.Contains("takes effect here when", await first);
        Assert.Contains("nothing was done", await FailAsync(AdminMessages.ResetPeaks.Instance));
        Assert.Equal(1, _asked);
    }

    [Fact]
    public async Task Purge_is_still_sent_for_the_other_nodes()
    {
        _silence.SetResult();

        Assert.Contains("takes effect here when", await FailAsync(new CacheMessages.Purge([])));
        Assert.Equal(1, _asked);
    }

    [Fact]
    public async Task Reload_returns_early_only_if_the_current_worker_is_the_silent_one()
    {
        var reload = new TaskCompletionSource<CommandResult>();
        var stopped = new WorkerLink(new FakeDataPlane { Silence = _silence.Task, Resumed = reload.Task });
        _silence.SetResult();
        var withSilentOldWorker = _link.ReloadAsync(() => reload.Task);

        var early = await stopped.ReloadAsync(() => reload.Task).WaitAsync(TimeSpan.FromMinutes(1));
        reload.SetResult(new CommandResult(true, "done"));

        Assert.False(early.Ok);
        Assert.Contains("the reload completes when", early.Text);
        Assert.Equal("done", (await withSilentOldWorker).Text);
    }

    private async Task<string> FailAsync(INodeQuery command) =>
        (await Assert.ThrowsAsync<WorkerSilentException>(() => _link.AskAsync(command, NeverReplyAsync))).Message;

    private Task<AdminMessages.ChangeResult> NeverReplyAsync()
    {
        _asked++;
        return new TaskCompletionSource<AdminMessages.ChangeResult>().Task;
    }
}
