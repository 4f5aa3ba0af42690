using HaActors.Net.Model.Vips;
using HaActors.Net.Wire;
using Microsoft.Extensions.Logging;

namespace HaActors.Net.Redundancy.Runtime;

/// <summary>The log messages of the redundancy engine. Pass them to <see cref="Notifier"/>, because logging can block.</summary>
internal static partial class RedundancyLog
{
    [LoggerMessage(LogLevel.Warning,
        "VIPs with accept = false are disabled on this node, because nftables rejected their rules: {Reason}.")]
    public static partial void AcceptRulesRejected(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip}: cannot send an advert to {Destination} on {Link}; another node may take over while this "
        + "node still holds the address. Repeats are not logged for a minute.")]
    public static partial void AdvertNotSent(ILogger logger, string vip, string destination, string link);

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    public static partial void NoCrashGuard(ILogger logger, string problem);

    [LoggerMessage(LogLevel.Warning, "Dropped an advert on {Link}: {Reason}. Repeats are not logged for a minute.")]
    public static partial void AdvertDropped(ILogger logger, string link, DropReason reason);

    [LoggerMessage(LogLevel.Warning, "VIPs on {Link} cannot start: {Reason}. Other VIPs are not affected.")]
    public static partial void LinkUnavailable(ILogger logger, string link, string reason);

    [LoggerMessage(LogLevel.Warning,
        "Interface {Link} has no IPv6 link-local address to send adverts from. Its IPv6 VIPs start when it has one.")]
    public static partial void NoLinkLocalAddress(ILogger logger, string link);

    [LoggerMessage(LogLevel.Warning, "Cannot send heartbeats on {Link}, so node failures take longer to detect: {Reason}")]
    public static partial void NoHeartbeats(ILogger logger, string link, string reason);

    [LoggerMessage(LogLevel.Warning,
        "The redundancy thread runs at ordinary priority, so adverts may be late under load. Grant the process CAP_SYS_NICE.")]
    public static partial void NoRealtimePriority(ILogger logger);

    [LoggerMessage(LogLevel.Warning,
        "Cannot lock the process memory ({Reason}), so adverts may be late when memory is low. Grant the process CAP_IPC_LOCK.")]
    public static partial void MemoryNotLocked(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Warning, "The redundancy thread woke {Milliseconds} ms late: the machine or the process stalled. Master "
        + "timeouts are extended, because adverts may be waiting unread. Repeats are not logged for a minute.")]
    public static partial void Stalled(ILogger logger, long milliseconds);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip} joins the election {Seconds:0.###} s after the start (startup-delay).")]
    public static partial void StartDelayed(ILogger logger, string vip, double seconds);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip}: cannot add its addresses to {Link}: {Reason}. Trying again later.")]
    public static partial void AddressesNotAdded(ILogger logger, string vip, string link, string reason);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip}: cannot remove its addresses from {Link}: {Reason}. They expire within two seconds.")]
    public static partial void AddressesNotRemoved(ILogger logger, string vip, string link, string reason);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip}: cannot add its {Entry}: {Reason}. The node keeps the VIP, and keeps trying.")]
    public static partial void RoutingNotAdded(ILogger logger, string vip, RoutingEntry entry, string reason);

    [LoggerMessage(LogLevel.Warning, "VIP {Vip} cannot start: {Reason}. Retrying every {Seconds:0} s.")]
    public static partial void VirtualMacFailed(ILogger logger, string vip, string reason, double seconds);

    [LoggerMessage(LogLevel.Warning, "An observer of the redundancy engine failed: {Reason}")]
    public static partial void ObserverFailed(ILogger logger, string reason);

    [LoggerMessage(LogLevel.Debug, "{Decision}")]
    public static partial void Decision(ILogger logger, string decision);
}
