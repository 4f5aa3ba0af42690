using System.Net;
using HaActors.Config;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;
using AkkaSetup = Akka.Actor.Setup.Setup;

namespace HaActors.Host.Peers;

/// <summary>
/// Decides whether <see cref="PeerTransport"/> listens. A node without cluster settings keeps its port closed until there is evidence that
/// it belongs to a cluster after all, for example as a first node that only the other nodes' files name. One per process. Thread-safe.
/// </summary>
internal sealed partial class ClusterPort : AkkaSetup
{
    private const int MaxRecentPeers = 8;

    private readonly TaskCompletionSource _needed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IPEndPoint _endpoint;
    private readonly bool _isExposedIfOpen;
    private readonly ILogger _logger;
    private volatile bool _isOpen;
    private volatile IPAddress[] _recentPeers = [];

    public ClusterPort(HostSettings settings, ILogger logger)
    {
        _endpoint = new IPEndPoint(settings.Services.Node.Address, settings.Cluster.Port);
        _isExposedIfOpen = settings.Cluster.IsUnauthenticated && !IPAddress.IsLoopback(_endpoint.Address);
        _logger = logger;
        if (!settings.Cluster.IsStandalone)
            _needed.SetResult();
    }

    /// <summary>Completes when the port must be opened.</summary>
    public Task Needed => _needed.Task;

    /// <summary>The addresses from which the latest peers have connected.</summary>
    public IEnumerable<IPAddress> RecentPeers => _recentPeers;

    /// <summary>The notice for the status if other hosts can join without authentication; otherwise null.</summary>
    public string? Notice => _isOpen && _isExposedIfOpen
        ? $"Note: the cluster port {_endpoint} has no key, so any host that reaches it can join. Run haactors cluster-key."
        : null;

    /// <param name="reason">Completes the sentence "opening the cluster port because".</param>
    public void Open(string reason)
    {
        if (_needed.TrySetResult())
            LogOpening(_logger, _endpoint, reason);
    }

    /// <summary>Opens the port as soon as another node with this cluster's name sends heartbeats on the segment of a VIP.</summary>
    public void OpenForPeersOn(SegmentMonitor segment)
    {
        segment.Changed += OpenIfPeerIsPresent;
        OpenIfPeerIsPresent();

        void OpenIfPeerIsPresent()
        {
            if (!Needed.IsCompleted && segment.Current.Peers is [var peer, ..])
                Open($"another node runs at {peer.Addresses[0]}");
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
