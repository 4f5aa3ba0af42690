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
    public void Lost_session_log_lines_are_reported_only_when_their_count_increases()
    {
        var monitor = new DiskMonitor(_problems, [], () => 3, _ => null);

        monitor.Check();
        Assert.Equal("log", Assert.Single(_problems.Current).Kind);
        _problems.Clear("log", "sessions");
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
