using System.Diagnostics;
using HaActors.Lab.Network;

namespace HaActors.Bench.Growth;

/// <summary>Polls until nodes reach an expected state.</summary>
internal static class Wait
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(3);

    /// <param name="subject">What is awaited, for the error message.</param>
    /// <exception cref="BenchException">One of the nodes has exited, or the time is up.</exception>
    public static void Until(string subject, Func<bool> condition, params LabNode[] nodes)
    {
        for (var clock = Stopwatch.StartNew(); ; Thread.Sleep(Interval))
        {
            if (Array.Find(nodes, node => !node.IsRunning) is { } exited)
                throw new BenchException($"{exited.Name} has exited: {string.Join('\n', File.ReadLines(exited.Log).TakeLast(5))}");
            if (condition())
                return;
            if (clock.Elapsed > Limit)
                throw new BenchException($"timed out after {Limit.TotalSeconds} s while waiting for {subject}");
        }
    }
}
