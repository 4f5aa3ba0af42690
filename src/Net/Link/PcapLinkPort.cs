using System.Net.Sockets;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire;
using SharpPcap;
using SharpPcap.LibPcap;

namespace HaActors.Net.Link;

/// <summary>
/// Implements <see cref="ILinkPort"/> with libpcap. Delivers every incoming advert, ARP frame and neighbour advertisement on one interface
/// as it arrives.
/// </summary>
public sealed class PcapLinkPort : ILinkPort
{
    /// <summary>The usual Ethernet MTU of 1500 bytes plus the header.</summary>
    public const int MaxFrameLength = 1514;

    // The socket itself ignores outgoing frames. "inbound" does not work: libpcap runs the first frame after a filter change through its
    // own interpreter, which has no direction information, and loses it (libpcap 1.10.3, pcap_setfilter_linux). Byte 40 of IPv6 is the
    // ICMPv6 type; 136 is a neighbour advertisement (RFC 4861 section 4.4). The port and the magic number are those of GatewayProbe,
    // whose source port a gateway may translate.
    private const string Filter = "ip proto 112 or ip6 proto 112 or arp or (icmp6 and ip6[40] = 136) "
        + "or (udp dst port 3785 and (udp src port 3785 or udp[8:4] = 0x48414750))";

    private readonly LibPcapLiveDevice _device;
    private readonly CloseLastOnExit _late;
    private readonly PacketSocket _frames;
    private readonly Socket _membership;
    private readonly Socket? _membershipV6;
    private readonly RawSocket _raw;
    private readonly RawSocket? _rawV6;
    private readonly byte[] _untagged = new byte[MaxFrameLength];
    private readonly EventFd _stop;
    private readonly Lock _closing = new();     // prevents libpcap calls on a closed handle
    private volatile bool _isClosed;
    private Thread? _capture;

    /// <exception cref="LinkException">The interface cannot be captured from.</exception>
    public PcapLinkPort(InterfaceInfo link)
    {
        try
        {
            _device = LibPcapLiveDeviceList.New().FirstOrDefault(device => device.Name == link.Name)
                ?? throw new LinkException($"libpcap cannot capture on interface {link.Name}.");
            _device.Open(new DeviceConfiguration
            {
                Immediate = true,
                Snaplen = MaxFrameLength,
                Mode = DeviceModes.None,
            });
            _device.NonBlockingMode = true;
            PacketSocket.IgnoreOutgoingFrames(PcapCalls.GetDescriptor(_device.Handle));
            _late = new CloseLastOnExit(PcapCalls.GetDescriptor(_device.Handle));
            _device.Filter = Filter;
            _stop = new EventFd();
            _frames = new PacketSocket(link.Index);
            _membership =
                JoinMulticastGroup(
                    AddressFamily.InterNetwork, SocketOptionLevel.IP, new MulticastOption(AdvertPath.GroupV4.ToIPAddress(), link.Index));
            _membershipV6 = JoinV6Group(link.Index);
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
            throw new LinkException($"Cannot capture on interface {link.Name}: {e.Message}", e);
        }
    }

    public long Lost
    {
        get
        {
            lock (_closing)
                return _isClosed ? 0 : PcapCalls.CountDroppedFrames(_device.Handle);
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
    /// The capture thread. SharpPcap's own loop allocates for every frame and runs on a pool thread, which must not get real-time priority.
    /// </summary>
    private void Capture(FrameHandler received, Action stopped)
    {
        var arrivals = new PollSet(PcapCalls.GetDescriptor(_device.Handle), _stop.Fd);
        nint header = 0, data = 0;
        while (!_isClosed)
        {
            arrivals.Wait(-1);
            int status;
            while ((status = _isClosed ? 0 : _device.GetNextPacketPointers(ref header, ref data)) > 0)
                Deliver(header, data, received);
            if (status < 0)
            {
                stopped();
                return;
            }
        }
    }

    /// <summary>
    /// Passes a frame to the handler without its VLAN tag. The kernel filter sees untagged frames, but libpcap reinserts the tag.
    /// </summary>
    private void Deliver(nint header, nint data, FrameHandler received)
    {
        var frame = PcapCalls.GetFrame(header, data);
        if (VlanTag.TryRemove(ref frame, _untagged))
            received(frame);
    }

    /// <summary>Joins the multicast group, so that NICs and snooping switches pass the group's frames without promiscuous mode.</summary>
    private static Socket JoinMulticastGroup(AddressFamily family, SocketOptionLevel level, object group)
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

    /// <returns>Null if the system has no IPv6. The interface then has no link-local address and sends no IPv6 adverts.</returns>
    private static Socket? JoinV6Group(int interfaceIndex)
    {
        try
        {
            var group = new IPv6MulticastOption(AdvertPath.GroupV6.ToIPAddress(), interfaceIndex);
            return JoinMulticastGroup(AddressFamily.InterNetworkV6, SocketOptionLevel.IPv6, group);
        }
        catch (SocketException)
        {
            return null;
        }
    }
}
