using HaActors.Lab.Explore;
using HaActors.Lab.Explore.Faults;

namespace HaActors.Sim;

/// <summary>Generates a site with one VIP, and one outage of a cable, a port, a switch or a machine.</summary>
internal sealed class OutageSchedule
{
    private readonly SeededRandom _random;
    private readonly List<string> _nodes;
    private readonly SingleVipSite _site;
    private readonly double _start;

    private OutageSchedule(int seed)
    {
        _random = new SeededRandom(seed);
        _nodes = SiteLayout.NodeNames(_random.Pick([2, 2, 2, 3]));
        _site = new SingleVipSite(_random.Pick(_nodes), [.. SingleVipSite.AllOptions.Where(_ => _random.Next(1, 5) <= 2)]);
        _start = _random.Next(0, 2000) / 1000.0;
    }

    public static Schedule Generate(int seed)
    {
        var outage = new OutageSchedule(seed);
        var round = new Round([.. outage.PickSteps()]);
        return new Schedule($"outages --seed {seed}", outage._nodes.Count, [round]) { TimingSeed = seed, SingleVip = outage._site };
    }

    private IEnumerable<Step> PickSteps()
    {
        var node = _random.Pick(_nodes);
        var down = PickSeconds(0.3, 2, 4, 12);
        var open = down + PickSeconds(0, 1, 8, 22);
        var lasting = PickSeconds(4, 12, 30);
        return _random.Next(0, _site.Has(SingleVipSite.TwoNetworks) ? 10 : 4) switch
        {
            0 => [For(new PulledCable(node), down), For(new BlockedSwitchPort(node), open)],
            1 => [For(new BlockedSwitchPort(node), open)],
            2 => [For(new Kill(node), down), For(new BlockedSwitchPort(node), open)],
            3 => [For(new SwitchRestart(_nodes), down), .. Stagger(each => new BlockedSwitchPort(each), open)],
            4 => [For(new SwitchRestart(_nodes), down), .. Stagger(each => new PulledCable(each), down)],
            5 => [For(new BlockedClusterPort(_nodes, _nodes), lasting)],
            6 or 7 => Stagger(each => new PrivateOutage(each), lasting),
            _ => [For(new PrivateOutage(node), lasting)],
        };
    }

    /// <summary>The fault ends on all nodes within the protocol's timeout.</summary>
    private IEnumerable<Step> Stagger(Func<string, Fault> fault, double seconds) =>
        _nodes.Select(node => For(fault(node), seconds + PickSeconds(0, 0.1, 1, 2.3)));

    private Step For(Fault fault, double seconds) => new(fault, _start, Math.Round(seconds, 3));

    private double PickSeconds(params double[] typical) => _random.Pick(typical) * _random.Next(70, 130) / 100;
}
