using System.Net.Sockets;
using HaActors.Net.Native;
using HaActors.Net.Wire;
using SharpPcap;
using SharpPcap.LibPcap;

namespace HaActors.Net.Link;

/// <summary><see cref="ILinkPort"/> through libpcap: every advert, ARP frame and neighbour
/// advertisement that comes in on one interface, each as it arrives.</summary>
public sealed class PcapLinkPort : ILinkPort
{
    /// <summary>Longest frame taken: Ethernet's usual 1500 bytes and the header.</summary>
    public const int LongestFrame = 1514;

    // Our own frames would be captured too. Not by "inbound": libpcap runs the first frame after a change of filter through its
    // own interpreter, which does not know directions, and the frame is lost (libpcap 1.10.3, pcap_setfilter_linux).
    // Byte 40 of IPv6 is the type of ICMPv6: 136 is the neighbour advertisement (RFC 4861 section 4.4).
    private const string Filter = "(ip proto 112 or ip6 proto 112 or arp or (icmp6 and ip6[40] = 136)) and not ether src ";

    private const int LengthInHeader = 16;      // struct pcap_pkthdr, pcap/pcap.h: behind the time, which has 16 bytes on 64-bit systems

    private readonly LibPcapLiveDevice _device;
    private readonly LateClose _late;
    private readonly PacketSocket _frames;
    private readonly Socket _membership;
    private readonly Socket? _membershipV6;
    private readonly RawSocket _raw;
    private readonly RawSocket? _rawV6;
    private readonly byte[] _untagged = new byte[LongestFrame];
    private readonly EventFd _stop;
    private readonly Lock _closing = new();     // libpcap must not be asked about what it has closed
    private volatile bool _isClosed;
    private Thread? _capture;

    /// <exception cref="LinkException">The interface cannot be captured from.</exception>
    public PcapLinkPort(InterfaceInfo link)
    {
        try
        {
            _device = LibPcapLiveDeviceList.New().FirstOrDefault(device => device.Name == link.Name)
                ?? throw new LinkException($"Interface {link.Name} is not one that libpcap can capture from.");
            _device.Open(new DeviceConfiguration
            {
                Immediate = true,
                Snaplen = LongestFrame,
                Mode = DeviceModes.None,
            });
            _device.NonBlockingMode = true;
            PacketSocket.IgnoreWhatLeaves(PcapCalls.Descriptor(_device.Handle));
            _late = new LateClose(PcapCalls.Descriptor(_device.Handle));
            _device.Filter = Filter + link.Mac;
            _stop = new EventFd();
            _frames = new PacketSocket(link.Index);
            _membership = Join(AddressFamily.InterNetwork, SocketOptionLevel.IP, new MulticastOption(AdvertPath.GroupV4.ToIPAddress(), link.Index));
            _membershipV6 = JoinV6(link.Index);
            _raw = new RawSocket(v6: false, Ipv4Header.Vrrp, link.Name);
            if (_membershipV6 is not null)
                _rawV6 = new RawSocket(v6: true, Ipv4Header.Vrrp, link.Name);
        }
        catch (Exception e) when (e is PcapException or SocketException or LinuxException or DllNotFoundException)
        {
            _late?.Dispose();
            _device?.Dispose();
            _frames?.Dispose();
            _stop?.Dispose();
            _membership?.Dispose();
            _membershipV6?.Dispose();
            _raw?.Dispose();
            throw new LinkException($"Interface {link.Name} cannot be captured from: {e.Message}", e);
        }
    }

    public long Lost
    {
        get
        {
            lock (_closing)
                return _isClosed ? 0 : PcapCalls.Lost(_device.Handle);
        }
    }

    public void Start(FrameHandler received, Action stopped)
    {
        _capture = new Thread(() => Capture(received, stopped)) { IsBackground = true, Name = $"capture {_device.Name}" };
        _capture.Start();
    }

    public bool Send(ReadOnlySpan<byte> frame) => _frames.Send(frame);

    public bool SendPacket(ReadOnlySpan<byte> packet, WireAddress destination)
    {
        Span<byte> bytes = stackalloc byte[WireAddress.V6Size];
        ReadOnlySpan<byte> address = bytes[..destination.Write(bytes)];
        return destination.IsV4 ? _raw.Send(packet, address) : _rawV6?.Send(packet, address) ?? false;
    }

    public void Dispose()
    {
        lock (_closing)
        {
            if (_isClosed)
                return;
            _isClosed = true;
        }

        _stop.Signal();
        if (_capture != Thread.CurrentThread)
            _capture?.Join();
        _late.Dispose();
        _device.Dispose();
        _frames.Dispose();
        _membership.Dispose();
        _membershipV6?.Dispose();
        _raw.Dispose();
        _rawV6?.Dispose();
        _stop.Dispose();
    }

    /// <summary>
    /// The capturing thread. SharpPcap's own loop runs on a thread of the pool, which must not be made a real-time one, and allocates for every frame.
    /// </summary>
    private void Capture(FrameHandler received, Action stopped)
    {
        var arrivals = new PollSet(PcapCalls.Descriptor(_device.Handle), _stop.Fd);
        nint header = 0, data = 0;
        while (!_isClosed)
        {
            arrivals.Wait(-1);
            int status;
            while ((status = _isClosed ? 0 : _device.GetNextPacketPointers(ref header, ref data)) > 0)
                Take(header, data, received);
            if (status < 0)
            {
                stopped();
                return;
            }
        }
    }

    /// <summary>The filter sees frames without their VLAN tags, which libpcap then puts back.</summary>
    private unsafe void Take(nint header, nint data, FrameHandler received)
    {
        var frame = new ReadOnlySpan<byte>((void*)data, *(int*)(header + LengthInHeader));
        if (VlanTag.TryRemove(ref frame, _untagged))
            received(frame);
    }

    /// <summary>Membership of the group makes the hardware and snooping switches let the frames through without promiscuous mode.</summary>
    private static Socket Join(AddressFamily family, SocketOptionLevel level, object group)
    {
        var socket = new Socket(family, SocketType.Dgram, ProtocolType.Udp);
        try
        {
            socket.SetSocketOption(level, SocketOptionName.AddMembership, group);
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            throw;
        }
    }

    /// <returns>Null where the system has no IPv6; such an interface has no link-local address either, and sends no adverts over it.</returns>
    private static Socket? JoinV6(int interfaceIndex)
    {
        try
        {
            var group = new IPv6MulticastOption(AdvertPath.GroupV6.ToIPAddress(), interfaceIndex);
            return Join(AddressFamily.InterNetworkV6, SocketOptionLevel.IPv6, group);
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
