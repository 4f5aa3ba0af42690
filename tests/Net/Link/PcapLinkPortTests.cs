using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Link;
using HaActors.Net.Wire;
using HaActors.Tests.Shared;
using static HaActors.Net.Tests.Link.TestNetworkNamespace;

namespace HaActors.Net.Tests.Link;

/// <summary>Uses a port at each end of a veth pair: the near port sends on eth1 and the far port receives on eth0.</summary>
public sealed class PcapLinkPortTests
{
    private static readonly TimeSpan TestTimeout = TimeSpan.FromSeconds(30);

    [Fact]
    public Task Frames_dropped_by_a_slow_receiver_are_counted() => Run(() =>
    {
        using var resume = new ManualResetEventSlim();
        using var cable = new Cable();
        cable.Far.Start(_ => resume.Wait(), () => { });
        Assert.Equal(0, cable.Far.Lost);
        for (var since = Stopwatch.StartNew(); cable.Far.Lost == 0;)
        {
            Assert.True(since.Elapsed < TestTimeout, "nothing was lost");
            for (var i = 0; i < 1000; i++)
                cable.Near.Send(GratuitousArp());
        }

        resume.Set();
    });

    /// <summary>The redundancy thread sends frames, so one stuck interface must not stall the addresses of all others.</summary>
    [Fact]
    public Task Send_fails_without_blocking_when_the_queue_is_full() => Run(() =>
    {
        using var cable = new Cable();
        AddQdisc("eth1", "tbf rate 8kbit burst 1600 limit 100000000");

        var refused = false;
        for (var since = Stopwatch.StartNew(); !refused && since.Elapsed < TestTimeout;)
            refused = !cable.Near.Send(GratuitousArp());

        Assert.True(refused);
    });

    /// <summary>The engine gives this thread real-time priority, which a pool thread must never have.</summary>
    [Fact]
    public Task Frames_arrive_on_a_dedicated_thread() => Run(() =>
    {
        using var threads = new BlockingCollection<Thread>();
        using var cable = new Cable();
        cable.Far.Start(_ => threads.Add(Thread.CurrentThread), () => { });

        cable.Near.Send(GratuitousArp());

        Assert.True(threads.TryTake(out var thread, TestTimeout));
        Assert.False(thread.IsThreadPoolThread);
    });

    [Fact]
    public Task Adverts_and_gratuitous_ARP_overtake_queued_traffic() => Run(() =>
    {
        using var arrived = new CountdownEvent(2);
        using var cable = new Cable();
        cable.Far.Start(
            _ =>
            {
                if (!arrived.IsSet)
                    arrived.Signal();
            },
            () => { });
        Ip("address add 192.0.2.1/24 brd + dev eth1");
        AddQdisc("eth1", "handle 1: tbf rate 100kbit burst 2000 limit 100000000");
        AddQdisc("eth1", "parent 1:1 pfifo_fast", isRoot: false);

        var waiting = Fill(new IPEndPoint(IPAddress.Parse("192.0.2.255"), 9));
        Assert.True(cable.Near.Send(GratuitousArp()));
        Assert.True(cable.Near.SendPacket(Advert(), WireAddress.From(IPAddress.Parse("224.0.0.18"))));

        Assert.True(arrived.Wait(TestTimeout));
        Assert.InRange(Received("eth0"), 2, waiting / 2);
    });

    [Fact]
    public Task Packet_capture_stops_when_its_interface_is_deleted() => Run(() =>
    {
        using var ended = new ManualResetEventSlim();
        using var cable = new Cable();
        cable.Far.Start(_ => { }, ended.Set);

        Ip("link delete eth1");

        Assert.True(ended.Wait(TestTimeout));
    });

    private static byte[] GratuitousArp()
    {
        var frame = new byte[ArpFrame.FrameSize];
        ArpFrame.WriteGratuitous(frame, ArpFrame.Request, new MacAddress(0x0200_0000_0099), 0x0a4d0065);
        return frame;
    }

    /// <summary>An IPv4 header for protocol 112, followed by 8 bytes. The kernel fills in length, source and checksum.</summary>
    private static byte[] Advert() => [0x45, 0, 0, 0, 0, 0, 0, 0, 255, 112, 0, 0, 0, 0, 0, 0, 224, 0, 0, 18, .. new byte[8]];

    /// <summary>Sends datagrams until no more fit into the socket's share of the queue.</summary>
    /// <returns>How many.</returns>
    private static int Fill(IPEndPoint to)
    {
        using var payload =
            new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp) { EnableBroadcast = true, Blocking = false };
        var datagram = new byte[1400];
        for (var sent = 0; ; sent++)
        {
            try
            {
                payload.SendTo(datagram, to);
            }
            catch (SocketException full) when (full.SocketErrorCode == SocketError.WouldBlock)
            {
                return sent;
            }
        }
    }

    /// <summary>Packets that an interface has received, proc_net_dev(5).</summary>
    private static int Received(string name) =>
        int.Parse(
            File.ReadLines("/proc/thread-self/net/dev").Single(line => line.TrimStart().StartsWith($"{name}:", StringComparison.Ordinal))
                .Split(':')[1].Split(' ', StringSplitOptions.RemoveEmptyEntries)[1]);

    private sealed class Cable : IDisposable
    {
        public Cable()
        {
            Needs.Pcap();
            Ip("link set eth0 up");
            Ip("link set eth1 up");
            Near = new PcapLinkPort(InterfaceInfo.Find("eth1")!);
            Far = new PcapLinkPort(InterfaceInfo.Find("eth0")!);
        }

        public PcapLinkPort Near { get; }

        public PcapLinkPort Far { get; }

        public void Dispose()
        {
            Near.Dispose();
            Far.Dispose();
        }
    }
}
