using System.Net.Sockets;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Status;
using HaActors.Net.Wire;

namespace HaActors.Net.Connections;

/// <summary>
/// Prepares for the death of a node. Each node polls its kernel for the connections to VIPs and publishes them. When a node is lost, the
/// next owner continues those that have a conntrack replica and tickles the other clients. Outlives the actors, which exchange the buckets.
/// </summary>
public sealed class ConnectionReplication : IDisposable
{
    /// <summary>With <see cref="FastInterval"/>, 1,000 per second. The relay limits the rate of the clients' replies.</summary>
    internal const int MaxTicklesPerRun = 250;

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan FastInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan ProblemLifetime = TimeSpan.FromMinutes(1);

    // Bounds the CPU share of polling: 100,000 connections are read every 5 s.
    private static readonly TimeSpan PausePerConnection = TimeSpan.FromMicroseconds(50);

    // Many short connections leave 100,000 closed sockets and more. Skipping them every 500 ms would cost 2% of a core.
    private static readonly TimeSpan PausePerClosedSocket = TimeSpan.FromMicroseconds(30);
    private static readonly TimeSpan MaxPauseForClosedSockets = TimeSpan.FromSeconds(5);

    // A conntrack dump visits every hash bucket. Without mode kernel, it finds only connections that other programs translate.
    private static readonly TimeSpan SlowConntrackInterval = TimeSpan.FromSeconds(5);

    private readonly IConnectionKernel _kernel;
    private readonly NodeProblems _problems;
    private readonly TimeProvider _time;
    private readonly OwnConnections _own = new();
    private readonly PeerConnections _peers;
    private readonly TickleQueue _tickles;
    private readonly ConntrackMirror _mirror;
    private readonly ITimer _timer;
    private readonly long _start;
    private volatile ReplicationScope _scope;
    private IReadOnlyList<ClientConnection> _translated = [];
    private IReadOnlyList<ClientConnection> _sockets = [];
    private (ReplicationScope?, IReadOnlyList<ClientConnection>?, IReadOnlyList<ClientConnection>?) _published;
    private TimeSpan _nextPoll;
    private TimeSpan _nextSocketPoll;
    private TimeSpan _nextConntrackPoll;

    public ConnectionReplication(NodeConfiguration settings, NodeProblems problems, TimeProvider time)
        : this(ReplicationScope.Of(settings), new ConnectionKernel(), problems, time) =>
        _timer.Change(Interval, Timeout.InfiniteTimeSpan);

    /// <summary>Does not start the timer: the caller invokes <see cref="Run"/>.</summary>
    internal ConnectionReplication(ReplicationScope scope, IConnectionKernel kernel, NodeProblems problems, TimeProvider time)
    {
        _scope = scope;
        _kernel = kernel;
        _problems = problems;
        _time = time;
        _start = time.GetTimestamp();
        _peers = new PeerConnections(time);
        _tickles = new TickleQueue(time);
        _mirror = new ConntrackMirror(kernel, _tickles, time);
        _timer = time.CreateTimer(_ => OnTimer(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <summary>Raised on a timer thread with this node's changed buckets.</summary>
    public event Action<IReadOnlyList<ConnectionBucket>>? Changed;

    /// <summary>Raised with the limit repeatedly while there are more connections.</summary>
    public event Action<int>? LimitReached;

    /// <summary>All buckets of this node.</summary>
    public IEnumerable<ConnectionBucket> OwnBuckets => _own.Buckets;

    public void Configure(NodeConfiguration settings) => _scope = ReplicationScope.Of(settings);

    public void Merge(ConnectionBucket bucket) => _peers.Merge(bucket);

    public void SetMembers(IEnumerable<string> nodes) => _peers.SetMembers(nodes);

    /// <summary>Call this after the relay has stopped waiting for the node.</summary>
    /// <param name="node">Null if the name is unknown, because the node is no longer a member.</param>
    public void OnNodeLeft(string? node) => _peers.OnNodeLeft(node);

    public void Dispose() => _timer.Dispose();

    internal void Run()
    {
        _peers.ExpireFormerMembers();
        if (_time.GetElapsedTime(_start) >= _nextPoll)
            ReportFailure(Poll, "poll", "Connections are not replicated, so they may hang when a node fails");
        ReportFailure(SendTickles, "tickle", "Idle clients of a failed node cannot be notified");
    }

    private void OnTimer()
    {
        Run();
        var interval = _tickles.IsEmpty && _scope.MirroredBinds.Count == 0 ? Interval : FastInterval;
        var now = _time.GetElapsedTime(0);
        _timer.Change(TimerGrid.Next(now, interval) - now, Timeout.InfiniteTimeSpan);
    }

    private void Poll()
    {
        var scope = _scope;
        if (scope.Vips.Count > 0)
            ReadKernel(scope);
        // Replicas also depend on the peers and on the time.
        if (_published == (scope, _sockets, _translated) && scope.MirroredBinds.Count == 0)
            return;
        _published = (scope, _sockets, _translated);
        var open = scope.Vips.Count > 0 ? SelectOpenConnections(scope) : [];
        if (open.Count > scope.MaxConnections)
            LimitReached?.Invoke(scope.MaxConnections);
        if (_own.Update(scope.Node, open, scope.MaxConnections) is { Count: > 0 } changed)
            Changed?.Invoke(changed);
    }

    private void ReadKernel(ReplicationScope scope)
    {
        var now = _time.GetElapsedTime(_start);
        if (scope.HasKernelFrontend || now >= _nextConntrackPoll)
        {
            _translated = _kernel.ListTranslated();
            _nextConntrackPoll = now + SlowConntrackInterval;
        }

        if (now >= _nextSocketPoll && _kernel.ListSockets() is var sockets && !ReferenceEquals(sockets, _sockets))
        {
            _sockets = sockets;
            var pause = PausePerClosedSocket * _kernel.CountClosedSockets();
            _nextSocketPoll = now + (pause < MaxPauseForClosedSockets ? pause : MaxPauseForClosedSockets);
        }

        _nextPoll = now + (PausePerConnection * (_sockets.Count + _translated.Count));
    }

    private List<ClientConnection> SelectOpenConnections(ReplicationScope scope)
    {
        var open = _sockets.Concat(_translated)
            .Where(connection => scope.Vips.Contains(connection.Vip.Address) && !scope.Mirrors(connection))
            .Select(connection => connection.WithoutTranslation)
            .ToList();
        if (scope.MirroredBinds.Count > 0)
        {
            var listed = _peers.ReadAll().Where(scope.Mirrors).ToHashSet();
            open.AddRange(_mirror.Reconcile(_translated.Where(scope.Mirrors), listed, _kernel.ReadOwnedAddresses()));
        }

        return open;
    }

    private void SendTickles()
    {
        foreach (var connection in _peers.TakeOrphans())
            _tickles.Add(connection);
        if (_tickles.IsEmpty)
            return;

        var owned = new HashSet<WireAddress>(_kernel.ReadOwnedAddresses().Intersect(_scope.Vips));
        _kernel.Tickle(_tickles.TakeDue().Where(connection => owned.Contains(connection.Vip.Address)).Take(MaxTicklesPerRun));
    }

    private void ReportFailure(Action action, string subject, string consequence)
    {
        try
        {
            action();
        }
        catch (Exception e) when (e is LinuxException or SocketException or IOException or UnauthorizedAccessException)
        {
            _problems.Raise(ProblemKind.Connections, subject, $"{consequence}: {e.Message}", lifetime: ProblemLifetime);
        }
    }
}
