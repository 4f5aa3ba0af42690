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

    /// <summary>The memory that the processes have written to. It excludes program files.</summary>
    public long ReadOwnBytes() => ListProcesses().Select(process => ReadWords($"/proc/{process}/smaps_rollup"))
        .SelectMany(words => words.Zip(words.Skip(1)))
        .Where(pair => pair.First is "Pss_Anon:" or "Pss_Shmem:").Sum(pair => ParseNumber(pair.Second) << 10);

    /// <summary>The CPU time since the processes started.</summary>
    public TimeSpan ReadCpuTime() => new(ListProcesses().Sum(process => CpuTime.ReadForProcess(process).Ticks));

    /// <summary>
    /// Starts measuring CPU time. The returned function gives the CPU time used since then, by all threads and by the JIT compilers'
    /// threads. The latter misses a thread that has ended, which it does after four idle seconds.
    /// </summary>
    public Func<(TimeSpan All, TimeSpan Compiler)> StartCpuClock()
    {
        var compilers = ReadCompilerThreads().ToDictionary();
        var start = ReadCpuTime();
        return () => (
            ReadCpuTime() - start,
            new TimeSpan(ReadCompilerThreads().Sum(thread => (thread.Cpu - compilers.GetValueOrDefault(thread.Folder)).Ticks)));
    }

    // In the worker's sandbox the runtime cannot name its threads, so each has the name of the thread that started it. Of these threads,
    // only the compiler is ever busy.
    private static bool IsCompiler(string name, bool isRepeated) =>
        name == CompilerThread || (isRepeated && (name == "haactors-worker" || name.StartsWith("ha-loop-", StringComparison.Ordinal)));

    private IEnumerable<(string Folder, TimeSpan Cpu)> ReadCompilerThreads()
    {
        HashSet<string> names = [];
        foreach (var folder in ListProcesses().SelectMany(ListThreads))
        {
            var name = string.Join(' ', ReadWords($"{folder}/comm"));
            if (IsCompiler(name, isRepeated: !names.Add(name)) && ReadWords($"{folder}/schedstat") is [var nanoseconds, ..])
                yield return (folder, TimeSpan.FromTicks(ParseNumber(nanoseconds) / TimeSpan.NanosecondsPerTick));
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
