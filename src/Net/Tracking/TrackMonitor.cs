using System.Collections.Immutable;
using HaActors.Net.Link;
using HaActors.Net.Model.Vips;

namespace HaActors.Net.Tracking;

/// <summary>The states of all tracks, for status and reporting. Thread-safe.</summary>
public interface ITrackMonitor
{
    /// <summary>
    /// Reports the current state of every track and then every change, in order per track. Dispose the result to unsubscribe.
    /// </summary>
    IDisposable Subscribe(Action<TrackState> observer);

    /// <summary>
    /// Applies the tracks of a new configuration. Unchanged tracks keep running. Until its first probe, a changed track keeps its previous
    /// effect on VIPs, and a new track has no effect.
    /// </summary>
    void Reconfigure(ImmutableArray<TrackSettings> tracks);
}

/// <summary>
/// Runs all tracks of the node. Like the redundancy engine it outlives the actor system, because a fault must release an address even while
/// the node is outside the cluster.
/// </summary>
public sealed class TrackMonitor : ITrackMonitor, IDisposable
{
    private readonly Lock _gate = new();
    private readonly Dictionary<string, TrackState> _states = [];
    private readonly List<Action<TrackState>> _observers = [];
    private readonly Dictionary<string, Tracker> _trackers = [];
    private InterfaceMonitor? _interfaces;
    private readonly TimeProvider _time;
    private readonly Action<TrackState> _applyEffect;

    /// <summary>An instance without tracks.</summary>
    public static ITrackMonitor Empty { get; } = new TrackMonitor(TimeProvider.System, _ => { });

    private TrackMonitor(TimeProvider time, Action<TrackState> applyEffect) => (_time, _applyEffect) = (time, applyEffect);

    /// <summary>Starts probing. Interfaces are looked up in the calling thread's network namespace.</summary>
    /// <param name="applyEffect">
    /// Receives each new effect before any subscriber does, starting with the effect that a track has before its first probe. Must not
    /// block.
    /// </param>
    /// <param name="inherited">The <see cref="Effects"/> before an upgrade, which apply until the first probes.</param>
    public static TrackMonitor Start(
        ImmutableArray<TrackSettings> tracks, TimeProvider time, Action<TrackState> applyEffect,
        IReadOnlyDictionary<string, TrackEffect>? inherited = null)
    {
        var board = new TrackMonitor(time, applyEffect);
        board.StartTrackers(tracks, track => FindInherited(track) ?? InitialEffect(track), inherited is not null);
        return board;

        TrackEffect? FindInherited(TrackSettings track) => inherited?.TryGetValue(track.Name, out var effect) == true ? effect : null;
    }

    /// <summary>The current effect of each track.</summary>
    public Dictionary<string, TrackEffect> Effects
    {
        get
        {
            lock (_gate)
                return _states.Values.ToDictionary(state => state.Name, state => state.Effect);
        }
    }

    public void Reconfigure(ImmutableArray<TrackSettings> tracks)
    {
        foreach (var (name, tracker) in _trackers)
        {
            if (!tracks.Any(track => AreEqual(track, _states[name].Settings)))
            {
                tracker.Dispose();
                _trackers.Remove(name);
            }
        }

        _interfaces?.Dispose();
        _interfaces = null;
        lock (_gate)
        {
            foreach (var name in _states.Keys.Except(tracks.Select(track => track.Name)))
                _states.Remove(name);
        }

        StartTrackers(tracks, track => _states.TryGetValue(track.Name, out var state) ? state.Effect : default);
    }

    public IDisposable Subscribe(Action<TrackState> observer)
    {
        lock (_gate)
        {
            foreach (var state in _states.Values)
                observer(state);
            _observers.Add(observer);
        }

        return new Subscription(() =>
        {
            lock (_gate)
                _observers.Remove(observer);
        });
    }

    public void Dispose()
    {
        foreach (var tracker in _trackers.Values)
            tracker.Dispose();
        _interfaces?.Dispose();
    }

    private void StartTrackers(ImmutableArray<TrackSettings> tracks, Func<TrackSettings, TrackEffect> before, bool isResumed = false)
    {
        foreach (var track in tracks.Where(track => !_trackers.ContainsKey(track.Name)))
        {
            PublishState(new TrackState(track, true, before(track), "not checked yet", _time.GetTimestamp()));
            if (track.Target is not InterfaceTarget)
            {
                _trackers[track.Name] = new Tracker(
                    track, TrackProbes.Create(track, _time), _time, (effect, detail) => SetResult(track, effect, detail),
                    wasPassing: isResumed ? before(track) == default : null);
            }
        }

        var interfaces = tracks.Where(track => track.Target is InterfaceTarget).ToArray();
        if (interfaces.Length > 0)
        {
            var watched = interfaces.Select(track => (
                ((InterfaceTarget)track.Target).Interface,
                (Action<bool, string>)((carrier, detail) =>
                    SetResult(track, TrackEffect.FromResult(track, carrier != track.Reverse), detail))));
            _interfaces = new InterfaceMonitor(watched, InterfaceInfo.Find);
        }
    }

    /// <summary>Compares settings, including the contents of their lists.</summary>
    private static bool AreEqual(TrackSettings a, TrackSettings b) =>
        a with { Target = b.Target } == b
        && (a.Target, b.Target) switch
        {
            (ScriptTarget one, ScriptTarget other) => one.Timeout == other.Timeout
                && one.Program.Arguments.SequenceEqual(other.Program.Arguments)
                && one.Program with { Arguments = other.Program.Arguments } == other.Program,
            _ => a.Target == b.Target,
        };

    /// <summary>The effect of a track until its first probe completes.</summary>
    private static TrackEffect InitialEffect(TrackSettings track) =>
        track.Weight == 0 ? new TrackEffect(true, 0)
        : track.InitFail && track.Target is not FileTarget ? TrackEffect.FromResult(track, passed: false)
        : default;

    private void SetResult(TrackSettings track, TrackEffect effect, string detail)
    {
        lock (_gate)
        {
            // Ignore the result if it comes from a probe that was started under a previous configuration.
            if (!_states.TryGetValue(track.Name, out var before) || !ReferenceEquals(before.Settings, track))
                return;
            if (before.Effect != effect || before.IsPending || before.Detail != detail)
            {
                PublishState(
                    new TrackState(track, false, effect, detail, before.Effect == effect ? before.Timestamp : _time.GetTimestamp()));
            }
        }
    }

    private void PublishState(TrackState state)
    {
        lock (_gate)
        {
            _states[state.Name] = state;
            _applyEffect(state);
            _observers.ForEach(observer => observer(state));
        }
    }

    private sealed class Subscription(Action end) : IDisposable
    {
        public void Dispose() => end();
    }
}
