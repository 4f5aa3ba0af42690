using HaActors.Net.Folders;
using HaActors.Net.Native;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Folders;

public sealed class DeviceTurnsTests
{
    private readonly ManualClock _clock = new();
    private readonly DeviceTurns _turns;

    public DeviceTurnsTests() => _turns = new DeviceTurns(_clock);

    [Fact]
    public async Task Busy_file_system_gives_the_next_folder_a_turn_when_one_ends()
    {
        var taken = TakeAll();
        var next = await BeginWaitingAsync(inode: 100);

        taken[0].Dispose();

        Assert.NotNull(await next);
    }

    [Fact]
    public async Task Hung_file_system_refuses_its_other_folders_but_not_those_of_another()
    {
        TakeAll();
        var next = await BeginWaitingAsync(inode: 100);

        _clock.Advance(DeviceTurns.HungAfter);

        Assert.Null(await next);
        Assert.NotNull(_turns.Take(Folder(inode: 1) with { Device = 2 }));
    }

    [Fact]
    public async Task Folder_with_two_paths_is_read_once_at_a_time()
    {
        var first = _turns.Take(Folder(inode: 1))!;
        var second = await BeginWaitingAsync(inode: 1);

        first.Dispose();

        Assert.NotNull(await second);
    }

    private static FileStatus Folder(int inode) => default(FileStatus) with { Device = 1, Inode = (ulong)inode };

    private List<IDisposable> TakeAll() => [.. Enumerable.Range(1, DeviceTurns.MaxTurns).Select(inode => _turns.Take(Folder(inode))!)];

    private async Task<Task<IDisposable?>> BeginWaitingAsync(int inode)
    {
        var result = new TaskCompletionSource<IDisposable?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var thread = new Thread(() => result.SetResult(_turns.Take(Folder(inode)))) { IsBackground = true };
        thread.Start();
        await Poll.UntilAsync(() => result.Task.IsCompleted || thread.ThreadState.HasFlag(ThreadState.WaitSleepJoin));
        Assert.False(result.Task.IsCompleted);
        return result.Task.WaitAsync(Poll.DefaultTimeout);
    }
}
