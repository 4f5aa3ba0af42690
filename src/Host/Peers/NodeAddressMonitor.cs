using System.Net;
using System.Net.NetworkInformation;
using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Net.Native;
using Microsoft.Extensions.Logging;

namespace HaActors.Host.Peers;

/// <summary>
/// Warns when the node's own address disappears from the machine, for example after a new DHCP lease. The VIPs keep working, but peers
/// cannot reach the node, and neither the peers nor Akka can report the cause. One instance per process.
/// </summary>
/// <param name="readInterfaces">Reads the machine's current interfaces.</param>
/// <param name="onLost">Receives the warning for the operator.</param>
internal sealed partial class NodeAddressMonitor(
    NodeConfiguration settings, Func<Interfaces> readInterfaces, Action<string> onLost, ILogger logger)
{
    public static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(5);

    private int _misses;

    /// <summary>
    /// Warns only if the address is missing in two consecutive polls, because it may be absent briefly during a network restart.
    /// </summary>
    public void Poll()
    {
        var (own, link) = (settings.Node.Address, settings.Node.Interface);
        Interfaces now;
        try
        {
            now = readInterfaces();
        }
        catch (Exception e) when (e is IOException or NetworkInformationException or LinuxException)
        {
            return;     // The query fails if no file descriptor is free.
        }

        if (now.ByName.Values.Any(addresses => addresses.Any(prefix => prefix.Address.Equals(own))))
        {
            if (_misses > 1)
                LogRestored(logger, own);
            _misses = 0;
            return;
        }

        if (++_misses != 2)
            return;
        var floating = settings.Vips.SelectMany(vip => vip.Addresses).Select(prefix => prefix.Address).ToHashSet();
        var others = now.AddressesOf(link, own.AddressFamily)
            .Select(prefix => prefix.Address)
            .Where(address => !floating.Contains(address))
            .ToList();
        var text = $"{own}, the address of this node, is gone from {link}, which has "
            + $"{(others.Count == 0 ? "no other address" : string.Join(" ", others))}: no other node can reach this one. Restore the "
            + "address, or restart the node with a new one and update ha.cluster.seeds on all nodes that have it";
        LogLost(logger, text);
        onLost(text);
    }

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private static partial void LogLost(ILogger logger, string problem);

    [LoggerMessage(LogLevel.Information, "{Address}, the address of this node, is assigned to a local interface again")]
    private static partial void LogRestored(ILogger logger, IPAddress address);
}
