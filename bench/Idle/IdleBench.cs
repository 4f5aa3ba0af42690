using System.Diagnostics;
using HaActors.Lab.Story;

namespace HaActors.Bench.Idle;

/// <summary>What an idle node costs with each protocol, beside an earlier version. Both run at the same time, as a machine's speed changes from minute to minute.</summary>
/// <param name="programs">Folder of haactors and pbm.</param>
/// <param name="commit">Of the earlier version, which <c>./ha</c> has built.</param>
internal sealed class IdleBench(string programs, string commit)
{
    private const double MostGrowth = 0.3;      // percent of a core

    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(90);

    // Until then a node compiles its code anew, and gives back the memory that this took.
    private static readonly TimeSpan Calm = TimeSpan.FromSeconds(100);
    private static readonly TimeSpan Measured = TimeSpan.FromSeconds(60);

    private readonly StoryTeller _story = new();

    /// <returns>The exit status: 1 if a target was missed.</returns>
    public int Run()
    {
        if (!Environment.IsPrivilegedProcess)
            throw new BenchException("the nodes are network namespaces: run it as root");
        Compare("vrrp3", "");
        Compare("vrrp2", "protocol = vrrp2");
        Compare("carp", "protocol = carp, password = bench");
        return _story.End(share: default) ? 0 : 1;
    }

    private void Compare(string protocol, string defaults)
    {
        _story.Step(protocol);
        using var present = new IdleSite("habenchidle", programs, isEarlier: false);
        using var earlier = new IdleSite("habenchearlier", Path.Combine(programs, "..", "earlier", commit, "bin"), isEarlier: true);
        present.Start(defaults);
        earlier.Start(defaults);
        _story.Require(Patience, "both versions serve their addresses", () => present.Serves() && earlier.Serves());
        _story.Say($"{Calm.TotalSeconds} s to come to rest, {Measured.TotalSeconds} s to measure");
        Thread.Sleep(Calm);

        var (ours, theirs) = (new Meter(present), new Meter(earlier));
        Thread.Sleep(Measured);
        var growth = ours.Percent - theirs.Percent;
        _story.Figure($"this version  {ours}");
        _story.Figure($"{commit,-12}  {theirs}");
        _story.Check(growth <= MostGrowth, $"a node takes {growth:+0.00;-0.00} % of a core beside {commit}, at most +{MostGrowth}");
        _story.Check(present.Serves() && earlier.Serves(), "both still serve");
    }

    /// <summary>What a node of a site has cost since this was made.</summary>
    private sealed class Meter(IdleSite site)
    {
        private readonly long _start = Stopwatch.GetTimestamp();
        private readonly TimeSpan _cpu = site.Cpu;
        private readonly TimeSpan _wire = site.WireCpu;

        /// <summary>Of a core.</summary>
        public double Percent => PercentOf(site.Cpu - _cpu);

        public override string ToString() => $"{Percent:0.00} % of a core, {PercentOf(site.WireCpu - _wire):0.00} % for adverts and beats, {site.Megabytes:0} MB";

        private double PercentOf(TimeSpan used) => used / Stopwatch.GetElapsedTime(_start) * 100;
    }
}
