using System.Net;
using System.Net.Sockets;
using HaActors.Net.Common;
using HaActors.Net.Model;
using HaActors.Net.Native;
using HaActors.Net.Traffic;
using HaActors.Proxy.Frontends;
using HaActors.Proxy.Listening;
using HaActors.Tests.Shared;

namespace HaActors.Proxy.Tests.Frontends;

public sealed class QuicSocketGroupTests
{
    private const uint Node = 0xfedcba98;

    private readonly IPEndPoint _endpoint = TestPorts.NextEndpoint();

    // Row 2 is an old worker's, row 1 the current one's, and the worker of row 0 has ended.
    [Theory]
    [InlineData(false, Node, 4, 4)]
    [InlineData(true, Node, 5, 5)]
    [InlineData(false, Node, 2, 2)]
    [InlineData(false, Node, 0, 3)]
    [InlineData(false, Node, 900, 3)]
    [InlineData(true, Node + 1, 4, 3)]
    public void Datagram_reaches_the_socket_in_its_id_or_else_the_current_worker(bool isLong, uint node, int position, int expected)
    {
        using var group = new QuicSocketGroup(_endpoint, loops: 2, []);
        group.OpenRow(2, isOwn: false);
        group.Steer(Node, [2, 1]);
        var id = new byte[QuicConnectionId.Length];
        new QuicSocket(-1, _endpoint, node, position, new TicketKeyRing()).StampId(id);
        id[QuicConnectionId.RandomOffset - 1] = 1;      // selects the second loop for an unknown ID
        byte[] packet = isLong ? [0xc0, 0, 0, 0, 1, QuicConnectionId.Length, .. id] : [0x40, .. id];

        using var client = new UdpClient();
        client.Send(packet, _endpoint);

        using var receiver = new Socket(new SafeSocketHandle(group.Descriptors[expected], ownsHandle: false));
        Assert.True(receiver.Poll(TimeSpan.FromSeconds(20), SelectMode.SelectRead));
    }

    [Fact]
    public void Port_of_another_group_is_not_joined()
    {
        using var first = new QuicSocketGroup(_endpoint, loops: 1, []);
        using var second = new QuicSocketGroup(_endpoint, loops: 1, []);
        first.OpenRow(0, isOwn: false);

        Assert.Equal(Errno.AddressInUse, Assert.Throws<ListenException>(() => second.OpenRow(0, isOwn: false)).Errno);
    }
}
