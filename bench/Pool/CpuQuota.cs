using System.Globalization;

namespace HaActors.Bench.Pool;

/// <summary>Limits a group of processes to a share of one CPU, using a version 1 or 2 cgroup.</summary>
internal sealed class CpuQuota : IDisposable
{
    private const string Root = "/sys/fs/cgroup";
    private const string Version1 = $"{Root}/cpu";

    // The quota period. A process may exceed its quota by one scheduler tick (a few milliseconds), so the period is much longer than a
    // tick.
    private const int PeriodMicroseconds = 100_000;

    // The cgroup's real-time budget, which a node's redundancy thread needs because it uses real-time scheduling. The CPU quota does not
    // cover real-time threads, and version 1 cgroups have no real-time budget by default.
    private const int RealTimeMicroseconds = 50_000;

    // Ten times the default weight, so that the group gets its quota immediately even on a busy machine.
    private const int Version1Shares = 10_240;
    private const int Version2Weight = 1_000;

    private static readonly TimeSpan RemovalTimeout = TimeSpan.FromSeconds(5);

    private readonly string _folder;
    private readonly string _parent;

    /// <param name="name">The cgroup's name. A leftover group with this name is reused.</param>
    /// <param name="share">The share of one CPU, at least 0.1.</param>
    public CpuQuota(string name, double share, IEnumerable<int> processes)
    {
        var isVersion1 = File.Exists($"{Version1}/cpu.cfs_quota_us");
        _parent = isVersion1 ? Version1 : Root;
        _folder = Path.Combine(_parent, name);
        AppDomain.CurrentDomain.ProcessExit += (_, _) => Dispose();
        var quota = string.Create(CultureInfo.InvariantCulture, $"{share * PeriodMicroseconds:0}");
        try
        {
            if (!isVersion1)
                File.WriteAllText($"{Root}/cgroup.subtree_control", "+cpu");
            Directory.CreateDirectory(_folder);
            if (isVersion1)
            {
                File.WriteAllText($"{_folder}/cpu.cfs_period_us", $"{PeriodMicroseconds}");
                File.WriteAllText($"{_folder}/cpu.cfs_quota_us", quota);
                File.WriteAllText($"{_folder}/cpu.shares", $"{Version1Shares}");
                if (File.Exists($"{_folder}/cpu.rt_runtime_us"))
                    File.WriteAllText($"{_folder}/cpu.rt_runtime_us", $"{RealTimeMicroseconds}");
            }
            else
            {
                File.WriteAllText($"{_folder}/cpu.max", $"{quota} {PeriodMicroseconds}");
                File.WriteAllText($"{_folder}/cpu.weight", $"{Version2Weight}");
            }

            MoveToCgroup(processes, _folder);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            Dispose();
            throw new BenchException($"the nodes cannot get equal shares of the processors: {error.Message}");
        }
    }

    /// <summary>The number of 100 ms periods in which the group ran, and the number in which it was throttled.</summary>
    public (long Busy, long Exhausted) Periods
    {
        get
        {
            var counts = File.ReadLines($"{_folder}/cpu.stat")
                .Select(line => line.Split(' '))
                .ToDictionary(words => words[0], words => long.Parse(words[1]));
            return (counts["nr_periods"], counts["nr_throttled"]);
        }
    }

    /// <summary>Removes the quota. The processes keep running.</summary>
    public void Dispose()
    {
        for (var waited = TimeSpan.Zero; Directory.Exists(_folder); waited += TimeSpan.FromMilliseconds(50))
        {
            try
            {
                MoveToCgroup(File.ReadLines($"{_folder}/cgroup.procs").Select(int.Parse).ToList(), _parent);
                Directory.Delete(_folder);
                return;
            }
            catch (IOException) when (waited < RemovalTimeout)
            {
                // The cgroup is not empty yet, because one of its processes has just started a child. Try again shortly.
                Thread.Sleep(50);
            }
        }
    }

    private static void MoveToCgroup(IEnumerable<int> processes, string folder)
    {
        foreach (var process in processes)
        {
            try
            {
                File.WriteAllText($"{folder}/cgroup.procs", $"{process}");
            }
            catch (IOException) when (!Directory.Exists($"/proc/{process}"))
            {
                // The process has exited.
            }
        }
    }
}
