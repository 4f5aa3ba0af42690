using HaActors.Net.Wire;

namespace HaActors.Bench.Fuzz;

/// <summary>Fuzz targets for the Ethernet frames that the privileged node reads from its peers: heartbeats and gateway probes.</summary>
internal static class PeerFrameParsers
{
    private const ulong SilentPeer = 7;
    private const ulong Trait = 9;

    private static readonly MacAddress Mac = MacAddress.Read([2, 0, 0, 0, 0, 1]);
    private static readonly WireAddress V4 = WireAddress.Read([10, 0, 0, 1]);
    private static readonly WireAddress V6 = WireAddress.Read([0xfd, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1]);

    public static IEnumerable<FuzzTarget> All =>
    [
        new(
            "heartbeat",
            [BuildHeartbeat(), BuildHeartbeat(V4, V6)],
            [[0x48, 0x41, 0x54, 0, 0, 0, 0, 0], [0x48, 0x48, 2, 0, 0, 0, 0, 2], [16, 0], [0, 16]],
            FuzzHeartbeat) { MaxLength = 1600 },
        new("gateway-probe", [BuildProbe(V4), BuildProbe(V6)], [[0x0e, 0xc9], [.. "HAGP"u8], [0x4f]], FuzzProbe)
        {
            MaxLength = 1600,
            Repair = WireParsers.RepairFrame,
        },
    ];

    private static byte[] BuildHeartbeat(params ReadOnlySpan<WireAddress> addresses)
    {
        var frame = new byte[Heartbeat.MaxFrameLength];
        var length = Heartbeat.Write(frame, Mac, cluster: 1, incarnation: 2, addresses);
        length = Heartbeat.AppendSilentPeer(frame, length, SilentPeer);
        length = Heartbeat.AppendTraits(frame, length, [Trait]);
        return frame[..Heartbeat.AppendHeardPeer(frame, length, Mac)];
    }

    private static long FuzzHeartbeat(Span<byte> frame)
    {
        if (!Heartbeat.TryRead(frame, out var heartbeat))
            return -1;
        Invariant.Require(heartbeat.Count <= Heartbeat.MaxAddresses);
        var addressBytes = 0;
        for (var i = 0; i < heartbeat.Count; i++)
            addressBytes += heartbeat[i].Size;
        var peers = heartbeat.ReadHeardPeers(new MacAddress[Heartbeat.MaxEntries], except: Mac);
        var flags = (heartbeat.ReportsSilent(SilentPeer) ? 1 : 0) + (heartbeat.HasOnlyOtherTraits([Trait]) ? 2 : 0);
        return (addressBytes * 1000) + (peers * 10) + flags;
    }

    private static byte[] BuildProbe(WireAddress address)
    {
        var frame = new byte[GatewayProbe.MaxFrameSize];
        return frame[..new GatewayProbe(GatewayProbeKind.Request, address, address, address).Write(frame, Mac, Mac)];
    }

    /// <summary>A node builds its reply from the addresses in a probe, so it must be able to write whatever it has read.</summary>
    private static long FuzzProbe(Span<byte> frame)
    {
        if (!GatewayProbe.TryRead(frame, out var probe))
            return -1;
        var reply = probe with { Source = probe.Vip, Destination = probe.Origin };
        var length = reply.Write(stackalloc byte[GatewayProbe.MaxFrameSize], Mac, Mac);
        return (length * 1000) + ((int)probe.Kind * 2) + (probe.Origin == probe.Source ? 1 : 0);
    }
}
