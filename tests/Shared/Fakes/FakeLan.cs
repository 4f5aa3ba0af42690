using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;

namespace HaActors.Tests.Fakes;

/// <summary>
/// A LAN of fake redundancy engines that elects owners as VRRP does: the live node with the highest priority takes a VIP and keeps it on a
/// tie. Records every takeover, so that tests can detect moves.
/// </summary>
public sealed class FakeLan
{
    private readonly Lock _lock = new();
    private readonly Dictionary<string, FakeRedundancyEngine> _engines = [];
    private readonly Dictionary<string, string> _owners = [];
    private readonly List<(string Vip, string Node)> _takeovers = [];

    /// <summary>The clock that stamps transitions. The actors must use the same one.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <summary>The actual owner of each VIP.</summary>
    public ImmutableSortedDictionary<string, string> Owners
    {
        get
        {
            lock (_lock)
                return _owners.ToImmutableSortedDictionary();
        }
    }

    /// <summary>Every change of an owner since the start, in order.</summary>
    public ImmutableArray<(string Vip, string Node)> Takeovers
    {
        get
        {
            lock (_lock)
                return [.. _takeovers];
        }
    }

    public FakeRedundancyEngine Join(string node)
    {
        lock (_lock)
        {
            var engine = new FakeRedundancyEngine(node, this);
            _engines[node] = engine;
            return engine;
        }
    }

    /// <summary>Simulates a power failure: the node's state machines stop without notifying its peers.</summary>
    public void Crash(string node)
    {
        lock (_lock)
        {
            _engines.Remove(node);
            Elect("masterNoResponse", TransitionCause.MasterNoResponse);
        }
    }

    internal void Change(FakeRedundancyEngine engine, Action change, string cause)
    {
        lock (_lock)
        {
            change();
            if (_engines.GetValueOrDefault(engine.Node) == engine)
                Elect(cause);
        }
    }

    private void Elect(string cause, TransitionCause trigger = TransitionCause.Preempted)
    {
        var vips = _engines.Values.SelectMany(engine => engine.Priorities.Keys).Concat(_owners.Keys).Distinct().ToList();
        foreach (var vip in vips)
        {
            var before = _owners.GetValueOrDefault(vip);
            var winner = _engines.Values
                .Where(engine => engine.Priorities.ContainsKey(vip))
                .OrderByDescending(engine => engine.Priorities[vip])
                .ThenByDescending(engine => engine.Node == before)
                .ThenBy(engine => engine.Node, StringComparer.Ordinal)
                .FirstOrDefault();
            if (winner is null)
            {
                _owners.Remove(vip);
            }
            else if (winner.Node != before)
            {
                _owners[vip] = winner.Node;
                _takeovers.Add((vip, winner.Node));
            }

            foreach (var engine in _engines.Values)
                engine.Become(vip, engine == winner ? VipState.Master : VipState.Backup, cause, trigger);
        }
    }
}

/// <summary>One node's engine on a <see cref="FakeLan"/>.</summary>
public sealed class FakeRedundancyEngine(string node, FakeLan lan) : IRedundancyEngine
{
    private readonly List<Action<VipTransition>> _observers = [];
    private readonly Dictionary<string, VipTransition> _machines = [];

    public string Node { get; } = node;

    /// <summary>Open VIPs and this node's priority for each.</summary>
    public Dictionary<string, byte> Priorities { get; } = [];

    public RedundancyCounters Counters { get; set; } =
        new(0, 0, ImmutableSortedDictionary<string, long>.Empty, TimeSpan.Zero, 0);

    /// <summary>The number of further attempts to open a VIP that will fail.</summary>
    public int Failures { get; set; }

    public void Open(VipSettings vip, byte priority)
    {
        if (Failures-- > 0)
            throw new InvalidOperationException("as the test wants it");

        SetPriority(vip.Name, priority, "opened", open: true);
    }

    public void SetPriority(string vip, byte priority, string cause) => SetPriority(vip, priority, cause, open: false);

    /// <summary>The VIPs whose master was reported as failed, in order.</summary>
    public System.Collections.Concurrent.ConcurrentQueue<string> Suspected { get; } = new();

    public void SuspectOwner(string vip) => Suspected.Enqueue(vip);

    /// <summary>How many other nodes the cluster has.</summary>
    public int Others { get; private set; }

    public void SuspectNode(IPAddress address) => Suspected.Enqueue(address.ToString());

    public void ExpectNodes(int others, bool mayReturn = false) => Others = others;

    /// <summary>The observers of peer liveness, or null if there are none.</summary>
    public Action<NodeLiveness>? NodeWatcher => NodeChanged;

    private event Action<NodeLiveness>? NodeChanged;

    public IDisposable WatchNodes(Action<NodeLiveness> observer)
    {
        NodeChanged += observer;
        return new Subscription(() => NodeChanged -= observer);
    }

    public IReadOnlyDictionary<string, RelayProof> RelayProofs { get; private set; } = new Dictionary<string, RelayProof>();

    /// <summary>The VIPs for which an announcement was ordered.</summary>
    public System.Collections.Concurrent.ConcurrentQueue<string> Announced { get; } = new();

    public void SetOffers(IReadOnlySet<string> vips)
    {
    }

    public void SetRelayProofs(IReadOnlyDictionary<string, RelayProof> proofs) => RelayProofs = proofs;

    public void Announce(string vip) => Announced.Enqueue(vip);

    public void SetTrack(string track, TrackEffect effect, string detail)
    {
    }

    /// <summary>Raises a warning for a VIP that this node holds.</summary>
    public void RaiseWarning(string vip, string text) => lan.Change(
        this, () => _observers.ForEach(observer => observer(_machines[vip] with { From = _machines[vip].To, Remark = text })), "");

    public void Rename(string vip, string name) => lan.Change(
        this,
        () =>
        {
            _machines.Remove(vip);
            if (Priorities.Remove(vip, out var priority))
                Priorities[name] = priority;
        },
        "renamed");

    public void Close(string vip, string cause) => lan.Change(this, () => Remove(vip, cause), cause);

    public IDisposable Subscribe(Action<VipTransition> observer, Action? present = null)
    {
        lan.Change(
            this,
            () =>
            {
                Add(observer);
                present?.Invoke();
            },
            "subscribed");
        return new Subscription(() => lan.Change(this, () => _observers.Remove(observer), "unsubscribed"));
    }

    public void Dispose()
    {
    }

    internal void Become(string vip, VipState state, string cause, TransitionCause trigger)
    {
        if (!Priorities.TryGetValue(vip, out var priority))
            return;

        var before = _machines.GetValueOrDefault(vip);
        // Like the real engine, a replaced owner drops its priority without waiting for the actors.
        if (before?.To == VipState.Master && state == VipState.Backup)
            Priorities[vip] = priority = Math.Min(priority, OwnerPriority.MaxBackup);
        if (before?.To != state || before.Priority != priority)
        {
            Report(before?.To == state
                ? before with { From = state, Priority = priority }
                : new VipTransition(
                    vip, before?.To ?? VipState.Initialize, state, priority, null, cause, lan.Time.GetTimestamp())
                {
                    Trigger = trigger,
                    IsReturn = state == VipState.Backup && before?.To != VipState.Master,
                });
        }
    }

    private void SetPriority(string vip, byte priority, string cause, bool open) => lan.Change(
        this,
        () =>
        {
            if (open || Priorities.ContainsKey(vip))
                Priorities[vip] = priority;
        },
        cause);

    private void Remove(string vip, string cause)
    {
        if (Priorities.Remove(vip, out var priority))
        {
            Report(
                new VipTransition(
                    vip, _machines[vip].To, VipState.Initialize, priority, null, $"closed: {cause}", lan.Time.GetTimestamp())
                {
                    Trigger = TransitionCause.Shutdown,
                });
            _machines.Remove(vip);
        }
    }

    private void Add(Action<VipTransition> observer)
    {
        _observers.Add(observer);
        foreach (var machine in _machines.Values)
            observer(machine with { From = machine.To });
    }

    private void Report(VipTransition step)
    {
        _machines[step.Vip] = step;
        _observers.ForEach(observer => observer(step));
    }

    private sealed class Subscription(Action end) : IDisposable
    {
        public void Dispose() => end();
    }
}
