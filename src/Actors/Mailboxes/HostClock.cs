using System.Collections.Immutable;
using HaActors.Actors.Model;

namespace HaActors.Actors.Mailboxes;

/// <summary>The present state of a mail host on this node.</summary>
/// <param name="IsUp">Null before the first check.</param>
public sealed record HostObservation(string Host, bool? IsUp, bool IsDrained);

/// <summary>
/// Measures how long each host has been up or down on this node. Time in which no host is up does not count as down: the fault is then
/// more likely this node's or the storage's, and after it all hosts get the same time to return.
/// </summary>
internal sealed class HostClock
{
    /// <summary>Longer than a restart of the mail server.</summary>
    public static readonly TimeSpan LeaveAfter = TimeSpan.FromSeconds(30);

    /// <summary>A return interrupts the host's users again, so a host that flaps stays out.</summary>
    public static readonly TimeSpan ReturnAfter = TimeSpan.FromSeconds(60);

    private Dictionary<string, (bool? IsUp, TimeSpan Since)> _states = [];

    public ImmutableArray<HostView> Update(IReadOnlyList<HostObservation> hosts, TimeSpan now)
    {
        var isAnyUp = hosts.Any(host => host.IsUp == true);
        _states = hosts.ToDictionary(host => host.Host, host => (host.IsUp, FindStart(host)));
        return [.. hosts.Select(host => new HostView(host.Host, Judge(host.IsUp, now - _states[host.Host].Since), host.IsDrained))];

        TimeSpan FindStart(HostObservation host) =>
            isAnyUp && _states.TryGetValue(host.Host, out var known) && known.IsUp == host.IsUp ? known.Since : now;
    }

    private static HostHealth Judge(bool? isUp, TimeSpan duration) => isUp switch
    {
        null => HostHealth.Unknown,
        true => duration >= ReturnAfter ? HostHealth.Proven : HostHealth.Up,
        false => duration >= LeaveAfter ? HostHealth.Failed : HostHealth.Down,
    };
}
