using System.Globalization;
using HaActors.Net.Link;
using HaActors.Net.Steering;
using HaActors.Net.Steering.Flows;
using HaActors.Net.Wire;

namespace HaActors.Net.Connections;

/// <summary>The sockets and conntrack entries of the calling thread's network namespace.</summary>
internal sealed class ConnectionKernel : IConnectionKernel
{
    private List<ClientConnection> _sockets = [];
    private string _socketCounters = "";

    public IReadOnlySet<WireAddress> ReadOwnedAddresses() => LocalAddresses.ReadAll(includeLoopback: false);

    public IReadOnlyList<ClientConnection> ListSockets()
    {
        // A dump visits every hash bucket, so an idle node avoids it. Columns 6 and 9 are PassiveOpens and CurrEstab.
        var columns = ReadTcpStatistics("snmp", "Tcp:");
        var counters = $"{columns[6]} {columns[9]}";
        if (counters == _socketCounters)
            return _sockets;

        var sockets = new List<ClientConnection>();
        TcpSockets.VisitEstablished((client, clientPort, local, localPort) =>
            sockets.Add(new ClientConnection(new(client, clientPort), new(local, localPort))));
        _socketCounters = counters;
        return _sockets = sockets;
    }

    public int CountClosedSockets()
    {
        var words = ReadTcpStatistics("sockstat", "TCP:");
        return int.Parse(words[Array.IndexOf(words, "tw") + 1], CultureInfo.InvariantCulture);
    }

    public IReadOnlyList<ClientConnection> ListTranslated()
    {
        var found = new List<ClientConnection>();
        ForwardedFlows.VisitAll((in TrackedConnection entry) =>
        {
            var connection = new ClientConnection(new(entry.Client, entry.ClientPort), new(entry.Destination, entry.DestinationPort));
            if (entry.FollowsDestination)
                connection = connection with { Server = new(entry.Server, entry.ServerPort), SourcePort = entry.SourcePort };
            found.Add(connection);
        });
        return found;
    }

    public void Insert(IReadOnlyList<ClientConnection> connections)
    {
        if (connections.Count == 0)
            return;
        var timeout = SystemSettings.Read("net/netfilter/nf_conntrack_tcp_timeout_established");
        Delete(connections);
        TrackedConnections.CreateEntries(connections.Select(each => (ConntrackEntry.FamilyOf(each), ConntrackEntry.Encode(each, timeout))));
    }

    public void Delete(IReadOnlyList<ClientConnection> connections)
    {
        if (connections.Count > 0)
            TrackedConnections.DeleteEntries(connections.Select(each => (ConntrackEntry.FamilyOf(each), ConntrackEntry.IdOf(each))));
    }

    public void Tickle(IEnumerable<ClientConnection> connections) =>
        TcpTickle.Send(connections.Select(each => new TcpTickle(each.Client.Address, each.Client.Port, each.Vip.Address, each.Vip.Port)));

    private static string[] ReadTcpStatistics(string file, string label) =>
        File.ReadLines($"/proc/thread-self/net/{file}").Last(line => line.StartsWith(label, StringComparison.Ordinal)).Split();
}
