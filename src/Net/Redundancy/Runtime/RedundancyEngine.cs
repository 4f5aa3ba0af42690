using System.Diagnostics;
using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>
/// <see cref="IRedundancyEngine"/> on Linux: one real-time thread for adverts, timers and addresses, one thread for those who
/// are to be told, one capturing thread per interface, and a crash guard. Sockets belong to the network namespace of the thread
/// that calls <see cref="Start"/>.
/// </summary>
public sealed class RedundancyEngine : IRedundancyEngine, IErrands
{
    private static readonly TimeSpan DropReportInterval = TimeSpan.FromMinutes(1);

    private readonly RedundancyOptions _options;
    private readonly NetlinkAddressTable _table = new();
    private readonly DropLog _drops = new(Stopwatch.Frequency * (long)DropReportInterval.TotalSeconds);
    private readonly Notifier _notifier;
    private readonly RedundancyLoop _loop;
    private readonly CrashBook _book;
    private readonly LinkKeeper _links;
    private readonly Nft _nft = new();
    private readonly AcceptKeeper _rules;
    private readonly ArpKeeper _arpRules;
    private readonly VirtualMacKeeper _virtualMacs;
    private readonly KernelStates _states;
    private Thread? _thread;
    private int _isDisposed;

    private RedundancyEngine(RedundancyOptions options)
    {
        _options = options;
        _notifier = new Notifier(options.Notice, options.Trace);
        _loop = new RedundancyLoop(_table, _notifier, _drops, this, options.Cluster, nodeEnded: options.NodeEnded, wire: options.Wire);
        _book = new CrashBook(_notifier, _nft);
        _links = new LinkKeeper(_loop, options, _book, _notifier);
        _states = new KernelStates(options.News);
        _rules = new AcceptKeeper(_book, _notifier, _nft, _states);
        _arpRules = new ArpKeeper(_book, _notifier, _nft, _states);
        _virtualMacs = new VirtualMacKeeper(_loop, _book, _notifier, options.Arp, _states);
    }

    public RedundancyCounters Counters => new(
        _loop.Sender.Sent,
        _loop.Receiver.Received,
        _drops.Read(),
        TimeSpan.FromMicroseconds(_loop.Stalls.Largest),
        _loop.Stalls.Count)
    {
        AdvertsUnsent = _loop.Sender.Unsent,
        FramesLost = _links.Lost,
    };

    /// <summary>Checks the privileges, opens the interfaces, warms up and starts the threads.</summary>
    /// <exception cref="LinkException">A capability is missing, or an interface, or its address; the message is one sentence.</exception>
    public static RedundancyEngine Start(IEnumerable<RedundancyLink> links, RedundancyOptions? options = null)
    {
        Privileges.Demand();
        var engine = new RedundancyEngine(options ?? new RedundancyOptions());
        try
        {
            foreach (var link in links)
                engine._links.Open(link);
            if (engine._options.CrashGuard)
                engine._book.StartGuard(engine._options.KeptOpen);
            engine._notifier.Post(engine._rules.Sweep);
            engine._notifier.Post(engine._arpRules.Sweep);
            engine._notifier.Post(engine._virtualMacs.Sweep);
            engine._notifier.Post(engine.LookAfterStates);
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
            WarmUp.Carp();
        if (Volatile.Read(ref _isDisposed) != 0)
            return;
        var link = _links.Open(new RedundancyLink(vip.Interface, null));
        _book.Add(vip);
        _notifier.Post(_arpRules.Renew);
        if (!CrashBook.Denies(vip))
        {
            _loop.Post(() => _loop.Vips.Open(vip, priority, link));
            _notifier.Post(() => _ = _rules.TrySet());
            return;
        }

        // Its addresses take no packets: it opens once the rules for that stand.
        _notifier.Post(() =>
        {
            if (_book.Has(vip) && _rules.TrySet())
                _loop.Post(() => _loop.Vips.Open(vip, priority, link));
        });
    }

    public void SetPriority(string vip, byte priority, string cause) => _loop.Post(() => _loop.Vips.SetPriority(vip, priority, cause));

    public void Suspect(string vip) => _loop.Post(() => _loop.Vips.Suspect(vip));

    public void SuspectNode(IPAddress address) => _loop.Post(() => _loop.SuspectNode(WireAddress.From(address)));

    public void ExpectNodes(int others) => _loop.Post(() => _loop.Calm.Others = others);

    public void SetTrack(string track, TrackEffect effect, string detail) => _loop.Post(() => _loop.Vips.SetTrack(track, effect, detail));

    public void Close(string vip, string cause)
    {
        _loop.Post(() => _loop.Vips.Close(vip, cause));
        _book.Remove(vip);
        _notifier.Post(_rules.Relax);
        _notifier.Post(_arpRules.Renew);
    }

    public IDisposable Subscribe(Action<VipTransition> observer, Action? present = null)
    {
        var subscription = new Subscription(observer);
        _loop.Post(() => _loop.Vips.Subscribe(subscription, present));
        return subscription;
    }

    public IDisposable WatchNodes(Action<NodeLife> observer)
    {
        var added = new PeerNews.Observer(observer);
        _loop.Post(() => _loop.Add(added));
        return added;
    }

    /// <summary>
    /// Hands over or releases every VIP (within <see cref="RedundancyMachine.LongestHandover"/>), tells the subscribers and ends the threads.
    /// </summary>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0)
            return;
        _links.Close();
        _loop.Post(() => _loop.Stop("engine stopped"));
        _thread?.Join();
        _notifier.Post(_rules.Clear);
        _notifier.Post(_arpRules.Dispose);
        _notifier.Post(_nft.Dispose);
        _notifier.Dispose();
        _book.StopGuard();
        _links.ClosePorts();
        _loop.Dispose();
        _table.Dispose();
    }

    void IErrands.Repair(EngineLink link) => _notifier.Post(() => _links.Repair(link));

    void IErrands.SeekLinkLocal(EngineLink link) => _notifier.Post(() => _links.SeekLinkLocal(link));

    void IErrands.AskAnew(EngineLink link) => _notifier.Post(() => LinkKeeper.AskAnew(link));

    void IErrands.CheckV4(EngineLink link) => _notifier.Post(() => _links.CheckV4(link));

    void IErrands.TellOfRemoval(VipMachine machine, WireAddress address) => _notifier.Post(() => _options.News.Tell(new SystemNews.Loss(
        $"address {address.ToIPAddress()} of VIP {machine.Vip.Name} on {machine.Vip.VirtualMac?.Link ?? machine.Link.Name}", Refusal: null)));

    void IErrands.SeekNeighbours(VipMachine machine) => _links.SeekNeighbours(machine);

    void IErrands.MakeLink(VipMachine machine) => _notifier.Post(() => _virtualMacs.Make(machine));

    void IErrands.DropLink(VipMachine machine) => _notifier.Post(() => _virtualMacs.Drop(machine));

    void IErrands.LowerLink(VipMachine machine) => _notifier.Post(() => _virtualMacs.Lower(machine));

    private void LookAfterStates()
    {
        // What an end takes away is no loss.
        if (Volatile.Read(ref _isDisposed) != 0)
            return;
        _notifier.Delay(KernelStates.Interval, LookAfterStates);
        _states.Check();
        _arpRules.Follow();
    }

    private void Run()
    {
        if (_options.RealtimePriority > 0 && RealtimeThread.TrySetFifo(_options.RealtimePriority) != 0)
        {
            _notifier.Notice("The redundancy thread runs at ordinary priority, as the process lacks CAP_SYS_NICE: under load its"
                + " adverts may be late.");
        }
        if (_options.LockMemory && MemoryLock.TryLock() is var errno and not 0)
        {
            _notifier.Notice($"The memory of the process is not all locked ({new LinuxException("mlock2", errno).Message}), which takes CAP_IPC_LOCK: when"
                + " memory is short its adverts may be late.");
        }
        _loop.Run();
    }
}
