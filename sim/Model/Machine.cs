using System.Net;
using HaActors.Actors.Intent;
using HaActors.Actors.Model;
using HaActors.Lab.Explore;
using HaActors.Net.Link;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Wire;

namespace HaActors.Sim.Model;

/// <summary>The parts of a node that outlive its process: the NIC, the kernel's addresses, the wall clock and the state folder.</summary>
internal sealed class Machine : IAddressTable, IStateStore<OperatorIntent>
{
    public const string Interface = "eth0";
    public const int InterfaceIndex = 2;

    // The kernel removes expired addresses in a periodic pass.
    private static readonly TimeSpan ExpiryDelay = TimeSpan.FromSeconds(0.1);

    private readonly TimeSpan[] _addressExpiry;
    private int _carrierFaults;

    public Machine(Site site, string name, int index)
    {
        Site = site;
        Name = name;
        Index = index;
        Address = IPAddress.Parse(SiteLayout.AddressOf(name));
        Wire = WireAddress.From(Address).V4;
        _addressExpiry = new TimeSpan[site.Vips.Length];
        ConfiguredVips = site.Vips.Length;
    }

    public Site Site { get; }

    public string Name { get; }

    public int Index { get; }

    public IPAddress Address { get; }

    public IPAddress ClusterAddress => Site.HasPrivateNetwork ? IPAddress.Parse($"10.78.0.{11 + Index}") : Address;

    public uint Wire { get; }

    public MacAddress Mac => new(0x0200_0000_0001ul + (ulong)Index);

    public bool HasCarrier => _carrierFaults == 0;

    public bool HasPrivateLink { get; set; } = true;

    /// <summary>The kernel's neighbour table. Traffic fills it, and a lost carrier empties it.</summary>
    public NeighbourEntry[] Neighbours { get; private set; } = [];

    /// <summary>How many of the site's VIPs its configuration file has.</summary>
    public int ConfiguredVips { get; set; }

    public TimeSpan ClockSkew { get; set; }

    public OperatorIntent StoredIntent { get; private set; } = OperatorIntent.Empty;

    /// <summary>Null while no process is running.</summary>
    public NodeProcess? Process { get; private set; }

    /// <summary>True if the process is running and the machine can exchange frames with the clients.</summary>
    public bool IsReachable => Process is { Scope.IsRunning: true } && Site.Lan.IsOpenBothWays(this, null);

    public bool Owns(SiteVip vip) => _addressExpiry[vip.Index] > Site.Now;

    public void Record(string text) => Site.Simulation.Record(Name, text);

    public void Start() => Process = new NodeProcess(this);

    /// <summary>Called when the process has ended. The crash guard removes its addresses.</summary>
    public void OnExit()
    {
        Process = null;
        Array.Clear(_addressExpiry);
    }

    public void SetCarrier(bool hasCarrier)
    {
        _carrierFaults += hasCarrier ? -1 : 1;
        Neighbours = [];
        Process?.Engine.OnCarrierChanged(HasCarrier);
    }

    /// <summary>Resolves the host through which the clients are reached, if it replies.</summary>
    public void ResolveNeighbour()
    {
        if (Neighbours.Length == 0 && Site.Lan.IsOpenBothWays(this, null))
            Neighbours = [Lan.Gateway with { IsGateway = Site.HasGateway }];
    }

    public void Receive(byte[] frame)
    {
        if (ArpFrame.TryRead(frame, out var arp) && arp is { Operation: ArpFrame.Request, IsGratuitous: false }
            && (arp.TargetIp == Wire || (Site.FindVip(arp.TargetIp) is { } vip && Owns(vip))))
        {
            Site.Lan.ReplyTo(arp, this);
        }

        if (AdvertPacket.TryRead(frame, out _) == DropReason.None)
            Process?.Kernel.OnAdvert(frame[EthernetHeader.Size + Ipv4Header.Size + 1]);
        Process?.Engine.Nic.Receive(frame);
    }

    Task<string?> IStateStore<OperatorIntent>.SaveAsync(OperatorIntent intent)
    {
        var saved = new TaskCompletionSource<string?>();
        Process!.Scope.After(TimeSpan.FromMilliseconds(5), () =>
        {
            StoredIntent = intent;
            saved.SetResult(null);
        });
        return saved.Task;
    }

    int IAddressTable.Add(ReadOnlySpan<InterfaceAddress> addresses) => SetExpiry(addresses, Site.Now + ExpiryDelay);

    int IAddressTable.Renew(ReadOnlySpan<InterfaceAddress> addresses) => SetExpiry(addresses, Site.Now + ExpiryDelay);

    int IAddressTable.Remove(ReadOnlySpan<InterfaceAddress> addresses) => SetExpiry(addresses, TimeSpan.Zero);

    int IAddressTable.SkipDuplicateDetection(ReadOnlySpan<InterfaceAddress> addresses) => 0;

    int IAddressTable.SetLinkUp(int interfaceIndex) => 0;

    private int SetExpiry(ReadOnlySpan<InterfaceAddress> addresses, TimeSpan start)
    {
        foreach (var address in addresses)
            _addressExpiry[Site.FindVip(address.Address.V4)!.Index] = start + TimeSpan.FromSeconds(address.Lifetime);
        return 0;
    }
}
