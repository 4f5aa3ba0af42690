using HaActors.Lab.Explore.Faults;
using HaActors.Net.Redundancy;
using HaActors.Sim.Model;

namespace HaActors.Sim.Invariants;

/// <summary>
/// The return of a node moves each VIP at most once, by the table in the manual. Applies to a round whose only step is the outage of one
/// node, on a site without pins and drains.
/// </summary>
internal sealed class ReturnDecidedOnce : Invariant
{
    private readonly FaultInjector _faults;
    private readonly List<(Machine Node, TimeSpan At, bool IsCable)> _outages = [];
    private readonly HashSet<SiteVip> _moved = [];
    private readonly Dictionary<SiteVip, Machine> _owners = [];
    private SiteVip[] _former = [];
    private Machine? _node;
    private int _steps;
    private bool _hasLostAll;
    private bool _hasKeptConnections;

    public ReturnDecidedOnce(Site site, FaultInjector faults)
        : base("a return is decided once", site)
    {
        _faults = faults;
        faults.Beginning += OnBeginning;
        faults.Began += OnBegan;
    }

    public override void Observe()
    {
        if (_node is null)
            return;

        var isAway = _faults.Active.Count > 0;
        foreach (var vip in Site.Vips)
        {
            if (Array.FindAll(Site.Machines, machine => machine.Owns(vip) && machine.IsReachable) is not [var owner])
                continue;
            // The first sample after a short outage can be the first to show the takeover itself.
            var isTakeover = _faults.QuietFor <= Clients.Interval && _owners.GetValueOrDefault(vip) == _node;
            if (!isAway && !isTakeover && _owners.GetValueOrDefault(vip, owner) != owner && !_moved.Add(vip))
                Fail($"{vip.Name} has moved twice since the return of {_node.Name}");
            _owners[vip] = owner;
        }

        if (!isAway)
            return;
        _hasLostAll = _former.All(vip => _owners[vip] != _node && !_node.Owns(vip));
        _hasKeptConnections = _former.Any(vip => IsHarmless(vip) && CountConnections(vip, _node) > 0);
    }

    public override void OnRecovered()
    {
        if (_node is not null && _hasLostAll && FindMisplacement(_node) is { } evidence)
            Fail(evidence);
        _node = null;
        _steps = 0;
    }

    private void OnBeginning()
    {
        _steps++;
        _node = null;
        _moved.Clear();
        foreach (var vip in Site.Vips)
            _owners[vip] = Site.Clients.NextHopOf(vip)!;
    }

    private void OnBegan(Fault fault)
    {
        _outages.AddRange(fault.Disturbs.Select(node => (Site[node], Site.Now, fault is PulledCable)));
        var hasCommands = Site.Machines.Any(machine => machine.StoredIntent is not { Pins.IsEmpty: true, Drains.IsEmpty: true });
        if (_steps > 1 || hasCommands || fault is not (PulledCable or Kill or Freeze or Pause or Partition) || fault.Disturbs.Count != 1)
            return;

        _node = Site[fault.Disturbs.Single()];
        _former = Array.FindAll(Site.Vips, vip => _owners[vip] == _node);
        _hasLostAll = false;
    }

    private string? FindMisplacement(Machine node)
    {
        var placement = Site.ReadConfiguration(node).Services.Placement;
        var recent = _outages.FindAll(outage => outage.Node == node && Site.Now - outage.At < 4 * placement.FlapHalfLife);
        var owned = Site.Vips.Count(node.Owns);
        if (placement.FlapThreshold > 0 && recent.Count >= placement.FlapThreshold)
        {
            var score = recent.Where(each => each.IsCable).Sum(each => Math.Pow(0.5, (Site.Now - each.At) / placement.FlapHalfLife));
            return score >= placement.FlapThreshold && owned > 0 ? $"{node.Name} is flapping, but has taken VIPs back" : null;
        }

        if (Array.Find(_former, vip => IsHarmless(vip) && CountConnections(vip, node) > CountConnections(vip, _owners[vip])) is { } left)
            return $"{left.Name} is on {_owners[left].Name}, although {node.Name} has more of its connections";

        var mayExceedShare = _hasKeptConnections || placement.ReturnHome;
        return owned > Site.Vips.Length / Site.Machines.Length && !mayExceedShare ? $"{node.Name} has taken more than balance needs" : null;
    }

    private bool IsHarmless(SiteVip vip) => !vip.IsSpread
        && Site.ReadConfiguration(_node!).Services.Vips[vip.Index] is { Preempt: true } settings
        && TakeoverPolicy.Decide(settings, new(RelayEvidence.Proven)).IsEarly();

    private int CountConnections(SiteVip vip, Machine machine) =>
        Site.Clients.Connections.Where(open => open.Vip == vip && open.Process == machine.Process).Sum(open => open.Count);
}
