using System.Collections.Immutable;
using System.Diagnostics;
using HaActors.Net.Model;
using HaActors.Net.Wire;

namespace HaActors.Net.Steering.Flows;

/// <summary>
/// Counts this host's TCP connections per local address. Many VIPs request counts at the same time, and one scan of the kernel's table
/// serves all requests that were made before the scan. Used by one thread.
/// </summary>
/// <param name="countAll">Counts connections by local address, which scans the kernel's whole table.</param>
internal sealed class ConnectionCounts(Func<Dictionary<WireAddress, int>> countAll)
{
    private Dictionary<WireAddress, int> _counts = [];
    private long _countedAt;

    /// <param name="requestedAt">
    /// When the count was requested (<see cref="Stopwatch.GetTimestamp"/>). The returned count was taken no earlier than this time.
    /// </param>
    public int CountFor(ImmutableArray<IpPrefix> addresses, long requestedAt)
    {
        if (_countedAt <= requestedAt)
            (_countedAt, _counts) = (Stopwatch.GetTimestamp(), countAll());
        return addresses.Sum(address => _counts.GetValueOrDefault(WireAddress.From(address.Address)));
    }
}
