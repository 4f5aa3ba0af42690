using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Measure;
using HaActors.Lab.Network;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Explore.Probes;

/// <summary>
/// Sends an ARP request for each address ten times a second and records which nodes reply. It runs on a separate host (the watcher). If it
/// ran on the client, the replies would refresh the client's neighbour table and hide a missing gratuitous ARP.
/// </summary>
internal sealed class OwnerProbe(IReadOnlyList<LabNode> nodes, IReadOnlyList<string> addresses)
{
    public static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(100);

    private static readonly IPAddress Own = IPAddress.Parse(LabSite.WatcherAddress);

    private readonly Dictionary<string, string> _nodeByMac = nodes.ToDictionary(node => FormatMac(node.Name), node => node.Name);
    private readonly byte[] _ownMac = Convert.FromHexString(FormatMac(LabSite.Watcher));

    public Recording<OwnerSample> Samples { get; } = new();

    public void Run(CancellationToken stop)
    {
        using var socket = LabNative.OpenArpSocket("eth0");
        var requests = addresses.Select(address => ArpConflictProbe.BuildArpRequest(_ownMac, Own, IPAddress.Parse(address))).ToList();
        while (!stop.IsCancellationRequested)
        {
            var time = Clock.Now;
            requests.ForEach(request => socket.Send(request));
            Thread.Sleep(Interval);
            var replies = ReceiveReplies(socket).ToLookup(reply => reply.Address, reply => reply.Node);
            foreach (var address in addresses)
                Samples.Add(new OwnerSample(time, address, [.. replies[address].Distinct().Order()]));
        }
    }

    private static string FormatMac(string host) => LabNetwork.HardwareAddress(host).Replace(":", "").ToUpperInvariant();

    private IEnumerable<(string Address, string Node)> ReceiveReplies(Socket socket)
    {
        var frame = new byte[128];
        while (socket.Poll(TimeSpan.Zero, SelectMode.SelectRead))
        {
            // The offsets are from RFC 826: the operation ends at byte 21, the sender's MAC and IP addresses start at 22 and 28, and the
            // target's at 32 and 38.
            if (socket.Receive(frame) >= 42 && frame[21] == 2 && new IPAddress(frame[38..42]).Equals(Own)
                && _nodeByMac.TryGetValue(Convert.ToHexString(frame, 22, 6), out var node))
            {
                yield return (new IPAddress(frame[28..32]).ToString(), node);
            }
        }
    }
}
