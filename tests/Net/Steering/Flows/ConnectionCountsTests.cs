using System.Diagnostics;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Steering.Flows;
using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Steering.Flows;

public sealed class ConnectionCountsTests
{
    private static readonly IPAddress Address = IPAddress.Parse("10.77.0.101");

    private int _scans;

    [Fact]
    public void Simultaneous_queries_share_one_scan_of_the_connections_and_a_later_query_scans_again()
    {
        var counts = new ConnectionCounts(Scan);
        var requestedAt = Stopwatch.GetTimestamp();
        Assert.All(Enumerable.Range(0, 250), _ => Assert.Equal(1, Count(counts, requestedAt)));
        Assert.Equal(2, Count(counts, Stopwatch.GetTimestamp()));
    }

    private static int Count(ConnectionCounts counts, long requestedAt) => counts.CountFor([new IpPrefix(Address, 32)], requestedAt);

    // Reports the number of scans so far as the connection count.
    private Dictionary<WireAddress, int> Scan() => new() { [WireAddress.From(Address)] = ++_scans };
}
