using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Lab.Tests.Redundancy;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;
using HaActors.Net.Wire;
using HaActors.Tests.Shared;
using KernelDriftEvents = HaActors.Net.Link.KernelDriftEvents;

namespace HaActors.Lab.Tests.Handover;

/// <summary>Three machines that forward IP and reply with their names on one address. The test moves the address between them.</summary>
internal sealed class HandoverSite : IDisposable
{
    public const int Port = 7;
    public const int BulkSize = 8000;

    public static readonly TimeSpan Lifetime = TimeSpan.FromMinutes(1);

    private const int FreeBind = 15;        // IP_FREEBIND

    public static readonly string[] Hosts = ["h1", "h2", "h3"];

    private readonly IDisposable _network;
    private readonly KernelDriftEvents _driftEvents = new();
    private readonly Dictionary<string, HandoverNetwork> _handovers = [];
    private readonly List<IDisposable> _servers = [];
    private readonly Dictionary<string, Neighbour> _addresses = [];
    private readonly HashSet<string> _holders = ["h1"];
    private readonly string _address;
    private string _owner = "h1";

    public HandoverSite(string address, bool ownsTables = true)
    {
        _driftEvents.Lost += Losses.Enqueue;
        _driftEvents.FeatureChecked += (feature, error) => Rejections[feature.Name] = error;
        LabFixture.Require();
        Assert.SkipUnless(File.Exists("/usr/sbin/nft"), "needs nft: Debian package nftables");
        _address = address;
        _network = LabFixture.Hosts(
            ("client", "10.77.0.1/24"), ("h1", "10.77.0.11/24"), ("h2", "10.77.0.12/24"), ("h3", "10.77.0.13/24"),
            ("far", "10.99.0.2/24"));
        var parts = address.Split('/');
        Vip = EngineUnderTest.Settings() with { Addresses = [new IpPrefix(IPAddress.Parse(parts[0]), int.Parse(parts[1]))] };
        Ip("client", "addr", "add", "fd77::1/64", "dev", "eth0", "nodad");
        foreach (var host in Hosts)
        {
            // The host needs a route to the client after the VIP is removed from the interface.
            Ip(host, "addr", "add", $"fd77::1{host[1]}/64", "dev", "eth0", "nodad");
            Run(host, "sysctl", "-qw", "net.ipv4.ip_forward=1", "net.ipv6.conf.all.forwarding=1");
            NamespaceThread.Start(host, () => Serve(host)).Join();
            NamespaceThread.Start(host, () => _handovers[host] = new HandoverNetwork(
                "eth0",
                IPAddress.Parse($"10.77.0.1{host[1]}"),
                new TestLogger(Notices.Add),
                driftEvents: _driftEvents,
                ownsTables: ownsTables))
                    .Join();
            _addresses[host] = On(host).RelayAsync(new RelayPlan([new RelayLink("eth0", [Vip], [])], [], [])).Result.Interfaces["eth0"];
        }

        EngineUnderTest.Await(
            () => Hosts.All(host => !Output(host, "-6", "addr", "show", "tentative").Contains("fe80", StringComparison.Ordinal)),
            () => "link-local addresses");
        AssignVip("h1");
        InitialKernelState = KernelState();
    }

    public VipSettings Vip { get; }

    public List<string> Notices { get; } = [];

    public ConcurrentQueue<KernelDriftEvents.Drift> Losses { get; } = [];

    /// <summary>The latest error of each feature that was checked, or null.</summary>
    public ConcurrentDictionary<string, string?> Rejections { get; } = [];

    /// <summary>The rules, routes, loopback addresses and settings of all three machines before any move.</summary>
    public string InitialKernelState { get; }

    /// <summary>The server's end of the latest connection.</summary>
    public Socket LastAccepted => (Socket)_servers[^1];

    public MacAddress MacOf(string host) => _addresses[host].Mac;

    public HandoverNetwork On(string host) => _handovers[host];

    public string KernelState() => string.Join('\n', Hosts.Select(LabNetwork.DumpHandoverState));

    /// <summary>Moves the VIP. Every host that has owned it keeps its connections.</summary>
    public void Move(string from, string to)
    {
        Array.ForEach(Hosts, host => Relay(host));
        AssignVip(to);
        Ip(from, "addr", "del", _address, "dev", "eth0");
        Ip("client", "neigh", "flush", "dev", "eth0");
        _holders.Add(_owner = to);
        Array.ForEach(Hosts, host => Relay(host));
    }

    /// <summary>Makes a host pass unknown segments to the other hosts.</summary>
    /// <param name="left">A host that has left the list.</param>
    /// <param name="lastResort">See <see cref="RelayPlan.LastResorts"/>.</param>
    public void Relay(string host, string? left = null, Neighbour? lastResort = null) => Relay(
        host,
        (name, peer) => name == left ? peer with { State = RelayPeerState.Left } : peer,
        plan => lastResort is null ? plan : plan with { LastResorts = plan.LastResorts.Add(Vip.Name, lastResort) });

    /// <summary>Gives one of a host's peers another state than present.</summary>
    public void Relay(string host, string other, RelayPeerState state) =>
        Relay(host, (name, peer) => name == other ? peer with { State = state } : peer, plan => plan);

    public RelayResult Relay(string host, Func<string, RelayPeer, RelayPeer> changePeer, Func<RelayPlan, RelayPlan> changePlan)
    {
        var peers = Hosts.Where(peer => peer != host)
            .Select(peer => changePeer(peer, new RelayPeer(_addresses[peer].Mac, RelayPeerState.Present)));
        var plan = new RelayPlan([new("eth0", [Vip], [.. peers])], _holders.Contains(host) ? [Vip] : [], host == _owner ? [] : [Vip.Name]);
        var result = On(host).RelayAsync(changePlan(plan)).Result;
        Assert.True(result is { IsSupported: true, Error: null }, string.Join('\n', Notices.Prepend(result.Error)));
        return result;
    }

    /// <summary>
    /// Adds the VIP to a host. Flushing the client's neighbour cache replaces the gratuitous announcement, which these tests do not cover.
    /// </summary>
    public void AssignVip(string host)
    {
        Ip(host, ["addr", "add", _address, "dev", "eth0", .. _address.Contains(':') ? ["nodad"] : Array.Empty<string>()]);
        Ip("client", "neigh", "flush", "dev", "eth0");
    }

    /// <summary>Returns the endpoint at which a machine receives packets forwarded by another machine.</summary>
    public Neighbour ForwardingEndpoint(string host) => _handovers[host].KeepAddressesAsync(Vip, Lifetime).Result!;

    /// <summary>Makes a machine assign all slots to itself or to another machine, whose successor it is.</summary>
    public void Spread(string host, Neighbour other, int holder)
    {
        foreach (var each in Hosts)
            Relay(each, (_, peer) => peer, plan => plan with { Held = [], Moved = [] });
        var routing = new SlotRouting([.. Enumerable.Repeat(holder, SlotRouting.Count)], [other])
        {
            Successors = [.. Enumerable.Repeat(SlotRouting.Here, SlotRouting.Count)],
        };
        Assert.Null(On(host).SpreadAsync(Vip with { Spread = VipSpread.Connections }, routing).Result);
    }

    /// <param name="port">The client port, or 0 for any.</param>
    public Socket Connect(int port = 0, string host = "client", int serverPort = Port, IPAddress? source = null)
    {
        Socket? socket = null;
        NamespaceThread.Start(host, () =>
        {
            socket = new Socket(Vip.Addresses[0].Address.AddressFamily, SocketType.Stream, ProtocolType.Tcp)
            {
                NoDelay = true,
                ReceiveTimeout = 20_000,
                SendTimeout = 20_000,
            };
            // Closing with a reset frees the port immediately.
            (socket.LingerState, socket.ExclusiveAddressUse) = (new LingerOption(true, 0), false);
            var any = socket.AddressFamily == AddressFamily.InterNetwork ? IPAddress.Any : IPAddress.IPv6Any;
            socket.Bind(new IPEndPoint(source ?? any, port));
            var address = Vip.Addresses[0].Address;
            if (address.IsIPv6LinkLocal)
                address = new IPAddress(address.GetAddressBytes(), Net.Link.InterfaceInfo.Find("eth0")!.Index);
            socket.Connect(address, serverPort);
        }).Join();
        QueryServerName(socket!);
        return socket!;
    }

    public string QueryServerName(Socket socket)
    {
        socket.Send("?"u8);
        var buffer = new byte[16];
        return System.Text.Encoding.ASCII.GetString(buffer, 0, socket.Receive(buffer));
    }

    public void ResetKernelState()
    {
        foreach (var handover in _handovers.Values)
            handover.RelayAsync(RelayPlan.Empty).Wait();
    }

    public void Dispose()
    {
        foreach (var handover in _handovers.Values)
            handover.Dispose();
        _servers.ForEach(server => server.Dispose());
        _network.Dispose();
    }

    /// <summary>Replies to "?" with a name, to "!" with <see cref="BulkSize"/> bytes, and to zeros not at all.</summary>
    public void Serve(string name, IPEndPoint? bind = null)
    {
        var listener = new Socket(AddressFamily.InterNetworkV6, SocketType.Stream, ProtocolType.Tcp) { DualMode = true };
        listener.SetRawSocketOption(0, FreeBind, BitConverter.GetBytes(1));
        listener.Bind(bind ?? new IPEndPoint(IPAddress.IPv6Any, Port));
        listener.Listen();
        _servers.Add(listener);
        _ = Task.Run(async () =>
        {
            while (true)
            {
                var client = await listener.AcceptAsync();
                _servers.Add(client);
                _ = Task.Run(async () =>
                {
                    var buffer = new byte[16];
                    while (await client.ReceiveAsync(buffer) is > 0 and var length)
                    {
                        if (buffer[length - 1] != 0)
                            await client.SendAsync(buffer[0] == '!' ? new byte[BulkSize] : System.Text.Encoding.ASCII.GetBytes(name));
                    }
                });
            }
        });
    }

    private static string Output(string host, params string[] arguments) =>
        Shell.Run("ip", ["-n", LabNetwork.NamespaceOf(host), .. arguments]);

    public static string Run(string host, params string[] command) =>
        Shell.Run("ip", ["netns", "exec", LabNetwork.NamespaceOf(host), .. command]);

    public static void Ip(string host, params string[] arguments) => Output(host, arguments);
}
