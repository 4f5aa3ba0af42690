using System.Buffers.Binary;
using System.Diagnostics;
using HaActors.Net.Link;
using HaActors.Net.Native.Network;
using HaActors.Net.Tests.Link;

namespace HaActors.Net.Tests.Native.Network;

public sealed class FrameReaderTests
{
    private const ushort EtherType = 0x88b5;    // IEEE 802, for experiments
    private const int MinLength = 60;
    private const int Count = 40;
    private const int Rounds = 30;              // more frames than there are slots

    [Fact]
    public Task Reader_returns_only_frames_of_its_ether_type_complete_and_in_order() => TestNetworkNamespace.Run(() =>
    {
        TestNetworkNamespace.Ip("link set eth0 up");
        TestNetworkNamespace.Ip("link set eth1 up");
        using var reader = new FrameReader(InterfaceInfo.Find("eth1")!.Index, EtherType, MinLength + Count);
        using var sender = new PacketSocket(InterfaceInfo.Find("eth0")!.Index);
        byte[][] sent = [.. Enumerable.Range(0, Count).Select(i => Frame(EtherType, i))];
        var buffer = new byte[2 * (MinLength + Count)];
        for (var round = 0; round < Rounds; round++)
        {
            foreach (var frame in sent)
                Assert.True(sender.Send(frame) && sender.Send(Frame(EtherType + 1, 0)));
            var received = new List<byte[]>();
            for (var since = Stopwatch.StartNew(); received.Count < Count && since.Elapsed < TimeSpan.FromSeconds(30);)
            {
                if (reader.Receive(buffer, out var age) is not (> 0 and var length))
                    continue;
                received.Add(buffer[..length]);
                Assert.InRange(age, 0, 30_000_000);
            }

            Assert.Equal(sent, received);
        }

        Assert.Equal(0, reader.Receive(buffer, out _));
    });

    private static byte[] Frame(int etherType, int number)
    {
        var frame = new byte[MinLength + number];
        frame.AsSpan(0, 6).Fill(0xff);
        BinaryPrimitives.WriteUInt16BigEndian(frame.AsSpan(12), (ushort)etherType);
        frame.AsSpan(14).Fill((byte)number);
        return frame;
    }
}
