using System.Collections.Concurrent;
using HaActors.Net.Folders;
using HaActors.Tests.Fakes;
using HaActors.Tests.Shared;

namespace HaActors.Net.Tests.Folders;

public sealed class ListingQueuesTests : IDisposable
{
    private readonly ManualClock _clock = new();
    private readonly TaskCompletionSource _mount = new();
    private readonly ConcurrentQueue<string> _listed = [];
    private readonly ListingQueues _queues;

    public ListingQueuesTests() => _queues = new ListingQueues(maxBacklog: 1, _clock);

    public void Dispose() => _mount.TrySetResult();

    [Fact]
    public async Task Hung_folder_takes_one_thread_and_its_full_backlog_delays_no_other_folder()
    {
        Assert.Equal([true, true, false], [Hang("archive"), List("/a", "archive"), List("/a", "archive")]);

        Assert.True(List("/a", "local"));

        await Poll.UntilAsync(() => _listed.Contains("/a/local"));
        Assert.Single(_listed);
        _mount.SetResult();
        await Poll.UntilAsync(() => _listed.Contains("/a/archive"));
    }

    [Fact]
    public async Task At_the_bound_only_a_root_without_a_listing_gets_a_thread()
    {
        for (var i = 0; i < ListingQueues.MaxRunning; i++)
            Hang($"{i}");

        Assert.Equal([true, false, true], [List("/a", "waits"), List("/a", "refused"), List("/b", "other")]);

        await Poll.UntilAsync(() => _listed.Contains("/b/other"));
        Assert.Single(_listed);
        _mount.SetResult();
        await Poll.UntilAsync(() => _listed.Contains("/a/waits"));
    }

    [Fact]
    public async Task Listing_is_overdue_from_the_limit_until_it_ends()
    {
        var limit = TimeSpan.FromSeconds(10);
        Hang("old");
        _clock.Advance(limit);
        Hang("new");

        Assert.Equal(["/a/old"], _queues.FindOverdue(limit));

        _mount.SetResult();
        await Poll.UntilAsync(() => _queues.FindOverdue(TimeSpan.Zero).Count == 0);
    }

    private bool Hang(string folder) => _queues.TryRun("/a", folder, _mount.Task.Wait);

    private bool List(string root, string folder) => _queues.TryRun(root, folder, () => _listed.Enqueue($"{root}/{folder}"));
}
