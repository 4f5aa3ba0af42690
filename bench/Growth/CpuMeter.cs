using System.Diagnostics;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Bench.Growth;

/// <summary>
/// Measures the CPU time that nodes use after the meter's creation. It omits the runtime's background compiler, which is busy for the first
/// minute of a process whatever the size of the site.
/// </summary>
internal sealed class CpuMeter
{
    private const string CompilerThread = ".NET Tiered Com";

    private readonly int[] _processes;
    private readonly Dictionary<string, TimeSpan> _before;
    private readonly long _start = Stopwatch.GetTimestamp();

    public CpuMeter(params IEnumerable<LabNode> nodes)
    {
        _processes = [.. nodes.Select(node => node.ProcessId)];
        _before = Read();
    }

    /// <summary>The mean CPU time per node.</summary>
    public TimeSpan Used =>
        new TimeSpan(Read().Sum(thread => (thread.Value - _before.GetValueOrDefault(thread.Key)).Ticks)) / _processes.Length;

    /// <summary>The mean CPU use per node, as a percentage of one core.</summary>
    public double Percent => Used / Stopwatch.GetElapsedTime(_start) * 100;

    private Dictionary<string, TimeSpan> Read() => CpuSchedulingStats.ByThread(_processes)
        .ExceptBy(CpuSchedulingStats.ByThread(_processes, CompilerThread).Select(each => each.Thread), each => each.Thread)
        .ToDictionary(each => each.Thread, each => each.Share.Ran);
}
