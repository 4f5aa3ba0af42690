using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net.Sockets;
using HaActors.Net.Forwarding.Diagnosis;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Proxy;
using HaActors.Net.Status;
using HaActors.Net.Wire;

namespace HaActors.Net.Forwarding;

/// <summary>
/// Has Linux pass connections and datagrams to servers by a table of nftables (<see cref="ForwardScript"/>). One thread of its own does everything in order, in the
/// network namespace of the thread that made it; a crash guard undoes what the end of the process does not.
/// </summary>
public sealed class KernelForwarding : IDisposable
{
    private static readonly TimeSpan EndLimit = TimeSpan.FromSeconds(3);

    // Looks at the connections take at most one in so many parts of the time: there may be millions.
    private const int ShareOfLooks = 20;
    private const int LookInterval = 100;       // ms, at least
    private const int OldestReading = 10_000;   // ms; somebody may wait for the last connection to end

    private const string TableState = $"table {ForwardScript.Table} of nftables";
    private const string ForwardingOfV6 = "net/ipv6/conf/all/forwarding";

    private readonly BlockingCollection<Action> _work = [];
    private readonly ForwardBook _book = new();
    private readonly ForwardCounts _counts = new();
    private readonly Action<string> _notice;
    private readonly Nft _nft;
    private readonly PathCounters _paths = new();
    private readonly ForwardingMonitor _monitor;
    private readonly InterfaceForwarding _forwarding;
    private readonly KernelSwitch _liberal;
    private readonly KernelStates _states;
    private readonly Thread _thread;
    private CrashGuard? _guard;
    private ForwardScript? _script;         // in force
    private ImmutableHashSet<(string, WireAddress, int)> _serving = [];     // when datagrams were redirected last
    private bool _isStale;
    private string? _said;
    private long _nextLook;                     // as Environment.TickCount64
    private long _nextTend;
    private volatile ForwardReading _reading = ForwardReading.None;

    /// <param name="news">Hears what other programs take away.</param>
    /// <param name="notice">Takes one sentence for the operator; called on the thread.</param>
    /// <param name="ownsTables">False: as if nftables had no owners of tables.</param>
    /// <param name="problems">Receives the frontends that the machine blocks.</param>
    public KernelForwarding(SystemNews news, Action<string> notice, bool ownsTables = true, NodeProblems? problems = null)
    {
        _monitor = new ForwardingMonitor(problems ?? new NodeProblems(TimeProvider.System), notice);
        (_notice, _nft, _states) = (notice, new Nft(ownsTables), new KernelStates(news));
        (_forwarding, _liberal) = (new InterfaceForwarding(_nft), KernelSwitch.LiberalTracking(_nft));
        // Now, as it needs one of the lowest descriptors; and a former run may have left something.
        if (!_nft.Owns)
            _ = _nft.TryRun($"delete table inet {ForwardScript.Table}\n", out _);
        Descriptor = _nft.Descriptor;
        _forwarding.Restore();
        _liberal.Restore();
        _thread = new Thread(Run) { Name = "ha-forward", IsBackground = true };
        _thread.Start();
    }

    /// <summary>What the table belongs to: it ends when the last process has closed that. Negative: there is none.</summary>
    public int Descriptor { get; }

    /// <summary>What is passed on now; where that takes the kernel long, some time ago.</summary>
    internal ForwardReading Read()
    {
        if (_reading != ForwardReading.None && Environment.TickCount64 >= Volatile.Read(ref _nextLook))
        {
            Do(() =>
            {
                if (_script is not null)
                    Follow(Look);
                return null;
            });
        }

        return _reading;
    }

    /// <summary>Ports whose TCP connections are passed on.</summary>
    public ImmutableHashSet<int> Ports { get; private set; } = [];

    /// <summary>Begins to pass on what comes to a frontend, or goes on with other settings.</summary>
    /// <exception cref="ListenException">The system cannot do it; all is as before.</exception>
    public void Open(FrontendSettings frontend)
    {
        var refusal = Do(() =>
        {
            if (frontend.Binds.Concat(frontend.Kernel?.UdpBinds ?? []).Any(bind => bind.AddressFamily == AddressFamily.InterNetworkV6) && ObstacleOfV6() is { } obstacle)
                return obstacle;
            var undo = _book.Begin(frontend);
            _serving = [];
            if (Apply() is not { } refusal)
                return null;
            undo();
            return refusal;
        });
        if (refusal is not null)
            throw new ListenException($"Linux cannot pass its connections on: {refusal}", Errno.Invalid);
    }

    /// <summary>Takes no new connections; those that are there go on. When it returns, that is so.</summary>
    public void Close(string frontend) => Do(() => _book.End(frontend) ? Apply() : null);

    /// <summary>Replaces the servers of a backend, for new connections. Datagrams to one that is gone go to another from then on.</summary>
    public void Replace(ServerPool pool) => Post(() => _isStale |= _book.Set(pool));

    /// <summary>Ends the connections that are meant: clients hear of it when they send something. Those that need no memory of a node go on.</summary>
    /// <returns>How many there were.</returns>
    public int End(SessionFilter which)
    {
        var ended = 0;
        if (which.Id is null && _reading != ForwardReading.None)
        {
            Do(() =>
            {
                // Those who come back at once must not meet a server that is gone.
                var refusal = _isStale ? Apply() : null;
                ended = TrackedConnections.Forget(connection => _book.Find(connection) is ({ } frontend, var server)
                    && (connection.IsOpen || connection.MayBeginAnew) && !_book.GoesOn(frontend.Backend, server)
                    && (which.Frontend ?? frontend.Name) == frontend.Name && (which.Backend ?? frontend.Backend) == frontend.Backend && (which.Server ?? server) == server);
                return refusal;
            });
        }

        return ended;
    }

    /// <summary>Undoes everything and ends the thread.</summary>
    public void Dispose()
    {
        if (_work.IsAddingCompleted)
            return;
        _work.Add(Undo);
        _work.CompleteAdding();
        _thread.Join(EndLimit);
        _guard?.Dispose();
    }

    private void Run()
    {
        while (!_work.IsCompleted)
        {
            if (_work.TryTake(out var work, _script is null ? Timeout.InfiniteTimeSpan : KernelStates.Interval))
                work();
            if (_script is not null && Environment.TickCount64 >= _nextTend)
                Tend();
            // Servers change together: one new table is enough for all that wait.
            if (!_isStale || _script is null || _work.Count > 0 || Apply() is not { } refusal)
                continue;
            _isStale = true;
            Say($"Linux goes on with the former servers: {refusal}");
        }

        _nft.Dispose();
    }

    /// <returns>False: this object has been disposed of.</returns>
    private bool Post(Action work)
    {
        try
        {
            _work.Add(work);
            return true;
        }
        catch (InvalidOperationException)
        {
            return false;
        }
    }

    /// <returns>Null, or why it failed.</returns>
    private string? Do(Func<string?> work)
    {
        var done = new TaskCompletionSource<string?>(TaskCreationOptions.RunContinuationsAsynchronously);
        var isComing = Post(() =>
        {
            try
            {
                done.SetResult(work());
            }
            catch (Exception e) when (e is LinuxException or IOException or UnauthorizedAccessException)
            {
                done.SetResult(e.Message);
            }
        });
        return !isComing ? "this node stops" : done.Task.Wait(EndLimit) ? done.Task.Result : "the kernel does not answer";
    }

    /// <summary>Puts the book in force.</summary>
    /// <returns>Null, or why not: then the former table stays.</returns>
    private string? Apply()
    {
        _isStale = false;
        var script = new ForwardScript(_nft.Flags, _book.Open, _book.Pools);
        if (_script is not null)
        {
            _counts.Read(_nft, _script);
            ReadPaths();
        }

        var refusal = _script is null ? _forwarding.Enable() : null;
        Guard();
        if ((refusal ?? Load(script)) is { } obstacle)
        {
            if (_script is null)
                Undo();
            return obstacle;
        }

        _script = script;
        Ports = [.. _book.Open.SelectMany(frontend => frontend.Binds).Select(bind => bind.Port)];
        _states.Keep(_forwarding.State);
        if (script.TakesOver)
            TrackLiberally();
        if (!_nft.Owns)
            _states.Keep(new KernelState(TableState, () => _nft.Has("inet", ForwardScript.Table), () => Load(script)));
        Follow(Redirect);
        Follow(Look);
        return null;
    }

    private void TrackLiberally()
    {
        if (_liberal.TurnOn() is { } refusal)
            Say($"Connections that come back from another node may hang: {refusal}");
        else
            _states.Keep(_liberal.State);
        Guard();
    }

    /// <summary>Why nothing of IPv6 is passed on; null: it is. Turning that on can cost a machine its routes, so it is the operator's to do.</summary>
    private static string? ObstacleOfV6() => SystemSettings.Has(ForwardingOfV6) && SystemSettings.Read(ForwardingOfV6) != 0
        ? null
        : "net.ipv6.conf.all.forwarding is 0: set it to 1, and accept_ra to 2 where routes come from a router";

    private string? Load(ForwardScript script)
    {
        if (!_nft.TryRun(script + PathCounters.Script(_book.All), out var output))
            return Nft.Line(output);
        _paths.OnLoaded(_book.All);
        _counts.BeginAnew();
        return null;
    }

    /// <summary>Without connection tracking's own answers the rules do their work all the same.</summary>
    private void Follow(Action look)
    {
        try
        {
            look();
        }
        catch (LinuxException e)
        {
            Say($"Open connections that Linux passes on are not known, and datagrams may go to a server that is gone: {e.Message}");
        }
    }

    /// <summary>What has no end or no answer yet must not wait for a server that is gone.</summary>
    private void Redirect()
    {
        var serving = _book.Serving;
        if (serving.SetEquals(_serving))
            return;
        _serving = serving;
        _book.LocalAddresses = LocalAddresses.All();
        TrackedConnections.Forget(connection =>
            connection.MayBeginAnew && _book.Find(connection).Frontend is { } frontend && !serving.Contains((frontend.Backend, connection.Server, connection.ServerPort)));
    }

    private void Tend()
    {
        _nextTend = Environment.TickCount64 + (long)KernelStates.Interval.TotalMilliseconds;
        _states.Check();
        _forwarding.Refresh();
        ReadPaths();
        Guard();
        _monitor.Update(_book.Open, _book.Pools, _paths.Totals);
        if (!_book.Open.IsEmpty || Environment.TickCount64 < _nextLook)
            return;
        Follow(Look);
        // Nobody needs it any more.
        if (_reading.Sessions == 0)
            Undo();
    }

    private void Look()
    {
        var start = Environment.TickCount64;
        Volatile.Write(ref _nextLook, start + LookInterval);
        _counts.Read(_nft, _script!);
        _book.LocalAddresses = LocalAddresses.All();
        var bypassing = new List<(byte Family, byte[] Id)>();
        _reading = ForwardReading.Of(_book, _counts, bypassing);
        if (bypassing.Count > 0)
            TrackedConnections.Forget(bypassing);
        var end = Environment.TickCount64;
        Volatile.Write(ref _nextLook, end + PauseAfter(end - start));
    }

    /// <summary>How long after a look the next one begins, in ms. A busy machine may have made that look long.</summary>
    internal static long PauseAfter(long took) => Math.Clamp(took * ShareOfLooks, LookInterval, OldestReading);

    private void ReadPaths()
    {
        _paths.Read(_nft);
        if (_paths.HasOtherTraffic && _forwarding.Share())
            _notice("IPv4 forwarding will stay on after this node stops, because other traffic uses it. Set net.ipv4.ip_forward = 1.");
    }

    private void Undo()
    {
        if (_script is not null)
            ReadPaths();
        _monitor.Clear();
        _ = _nft.TryRun($"delete table inet {ForwardScript.Table}\n", out _);
        _states.Forget(_forwarding.State.What);
        _states.Forget(_liberal.State.What);
        _states.Forget(TableState);
        _forwarding.Restore();
        _liberal.Restore();
        _script = null;
        _guard?.Watch([]);
    }

    private void Guard()
    {
        ImmutableArray<string> items = [.. _forwarding.GuardItems, .. _liberal.GuardItems, .. _nft.Owns ? [] : (string[])[$"inet:{ForwardScript.Table}"]];
        if (!items.IsEmpty)
            _guard ??= CrashGuard.TryStart(out _);
        _guard?.Watch(items);
    }

    private void Say(string sentence)
    {
        if (_said != sentence)
            _notice(_said = sentence);
    }
}
