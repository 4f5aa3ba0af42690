using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Native;
using HaActors.Net.Status;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// What the redundancy thread does: waits for a command, a frame, a change of a link or a timer, and hands it to the object whose job it is.
/// No locks, no waiting for anybody, and no allocation per frame, advert or timer.
/// </summary>
internal sealed class RedundancyLoop : IDisposable
{
    // What the thread can wake for but time, as bits.
    private const ulong Signal = 1;
    private const ulong Notice = 2;

    private static readonly long NanosecondsPerTick = 1_000_000_000 / Ticks.PerSecond;

    private readonly ConcurrentQueue<Action> _commands = new();
    private readonly EventFd _wake = new();
    private readonly LinkWatcher _watcher = new();
    private readonly Epoll _epoll = new(2);
    private readonly VipTable _vips = new();
    private readonly VipStepper _stepper;
    private readonly RivalWatch _rivals;
    private readonly Renewal _renewal;
    private readonly StallDemotion _demotion;
    private readonly PeerWatch _peers;
    private readonly TogetherWatch _together;
    private readonly WireObserver _observer;
    private readonly DropLog _drops;
    private readonly Notifier _notifier;
    private ulong _ready;
    private bool _isStopping;

    /// <param name="cluster">Its name.</param>
    /// <param name="findInterface">Asks the system what an interface is now.</param>
    /// <param name="nodeEnded">See <see cref="RedundancyOptions.NodeEnded"/>.</param>
    /// <param name="wire">Receives what the loop observes.</param>
    public RedundancyLoop(IAddressTable table, Notifier notifier, DropLog drops, IErrands errands, string cluster = "", Func<string, InterfaceInfo?>? findInterface = null,
        Action<ImmutableArray<IPAddress>>? nodeEnded = null, WireMonitor? wire = null)
    {
        (_notifier, _drops) = (notifier, drops);
        _epoll.Add(_wake.Fd, EpollEvents.In, Signal);
        _epoll.Add(_watcher.Fd, EpollEvents.In, Notice);
        var find = findInterface ?? InterfaceInfo.Find;
        var addresses = new AddressHolder(table, _vips, errands, notifier);
        Stalls = new StallMeter(_vips, notifier);
        Sender = new AdvertSender(notifier);
        Announcer = new Announcer(_vips, notifier);
        _stepper = new VipStepper(_vips, Sender, addresses, Announcer, errands, notifier);
        Receiver = new AdvertReceiver(_stepper, notifier);
        _rivals = new RivalWatch(_vips, _stepper, Announcer, notifier);
        _renewal = new Renewal(_vips, addresses, _stepper, Stalls);
        _demotion = new StallDemotion(_vips, _stepper);
        _peers = new PeerWatch(_vips, _stepper, Stalls, notifier, cluster, nodeEnded ?? (_ => { }));
        _observer = new WireObserver(_vips, notifier, wire ?? new WireMonitor(TimeProvider.System));
        _together = new TogetherWatch(_vips, _stepper);
        Vips = new VipControl(_vips, _stepper, addresses, Announcer, errands, notifier) { Opened = Begin };
        VipLinks = new VipLinks(_vips, _stepper, addresses, errands, find);
        Links = new LinkFollower(_vips, _stepper, VipLinks, errands, _renewal, find, (delay, job) => notifier.Post(() => notifier.Delay(delay, () => Post(job))));
    }

    public VipControl Vips { get; }

    public LinkFollower Links { get; }

    public VipLinks VipLinks { get; }

    public Calm Calm => _peers.Calm;

    public Announcer Announcer { get; }

    public AdvertReceiver Receiver { get; }

    public AdvertSender Sender { get; }

    public StallMeter Stalls { get; }

    /// <summary>Has a command run on the redundancy thread. Any thread; returns at once.</summary>
    public void Post(Action command)
    {
        _commands.Enqueue(command);
        _wake.Signal();
    }

    /// <summary>Has somebody hear of the life of other nodes.</summary>
    public void Add(PeerNews.Observer observer) => _peers.News.Add(observer, _vips.Links);

    /// <summary>The process of another node seems to have ended.</summary>
    /// <param name="address">One of the node's own.</param>
    public void SuspectNode(WireAddress address) => _peers.Close(address);

    /// <summary>Takes frames of an interface from now on.</summary>
    public void Add(EngineLink link)
    {
        link.Connect(_wake.Signal, _drops, _notifier);
        _vips.Links.Add(link);
    }

    /// <summary>The body of the thread; returns when everything is closed after <see cref="Stop"/>.</summary>
    public void Run()
    {
        // The turn is a method of its own: one that never returns is never compiled anew for speed.
        while (!_isStopping || _vips.Count > 0)
            Turn();
    }

    /// <summary>Hands everything over or releases it, and ends the thread when that is done.</summary>
    public void Stop(string cause)
    {
        _isStopping = true;
        Vips.CloseAll(cause);
    }

    /// <summary>
    /// Everything that is due now. Frames come before timers, so that an advert that waited while the thread was held up
    /// counts before the timer that it would have restarted, and before an address is renewed that another node has by now.
    /// </summary>
    public void Pass()
    {
        if ((_ready & Signal) != 0)
            _wake.Drain();
        Stalls.BeginPass();
        if (_renewal.Next != TimerTable.Never && !_renewal.IsInTime)
            _demotion.Demote(Ticks.Now);
        while (_commands.TryDequeue(out var command))
        {
            _stepper.CausedAt = Ticks.Now;
            command();
        }

        while ((_ready & Notice) != 0 && _watcher.TryNext(out var notice))
            Links.Follow(notice);
        Vips.Delays.Pass();
        var now = Ticks.Now;
        _renewal.HoldAfterStall(now, now - Math.Min(_vips.Timers.Next, _peers.Next));
        foreach (var link in _vips.Links)
            TakeFrames(link);
        if (now >= _renewal.Next)
            _renewal.Renew();
        _demotion.RestoreIfDue(now);
        _peers.Pass();
        FireTimers();
        _together.Look();
        _rivals.Probe(now);
        _observer.Poll(now);
    }

    public void Dispose()
    {
        _wake.Dispose();
        _watcher.Dispose();
        _epoll.Dispose();
    }

    private void Turn()
    {
        var timers = Math.Min(_vips.Timers.Next, Vips.Delays.Next);
        var next = Math.Min(timers, _peers.Next);
        Wait(next == TimerTable.Never ? -1 : Math.Max(0, next - Ticks.Now) * NanosecondsPerTick);

        // Most wake-ups of an idle node are for a beat: they cost by how much code they touch. A renewal waits for one.
        if (_ready != 0 || Math.Min(timers, _renewal.Next) <= Ticks.Now)
        {
            Pass();
            return;
        }

        Stalls.BeginPass();
        _peers.Pass();
    }

    private void Wait(long nanoseconds)
    {
        _ready = 0;
        for (var i = _epoll.WaitFinely(nanoseconds) - 1; i >= 0; i--)
            _ready |= _epoll.TokenAt(i);
    }

    /// <summary>A VIP was opened: what goes on as long as one is there begins.</summary>
    private void Begin()
    {
        _renewal.Begin();
        _peers.Begin();
    }

    private void TakeFrames(EngineLink link)
    {
        // No more than were there at first: while frames come in faster than this, timers must still fire.
        for (var left = link.Frames.Count; left > 0 && link.Frames.TryRead(out var frame); left--)
        {
            _stepper.CausedAt = link.Frames.ArrivedAt;
            if (!AddressClaim.TryRead(frame, out var claim))
                link.Drop(Receiver.Receive(link, frame));
            else if (claim.Mac != link.Mac)
                TakeClaim(link, claim, MacAddress.Read(frame));
            link.Frames.Release();
        }
    }

    private void TakeClaim(EngineLink link, in AddressClaim claim, MacAddress destination)
    {
        if (!claim.AnswerTo.IsNone)
            Announcer.TakeAnswer(link, claim, destination);
        _rivals.Take(link, claim);
    }

    private void FireTimers()
    {
        while (_vips.Timers.TryTake(Ticks.Now, out var slot, out var timer, out var due))
        {
            var machine = _vips.BySlot[slot]!;
            var now = Ticks.Now;
            Stalls.Measure(now - due, now);
            if (timer == RedundancyTimer.MasterDown && _together.MustWait(machine, now))
                continue;
            _stepper.CausedAt = due;
            if (timer == RedundancyTimer.Claim)
                _rivals.Report(machine);
            _stepper.Step(machine, RedundancyEvent.Fired(timer, Stalls.Distrust(machine, now - due, now)));
        }
    }
}
