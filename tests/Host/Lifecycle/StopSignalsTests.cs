using System.Diagnostics;
using System.Runtime.InteropServices;
using HaActors.Host.Lifecycle;
using HaActors.Net.Native.Processes;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Host.Tests.Lifecycle;

public sealed class StopSignalsTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    [Fact]
    public async Task Sigusr1_reopens_the_log_files_without_a_reload()
    {
        using var signals = new StopSignals(NullLogger.Instance);
        using var reopened = new SemaphoreSlim(0);
        var reloads = 0;
        signals.ReopenRequested += () => reopened.Release();
        signals.ReloadRequested += () => Interlocked.Increment(ref reloads);

        // Signals twice, so that any other effect of the first signal is complete when the second is handled.
        for (var i = 0; i < 2; i++)
        {
            Raise("USR1");
            Assert.True(await reopened.WaitAsync(TestTimeout));
        }

        Assert.Equal(0, reloads);
    }

    [Fact]
    public async Task Sighup_reloads_a_node_that_was_started_by_nohup()
    {
        const nint ignore = 1;
        _ = signal(SignalDisposition.Hangup, ignore);
        using var signals = new StopSignals(NullLogger.Instance);
        using var reloaded = new SemaphoreSlim(0);
        signals.ReloadRequested += () => reloaded.Release();

        Raise("HUP");

        Assert.True(await reloaded.WaitAsync(TestTimeout));
    }

    [DllImport("libc")]
    private static extern nint signal(int number, nint handler);

    private static void Raise(string name)
    {
        using var kill = Process.Start("/bin/sh", ["-c", $"kill -{name} {Environment.ProcessId}"]);
        kill.WaitForExit();
    }
}
