using System.Diagnostics;
using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Link.Routing;
using HaActors.Net.Model.Vips;
using HaActors.Net.Native;
using HaActors.Net.Native.Processes;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Adverts;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Redundancy.Runtime.Links;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// The Linux implementation of <see cref="IRedundancyEngine"/>. It has a real-time thread for adverts, timers and addresses, a notifier
/// thread, one capture thread per interface, and a crash guard. Sockets belong to the network namespace of the thread that calls
/// <see cref="Start"/>.
/// </summary>
public sealed class RedundancyEngine : IRedundancyEngine, IBackgroundWork
{
    // An opening VIP passes between the two threads for its drop rules and again for its virtual MAC link.
    private const int RoundsToOpen = 3;

    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan DropReportInterval = TimeSpan.FromMinutes(1);

    private readonly RedundancyOptions _options;
    private readonly NetlinkAddressTable _table = new();
    private readonly KernelRouting _kernelRouting = new();
    private readonly DropLog _drops = new(Stopwatch.Frequency * (long)DropReportInterval.TotalSeconds);
    private readonly LoopRunner _runner = new();
    private readonly NotifierThread _notifierThread;
    private readonly Notifier _notifier;
    private readonly RedundancyLoop _loop;
    private readonly CrashCleanupList _cleanup;
    private readonly LinkManager _links;
    private readonly Nft _nft;
    private readonly AcceptFilter _acceptFilter;
    private readonly ArpFilter _arpFilter;
    private readonly VirtualMacManager _virtualMacs;
    private readonly KernelStateMonitor _states;
    private readonly VipRouting _routing;
    private Thread? _thread;
    private int _isDisposed;

    private RedundancyEngine(RedundancyOptions options)
    {
        _options = options;
        _nft = new Nft(inherited: options.Inherited?.Nftables ?? -1);
        _notifierThread = new NotifierThread(options.Logger);
        _notifier = _notifierThread.Notifier;
        _loop = new RedundancyLoop(_table, _notifier, _drops, this, new LoopEnvironment
        {
            Cluster = options.Cluster,
            Traits = options.Traits,
            Wake = _runner.Wake,
            NodeEnded = options.NodeEnded,
            Wire = options.Wire,
            Served = options.Served,
        });
        _cleanup = new CrashCleanupList(_notifier, _nft);
        _links = new LinkManager(_loop, options, _cleanup, _notifier);
        _states = new KernelStateMonitor(options.DriftEvents);
        _acceptFilter = new AcceptFilter(_cleanup, _notifier, _nft, _states);
        _arpFilter = new ArpFilter(_cleanup, _notifier, _nft, _states);
        _virtualMacs = new VirtualMacManager(_loop, _cleanup, _notifier, options.Arp, _states);
        _routing = new VipRouting(_kernelRouting, options, _cleanup.SetRouting);

        // The first subscriber, so that a notify program finds the routes of the new state.
        _notifier.Post(() => _notifier.Add(new Subscription(_routing.OnTransition)));
    }

    public RedundancyCounters Counters => new(
        _loop.Sender.Sent,
        _loop.Receiver.Received,
        _drops.Read(),
        TimeSpan.FromMicroseconds(_loop.Stalls.MaxLateness),
        _loop.Stalls.Count)
    {
        AdvertsUnsent = _loop.Sender.Unsent,
        FramesLost = _links.Lost,
    };

    /// <summary>Checks the privileges, opens the interfaces, warms up and starts the threads.</summary>
    /// <exception cref="LinkException">A capability, an interface or its address is missing. The message is one sentence.</exception>
    public static RedundancyEngine Start(IEnumerable<RedundancyLink> links, RedundancyOptions? options = null)
    {
        Privileges.EnsureCapabilities();
        var engine = new RedundancyEngine(options ?? new RedundancyOptions());
        try
        {
            foreach (var link in links)
                engine._links.Open(link);
            if (engine._options.CrashGuard)
                engine._cleanup.StartGuard(engine._options.KeptOpen);
            engine._notifier.Post(engine.RemoveLeftovers);
            engine._notifier.Post(engine.CheckKernelState);
            WarmUp.Run(engine._notifier);
        }
        catch
        {
            engine.Dispose();
            throw;
        }

        engine._thread = new Thread(engine.Run) { Name = "redundancy", IsBackground = true };
        engine._thread.Start();
        return engine;
    }

    /// <inheritdoc/>
    /// <exception cref="ArgumentException">An address is neither IPv4 nor IPv6.</exception>
    /// <exception cref="LinkException">The interface is none of the started ones and cannot be opened.</exception>
    public void Open(VipSettings vip, byte priority)
    {
        foreach (var address in vip.Addresses)
            _ = WireAddress.From(address.Address);
        if (vip.Protocol == RedundancyProtocol.Carp)
            WarmUp.LoadCarpCrypto();
        if (Volatile.Read(ref _isDisposed) != 0)
            return;
        var link = _links.Open(new RedundancyLink(vip.Interface, _options.SourceOn(vip.Interface), NeedsV4: !vip.IsV6));
        EngineLink[] others =
            [.. vip.OtherInterfaces().Select(name => _links.Open(new RedundancyLink(name, null, NeedsV4: false) { IsPassive = true }))];
        var isFirstV6 = vip.V6Subnets().Any() && !_cleanup.OpenVips.Any(open => open.V6Subnets().Any());
        _cleanup.Add(vip);
        _notifier.Post(() => _routing.Open(vip));
        _notifier.Post(_arpFilter.ScheduleUpdate);
        if (isFirstV6)
            _notifier.Post(_links.CheckV6Routes);
        if (!CrashCleanupList.RejectsPackets(vip))
        {
            _loop.Post(() => _loop.Vips.Open(vip, priority, link, others));
            _notifier.Post(() => _ = _acceptFilter.TryApply());
            return;
        }

        // This VIP is configured not to accept packets, so open it only after its nftables drop rules are installed.
        _notifier.Post(() =>
        {
            if (_cleanup.Contains(vip) && _acceptFilter.TryApply())
                _loop.Post(() => _loop.Vips.Open(vip, priority, link, others));
        });
    }

    public void SetPriority(string vip, byte priority, string cause) => _loop.Post(() => _loop.Vips.SetPriority(vip, priority, cause));

    public void SuspectOwner(string vip) => _loop.Post(() => _loop.Vips.SuspectOwner(vip));

    public void SuspectNode(IPAddress address) => _loop.Post(() => _loop.SuspectNode(WireAddress.From(address)));

    public void ExpectNodes(int others, bool mayReturn = false) => _loop.Post(() => _loop.ExpectNodes(others, mayReturn));

    public void SetOffers(IReadOnlySet<string> vips) => _loop.Post(() => _loop.SetOffers(vips));

    public void SetRelayProofs(IReadOnlyDictionary<string, RelayProof> proofs) => _loop.Post(() => _loop.SetRelayProofs(proofs));

    public void Announce(string vip) => _loop.Post(() => _loop.Vips.Announce(vip));

    public void SetTrack(string track, TrackEffect effect, string detail) => _loop.Post(() => _loop.Vips.SetTrack(track, effect, detail));

    public void Rename(string vip, string name)
    {
        _notifier.Post(() => _routing.Rename(vip, name));
        _loop.Post(() => _loop.Vips.Rename(vip, name));
        _cleanup.Rename(vip, name);
    }

    public void Close(string vip, string cause)
    {
        _loop.Post(() => _loop.Vips.Close(vip, cause));
        _cleanup.Remove(vip);
        _notifier.Post(() => _routing.Close(vip));
        _notifier.Post(_acceptFilter.ScheduleUpdate);
        _notifier.Post(_arpFilter.ScheduleUpdate);
    }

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

    /// <summary>Makes the owned addresses outlast this program by a limited time. The engine keeps running.</summary>
    /// <exception cref="TimeoutException">A thread of the engine hangs.</exception>
    public RedundancyHandoff HoldAddresses(TimeSpan lifetime)
    {
        var owned = SetLifetime((uint)lifetime.TotalSeconds);
        var links = _cleanup.OpenVips.Where(vip => owned.ContainsKey(vip.Name)).Select(vip => vip.VirtualMac?.Link).OfType<string>();
        return new RedundancyHandoff(Call(_notifier.Post, () => _nft.Descriptor), owned, [.. links])
        {
            Routing = Call(_notifier.Post, _routing.Export),
        };
    }

    /// <summary>Reverts <see cref="HoldAddresses"/>.</summary>
    public void StopHolding() => SetLifetime(null);

    /// <summary>
    /// Opens the VIPs of <see cref="RedundancyOptions.Inherited"/> as Master. Call it after setting the tracks and before subscribing. The
    /// actors then find them as they do after a restart of the actor system.
    /// </summary>
    public void ResumeInherited(IEnumerable<VipSettings> configured)
    {
        var owned = _options.Inherited?.Owned ?? [];
        var vips = configured.Where(vip => owned.ContainsKey(vip.Name)).ToList();
        _loop.Post(() => _loop.Vips.Inherited.UnionWith(owned.Keys));
        _notifier.Post(() => _routing.Inherit(_options.Inherited?.Routing ?? []));

        // The first update of the drop rules must already cover all VIPs.
        vips.ForEach(_cleanup.Add);
        vips.ForEach(vip => Open(vip, owned[vip.Name]));
        for (var round = 0; round < RoundsToOpen; round++)
        {
            Call(_notifier.Post, () => _nft.Descriptor);
            Call(_loop.Post, () => 0);
        }

        _notifier.Post(_routing.EndInheritance);
    }

    /// <summary>
    /// Hands over or releases every VIP (within <see cref="RedundancyMachine.MaxHandoverTime"/>), notifies the subscribers and stops the
    /// threads.
    /// </summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
            return;
        _links.Close();
        _loop.Post(() => _loop.Stop("engine stopped"));
        _thread?.Join();
        _notifier.Post(_acceptFilter.Clear);
        _notifier.Post(_arpFilter.Dispose);
        _notifier.Post(_nft.Dispose);
        _notifierThread.Dispose();
        _cleanup.StopGuard();
        _links.ClosePorts();
        _runner.Dispose();
        _table.Dispose();
        _kernelRouting.Dispose();
    }

    void IBackgroundWork.ReopenPort(EngineLink link) => _notifier.Post(() => _links.ReopenPort(link));

    void IBackgroundWork.FindLinkLocal(EngineLink link) => _notifier.Post(() => _links.FindLinkLocal(link));

    void IBackgroundWork.ResetFailedNeighbours(EngineLink link) => _notifier.Post(() => LinkManager.ResetFailedNeighbours(link));

    void IBackgroundWork.CheckV4(EngineLink link) => _notifier.Post(() => _links.CheckV4(link));

    void IBackgroundWork.ReportAddressRemoved(VipMachine machine, WireAddress address) =>
        _notifier.Post(() => _options.DriftEvents.Report(new KernelDriftEvents.Drift(
            $"address {address.ToIPAddress()} of VIP {machine.Vip.Name} on {machine.Vip.LinkOf(address.ToIPAddress())}",
            Error: null)));

    void IBackgroundWork.FindNeighbours(VipMachine machine) => _links.FindNeighbours(machine);

    // With a large routing table, a lookup can take longer than an isolated node's round of probes.
    void IBackgroundWork.FindProbeTargets(EngineLink link)
    {
        if (link.Isolation.IsLookupQueued)
            return;
        link.Isolation.IsLookupQueued = true;
        _notifier.Post(() =>
        {
            link.Isolation.IsLookupQueued = false;
            _links.FindProbeTargets(link);
        });
    }

    void IBackgroundWork.FindGateways(EngineLink link) => _notifier.Post(() => _links.FindGateways(link));

    void IBackgroundWork.CreateLink(VipMachine machine) => _notifier.Post(() => _virtualMacs.Create(machine));

    void IBackgroundWork.DeleteLink(VipMachine machine) => _notifier.Post(() => _virtualMacs.Delete(machine));

    void IBackgroundWork.SetLinkDown(VipMachine machine) => _notifier.Post(() => _virtualMacs.SetDown(machine));

    private Dictionary<string, byte> SetLifetime(uint? seconds) => Call(_loop.Post, () =>
    {
        _table.FixedLifetime = seconds;
        return _loop.Vips.RenewOwned();
    });

    private static T Call<T>(Action<Action> post, Func<T> function)
    {
        var result = new TaskCompletionSource<T>(TaskCreationOptions.RunContinuationsAsynchronously);
        post(() => result.SetResult(function()));
        return result.Task.Wait(CallTimeout) ? result.Task.Result : throw new TimeoutException("the redundancy engine does not respond");
    }

    private void RemoveLeftovers()
    {
        // The rules for inherited VIPs stay until this engine replaces them.
        if (_options.Inherited is not { Owned.Count: > 0 })
        {
            _acceptFilter.RemoveLeftovers();
            _arpFilter.RemoveLeftovers();
        }

        _virtualMacs.RemoveLeftovers(_options.Inherited?.Links ?? []);
    }

    private void CheckKernelState()
    {
        // Skip the check during shutdown, which removes kernel state on purpose.
        if (Volatile.Read(ref _isDisposed) != 0)
            return;
        _notifier.Delay(KernelStateMonitor.Interval, CheckKernelState);
        _states.Check();
        _arpFilter.Update();
        _links.CheckV6Routes();
        _routing.Check();
    }

    private void Run()
    {
        if (_options.RealtimePriority > 0 && RealtimeThread.TrySetFifo(_options.RealtimePriority) != 0)
        {
            _notifier.Log(RedundancyLog.NoRealtimePriority);
        }
        if (MemoryLock.TryLock() is var errno and not 0)
        {
            _notifier.Log(RedundancyLog.MemoryNotLocked, new LinuxException("mlock2", errno).Message);
        }
        _runner.Run(_loop);
    }
}
