using HaActors.Host.Lifecycle;
using HaActors.Net.Status;

namespace HaActors.Host.Tests.Lifecycle;

public sealed class DiskMonitorTests
{
    private readonly NodeProblems _problems = new(TimeProvider.System);

    [Fact]
    public void Full_disk_is_reported_as_a_problem_until_space_is_freed()
    {
        var free = new Dictionary<string, long?> { ["/full"] = 4096, ["/roomy"] = 1 << 20, ["/missing"] = null };
        var monitor = new DiskMonitor(_problems, [.. free.Keys], () => 0, folder => free[folder]);

        monitor.Check();
        Assert.Equal("/full", Assert.Single(_problems.Current).Subject);
        free["/full"] = 1 << 20;
        monitor.Check();
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Hung_disk_is_reported_and_probed_only_once()
    {
        var disk = new TaskCompletionSource<long?>();
        var probes = 0;
        var monitor = new DiskMonitor(_problems, ["/hung"], () => 0, _ => Interlocked.Increment(ref probes) + disk.Task.Result);

        monitor.Check();
        monitor.Check();
        disk.SetResult(1 << 20);

        Assert.Contains("/hung does not respond", Assert.Single(_problems.Current).Text);
        Assert.InRange(probes, 0, 1);
    }

    [Fact]
    public void Output_that_stays_at_one_line_is_reported_until_it_moves()
    {
        long? line = 7;
        var monitor = new DiskMonitor(_problems, [], () => 0, _ => null) { CurrentLogLine = () => line };

        monitor.Check();
        Assert.Empty(_problems.Current);
        monitor.Check();
        Assert.Equal("output", Assert.Single(_problems.Current).Subject);
        line++;
        monitor.Check();
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Lost_session_log_lines_are_reported_only_when_their_count_increases()
    {
        var monitor = new DiskMonitor(_problems, [], () => 3, _ => null);

        monitor.Check();
        Assert.Equal(ProblemKind.Log, Assert.Single(_problems.Current).Kind);
        _problems.Clear(ProblemKind.Log, "sessions");
        monitor.Check();
        Assert.Empty(_problems.Current);
    }

    [Fact]
    public void Free_space_is_unknown_for_a_virtual_file_system_or_a_missing_folder()
    {
        Assert.True(DiskMonitor.GetFreeBytes(Path.GetTempPath()) > 0);
        Assert.Null(DiskMonitor.GetFreeBytes("/proc"));
        Assert.Null(DiskMonitor.GetFreeBytes("/no/such/folder"));
    }
}
