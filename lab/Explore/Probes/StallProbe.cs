using HaActors.Lab.Measure;

namespace HaActors.Lab.Explore.Probes;

/// <summary>Measures stalls of the machine: late wake-ups of its own thread, and the time that the nodes' threads wait for a CPU.</summary>
internal sealed class StallProbe(Func<IEnumerable<int>> nodeProcesses)
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(25);

    /// <summary>One advert interval. A shorter delay cannot affect a node's decisions.</summary>
    private static readonly TimeSpan MinLateness = TimeSpan.FromMilliseconds(50);

    private static readonly TimeSpan SchedulerInterval = TimeSpan.FromMilliseconds(500);

    private Dictionary<string, TimeSpan> _waited = [];

    public Recording<MachineStall> Stalls { get; } = new();

    public void Run(CancellationToken stop)
    {
        var (previous, lastReading) = (Clock.Now, Clock.Now);
        while (!stop.IsCancellationRequested)
        {
            Thread.Sleep(Tick);
            var now = Clock.Now;
            if (now - previous - Tick >= MinLateness)
                Stalls.Add(new MachineStall(previous + Tick, now, OfProbes: true));
            previous = now;
            if (now - lastReading < SchedulerInterval)
                continue;

            // Short waits are normal. A thread is starved if it spent most of the interval in the run queue. The kernel does not record
            // when within the interval it waited, so the whole interval counts as a stall.
            if (PollLongestWait() > (now - lastReading) / 2)
                Stalls.Add(new MachineStall(lastReading, now, OfProbes: false));
            lastReading = now;
        }
    }

    /// <summary>The longest total wait of one thread since the previous call.</summary>
    private TimeSpan PollLongestWait()
    {
        var before = _waited;
        _waited = CpuSchedulingStats.ByThread(nodeProcesses()).ToDictionary(pair => pair.Thread, pair => pair.Share.Waited);
        return _waited.Select(pair => pair.Value - before.GetValueOrDefault(pair.Key, pair.Value)).DefaultIfEmpty().Max();
    }
}
