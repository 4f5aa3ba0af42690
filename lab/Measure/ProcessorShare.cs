using System.Globalization;

namespace HaActors.Lab.Measure;

/// <summary>How long processes had a processor, and how long they waited for one although they had work: a starved machine shows there.</summary>
public readonly record struct ProcessorShare(TimeSpan Ran, TimeSpan Waited)
{
    /// <summary>More time was spent waiting than working.</summary>
    public bool IsStarved => Waited > Ran;

    /// <summary>Since the start of their threads; processes that are gone count for nothing.</summary>
    /// <param name="names">Of the threads that count; none: all do.</param>
    public static ProcessorShare Of(IEnumerable<int> processes, params string[] names)
    {
        var shares = ByThread(processes, names).Select(pair => pair.Share).ToList();
        return new ProcessorShare(new TimeSpan(shares.Sum(share => share.Ran.Ticks)), new TimeSpan(shares.Sum(share => share.Waited.Ticks)));
    }

    /// <summary>The same for each thread, which is identified by its folder in /proc.</summary>
    public static List<(string Thread, ProcessorShare Share)> ByThread(IEnumerable<int> processes, params string[] names)
    {
        List<(string, ProcessorShare)> shares = [];
        foreach (var thread in processes.SelectMany(Threads))
        {
            try
            {
                if (names.Length > 0 && !names.Contains(File.ReadAllText($"{thread}/comm").TrimEnd()))
                    continue;

                // Nanoseconds on a processor, nanoseconds in the queue, turns: Documentation/scheduler/sched-stats.rst.
                var words = File.ReadAllText($"{thread}/schedstat").Split(' ');
                shares.Add((thread, new ProcessorShare(Nanoseconds(words[0]), Nanoseconds(words[1]))));
            }
            catch (IOException)
            {
                // It has ended meanwhile.
            }
        }

        return shares;
    }

    private static TimeSpan Nanoseconds(string text) => new(long.Parse(text, CultureInfo.InvariantCulture) / TimeSpan.NanosecondsPerTick);

    private static string[] Threads(int process)
    {
        try
        {
            return Directory.GetDirectories($"/proc/{process}/task");
        }
        catch (IOException)
        {
            return [];
        }
    }
}
