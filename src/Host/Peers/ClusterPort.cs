using System.Net;
using HaActors.Config;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;
using AkkaSetup = Akka.Actor.Setup.Setup;

namespace HaActors.Host.Peers;

/// <summary>
/// Decides whether <see cref="PeerTransport"/> listens. A node without a key and cluster settings keeps its port closed. In a laboratory,
/// it opens the port on evidence of a cluster, for example as a first node that only the other nodes' files name. One per process.
/// Thread-safe.
/// </summary>
internal sealed partial class ClusterPort : AkkaSetup
{
    private const int MaxRecentPeers = 8;

    private readonly TaskCompletionSource _needed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IPEndPoint _endpoint;
    private readonly bool _isExposedIfOpen;
    private readonly bool _isInsecure;
    private readonly ILogger _logger;
    private volatile SegmentMonitor? _segment;
    private volatile bool _isOpen;
    private volatile IPAddress[] _recentPeers = [];

    public ClusterPort(HostSettings settings, ILogger logger)
    {
        _endpoint = new IPEndPoint(settings.Services.Node.Address, settings.Cluster.Port);
        _isExposedIfOpen = settings.Cluster.IsUnauthenticated && !IPAddress.IsLoopback(_endpoint.Address);
        _isInsecure = settings.Cluster.IsInsecure;
        _logger = logger;
        if (!settings.Cluster.IsStandalone)
            _needed.SetResult();
    }

    /// <summary>Completes when the port must be opened.</summary>
    public Task Needed => _needed.Task;

    /// <summary>The addresses from which the latest peers have connected.</summary>
    public IEnumerable<IPAddress> RecentPeers => _recentPeers;

    /// <summary>What the status reports about a missing key, or null.</summary>
    public string? Notice
    {
        get
        {
            if (_isOpen && _isExposedIfOpen)
                return $"Note: the cluster port {_endpoint} has no key, so any host that reaches it can join. Run haactors cluster-key.";
            return !Needed.IsCompleted && _segment?.Current.Peers.FirstOrDefault(each => !each.IsSilent) is { } peer
                ? $"Note: this node and {peer.Addresses[0]} fail over by VRRP or CARP, but are not a cluster. A cluster key would add "
                    + "moves that keep connections, and a shared configuration, health checks and bans. Run haactors invite."
                : null;
        }
    }

    /// <summary>True if any host can join, although the operator has not permitted that.</summary>
    public bool IsUnsafe => _isOpen && _isExposedIfOpen && !_isInsecure;

    /// <summary>True if this process will never be in a cluster, because it has no key.</summary>
    public bool StaysClosed => !Needed.IsCompleted && _isExposedIfOpen && !_isInsecure;

    /// <summary>Returns false if the port stays closed, because any host could join.</summary>
    /// <param name="reason">Completes the sentence "opening the cluster port because".</param>
    public bool TryOpen(string reason)
    {
        if ((_isInsecure || !_isExposedIfOpen) && _needed.TrySetResult())
            LogOpening(_logger, _endpoint, reason);
        return Needed.IsCompleted;
    }

    /// <summary>Tries to open the port as soon as another node with this cluster's name sends heartbeats on the segment of a VIP.</summary>
    public void OpenForPeersOn(SegmentMonitor segment)
    {
        _segment = segment;
        segment.Changed += OpenIfPeerIsPresent;
        OpenIfPeerIsPresent();

        void OpenIfPeerIsPresent()
        {
            if (!Needed.IsCompleted && segment.Current.Peers is [var peer, ..])
                TryOpen($"another node runs at {peer.Addresses[0]}");
        }
    }

    public void OnOpened() => _isOpen = true;

    public void OnPeerConnected(IPAddress address)
    {
        lock (_needed)
            _recentPeers = [.. _recentPeers.Prepend(address).Distinct().Take(MaxRecentPeers)];
    }

    public void ForgetPeer(IPAddress address)
    {
        lock (_needed)
            _recentPeers = [.. _recentPeers.Except([address])];
    }

    public void OnOpenFailed(string reason) => LogOpenFailed(_logger, _endpoint, reason);

    [LoggerMessage(LogLevel.Warning,
        "opening the cluster port {Endpoint} without a key, because {Reason}; set ha.cluster.seeds and run `haactors cluster-key`")]
    private static partial void LogOpening(ILogger logger, IPEndPoint endpoint, string reason);

    [LoggerMessage(LogLevel.Error, "cannot listen on the cluster port {Endpoint}: {Reason}")]
    private static partial void LogOpenFailed(ILogger logger, IPEndPoint endpoint, string reason);
}
