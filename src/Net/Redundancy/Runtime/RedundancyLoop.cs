using System.Collections.Concurrent;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Adverts;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Redundancy.Runtime.Links;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Status;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// Dispatches the commands, frames, link changes and timers of the redundancy thread. It never waits: <see cref="LoopRunner"/> or the
/// simulator calls it. It takes no locks, and does not allocate per frame, advert or timer.
/// </summary>
internal sealed class RedundancyLoop
{
    private readonly ConcurrentQueue<Action> _commands = new();
    private readonly Action _wake;
    private readonly VipTable _vips;
    private readonly VipStepper _stepper;
    private readonly AddressConflictDetector _conflicts;
    private readonly NewVipGuard _newVips;
    private readonly AddressRenewal _renewal;
    private readonly StallDemotion _demotion;
    private readonly PacketLossAnnouncer _lossAnnouncer;
    private readonly GatewayObserver _gateways;
    private readonly HeartbeatMonitor _peers;
    private readonly IsolationDetector _isolation;
    private readonly SyncGroupMonitor _syncGroups;
    private readonly SoleNodeMonitor _soleNode;
    private readonly UplinkMonitor _uplinks;
    private readonly LinkOutageMonitor _outages;
    private readonly SegmentObserver _observer;
    private readonly DropLog _drops;
    private readonly Notifier _notifier;
    private bool _isStopping;

    public RedundancyLoop(IAddressTable table, Notifier notifier, DropLog drops, IBackgroundWork background, LoopEnvironment environment)
    {
        _notifier = notifier;
        _drops = drops;
        _wake = environment.Wake;
        _vips = new VipTable(environment.Time);
        var find = environment.FindInterface;
        var addresses = new VipAddressManager(table, _vips, background, notifier);
        Stalls = new StallMeter(_vips, notifier);
        Sender = new AdvertSender(notifier);
        Announcer = new Announcer(_vips, notifier);
        _stepper = new VipStepper(_vips, Sender, addresses, Announcer, background, notifier);
        Receiver = new AdvertReceiver(_stepper, notifier);
        _observer = new SegmentObserver(_vips, notifier, environment.Wire ?? new SegmentMonitor(environment.Time));
        _conflicts = new AddressConflictDetector(_vips, _stepper, Announcer, notifier) { Claimed = _observer.ReportContest };
        _newVips = new NewVipGuard(_vips, environment.Served, Announcer, notifier);
        _renewal = new AddressRenewal(_vips, addresses, _stepper, Stalls);
        _gateways = new GatewayObserver(_vips, Announcer, background);
        _demotion = new StallDemotion(_vips, _stepper);
        _peers = new HeartbeatMonitor(_vips, _stepper, Stalls, notifier, environment) { HeartbeatsLost = _observer.ReportContest };
        _lossAnnouncer = new PacketLossAnnouncer(_vips, Announcer, _peers);
        _isolation = new IsolationDetector(_vips, _peers.Prober, _peers.Events, background);
        _uplinks = new UplinkMonitor(_vips, _stepper, _peers.Prober);
        _syncGroups = new SyncGroupMonitor(_vips, _stepper);
        _soleNode = new SoleNodeMonitor(_vips, _stepper);
        _outages = new LinkOutageMonitor(_vips, _stepper, Announcer);
        Vips = new VipControl(_vips, _stepper, addresses, Announcer, background, notifier, _newVips) { Opened = OnVipOpened };
        VipLinks = new VipLinks(_vips, _stepper, addresses, background, find);
        Links = new LinkStateHandler(
            _vips,
            _stepper,
            VipLinks,
            background,
            _renewal,
            find,
            (delay, job) => notifier.Post(() => notifier.Delay(delay, () => Post(job))));
    }

    public VipControl Vips { get; }

    public LinkStateHandler Links { get; }

    public VipLinks VipLinks { get; }

    public Announcer Announcer { get; }

    public AdvertReceiver Receiver { get; }

    public AdvertSender Sender { get; }

    public StallMeter Stalls { get; }

    /// <summary>When <see cref="OnTimeout"/> is due, in ticks; <see cref="TimerTable.Never"/> if no timer is running.</summary>
    public long NextTimeout => Math.Min(NextVipTimer, _peers.Next);

    /// <summary>True once every VIP is closed after <see cref="Stop"/>.</summary>
    public bool HasStopped => _isStopping && _vips.Count == 0;

    private long NextVipTimer => Math.Min(_vips.Timers.Next, Vips.Delays.Next);

    /// <summary>Queues a command for the redundancy thread. Thread-safe and non-blocking.</summary>
    public void Post(Action command)
    {
        _commands.Enqueue(command);
        _wake();
    }

    /// <summary>Subscribes an observer to peer liveness changes.</summary>
    public void AddObserver(PeerEvents.Observer observer) => _peers.Events.Add(observer, _vips.Links);

    /// <summary>Reports that another node's process seems to have exited.</summary>
    /// <param name="address">One of that node's own addresses.</param>
    public void SuspectNode(WireAddress address) => _peers.OnConnectionsClosed(address);

    /// <inheritdoc cref="IRedundancyEngine.ExpectNodes"/>
    public void ExpectNodes(int others, bool mayReturn = false) => (_vips.ExpectedPeers, _vips.MayPeerReturn) = (others, mayReturn);

    /// <inheritdoc cref="IRedundancyEngine.SetRelayProofs"/>
    public void SetRelayProofs(IReadOnlyDictionary<string, RelayProof> proofs) => _vips.RelayProofs = proofs;

    /// <inheritdoc cref="IRedundancyEngine.SetOffers"/>
    public void SetOffers(IReadOnlySet<string> vips) => _vips.Offers = vips;

    /// <summary>Starts processing the frames of an interface.</summary>
    public void AddLink(EngineLink link)
    {
        link.Attach(_wake, _drops, _notifier);
        _vips.Links.Add(link);
    }

    /// <summary>Hands over or releases all VIPs, and then ends the thread.</summary>
    public void Stop(string cause)
    {
        _isStopping = true;
        Vips.CloseAll(cause);
    }

    /// <summary>
    /// Processes everything that is due. Frames come first, so an advert that was queued during a stall is handled before the timer that it
    /// would have restarted, and before the renewal of an address that another node has taken over.
    /// </summary>
    /// <param name="notices">Null if no interface change is waiting.</param>
    public void ProcessPending(LinkWatcher? notices = null)
    {
        Stalls.BeginPass();
        AnnouncementDelay.OnWakeUp(_vips, _vips.Now - _peers.Next);
        if (_renewal.Next != TimerTable.Never && !_renewal.IsWithinLifetime)
            _demotion.Demote(_vips.Now);
        while (_commands.TryDequeue(out var command))
        {
            _stepper.CausedAt = _vips.Now;
            command();
        }

        while (notices is not null && notices.TryReadNext(out var notice))
            Links.OnLinkNotice(notice);
        Vips.Delays.Poll();
        var now = _vips.Now;
        _renewal.DeferAfterStall(now, now - Math.Min(_vips.Timers.Next, _peers.Next));
        foreach (var link in _vips.Links)
            ProcessFrames(link);
        if (now >= _renewal.Next)
            _renewal.Renew();
        _demotion.RestoreIfDue(now);
        _peers.Poll();
        _soleNode.Poll(isSoleMember: _vips.ExpectedPeers == 0);
        _outages.Poll(now);
        FireTimers();
        _syncGroups.Poll();
        _conflicts.ProbeConflicts(now);
        _newVips.Poll(now);
        _lossAnnouncer.Poll(now);
        _gateways.Poll(now);
        _isolation.Poll(now);
        _uplinks.Poll(now);
        _observer.Poll(now);
    }

    /// <summary>Handles a wake-up without a command, frame or interface change.</summary>
    public void OnTimeout()
    {
        // Most wake-ups of an idle node are only for a heartbeat. They skip the full pass, because the cost of a wake-up depends on how
        // much code it touches. Address renewal has no timer of its own and runs during one of these wake-ups.
        if (Math.Min(NextVipTimer, _renewal.Next) <= _vips.Now)
        {
            ProcessPending();
            return;
        }

        Stalls.BeginPass();
        AnnouncementDelay.OnWakeUp(_vips, _vips.Now - _peers.Next);
        _peers.Poll();
        _isolation.Poll(_vips.Now);
        _uplinks.Poll(_vips.Now);
    }

    /// <summary>Starts the periodic work that runs while any VIP is open.</summary>
    private void OnVipOpened()
    {
        _renewal.Begin();
        _peers.StartHeartbeats();
    }

    private void ProcessFrames(EngineLink link)
    {
        // Process only the frames queued at the start, so that timers still fire during a flood.
        for (var left = link.Frames.Count; left > 0 && link.Frames.TryRead(out var frame); left--)
        {
            _stepper.CausedAt = link.Frames.ArrivedAt;
            if (GatewayProbe.TryRead(frame, out var probe) && EthernetHeader.TryRead(frame, out var ethernet))
                _gateways.OnProbe(link, probe, ethernet);
            else if (!AddressClaim.TryRead(frame, out var claim))
                link.Drop(Receiver.Receive(link, frame));
            else if (claim.Mac != link.Mac)
                ProcessClaim(link, claim, MacAddress.Read(frame));
            link.Frames.Release();
        }
    }

    private void ProcessClaim(EngineLink link, in AddressClaim claim, MacAddress destination)
    {
        if (link.FindMovedGateway(claim) is >= 0 and var moved)
            link.Gateways[moved] = link.Gateways[moved] with { Mac = claim.Mac };
        if (!claim.ReplyTo.IsNone)
            Announcer.OnProbeReply(link, claim, destination);
        _conflicts.OnClaim(link, claim);
    }

    private void FireTimers()
    {
        while (_vips.Timers.TryDequeueDue(_vips.Now, out var slot, out var timer, out var due))
        {
            var machine = _vips.BySlot[slot]!;
            var now = _vips.Now;
            Stalls.RecordLateness(now - due, now);
            if (Announcer.TryDefer(machine, timer, now))
                continue;
            if (timer == RedundancyTimer.MasterDown
                && (_outages.TryDeferForUpgrade(machine, now)
                    || _newVips.TryDeferTakeover(machine, now)
                    || _outages.TryDeferTakeover(machine, now)
                    || _syncGroups.TryDeferTakeover(machine, now)
                    || ReturningOwner.TryDeferPreemption(_vips, machine, now)
                    || Announcer.TryDeferPreemption(machine, now)))
            {
                continue;
            }

            _stepper.CausedAt = due;
            if (timer == RedundancyTimer.Claim)
                _conflicts.ReportConflict(machine);
            _stepper.Step(machine, RedundancyEvent.TimerFired(timer, Stalls.EffectiveLateness(machine, now - due, now)));
        }
    }
}
