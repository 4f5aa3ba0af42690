using System.Globalization;
using HaActors.Lab.Network;

namespace HaActors.Lab.Measure;

/// <summary>How long processes ran on a CPU and how long they waited in the run queue. Reveals an overloaded machine.</summary>
public readonly record struct CpuSchedulingStats(TimeSpan Ran, TimeSpan Waited)
{
    /// <summary>True if the threads spent more time waiting for a CPU than running.</summary>
    public bool IsStarved => Waited > Ran;

    /// <summary>Returns the totals of the processes and their workers. Those that have exited are ignored.</summary>
    /// <param name="names">The names of the threads to include; empty for all.</param>
    public static CpuSchedulingStats Read(IEnumerable<int> processes, params string[] names)
    {
        var shares = ByThread(processes, names).Select(pair => pair.Share).ToList();
        return new CpuSchedulingStats(
            new TimeSpan(shares.Sum(share => share.Ran.Ticks)), new TimeSpan(shares.Sum(share => share.Waited.Ticks)));
    }

    /// <summary>Returns the times per thread, identified by its folder in /proc.</summary>
    public static List<(string Thread, CpuSchedulingStats Share)> ByThread(IEnumerable<int> processes, params string[] names)
    {
        List<(string, CpuSchedulingStats)> shares = [];
        foreach (var thread in processes.SelectMany(WithWorkers).Distinct().SelectMany(NodeProcesses.ListThreads))
        {
            try
            {
                if (names.Length > 0 && !names.Contains(File.ReadAllText($"{thread}/comm").TrimEnd()))
                    continue;

                // The fields are nanoseconds on a CPU, nanoseconds in the run queue, and the number of time slices (Linux,
                // Documentation/scheduler/sched-stats.rst).
                var words = File.ReadAllText($"{thread}/schedstat").Split(' ');
                shares.Add((thread, new CpuSchedulingStats(ParseNanoseconds(words[0]), ParseNanoseconds(words[1]))));
            }
            catch (IOException)
            {
                // The thread has exited.
            }
        }

        return shares;
    }

    private static IEnumerable<int> WithWorkers(int process) => NodeProcesses.FindWorkers(process).Prepend(process);

    private static TimeSpan ParseNanoseconds(string text) =>
        new(long.Parse(text, CultureInfo.InvariantCulture) / TimeSpan.NanosecondsPerTick);
}
