using HaActors.Net.Native.Processes;

namespace HaActors.Net.Tests.Native.Processes;

/// <summary>Tests thread scheduling priorities.</summary>
public sealed class RealtimeThreadTests
{
    [Fact]
    public void Raised_priority_is_not_inherited_by_new_threads()
    {
        var (own, started) = (0, 0);
        var thread = new Thread(() =>
        {
            RealtimeThread.TrySetHighPriority();
            own = Nice();
            var other = new Thread(() => started = Nice());
            other.Start();
            other.Join();
        });
        thread.Start();
        thread.Join();

        Assert.SkipWhen(own == Nice(), "needs CAP_SYS_NICE");
        Assert.Equal((-15, 0), (own, started));
    }

    /// <summary>The 19th field, proc_pid_stat(5); the second is a name in brackets.</summary>
    private static int Nice() =>
        int.Parse(
            File.ReadAllText("/proc/thread-self/stat").Split(')')[^1].Split(' ')[17], System.Globalization.CultureInfo.InvariantCulture);
}
