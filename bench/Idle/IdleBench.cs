using System.Diagnostics;
using HaActors.Lab.Sites;

namespace HaActors.Bench.Idle;

/// <summary>
/// Compares the cost of an idle node with that of an earlier version, for each protocol. Both run concurrently, because a machine's speed
/// varies from minute to minute.
/// </summary>
/// <param name="programs">The folder that contains haactors and pbm.</param>
/// <param name="commit">The commit of the earlier version, which <c>./ha</c> has built.</param>
internal sealed class IdleBench(string programs, string commit)
{
    private const double MaxGrowth = 0.3;      // percent of a core

    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(90);

    // The time to wait before measuring. After it starts, a node recompiles its code and then releases the compiler's memory.
    private static readonly TimeSpan SettleTime = TimeSpan.FromSeconds(100);
    private static readonly TimeSpan MeasureTime = TimeSpan.FromSeconds(60);

    private readonly ScenarioReporter _reporter = new();

    /// <returns>The exit status: 1 if a target was missed.</returns>
    public int Run()
    {
        if (!Environment.IsPrivilegedProcess)
            throw new BenchException("this benchmark creates network namespaces and must run as root");
        Compare("vrrp3", "");
        Compare("vrrp2", "protocol = vrrp2");
        Compare("carp", "protocol = carp, password = bench");
        return _reporter.PrintSummary(share: default) ? 0 : 1;
    }

    private void Compare(string protocol, string defaults)
    {
        _reporter.Step(protocol);
        using var current = new IdleSite("habenchidle", programs, isEarlier: false);
        using var earlier = new IdleSite("habenchearlier", Path.Combine(programs, "..", "earlier", commit, "bin"), isEarlier: true);
        current.Start(defaults);
        earlier.Start(defaults);
        _reporter.Require(WaitTimeout, "both versions serve their addresses", () => current.IsServing() && earlier.IsServing());
        _reporter.Log($"{SettleTime.TotalSeconds} s to settle, {MeasureTime.TotalSeconds} s to measure");
        Thread.Sleep(SettleTime);

        var (ours, theirs) = (new UsageMeter(current), new UsageMeter(earlier));
        Thread.Sleep(MeasureTime);
        var growth = ours.Percent - theirs.Percent;
        _reporter.RecordMeasurement($"this version  {ours}");
        _reporter.RecordMeasurement($"{commit,-12}  {theirs}");
        _reporter.Check(growth <= MaxGrowth, $"a node uses {growth:+0.00;-0.00} % of a core compared with {commit}, at most +{MaxGrowth}");
        _reporter.Check(current.IsServing() && earlier.IsServing(), "both still serve");
    }

    /// <summary>Measures the resources that a node of a site has used since the meter was created.</summary>
    private sealed class UsageMeter(IdleSite site)
    {
        private readonly long _start = Stopwatch.GetTimestamp();
        private readonly TimeSpan _cpu = site.Cpu;
        private readonly TimeSpan _wire = site.RedundancyCpu;

        /// <summary>The CPU use as a percentage of one core.</summary>
        public double Percent => PercentOf(site.Cpu - _cpu);

        public override string ToString() =>
            $"{Percent:0.00} % of a core, {PercentOf(site.RedundancyCpu - _wire):0.00} % for adverts and heartbeats, {site.Megabytes:0} MB";

        private double PercentOf(TimeSpan used) => used / Stopwatch.GetElapsedTime(_start) * 100;
    }
}
