using System.Globalization;

namespace HaActors.Bench;

/// <summary>A process together with its descendants, such as a node and its worker.</summary>
internal sealed class ProcessTree(int root)
{
    // The name of the runtime's background compiler thread, truncated to the kernel's limit of 15 characters.
    private const string CompilerThread = ".NET Tiered Com";

    /// <summary>The ids of the processes that run now.</summary>
    public List<int> ListProcesses()
    {
        List<int> processes = [root];
        for (var i = 0; i < processes.Count; i++)
        {
            var children = ListThreads(processes[i]).SelectMany(thread => ReadWords($"{thread}/children"));
            processes.AddRange(children.Select(child => (int)ParseNumber(child)));
        }

        return processes;
    }

    /// <summary>The sum of the resident sets. Files that several of the processes map count several times.</summary>
    public long ReadResidentBytes() => ListProcesses()
        .Sum(process => ReadWords($"/proc/{process}/statm") is [_, var pages, ..] ? ParseNumber(pages) * Environment.SystemPageSize : 0);

    /// <summary>The CPU time since the processes started.</summary>
    public TimeSpan ReadCpuTime() => new(ListProcesses().Sum(process => CpuTime.ReadForProcess(process).Ticks));

    /// <summary>
    /// Starts measuring CPU time. The returned function gives the CPU time used since then, by all threads and by the JIT compilers'
    /// threads.
    /// </summary>
    public Func<(TimeSpan All, TimeSpan Compiler)> StartCpuClock()
    {
        var before = ReadThreads().ToDictionary(thread => thread.Folder, thread => thread.Cpu);
        return () => ReadThreads().Aggregate((All: TimeSpan.Zero, Compiler: TimeSpan.Zero), (sum, thread) =>
        {
            var used = thread.Cpu - before.GetValueOrDefault(thread.Folder);
            return (sum.All + used, thread.Name == CompilerThread ? sum.Compiler + used : sum.Compiler);
        });
    }

    // Reads each thread's CPU time from schedstat, which counts nanoseconds. The stat file counts 10 ms ticks, which are too coarse for a
    // one-second run at partial load. A thread that has ended is missed, but threads end only after being idle for seconds.
    private IEnumerable<(string Folder, string Name, TimeSpan Cpu)> ReadThreads()
    {
        foreach (var folder in ListProcesses().SelectMany(ListThreads))
        {
            if (ReadWords($"{folder}/schedstat") is [var nanoseconds, ..])
                yield return (folder, string.Join(' ', ReadWords($"{folder}/comm")), TimeSpan.FromTicks(ParseNumber(nanoseconds) / 100));
        }
    }

    private static string[] ListThreads(int process) => ReadUnlessEnded(() => Directory.GetDirectories($"/proc/{process}/task"));

    private static string[] ReadWords(string file) =>
        ReadUnlessEnded(() => File.ReadAllText(file).Split((char[])[' ', '\n'], StringSplitOptions.RemoveEmptyEntries));

    private static string[] ReadUnlessEnded(Func<string[]> read)
    {
        try
        {
            return read();
        }
        catch (IOException)
        {
            return [];
        }
    }

    private static long ParseNumber(string text) => long.Parse(text, CultureInfo.InvariantCulture);
}
