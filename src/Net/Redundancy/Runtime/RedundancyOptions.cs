using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Link;
using HaActors.Net.Status;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>An interface that the engine uses.</summary>
/// <param name="Interface">Name.</param>
/// <param name="Address">The node's own IPv4 address there, source of its adverts; null: the interface's primary one.</param>
/// <param name="NeedsV4">Whether the interface must have such an address; false where only VIPs of IPv6 are.</param>
public sealed record RedundancyLink(string Interface, IPAddress? Address, bool NeedsV4 = true);

/// <summary>What an engine can be told at its start.</summary>
public sealed record RedundancyOptions
{
    /// <summary>SCHED_FIFO priority of the redundancy thread, 1-99; 0: ordinary. Not being permitted is a notice, no failure.</summary>
    public int RealtimePriority { get; init; } = 50;

    /// <summary>Whether the process's memory is locked. Not being permitted is a notice, no failure.</summary>
    public bool LockMemory { get; init; } = true;

    /// <summary>Whether a child process takes the addresses off when this process crashes.</summary>
    public bool CrashGuard { get; init; } = true;

    /// <summary>
    /// A descriptor that the crash guard keeps open until the addresses are gone; negative: none. The kernel passes packets on as long as it is open, and would take
    /// them for this machine's own after that.
    /// </summary>
    public int KeptOpen { get; init; } = -1;

    /// <summary>Name of the cluster: its nodes watch over each other.</summary>
    public string Cluster { get; init; } = "";

    /// <summary>Shared with who else changes them in this process.</summary>
    public ArpSettings Arp { get; init; } = new();

    /// <summary>Hears what other programs take away.</summary>
    public SystemNews News { get; init; } = new();

    /// <summary>Receives the owners, rivals and heartbeats that the engine observes; null: they are not needed.</summary>
    public WireMonitor? Wire { get; init; }

    /// <summary>Hears of a node that serves nobody any more, by its addresses; called on the redundancy thread, and must not wait.</summary>
    public Action<ImmutableArray<IPAddress>> NodeEnded { get; init; } = _ => { };

    /// <summary>Takes one sentence for the operator; called on the engine's notifying thread.</summary>
    public Action<string> Notice { get; init; } = _ => { };

    /// <summary>Takes one line for each decision of each VIP's machine, on the same thread; null: nobody wants them.</summary>
    public Action<string>? Trace { get; init; }

    /// <summary>Opens the port of an interface; another one serves tests.</summary>
    public Func<InterfaceInfo, ILinkPort> OpenPort { get; init; } = info => new PcapLinkPort(info);

    /// <summary>Opens an interface for beats; another one serves tests.</summary>
    public Func<InterfaceInfo, IBeatPort> OpenBeats { get; init; } = info => new BeatPort(info.Index);
}
