using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Adverts;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Status;
using HaActors.Net.Wire;
using HaActors.Sim.Time;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Sim.Model;

/// <summary>Runs the real <see cref="RedundancyLoop"/> and <see cref="Notifier"/> as events instead of on their threads.</summary>
internal sealed class VirtualEngine : IRedundancyEngine, IBackgroundWork
{
    private static readonly TimeSpan WakeUpTime = TimeSpan.FromMicroseconds(30);

    private readonly Machine _machine;
    private readonly EventScope _scope;
    private readonly TimeProvider _time;
    private readonly Notifier _notifier;
    private readonly RedundancyLoop _loop;
    private readonly EngineLink _link;
    private long _armedFor = TimerTable.Never;
    private bool _hasInput;

    public VirtualEngine(Machine machine, EventScope scope, TimeProvider time, SegmentMonitor wire, RelayKernel kernel)
    {
        _machine = machine;
        _scope = scope;
        _time = time;
        Nic = new VirtualNic(machine);
        var info = new InterfaceInfo(Machine.Interface, Machine.InterfaceIndex, machine.HasCarrier, machine.Mac, [machine.Wire])
        {
            OwnV4 = [machine.Wire],
        };
        _notifier = new Notifier(NullLogger.Instance, time, () => scope.After(WakeUpTime, RunNotifier));
        _loop = new RedundancyLoop(machine, _notifier, new DropLog(long.MaxValue), this, new LoopEnvironment
        {
            Time = time,
            Incarnation = (ulong)machine.Site.NextId(),
            Wake = Wake,
            FindInterface = _ => info with { HasCarrier = machine.HasCarrier },
            Wire = wire,
            NodeEnded = kernel.FailOverSlots,
        });
        _link = new EngineLink(info, machine.Wire, Nic, VirtualNic.QueueLength) { Heartbeats = Nic, Time = time };
        _loop.AddLink(_link);
        Nic.Start(_link.EnqueueFrame, () => { });
        Subscribe(step => machine.Record($"{step.Vip} is {step.To} with priority {step.Priority}"));
    }

    public VirtualNic Nic { get; }

    /// <summary>True once the actors have opened a VIP.</summary>
    public bool HasStarted => _link.Watched.Length > 0;

    public RedundancyCounters Counters { get; } = new(0, 0, ImmutableSortedDictionary<string, long>.Empty, default, 0);

    public void OnCarrierChanged(bool hasCarrier) =>
        _loop.Post(() => _loop.Links.OnLinkNotice(new LinkNotice(Machine.InterfaceIndex, hasCarrier, IsGone: false)));

    public void Open(VipSettings vip, byte priority) => _loop.Post(() => _loop.Vips.Open(vip, priority, _link));

    public void SetPriority(string vip, byte priority, string cause) => _loop.Post(() => _loop.Vips.SetPriority(vip, priority, cause));

    public void SuspectOwner(string vip) => _loop.Post(() => _loop.Vips.SuspectOwner(vip));

    public void SuspectNode(IPAddress address) => _loop.Post(() => _loop.SuspectNode(WireAddress.From(address)));

    public void ExpectNodes(int others, bool mayReturn = false) => _loop.Post(() => _loop.ExpectNodes(others, mayReturn));

    public void SetOffers(IReadOnlySet<string> vips) => _loop.Post(() => _loop.SetOffers(vips));

    public void SetRelayProofs(IReadOnlyDictionary<string, RelayProof> proofs) => _loop.Post(() => _loop.SetRelayProofs(proofs));

    public void Announce(string vip) => _loop.Post(() => _loop.Vips.Announce(vip));

    public void SetTrack(string track, TrackEffect effect, string detail) => _loop.Post(() => _loop.Vips.SetTrack(track, effect, detail));

    public void Rename(string vip, string name) => _loop.Post(() => _loop.Vips.Rename(vip, name));

    public void Close(string vip, string cause) => _loop.Post(() => _loop.Vips.Close(vip, cause));

    public IDisposable Subscribe(Action<VipTransition> observer, Action? onSnapshotComplete = null)
    {
        var subscription = new Subscription(observer);
        _loop.Post(() => _loop.Vips.Subscribe(subscription, onSnapshotComplete));
        return subscription;
    }

    public IDisposable WatchNodes(Action<NodeLiveness> observer)
    {
        var added = new PeerEvents.Observer(observer);
        _loop.Post(() => _loop.AddObserver(added));
        return added;
    }

    public void Dispose() => _loop.Post(() => _loop.Stop("engine stopped"));

    void IBackgroundWork.FindNeighbours(VipMachine machine) =>
        ReadNeighbours(found => _loop.Announcer.StartProbes(machine, [new NeighbourProbe(found[0], machine.Addresses[0].Address)]));

    void IBackgroundWork.FindProbeTargets(EngineLink link) => ReadNeighbours(found => link.Isolation.Neighbours = found);

    void IBackgroundWork.FindGateways(EngineLink link)
    {
        if (!_machine.Site.HasGateway)
            return;
        ReadNeighbours(found => link.Gateways = found);
        _machine.ResolveNeighbour();
    }

    void IBackgroundWork.ResetFailedNeighbours(EngineLink link)
    {
    }

    void IBackgroundWork.ReopenPort(EngineLink link) => throw new NotSupportedException();

    void IBackgroundWork.FindLinkLocal(EngineLink link) => throw new NotSupportedException();

    void IBackgroundWork.CheckV4(EngineLink link) => throw new NotSupportedException();

    void IBackgroundWork.ReportAddressRemoved(VipMachine machine, WireAddress address) => throw new NotSupportedException();

    void IBackgroundWork.CreateLink(VipMachine machine) => throw new NotSupportedException();

    void IBackgroundWork.DeleteLink(VipMachine machine) => throw new NotSupportedException();

    void IBackgroundWork.SetLinkDown(VipMachine machine) => throw new NotSupportedException();

    // The explorer's site has a permanent entry for its gateway.
    private void ReadNeighbours(Action<NeighbourEntry[]> use)
    {
        var found = _machine.Site.Layout is null ? [Lan.Gateway] : _machine.Neighbours;
        if (found.Length > 0)
            _loop.Post(() => use(found));
    }

    private void RunNotifier()
    {
        if (_notifier.RunDue() is { } delay)
            _scope.After(delay + WakeUpTime, RunNotifier);
    }

    private void Wake()
    {
        if (!_hasInput)
            _scope.After(WakeUpTime, RunLoop);
        _hasInput = true;
    }

    private void RunLoop()
    {
        var now = _time.GetTimestamp();
        if (_hasInput)
        {
            _hasInput = false;
            _loop.ProcessPending();
        }
        else if (now >= _loop.NextTimeout)
        {
            _loop.OnTimeout();
        }

        var next = _loop.NextTimeout;
        if (next == TimerTable.Never || (_armedFor > now && _armedFor <= next))
            return;

        _armedFor = next;
        _scope.After(_time.GetElapsedTime(now, Math.Max(now, next)) + WakeUpTime, RunLoop);
    }
}
