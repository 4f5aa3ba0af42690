using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Link;
using HaActors.Net.Steering.Flows;
using HaActors.Net.Wire;

namespace HaActors.Net.Connections;

/// <summary>The sockets and conntrack entries of the calling thread's network namespace.</summary>
internal sealed class ConnectionKernel : IConnectionKernel
{
    private const int TcpHeaderSize = 20;
    private const byte SynAck = 0x12;
    private const ushort TickleWindow = 1024;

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

    public void Tickle(IEnumerable<ClientConnection> connections)
    {
        foreach (var toVip in connections.GroupBy(connection => connection.Vip.Address.ToIPAddress()))
        {
            using var socket = new Socket(toVip.Key.AddressFamily, SocketType.Raw, ProtocolType.Tcp) { Blocking = false };
            if (!TryTransient(() => socket.Bind(new IPEndPoint(toVip.Key, 0))))
                continue;
            foreach (var connection in toVip)
                TryTransient(() => socket.SendTo(BuildTickle(connection), new IPEndPoint(connection.Client.Address.ToIPAddress(), 0)));
        }
    }

    private static string[] ReadTcpStatistics(string file, string label) =>
        File.ReadLines($"/proc/thread-self/net/{file}").Last(line => line.StartsWith(label, StringComparison.Ordinal)).Split();

    /// <summary>
    /// A SYN on an open connection draws a challenge ACK (RFC 5961 section 4.2). Stateful firewalls pass a SYN-ACK, whereas they drop the
    /// out-of-window ACK that CTDB sends.
    /// </summary>
    private static byte[] BuildTickle(ClientConnection connection)
    {
        var header = new byte[TcpHeaderSize];
        BinaryPrimitives.WriteUInt16BigEndian(header, (ushort)connection.Vip.Port);
        BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(2), (ushort)connection.Client.Port);
        header[12] = (TcpHeaderSize / 4) << 4;
        header[13] = SynAck;
        BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(14), TickleWindow);
        var sum = InternetChecksum.AddPseudoHeader(connection.Vip.Address, connection.Client.Address, TrackedConnection.Tcp, header.Length);
        BinaryPrimitives.WriteUInt16BigEndian(header.AsSpan(16), InternetChecksum.Finish(InternetChecksum.Add(header, sum)));
        return header;
    }

    /// <summary>Returns false if the VIP has just moved, the client is unreachable or a queue is full. The tickle is repeated.</summary>
    private static bool TryTransient(Action operation)
    {
        try
        {
            operation();
            return true;
        }
        catch (SocketException e) when (e.SocketErrorCode != SocketError.AccessDenied)
        {
            return false;
        }
    }
}
