using System.Diagnostics;
using System.Runtime.InteropServices;
using HaActors.Lab.Network;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Native;
using HaActors.Net.Native.Network;
using HaActors.Net.Wire;

namespace HaActors.Bench.Failover;

/// <summary>
/// Tracks which hosts have the VIP on eth0, and since when, through netlink notifications. Polling with external programs would disturb the
/// measurement and detect changes late. Uses one thread per host.
/// </summary>
internal sealed class AddressOwnerMonitor : IDisposable
{
    private const long PollNanoseconds = 50_000_000;        // time between checks of the stop flag

    private readonly WireAddress _address;
    private readonly Dictionary<string, HostState> _hosts;
    private readonly List<NamespaceThread> _threads;
    private volatile bool _stop;

    /// <param name="hosts">The hosts to monitor, none of which may have the address yet.</param>
    public AddressOwnerMonitor(IEnumerable<string> hosts, string address)
    {
        _address = WireAddress.From(System.Net.IPAddress.Parse(address));
        _hosts = hosts.ToDictionary(host => host, _ => new HostState());
        using var listening = new CountdownEvent(_hosts.Count);
        _threads = [.. _hosts.Select(host => NamespaceThread.Start(host.Key, () => MonitorHost(host.Value, listening)))];
        if (!listening.Wait(TimeSpan.FromSeconds(30)))
            throw new BenchException("cannot subscribe to the kernel's address notifications");
    }

    /// <summary>Whether the host's interface has the address.</summary>
    public bool HasAddress(string host) => Volatile.Read(ref _hosts[host].Has);

    /// <summary>
    /// The <see cref="Stopwatch.GetTimestamp"/> at which the interface last gained or lost the address; 0 if it never had it.
    /// </summary>
    public long ChangedAt(string host) => Volatile.Read(ref _hosts[host].ChangedAt);

    /// <summary>Returns the host that has the address; null unless there is exactly one.</summary>
    public string? FindOwner()
    {
        string[] owners = [.. _hosts.Keys.Where(HasAddress)];
        return owners.Length == 1 ? owners[0] : null;
    }

    public void Dispose()
    {
        _stop = true;
        _threads.ForEach(thread => thread.Join());
    }

    private void MonitorHost(HostState host, CountdownEvent listening)
    {
        using var socket = new NetlinkSocket(NetlinkSocket.AddressGroup);
        var poll = new PollSet(socket.Fd);
        var buffer = new byte[32 * 1024];
        var eth0 = InterfaceInfo.Find("eth0")!.Index;
        listening.Signal();
        while (!_stop)
        {
            poll.Wait(PollNanoseconds);
            for (var length = socket.Receive(buffer); length > 0; length = socket.Receive(buffer))
            {
                ReadOnlySpan<byte> datagram = buffer.AsSpan(0, length);
                while (NetlinkMessage.TryReadNext(ref datagram, out var type, out var body))
                    OnNetlinkMessage(host, type, body, eth0);
            }
        }
    }

    private void OnNetlinkMessage(HostState host, ushort type, ReadOnlySpan<byte> body, int eth0)
    {
        if (type is not (NetlinkMessage.NewAddress or NetlinkMessage.DelAddress) || MemoryMarshal.Read<int>(body[4..]) != eth0)
            return;
        var local = NetlinkMessage.FindAttribute(body[NetlinkMessage.AddressSize..], NetlinkMessage.IfaLocal);
        var has = type == NetlinkMessage.NewAddress;
        if (has == host.Has || !local.SequenceEqual(_address.ToIPAddress().GetAddressBytes()))
            return;
        Volatile.Write(ref host.ChangedAt, Stopwatch.GetTimestamp());
        Volatile.Write(ref host.Has, has);
    }

    private sealed class HostState
    {
        public bool Has;
        public long ChangedAt;
    }
}
