using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Net.Common;
using HaActors.Net.Steering;
using static HaActors.Lab.Tests.Handover.HandoverSite;

namespace HaActors.Lab.Tests.Handover;

/// <summary>A QUIC packet reaches the node that its connection ID names. Another node gets it only if the connection is gone.</summary>
[Trait("Tier", "Gate")]
public sealed class QuicRuleTests
{
    private const byte Short = 0x40;
    private const byte Initial = 0xc0;

    [Theory]
    [InlineData("10.77.0.101/24", "0.0.0.0:443")]
    [InlineData("fd77::101/64", "[fd77::101]:443")]
    public void Packet_follows_its_connection_id(string vip, string bind)
    {
        using var site = new HandoverSite(vip);
        var target = new IPEndPoint(site.Vip.Addresses[0].Address, 443);
        using UdpClient client = Open("client"), previous = Open("h1"), owner = Open("h2");
        var names = Hosts.ToImmutableDictionary(site.MacOf);
        site.Move("h1", "h2");
        Array.ForEach(Hosts, host => Relay(host, RelayPeerState.Present));

        AssertReaches(previous, Short, "h1");
        AssertReaches(previous, Initial, "h1");
        AssertReaches(owner, Short, "h2");
        AssertReaches(owner, Initial, "new");
        AssertReaches(owner, Short, "gone");
        // h3 does not hold the address, so it returns the packet.
        AssertReaches(owner, Short, "h3");

        Relay("h2", RelayPeerState.Silent);
        AssertReaches(previous, Short, "h1");
        Relay("h2", RelayPeerState.Left);
        AssertReaches(owner, Short, "h1");
        Run("far", "nft", Run("h1", "nft", "list", "ruleset"));

        names = names.Clear();
        Relay("h2", RelayPeerState.Present);
        AssertReaches(previous, Short, "h1");
        AssertReaches(owner, Initial, "new");

        UdpClient Open(string host)
        {
            UdpClient socket = null!;
            NamespaceThread.Start(host, () => socket = new UdpClient(target.Port, target.AddressFamily)).Join();
            socket.Client.ReceiveTimeout = (int)LabFixture.ResponseTimeout.TotalMilliseconds;
            return socket;
        }

        void Relay(string host, RelayPeerState stateOfFirst) => site.Relay(
            host,
            (name, peer) => name == "h1" ? peer with { State = stateOfFirst } : peer,
            plan => plan with { Quic = new QuicRouting(host, [IPEndPoint.Parse(bind)]) { Peers = names } });

        // A packet that also reached the wrong node fails that node's next assertion.
        void AssertReaches(UdpClient receiver, byte header, string node)
        {
            byte[] packet = [header, .. Guid.NewGuid().ToByteArray()];
            var offset = header == Short ? QuicConnectionId.InShortHeader : QuicConnectionId.InLongHeader;
            BinaryPrimitives.WriteUInt32BigEndian(packet.AsSpan(offset), QuicConnectionId.TagOf(node));
            client.Send(packet, target);
            IPEndPoint? sender = null;
            Assert.Equal(packet, receiver.Receive(ref sender));
        }
    }
}
