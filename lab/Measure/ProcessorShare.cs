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
        long ran = 0, waited = 0;
        foreach (var thread in processes.SelectMany(Threads))
        {
            try
            {
                if (names.Length > 0 && !names.Contains(File.ReadAllText($"{thread}/comm").TrimEnd()))
                    continue;

                // Nanoseconds on a processor, nanoseconds in the queue, turns: Documentation/scheduler/sched-stats.rst.
                var words = File.ReadAllText($"{thread}/schedstat").Split(' ');
                ran += long.Parse(words[0], CultureInfo.InvariantCulture);
                waited += long.Parse(words[1], CultureInfo.InvariantCulture);
            }
            catch (IOException)
            {
                // It has ended meanwhile.
            }
        }

        return new ProcessorShare(TimeSpan.FromMicroseconds(ran / 1000), TimeSpan.FromMicroseconds(waited / 1000));
    }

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
