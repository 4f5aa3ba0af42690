using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Status;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>An interface that the engine uses.</summary>
/// <param name="Interface">The interface name.</param>
/// <param name="Address">The node's own IPv4 address, used as the advert source; null for the interface's primary address.</param>
/// <param name="NeedsV4">Whether the interface must have such an address; false if it has only IPv6 VIPs.</param>
public sealed record RedundancyLink(string Interface, IPAddress? Address, bool NeedsV4 = true)
{
    /// <inheritdoc cref="EngineLink.IsPassive"/>
    public bool IsPassive { get; init; }
}

/// <summary>What the redundancy engine passes to the next program of this process.</summary>
/// <param name="Nftables">The descriptor that owns the engine's tables; negative for none.</param>
/// <param name="Owned">The planned priority of each VIP whose addresses stay assigned.</param>
/// <param name="Links">The virtual MAC links of those VIPs.</param>
public sealed record RedundancyHandoff(int Nftables, Dictionary<string, byte> Owned, string[] Links)
{
    /// <summary>The routes and rules of those VIPs.</summary>
    public string[]? Routing { get; init; }
}

/// <summary>Startup options of the redundancy engine.</summary>
public sealed record RedundancyOptions
{
    /// <summary>
    /// SCHED_FIFO priority of the redundancy thread, 1-99; 0 for normal scheduling. A missing permission is logged and is not an error.
    /// </summary>
    public int RealtimePriority { get; init; } = 50;

    /// <summary>Whether a child process removes the addresses if this process crashes.</summary>
    public bool CrashGuard { get; init; } = true;

    /// <summary>
    /// The descriptor that owns the kernel forwarding rules; negative for none. The crash guard keeps it open until the addresses are
    /// removed. If the descriptor closed earlier, the rules would vanish and the kernel would deliver packets locally instead of forwarding
    /// them.
    /// </summary>
    public int KeptOpen { get; init; } = -1;

    /// <summary>The state of the engine before an upgrade; null at a normal start.</summary>
    public RedundancyHandoff? Inherited { get; init; }

    /// <summary>The cluster name. Nodes with the same name monitor each other.</summary>
    public string Cluster { get; init; } = "";

    /// <summary>
    /// Values such as seeds and VIPs, of which two nodes of one cluster have at least one in common. They distinguish clusters that have
    /// the same name.
    /// </summary>
    public ImmutableArray<string> Traits { get; init; } = [];

    /// <summary>Shared with the other components of this process that change ARP settings.</summary>
    public ArpSettings Arp { get; init; } = new();

    /// <summary>Receives reports of kernel state that other programs have removed.</summary>
    public KernelDriftEvents DriftEvents { get; init; } = new();

    /// <summary>Receives the routes and rules that cannot be added; null if not needed.</summary>
    public NodeProblems? Problems { get; init; }

    /// <summary>The VIPs that start without listening first. The engine adds to them. Null to treat no VIP as new.</summary>
    public ServedVips? Served { get; init; }

    /// <summary>Receives the owners, conflicts and heartbeats that the engine observes; null if not needed.</summary>
    public SegmentMonitor? Wire { get; init; }

    /// <summary>
    /// Called with the addresses of a node that no longer serves traffic. Runs on the redundancy thread and must not block.
    /// </summary>
    public Action<ImmutableArray<IPAddress>> NodeEnded { get; init; } = _ => { };

    /// <summary>Called on the notifier thread. At debug level it receives each state machine decision.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;

    /// <summary>Returns <see cref="RedundancyLink.Address"/> for an interface that is opened at its first VIP.</summary>
    public Func<string, IPAddress?> SourceOn { get; init; } = _ => null;

    /// <summary>Opens the port of an interface. Tests replace it.</summary>
    public Func<InterfaceInfo, ILinkPort> OpenPort { get; init; } = info => new PcapLinkPort(info);

    /// <summary>Opens the heartbeat socket of an interface. Tests replace it.</summary>
    public Func<InterfaceInfo, IHeartbeatSocket> OpenHeartbeatSocket { get; init; } =
        info => new HeartbeatSocket(info.Index, isV6Only: info.OwnV4.IsEmpty);
}
