using System.Collections.Immutable;
using HaActors.Net.Redundancy;
using HaActors.Net.Steering;

namespace HaActors.Net.Relay;

/// <summary>Schedules the probes that test whether peers return segments, and evaluates them. Has no clock and no I/O.</summary>
internal sealed class ReturnPaths
{
    /// <summary>The number of failed rounds after which the path to a member counts as blocked.</summary>
    public const int MaxFailures = 6;

    // A starting node has no rules yet. Where the network drops heartbeats, every peer looks like one.
    private const int MaxFailuresWhileStarting = 20;

    // A little shorter than the intervals of the relay's timer.
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(400);
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);

    private readonly Dictionary<RelayPath, PathState> _paths = [];
    private readonly HashSet<RelayPath> _proven = [];       // a proof outlasts the silence of its peer

    /// <summary>True while a path is neither proven nor blocked.</summary>
    public bool IsTesting => _paths.Values.Any(state => state is { Failures: > 0, IsBlocked: false });

    public bool IsBlocked(RelayPath path) => _paths.GetValueOrDefault(path).IsBlocked;

    public RelayProof Summarize(string interfaceName, List<ObservedPeer> peers)
    {
        var proven = peers.FindAll(each => _proven.Contains(PathTo(each)));

        // The first round has no earlier probe to evaluate.
        var failing = peers.Except(proven).Where(each => each.Report is not null && _paths.GetValueOrDefault(PathTo(each)).Failures > 1)
            .ToList();
        return new RelayProof(
            [.. proven.Select(each => each.Heard).OfType<NodeLiveness>().Select(heard => heard.Mac)],
            [.. failing.Select(each => each.Name)],
            failing.Exists(each => IsBlocked(PathTo(each))));

        RelayPath PathTo(ObservedPeer peer) => new(interfaceName, peer.Peer.Mac);
    }

    public void Forget(RelayPath path) => _paths.Remove(path);

    /// <summary>Discards the failures that the peer's state explains. Call it before the other methods use that state.</summary>
    public void Update(RelayPath path, ObservedPeer peer)
    {
        var state = _paths.GetValueOrDefault(path);
        if (!peer.IsTestable && !state.IsBlocked)
            _paths.Remove(path);
        else if (peer.HasStarted && !state.HasStarted)
            _paths[path] = new PathState { HasStarted = true };
    }

    /// <summary>Returns true if a probe is due, and assumes that it is sent.</summary>
    public bool TryBeginProbe(RelayPath path, ObservedPeer peer, TimeSpan now)
    {
        var state = _paths.GetValueOrDefault(path);
        if (!peer.IsTestable || now < state.NextProbe)
            return false;
        _paths[path] = state with { NextProbe = now + RetryInterval };
        return true;
    }

    /// <returns>True if a path has become blocked or usable.</returns>
    public bool OnProbed(ImmutableDictionary<RelayPath, bool> results, TimeSpan now)
    {
        var hasChanged = false;
        foreach (var (path, hasReturned) in results)
        {
            if (!_paths.TryGetValue(path, out var before))
                continue;

            var state = before with { Failures = hasReturned ? 0 : Math.Min(before.Failures + 1, before.Limit) };
            _paths[path] = hasReturned || state.IsBlocked ? state with { NextProbe = now + Interval } : state;
            if (hasReturned)
                _proven.Add(path);
            else if (state.IsBlocked)
                _proven.Remove(path);
            hasChanged |= state.IsBlocked != before.IsBlocked;
        }

        return hasChanged;
    }

    private readonly record struct PathState(int Failures, bool HasStarted, TimeSpan NextProbe)
    {
        public int Limit => HasStarted ? MaxFailures : MaxFailuresWhileStarting;

        public bool IsBlocked => Failures >= Limit;
    }
}
