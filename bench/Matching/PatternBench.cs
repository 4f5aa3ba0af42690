using System.Diagnostics;
using System.Text;
using HaActors.Proxy.Matching;

namespace HaActors.Bench.Matching;

/// <summary>Compares <see cref="CapturePattern"/> with .NET's linear-time engine on the work of a replace rule.</summary>
internal static class PatternBench
{
    private const int Rounds = 40;
    private const int MatchesPerRound = 5000;

    private static readonly (string Pattern, string Text)[] Cases =
    [
        ("^/api/v1/(.*)", "/api/v1/customers/4711/orders"),
        ("^http://([^/]+)(/.*)$", "http://app.internal:8080/login?next=%2Faccount"),
    ];

    public static int Run()
    {
        foreach (var (pattern, text) in Cases)
        {
            var bytes = Encoding.Latin1.GetBytes(text);
            var own = new CapturePattern(pattern);
            var regex = Patterns.Compile(pattern, ignoreCase: false);
            Console.WriteLine(pattern);
            Measure("CapturePattern", () => own.Match(bytes) ? own.GetGroup(bytes, 1).Length : 0);
            Measure("Regex", () => regex.Match(Encoding.Latin1.GetString(bytes)).Groups[1].Length);
        }

        return 0;
    }

    /// <summary>
    /// Prints the time of the fastest round, because that round is least affected by JIT compilation and by other processes.
    /// </summary>
    private static void Measure(string engine, Func<int> match)
    {
        var fastest = double.MaxValue;
        var allocated = GC.GetAllocatedBytesForCurrentThread();
        for (var round = 0; round < Rounds; round++)
        {
            var start = Stopwatch.GetTimestamp();
            for (var i = 0; i < MatchesPerRound; i++)
            {
                if (match() == 0)
                    throw new BenchException($"{engine} found no match");
            }

            fastest = Math.Min(fastest, Stopwatch.GetElapsedTime(start).TotalNanoseconds / MatchesPerRound);
        }

        var bytes = (GC.GetAllocatedBytesForCurrentThread() - allocated) / (Rounds * MatchesPerRound);
        Console.WriteLine($"  {engine,-15}{fastest,8:0} ns{bytes,8} bytes per match");
    }
}
