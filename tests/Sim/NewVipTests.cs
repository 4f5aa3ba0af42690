using HaActors.Lab.Explore;
using HaActors.Sim.Model;
using HaActors.Sim.Time;

namespace HaActors.Sim.Tests;

/// <summary>An operator adds a VIP to one node after another, and tests its failover at once.</summary>
public sealed class NewVipTests
{
    private static readonly string[] Faults = ["kill", "stop", "pull the cable of"];

    private Site _site = null!;

    private SiteVip Added => _site.Vips[^1];

    public static TheoryData<int> Seeds => [.. Enumerable.Range(0, 12)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void New_vip_moves_no_other_and_then_fails_over_like_any_other(int seed)
    {
        var random = new Random(seed);
        var (preempts, hasHome, isBalanced) = (seed % 3 == 2, seed % 2 == 1, seed % 4 >= 2);
        var nodes = seed < 8 ? 2 : 3;
        var (vips, home) = (isBalanced ? nodes + 1 : nodes, $"h{random.Next(nodes) + 1}");
        var keys = $"ha.vips.v{vips} {{ preempt = {(preempts ? "on" : "off")}, home = \"{(hasHome ? home : "")}\" }}";
        Start(nodes, vips, keys, seed);
        var before = _site.Vips[..^1].Select(OwnerOf).ToList();

        foreach (var machine in _site.Machines.OrderBy(_ => random.Next()))
        {
            machine.ConfiguredVips = vips;
            machine.Process!.Reload();
            Run(random.NextDouble() * 6);
        }

        Run(8);
        Assert.Equal(before, _site.Vips[..^1].Select(OwnerOf));
        var first = OwnerOf(Added);
        if (!isBalanced)
            Assert.DoesNotContain(first, before);
        else if (hasHome)
            Assert.Equal(home, first);

        Begin($"{Faults[random.Next(Faults.Length)]} {first}", seconds: 8);
        Run(7);
        var successor = _site.Machines.Single(machine => machine.Name != first && machine.Owns(Added)).Name;
        Run(20);

        if (!preempts)
            Assert.Equal(successor, OwnerOf(Added));
        Assert.Equal(1, _site.Vips.Count(_site[first].Owns));
    }

    private void Start(int nodes, int vips, string settings, int seed)
    {
        _site = new Site(new Simulation(seed), nodes, hasSpread: false, settings, vips);
        foreach (var machine in _site.Machines)
        {
            machine.ConfiguredVips = vips - 1;
            machine.Start();
        }

        _site.Clients.Start();
        Run(12);
    }

    private string OwnerOf(SiteVip vip) => _site.Machines.Single(machine => machine.Owns(vip)).Name;

    private void Begin(string fault, double seconds)
    {
        var schedule = ScheduleFile.Parse("test", $"format 1, {_site.Machines.Length} nodes, timing 0\nround\nat 0 s {fault} for 1 s");
        new FaultInjector(_site).Begin(schedule.Rounds[0].Steps[0] with { Duration = seconds });
    }

    private void Run(double seconds) => _site.Simulation.RunFor(TimeSpan.FromSeconds(seconds));
}
