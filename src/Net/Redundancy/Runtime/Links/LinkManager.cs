using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;
using HaActors.Net.Redundancy.Runtime.Addresses;
using HaActors.Net.Redundancy.Runtime.Timing;
using HaActors.Net.Wire;

namespace HaActors.Net.Redundancy.Runtime.Links;

/// <summary>Opens the ports of interfaces, reopens them after a failure, and queries interface details for the redundancy thread.</summary>
internal sealed class LinkManager(RedundancyLoop loop, RedundancyOptions options, CrashCleanupList cleanup, Notifier notifier)
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(100);

    // Time allowed for replacing an address before the VIPs are released. DHCP clients and network managers remove and re-add addresses.
    private static readonly TimeSpan AddressGracePeriod = TimeSpan.FromMilliseconds(100);

    private static readonly TimeSpan NeighbourCacheLifetime = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Dictionary<(string Name, bool IsPassive), EngineLink> _links = [];
    private readonly HashSet<EngineLink> _withoutV4 = [];       // links being polled for an own address; notifier thread only
    private readonly HashSet<string> _waiting = [];     // links whose missing link-local address was logged; notifier thread only
    private readonly HashSet<EngineLink> _withV6Route = [];     // notifier thread only
    private long _lostBefore;       // frames lost by closed ports
    private volatile bool _isClosed;

    /// <summary>Frames lost because a kernel capture buffer was full. Thread-safe.</summary>
    public long Lost
    {
        get
        {
            lock (_gate)
                return Volatile.Read(ref _lostBefore) + _links.Values.Sum(link => link.Port.Lost);
        }
    }

    /// <summary>Returns the link for an interface, opening it if necessary. Thread-safe.</summary>
    /// <exception cref="LinkException">The link cannot be opened.</exception>
    public EngineLink Open(RedundancyLink settings)
    {
        lock (_gate)
        {
            if (_links.TryGetValue((settings.Interface, settings.IsPassive), out var known))
                return known;
            var info = InterfaceInfo.Find(settings.Interface);
            var link = info is null
                ? new EngineLink(new InterfaceInfo(settings.Interface, 0, false, default, []), default, new NullLinkPort())
                {
                    CapturePriority = options.RealtimePriority,
                    IsPassive = settings.IsPassive,
                    IsCaptureStopped = true,
                }
                : new EngineLink(info, SourceOf(settings, info), options.OpenPort(info))
                {
                    CapturePriority = options.RealtimePriority,
                    IsPassive = settings.IsPassive,
                    Heartbeats = settings.IsPassive ? null : OpenHeartbeatSocket(info),
                    FailoverTime = ReadFailoverTime(info),
                };
            _links.Add((settings.Interface, settings.IsPassive), link);
            loop.Post(() => loop.AddLink(link));
            if (info is not null)
                StartCapture(link, link.Port);
            else
                notifier.Post(() => ReopenPort(link));
            if (link.UnavailableReason(!settings.NeedsV4) is { } reason)
                notifier.Log(RedundancyLog.LinkUnavailable, link.Name, reason);
            if (settings.NeedsV4 && link.UnavailableReason(v6: false) is not null)
                notifier.Post(() => PollForSource(link, settings));
            return link;
        }
    }

    /// <summary>Reopens the port of a link whose capture has stopped, or schedules a retry. Runs on the notifier thread.</summary>
    public void ReopenPort(EngineLink link)
    {
        if (_isClosed)
            return;
        try
        {
            if (InterfaceInfo.Find(link.Name) is { HasCarrier: true } info)
            {
                Interlocked.Add(ref _lostBefore, link.Port.Lost);
                link.Port.Dispose();
                var port = options.OpenPort(info);
                var hasEnded = StartCaptureOrClose(link, port);
                var heartbeats = link.IsPassive ? null : OpenHeartbeatSocket(info);
                var failoverTime = ReadFailoverTime(info);
                loop.Post(() =>
                {
                    link.Heartbeats?.Dispose();
                    link.Heartbeats = heartbeats;
                    link.FailoverTime = failoverTime;
                    loop.Links.Restore(link, info, port);
                    if (hasEnded())
                        loop.Links.OnCaptureStopped(link);     // the new port stopped before the link was restored
                });
                return;
            }
        }
        catch (Exception e) when (e is LinkException or LinuxException)
        {
            // The interface disappeared between the query and the open.
        }

        notifier.Delay(RetryInterval, () => ReopenPort(link));
    }

    /// <summary>
    /// Checks whether a link has lost the last of the node's own IPv4 addresses, and if so polls for a new one. Runs on the notifier
    /// thread.
    /// </summary>
    public void CheckV4(EngineLink link)
    {
        if (!_isClosed && _withoutV4.Add(link))
            notifier.Delay(AddressGracePeriod, () => PollForV4(link, hasLost: false));
    }

    /// <summary>Reports the links that have lost or regained the routes of their IPv6 VIPs. Runs on the notifier thread.</summary>
    public void CheckV6Routes()
    {
        var all = cleanup.OpenVips.SelectMany(vip => vip.V6Subnets(), (vip, subnet) => (vip.Interface, Subnet: subnet));
        foreach (var subnets in all.GroupBy(each => each.Interface, each => each.Subnet))
        {
            EngineLink? link;
            lock (_gate)
                link = _links.GetValueOrDefault((subnets.Key, IsPassive: false));
            var exists = subnets.Any(subnet => !V6Routes.IsMissing(subnets.Key, subnet));
            if (link is null || !(exists ? _withV6Route.Add(link) : _withV6Route.Remove(link)))
                continue;
            loop.Post(() => loop.Links.SetV6Lost(link, !exists));
        }
    }

    /// <summary>
    /// Looks up the link's source addresses for IPv6 adverts, or schedules a retry. Duplicate address detection takes a second or two after
    /// the interface comes up. Runs on the notifier thread.
    /// </summary>
    public void FindLinkLocal(EngineLink link)
    {
        if (link.IsLinkLocalLookupPending || _isClosed)
            return;
        InterfaceInfo? info;
        try
        {
            info = InterfaceInfo.Find(link.Name);
        }
        catch (LinuxException)
        {
            RetryFindLinkLocal(link);
            return;
        }

        if (info is not { HasCarrier: true })
            return;     // the lookup is repeated when the link is back
        if (!info.LinkLocal.IsNone)
            loop.Post(() => loop.Links.OnV6Available(link, info));
        if (info.IsDuplicateDetectionDone && !info.LinkLocal.IsNone)
            return;

        if (info.LinkLocal.IsNone && _waiting.Add(link.Name))
            notifier.Log(RedundancyLog.NoLinkLocalAddress, link.Name);
        RetryFindLinkLocal(link);
    }

    /// <summary>
    /// Looks up the neighbours that a new Master should probe. VIPs that take over together share one lookup. Runs on the notifier thread.
    /// </summary>
    public void FindNeighbours(VipMachine machine)
    {
        var probes = NeighbourProbe.Create(
            machine.Addresses.Select(address => address.Address), ReadNeighbours(machine.Link), Math.Max(1, cleanup.Count));
        if (probes.Length > 0)
            loop.Post(() => loop.Announcer.StartProbes(machine, probes));
    }

    /// <summary>
    /// Looks up the hosts that show whether this node is isolated. An empty result keeps the earlier one, because the kernel forgets the
    /// neighbours that it cannot reach. Runs on the notifier thread.
    /// </summary>
    public void FindProbeTargets(EngineLink link)
    {
        if (ReadNeighbours(link).ToArray() is { Length: > 0 } neighbours)
            loop.Post(() => link.Isolation.Neighbours = neighbours);
    }

    /// <summary>Looks up the routers. An empty result keeps the earlier one. Runs on the notifier thread.</summary>
    public void FindGateways(EngineLink link)
    {
        try
        {
            if (NeighbourTable.Read(link.Index, resolvesGateways: true).Where(each => each.IsGateway).ToArray() is { Length: > 0 } found)
                loop.Post(() => link.Gateways = found);
        }
        catch (LinuxException)
        {
            // The interface has gone.
        }
    }

    /// <summary>
    /// Makes the kernel immediately retry address resolution for neighbours that it could not resolve while the link was down. Runs on the
    /// notifier thread.
    /// </summary>
    public static void ResetFailedNeighbours(EngineLink link)
    {
        try
        {
            NeighbourTable.DeleteUnresolved(link.Index);
        }
        catch (LinuxException)
        {
            // Ignore the failure, because the kernel retries address resolution within a second anyway.
        }
    }

    /// <summary>Stops reopening ports.</summary>
    public void Close() => _isClosed = true;

    /// <summary>Closes the ports, once the threads have ended.</summary>
    public void ClosePorts()
    {
        foreach (var link in _links.Values)
        {
            link.Port.Dispose();
            link.Heartbeats?.Dispose();
        }
    }

    private static IReadOnlyList<NeighbourEntry> ReadNeighbours(EngineLink link)
    {
        try
        {
            if (link.NeighboursAt == 0 || link.Now - link.NeighboursAt > NeighbourCacheLifetime.TotalSeconds * Ticks.PerSecond)
                (link.Neighbours, link.NeighboursAt) = (NeighbourTable.Read(link.Index), link.Now);
            return link.Neighbours;
        }
        catch (LinuxException)
        {
            return [];     // the interface has gone
        }
    }

    private IHeartbeatSocket? OpenHeartbeatSocket(InterfaceInfo info)
    {
        try
        {
            return options.OpenHeartbeatSocket(info);
        }
        catch (LinuxException e)
        {
            notifier.Log(RedundancyLog.NoHeartbeats, info.Name, e.Message);
            return null;
        }
    }

    private static long ReadFailoverTime(InterfaceInfo info) => (long)BondFailover.ReadTime(info.Index).TotalMicroseconds;

    /// <summary>Returns default if the interface does not have the address yet.</summary>
    private static WireAddress SourceOf(RedundancyLink settings, InterfaceInfo info) =>
        settings.Address is null ? info.OwnV4.FirstOrDefault()
        : info.OwnV4.Contains(WireAddress.From(settings.Address)) ? WireAddress.From(settings.Address) : default;

    /// <summary>
    /// Polls for the node's own IPv4 address on an interface that lacks it or does not exist yet. Runs on the notifier thread.
    /// </summary>
    private void PollForSource(EngineLink link, RedundancyLink settings)
    {
        var source = default(WireAddress);
        try
        {
            if (InterfaceInfo.Find(link.Name) is { } info)
                source = SourceOf(settings, info);
        }
        catch (LinuxException)
        {
            // The query fails when no file descriptor is available.
        }

        if (!source.IsNone)
            loop.Post(() => loop.Links.OnV4Available(link, source));
        else if (!_isClosed)
            notifier.Delay(RetryInterval, () => PollForSource(link, settings));
    }

    private void PollForV4(EngineLink link, bool hasLost)
    {
        InterfaceInfo? info = null;
        try
        {
            info = InterfaceInfo.Find(link.Name);
        }
        catch (LinuxException)
        {
            // The query fails when no file descriptor is available.
        }

        if (info is { OwnV4.IsEmpty: false } || _isClosed)
        {
            _withoutV4.Remove(link);
            if (hasLost && info is not null)
                loop.Post(() => loop.Links.OnV4Restored(link, info));
            else if (info is { Addresses: [var first, ..] } && !info.OwnV4.Contains(first))
                loop.Post(() => loop.Links.OnV4Replaced(link));
            return;
        }

        if (info is not null && !hasLost)
        {
            if (cleanup.OpenVips.Any(vip => vip.Interface == link.Name && !vip.IsV6))
                notifier.Log(RedundancyLog.LinkUnavailable, link.Name, link.MissingV4Message);
            loop.Post(() => loop.Links.OnV4Lost(link));
        }

        notifier.Delay(RetryInterval, () => PollForV4(link, hasLost || info is not null));
    }

    /// <returns>A function that returns true once the port has stopped unexpectedly.</returns>
    private Func<bool> StartCapture(EngineLink link, ILinkPort port)
    {
        var ended = 0;
        link.ResetCapturePriority();
        port.Start(link.EnqueueFrame, stopped: () =>
        {
            Volatile.Write(ref ended, 1);
            loop.Post(() => loop.Links.OnCaptureStopped(link));
        });
        return () => Volatile.Read(ref ended) == 1;
    }

    private Func<bool> StartCaptureOrClose(EngineLink link, ILinkPort port)
    {
        try
        {
            return StartCapture(link, port);
        }
        catch (LinkException)
        {
            port.Dispose();
            throw;
        }
    }

    private void RetryFindLinkLocal(EngineLink link)
    {
        link.IsLinkLocalLookupPending = true;
        notifier.Delay(RetryInterval, () =>
        {
            link.IsLinkLocalLookupPending = false;
            FindLinkLocal(link);
        });
    }
}
