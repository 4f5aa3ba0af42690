using HaActors.Lab.Explore.Faults;
using HaActors.Net.Link.Netlink;
using HaActors.Net.Wire;

namespace HaActors.Sim.Model;

/// <summary>The switch. A null machine stands for the gateway, through which the clients and the servers are reached.</summary>
internal sealed class Lan(Site site)
{
    private const int Ports = 10;

    public static readonly NeighbourEntry Gateway = new(0x0a4d0001, new MacAddress(0x0200_0000_00ff), IsGateway: true);

    public static readonly TimeSpan Latency = TimeSpan.FromMicroseconds(100);

    // One entry per ordered pair of ports. Faults may overlap, so each entry counts them.
    private readonly Path[,] _paths = new Path[Ports, Ports];

    /// <summary>A machine has sent a frame, whether or not it arrives.</summary>
    public event Action<Machine?, byte[]>? Sent;

    /// <summary>False makes the gateway behave like a client on the segment, which learns only from ARP and cannot be probed.</summary>
    public bool RoutesProbes { get; set; } = true;

    /// <summary>True if the gateway replaces the source of packets to a VIP with its own address (hairpin NAT).</summary>
    public bool Masquerades { get; set; }

    /// <summary>True if the ports drop relayed segments.</summary>
    public bool FiltersSources { get; set; }

    /// <summary>True unless all frames in this direction are dropped.</summary>
    public bool IsOpen(Machine? from, Machine? to) =>
        PathOf(from, to).Cuts == 0 && from?.HasCarrier != false && to?.HasCarrier != false;

    public bool IsOpenBothWays(Machine? one, Machine? other) => IsOpen(one, other) && IsOpen(other, one);

    public bool IsClusterPortOpen(Machine one, Machine other) => PathOf(one, other).PortBlocks == 0
        && (site.HasPrivateNetwork ? one.HasPrivateLink && other.HasPrivateLink : IsOpenBothWays(one, other));

    /// <summary>Decides the fate of one segment of a cluster connection.</summary>
    public bool DeliversToClusterPort(Machine from, Machine to) =>
        IsClusterPortOpen(from, to) && (site.HasPrivateNetwork || Delivers(from, to));

    /// <summary>The program behind a plain VIP runs on the machine itself.</summary>
    public bool ReachesServers(Machine machine) =>
        site.IsPlain || (site.HasPrivateNetwork ? machine.HasPrivateLink : IsOpenBothWays(machine, null));

    /// <summary>Decides the fate of one frame.</summary>
    public bool Delivers(Machine? from, Machine? to) =>
        IsOpen(from, to) && (PathOf(from, to).LossPercent is not (> 0 and var loss) || site.Simulation.Random.Next(1, 100) > loss);

    /// <param name="change">1 to inject the fault, -1 to remove it.</param>
    public void Apply(SwitchFault fault, int change)
    {
        Machine?[] ports = [null, .. site.Machines];
        foreach (var from in ports)
        {
            foreach (var to in ports)
                Apply(fault, change, from?.Name ?? "", to?.Name ?? "", ref PathOf(from, to));
        }
    }

    public void Send(Machine? from, ReadOnlySpan<byte> bytes)
    {
        var frame = bytes.ToArray();
        Sent?.Invoke(from, frame);
        site.Simulation.After(Latency, () => Forward(from, frame));
    }

    /// <summary>Broadcasts the gateway's ARP request for a VIP.</summary>
    public void Resolve(SiteVip vip)
    {
        Span<byte> request = stackalloc byte[ArpFrame.FrameSize];
        ArpFrame.WriteRequest(request, Gateway.Mac, Gateway.Address.V4, MacAddress.Broadcast, vip.Wire);
        Send(null, request);
    }

    public void ReplyTo(in ArpFrame request, Machine? from)
    {
        const int operationOffset = EthernetHeader.Size + 7;
        Span<byte> reply = stackalloc byte[ArpFrame.FrameSize];
        ArpFrame.WriteRequest(reply, from?.Mac ?? Gateway.Mac, request.TargetIp, request.SenderMac, request.SenderIp);
        reply[operationOffset] = (byte)ArpFrame.Reply;
        Send(from, reply);
    }

    private static void Apply(SwitchFault fault, int change, string from, string to, ref Path path)
    {
        switch (fault)
        {
            case Partition cut when cut.Nodes.Contains(from) != cut.Nodes.Contains(to):
            case OneWayPartition { Dropped: Direction.Inbound } deaf when !deaf.Nodes.Contains(from) && deaf.Nodes.Contains(to):
            case OneWayPartition { Dropped: Direction.Outbound } mute when mute.Nodes.Contains(from) && !mute.Nodes.Contains(to):
            case OneWayCut link when link.From == from && link.To == to:
                path.Cuts += change;
                break;
            case BlockedClusterPort block when Connects(block.Some, block.Others):
                path.PortBlocks += change;
                break;
            case PacketLoss loss when Connects([loss.Node], loss.Peers):
                path.LossPercent += change * loss.Percent;
                break;
        }

        bool Connects(IReadOnlyList<string> some, IReadOnlyList<string> others) =>
            (some.Contains(from) && others.Contains(to)) || (some.Contains(to) && others.Contains(from));
    }

    private void Forward(Machine? from, byte[] frame)
    {
        var destination = MacAddress.Read(frame);
        var isGroup = (frame[0] & 1) != 0;
        foreach (var to in site.Machines)
        {
            if (to != from && (isGroup || destination == to.Mac) && Delivers(from, to))
                to.Receive(frame);
        }

        if (from is not null && destination == Gateway.Mac && GatewayProbe.TryRead(frame, out var probe) && Delivers(from, null))
            Route(probe);
        if (from is null || !(isGroup || destination == Gateway.Mac) || !ArpFrame.TryRead(frame, out var arp) || !Delivers(from, null))
            return;
        if (site.FindVip(arp.SenderIp) is { } vip)
            site.Clients.Learn(vip, from);
        if (arp.Operation == ArpFrame.Request && arp.TargetIp == Gateway.Address.V4)
            ReplyTo(arp, null);
    }

    private void Route(GatewayProbe probe)
    {
        var next = site.FindVip(probe.Destination.V4) is { } vip
            ? site.Clients.NextHopOf(vip)
            : site.Machines.First(machine => machine.Wire == probe.Destination.V4);
        if (next is null || !RoutesProbes)
            return;

        if (Masquerades && probe.Destination == probe.Vip)
            probe = probe with { Source = Gateway.Address };
        Span<byte> frame = stackalloc byte[GatewayProbe.MaxFrameSize];
        Send(null, frame[..probe.Write(frame, Gateway.Mac, next.Mac)]);
    }

    private ref Path PathOf(Machine? from, Machine? to) => ref _paths[from?.Index + 1 ?? 0, to?.Index + 1 ?? 0];

    private record struct Path(int Cuts, int PortBlocks, int LossPercent);
}
