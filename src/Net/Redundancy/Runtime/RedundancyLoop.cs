using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Adverts;
using HaActors.Net.Redundancy.Runtime.Heartbeats;
using HaActors.Net.Redundancy.Runtime.Links;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Status;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// The event loop of the redundancy thread. Waits for a command, frame, link change or timer, and dispatches it. It takes no locks, does no
/// blocking work, and does not allocate per frame, advert or timer.
/// </summary>
internal sealed class RedundancyLoop : IDisposable
{
    // Bit flags for the wake-up reasons other than a timeout.
    private const ulong Signal = 1;
    private const ulong Notice = 2;

    private static readonly long NanosecondsPerTick = 1_000_000_000 / Ticks.PerSecond;

    private readonly ConcurrentQueue<Action> _commands = new();
    private readonly EventFd _wake = new();
    private readonly LinkWatcher _watcher = new();
    private readonly Epoll _epoll = new(2);
    private readonly VipTable _vips = new();
    private readonly VipStepper _stepper;
    private readonly AddressConflictDetector _conflicts;
    private readonly AddressRenewal _renewal;
    private readonly StallDemotion _demotion;
    private readonly PacketLossAnnouncer _lossAnnouncer;
    private readonly HeartbeatMonitor _peers;
    private readonly IsolationDetector _isolation;
    private readonly SyncGroupMonitor _syncGroups;
    private readonly SoleNodeMonitor _soleNode;
    private readonly SegmentObserver _observer;
    private readonly DropLog _drops;
    private readonly Notifier _notifier;
    private ulong _ready;
    private bool _isStopping;

    /// <param name="cluster">The cluster name.</param>
    /// <param name="findInterface">Queries the current state of an interface.</param>
    /// <param name="nodeEnded">See <see cref="RedundancyOptions.NodeEnded"/>.</param>
    /// <param name="wire">Receives what the loop observes.</param>
    public RedundancyLoop(
        IAddressTable table,
        Notifier notifier,
        DropLog drops,
        IBackgroundWork background,
        string cluster = "",
        Func<string, InterfaceInfo?>? findInterface = null,
        Action<ImmutableArray<IPAddress>>? nodeEnded = null, SegmentMonitor? wire = null)
    {
        (_notifier, _drops) = (notifier, drops);
        _epoll.Add(_wake.Fd, EpollEvents.In, Signal);
        _epoll.Add(_watcher.Fd, EpollEvents.In, Notice);
        var find = findInterface ?? InterfaceInfo.Find;
        var addresses = new VipAddressManager(table, _vips, background, notifier);
        Stalls = new StallMeter(_vips, notifier);
        Sender = new AdvertSender(notifier);
        Announcer = new Announcer(_vips, notifier);
        _stepper = new VipStepper(_vips, Sender, addresses, Announcer, background, notifier);
        Receiver = new AdvertReceiver(_stepper, notifier);
        _conflicts = new AddressConflictDetector(_vips, _stepper, Announcer, notifier);
        _renewal = new AddressRenewal(_vips, addresses, _stepper, Stalls);
        _lossAnnouncer = new PacketLossAnnouncer(_vips, Announcer);
        _demotion = new StallDemotion(_vips, _stepper);
        _peers = new HeartbeatMonitor(_vips, _stepper, Stalls, notifier, cluster, nodeEnded ?? (_ => { }));
        _isolation = new IsolationDetector(_vips, _peers.Prober, _peers.Events, background);
        _observer = new SegmentObserver(_vips, notifier, wire ?? new SegmentMonitor(TimeProvider.System));
        _syncGroups = new SyncGroupMonitor(_vips, _stepper);
        _soleNode = new SoleNodeMonitor(_vips, _stepper);
        Vips = new VipControl(_vips, _stepper, addresses, Announcer, background, notifier) { Opened = OnVipOpened };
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

    public AdvertThrottle Throttle => _peers.Throttle;

    public Announcer Announcer { get; }

    public AdvertReceiver Receiver { get; }

    public AdvertSender Sender { get; }

    public StallMeter Stalls { get; }

    /// <summary>Queues a command for the redundancy thread. Thread-safe and non-blocking.</summary>
    public void Post(Action command)
    {
        _commands.Enqueue(command);
        _wake.Signal();
    }

    /// <summary>Subscribes an observer to peer liveness changes.</summary>
    public void AddObserver(PeerEvents.Observer observer) => _peers.Events.Add(observer, _vips.Links);

    /// <summary>Reports that another node's process seems to have exited.</summary>
    /// <param name="address">One of that node's own addresses.</param>
    public void SuspectNode(WireAddress address) => _peers.OnConnectionsClosed(address);

    /// <summary>Starts processing the frames of an interface.</summary>
    public void AddLink(EngineLink link)
    {
        link.Attach(_wake.Signal, _drops, _notifier);
        _vips.Links.Add(link);
    }

    /// <summary>The body of the thread; returns when everything is closed after <see cref="Stop"/>.</summary>
    public void Run()
    {
        // The loop body is a separate method, because the JIT compiler never recompiles a method with optimizations if that method never
        // returns.
        while (!_isStopping || _vips.Count > 0)
            RunOnce();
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
    public void ProcessPending()
    {
        if ((_ready & Signal) != 0)
            _wake.Drain();
        Stalls.BeginPass();
        if (_renewal.Next != TimerTable.Never && !_renewal.IsWithinLifetime)
            _demotion.Demote(Ticks.Now);
        while (_commands.TryDequeue(out var command))
        {
            _stepper.CausedAt = Ticks.Now;
            command();
        }

        while ((_ready & Notice) != 0 && _watcher.TryReadNext(out var notice))
            Links.OnLinkNotice(notice);
        Vips.Delays.Poll();
        var now = Ticks.Now;
        _renewal.DeferAfterStall(now, now - Math.Min(_vips.Timers.Next, _peers.Next));
        foreach (var link in _vips.Links)
            ProcessFrames(link);
        if (now >= _renewal.Next)
            _renewal.Renew();
        _demotion.RestoreIfDue(now);
        _peers.Poll();
        _soleNode.Poll(isSoleMember: Throttle.ExpectedPeers == 0);
        FireTimers();
        _syncGroups.Poll();
        _conflicts.ProbeConflicts(now);
        _lossAnnouncer.Poll(now);
        _isolation.Poll(now);
        _observer.Poll(now);
    }

    public void Dispose()
    {
        _wake.Dispose();
        _watcher.Dispose();
        _epoll.Dispose();
    }

    private void RunOnce()
    {
        var timers = Math.Min(_vips.Timers.Next, Vips.Delays.Next);
        var next = Math.Min(timers, _peers.Next);
        Wait(next == TimerTable.Never ? -1 : Math.Max(0, next - Ticks.Now) * NanosecondsPerTick);

        // Most wake-ups of an idle node are only for a heartbeat. They skip the full pass, because the cost of a wake-up depends on how
        // much code it touches. Address renewal has no timer of its own and runs during one of these wake-ups.
        if (_ready != 0 || Math.Min(timers, _renewal.Next) <= Ticks.Now)
        {
            ProcessPending();
            return;
        }

        Stalls.BeginPass();
        _peers.Poll();
    }

    private void Wait(long nanoseconds)
    {
        _ready = 0;
        for (var i = _epoll.WaitNanoseconds(nanoseconds) - 1; i >= 0; i--)
            _ready |= _epoll.TokenAt(i);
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
            if (!AddressClaim.TryRead(frame, out var claim))
                link.Drop(Receiver.Receive(link, frame));
            else if (claim.Mac != link.Mac)
                ProcessClaim(link, claim, MacAddress.Read(frame));
            link.Frames.Release();
        }
    }

    private void ProcessClaim(EngineLink link, in AddressClaim claim, MacAddress destination)
    {
        if (!claim.ReplyTo.IsNone)
            Announcer.OnProbeReply(link, claim, destination);
        _conflicts.OnClaim(link, claim);
    }

    private void FireTimers()
    {
        while (_vips.Timers.TryDequeueDue(Ticks.Now, out var slot, out var timer, out var due))
        {
            var machine = _vips.BySlot[slot]!;
            var now = Ticks.Now;
            Stalls.RecordLateness(now - due, now);
            if (timer == RedundancyTimer.MasterDown && _syncGroups.TryDeferTakeover(machine, now))
                continue;
            if (timer == RedundancyTimer.MasterDown && LossyLinkGrace.TryDeferTakeover(machine, _vips.Timers, now))
                continue;
            _stepper.CausedAt = due;
            if (timer == RedundancyTimer.Claim)
                _conflicts.ReportConflict(machine);
            _stepper.Step(machine, RedundancyEvent.TimerFired(timer, Stalls.EffectiveLateness(machine, now - due, now)));
        }
    }
}
