using System.Collections.Concurrent;
using HaActors.Net.Link;
using HaActors.Net.Model.Vips;
using HaActors.Net.Native;
using HaActors.Net.Tracking;

namespace HaActors.Net.Tests.Tracking;

/// <summary>
/// A poll that fails with a system error, for example when the process is out of descriptors, gives no result and is retried.
/// </summary>
public sealed class FailedPollTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    private readonly BlockingCollection<string> _reports = [];

    [Fact]
    public void Tracker_continues_after_a_failed_poll()
    {
        var polls = 0;
        var track = new TrackSettings("t", new ProcessTarget("nginx", 1, 9), TimeSpan.FromMilliseconds(1), 1, 1, 0, false, false);
        using var tracker = new Tracker(
            track,
            _ => Interlocked.Increment(ref polls) == 1
                ? throw new IOException("Too many open files")
                : Task.FromResult(new TrackReading(true, null, "1 process")),
            TimeProvider.System,
            (_, detail) => _reports.Add(detail));
        Assert.True(_reports.TryTake(out var first, TestTimeout));
        Assert.Equal("1 process", first);
    }

    [Fact]
    public void Failed_interface_lookup_is_retried_without_a_notification()
    {
        var polls = 0;
        using var watch = new InterfaceMonitor(
            [("eth0", (carrier, detail) => _reports.Add($"{carrier} {detail}"))],
            name => polls++ == 0 ? throw new LinuxException("socket", 24) : new InterfaceInfo(name, 7, true, default, []));
        Assert.True(_reports.TryTake(out var first, TestTimeout));
        Assert.Equal("True carrier", first);
    }

    [Fact]
    public void Process_track_throws_if_a_process_name_is_unreadable_instead_of_treating_the_process_as_exited()
    {
        var folder = Directory.CreateTempSubdirectory("hatest");
        try
        {
            var process = folder.CreateSubdirectory("12");
            Assert.Equal("0 processes", TrackProbes.CountProcesses(new ProcessTarget("nginx", 1, 9), folder.FullName).Detail);
            var comm = Path.Combine(process.FullName, "comm");
            File.CreateSymbolicLink(comm, comm);        // ELOOP stands in for any other error
            Assert.Throws<IOException>(() => TrackProbes.CountProcesses(new ProcessTarget("nginx", 1, 9), folder.FullName));
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }
}
