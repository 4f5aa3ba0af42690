using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;

namespace HaActors.Net.Deferred;

/// <summary>Starts the engine at the first VIP. Until then, a node needs neither its privileges nor its threads.</summary>
public sealed class DeferredRedundancyEngine(Func<IRedundancyEngine> start) : IRedundancyEngine
{
    private static readonly RedundancyCounters NoCounters = new(0, 0, ImmutableSortedDictionary<string, long>.Empty, TimeSpan.Zero, 0);

    private readonly Lock _gate = new();
    private readonly Dictionary<object, Action<IRedundancyEngine>> _pending = [];       // the latest call for each subject
    private volatile IRedundancyEngine? _engine;
    private bool _isDisposed;

    /// <summary>Null until the first VIP is opened.</summary>
    public IRedundancyEngine? Started => _engine;

    public RedundancyCounters Counters => _engine?.Counters ?? NoCounters;

    public void Open(VipSettings vip, byte priority)
    {
        lock (_gate)
        {
            if (_isDisposed)
                return;
            _engine ??= start();
            foreach (var call in _pending.Values)
                call(_engine);
            _pending.Clear();
        }

        _engine.Open(vip, priority);
    }

    public void SetPriority(string vip, byte priority, string cause) => _engine?.SetPriority(vip, priority, cause);

    public void Announce(string vip) => _engine?.Announce(vip);

    public void SuspectOwner(string vip) => _engine?.SuspectOwner(vip);

    public void SuspectNode(IPAddress address) => _engine?.SuspectNode(address);

    public void Rename(string vip, string name) => _engine?.Rename(vip, name);

    public void Close(string vip, string cause) => _engine?.Close(vip, cause);

    public void ExpectNodes(int others, bool mayReturn = false) =>
        Call(nameof(ExpectNodes), engine => engine.ExpectNodes(others, mayReturn));

    public void SetOffers(IReadOnlySet<string> vips) => Call(nameof(SetOffers), engine => engine.SetOffers(vips));

    public void SetRelayProofs(IReadOnlyDictionary<string, RelayProof> proofs) =>
        Call(nameof(SetRelayProofs), engine => engine.SetRelayProofs(proofs));

    public void SetTrack(string track, TrackEffect effect, string detail) =>
        Call((nameof(SetTrack), track), engine => engine.SetTrack(track, effect, detail));

    public IDisposable Subscribe(Action<VipTransition> observer, Action? onSnapshotComplete = null)
    {
        if (_engine is { } started)
            return started.Subscribe(observer, onSnapshotComplete);

        onSnapshotComplete?.Invoke();
        return Observe(engine => engine.Subscribe(observer));
    }

    public IDisposable WatchNodes(Action<NodeLiveness> observer) => Observe(engine => engine.WatchNodes(observer));

    public void Dispose()
    {
        lock (_gate)
            _isDisposed = true;
        _engine?.Dispose();
    }

    private Observation Observe(Func<IRedundancyEngine, IDisposable> subscribe)
    {
        var observation = new Observation(this);
        Call(observation, engine => observation.Inner = subscribe(engine));
        return observation;
    }

    private void Call(object subject, Action<IRedundancyEngine> call)
    {
        lock (_gate)
        {
            if (_engine is null)
                _pending[subject] = call;
            else
                call(_engine);
        }
    }

    private sealed class Observation(DeferredRedundancyEngine owner) : IDisposable
    {
        public IDisposable? Inner { get; set; }

        public void Dispose()
        {
            lock (owner._gate)
                owner._pending.Remove(this);
            Inner?.Dispose();
        }
    }
}
