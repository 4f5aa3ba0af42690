using HaActors.Lab.Network;
using HaActors.Net.Link;
using HaActors.Net.Redundancy;
using HaActors.Net.Wire;
using static HaActors.Lab.Tests.Redundancy.EngineUnderTest;

namespace HaActors.Lab.Tests.Redundancy.Interop;

/// <summary>keepalived with use_vmac as the other router (b).</summary>
public sealed class KeepalivedVmacTests
{
    [Theory]
    [MemberData(nameof(VrrpVariant.VirtualMacVariants), MemberType = typeof(VrrpVariant))]
    public void Engine_and_keepalived_fail_over_to_each_other_and_send_identical_frames_from_the_virtual_mac(VrrpVariant variant)
    {
        Keepalived.Require();
        using var hosts = LabFixture.Hosts(("a", "10.77.0.11/24"), ("b", "10.77.0.12/24"), ("client", "10.77.0.1/24"));
        foreach (var (host, address) in variant.V6
            ? [("a", variant.Host("a")), ("b", variant.Host("b")), ("client", "2001:db8:77::1")]
            : Array.Empty<(string, string)>())
        {
            VrrpVariant.EnableV6(host, address);
        }

        var frames = new List<byte[]>();
        using var port = Listen("client", frames);
        using var keepalived = Keepalived.On("b", 100, variant);
        Await(() => variant.Holders("b") == "b", () => "keepalived is Master");
        Await(() => CountAdverts(frames) > 1, () => "its frames");
        var theirs = DrainFrames(frames);
        TriggerNeighbourLookup("client", variant.Vip);
        Await(() => ClientHasVirtualMac(variant), () => "the client knows the virtual MAC");

        using var a = On("a").Open(200, variant.Settings());
        a.AwaitState(VipState.Master);
        Assert.Equal("preempted", a.Transitions.Last().Cause);
        Await(() => variant.Holders("a", "b") == "a", () => "we hold the address alone");
        Assert.True(ClientHasVirtualMac(variant));
        a.Engine.Close("web", "test");
        Await(() => variant.Holders("a", "b") == "b", () => "keepalived holds the address alone");
        AssertSame(variant, theirs, DrainFrames(frames));

        a.Open(50, variant.Settings());
        a.AwaitState(VipState.Backup);
        Await(() => a.Engine.Counters.AdvertsReceived > 3, () => "its adverts");
        keepalived.Stop();
        a.AwaitState(VipState.Master);
        Assert.Equal("priority", a.Transitions.Last().Cause);
        Assert.Equal("a", variant.Holders("a", "b"));
        Assert.True(ClientHasVirtualMac(variant));
        Assert.Empty(a.DropReasons);
    }

    /// <summary>Asserts that our frames equal keepalived's, except for fields that identify the node or its priority.</summary>
    private static void AssertSame(VrrpVariant variant, List<byte[]> theirs, List<byte[]> all)
    {
        var mac = variant.Settings().RouterMac;
        // Exclude liveness probes, which a Backup sends with priority 0 from its own address.
        var ours = all.Where(frame =>
            AdvertPacket.TryRead(frame, out var packet) == DropReason.None && IsFromA(variant, packet.Source) && packet.Message[2] > 0)
            .ToList();
        Assert.NotEmpty(ours);

        // If keepalived takes over before the handover times out, the engine yields with a last advert from its own MAC address.
        if (all[all.IndexOf(ours[0])..all.IndexOf(ours[^1])].Exists(frame =>
            AdvertPacket.TryRead(frame, out var packet) == DropReason.None && !IsFromA(variant, packet.Source)))
        {
            ours.RemoveAt(ours.Count - 1);
        }

        Assert.Empty(theirs.Concat(ours).Where(frame => MacAddress.Read(frame.AsSpan(MacAddress.Size)) != mac).Select(Convert.ToHexString));
        foreach (var frame in theirs.Where(IsAdvert))
        {
            Assert.Equal(MacAddress.Read(ours[0]), MacAddress.Read(frame));
            Assert.Equal(AdvertPacket.TryRead(ours[0], out var own), AdvertPacket.TryRead(frame, out var packet));
            Assert.Equal((own.Destination, own.TimeToLive), (packet.Destination, packet.TimeToLive));
            Assert.Equal(WithoutPriorityAndChecksum(own.Message), WithoutPriorityAndChecksum(packet.Message));
        }

        // Every announcement of keepalived must equal one of ours byte for byte, except for the padding of short frames.
        var announced = theirs.Where(frame => !IsAdvert(frame)).Select(Claim).ToHashSet();
        Assert.NotEmpty(announced);
        Assert.Subset(all.Where(frame => !IsAdvert(frame)).Select(Claim).ToHashSet(), announced);

        // Bytes 2, 6 and 7 of a message are the priority and the checksum, RFC 9568 section 5.2 and RFC 3768 section 5.3.
        static string WithoutPriorityAndChecksum(ReadOnlySpan<byte> message) =>
            Convert.ToHexString([.. message[..2], .. message[3..6], .. message[8..]]);

        static string Claim(byte[] frame) =>
            Convert.ToHexString(frame.AsSpan(0, ArpFrame.TryRead(frame, out _) ? ArpFrame.FrameSize : frame.Length));
    }

    private static bool IsAdvert(byte[] frame) => AdvertPacket.TryRead(frame, out _) == DropReason.None;

    private static bool IsFromA(VrrpVariant variant, WireAddress source) =>
        variant.V6 ? LabNetwork.ReadAddresses("a", v6: true).Contains($"{source}") : $"{source}" == variant.Host("a");

    private static bool ClientHasVirtualMac(VrrpVariant variant) =>
        Shell.Run("ip", "-n", LabNetwork.NamespaceOf("client"), "neigh", "show", "to", variant.Vip)
            .Contains($"{variant.Settings().RouterMac}", StringComparison.Ordinal);

    private static int CountAdverts(List<byte[]> frames)
    {
        lock (frames)
            return frames.Count(IsAdvert);
    }

    private static List<byte[]> DrainFrames(List<byte[]> frames)
    {
        lock (frames)
        {
            List<byte[]> taken = [.. frames];
            frames.Clear();
            return taken;
        }
    }

    /// <summary>Captures the VIP's adverts and address announcements.</summary>
    private static PcapLinkPort Listen(string host, List<byte[]> frames)
    {
        PcapLinkPort? port = null;
        NamespaceThread.Start(host, () =>
        {
            port = new PcapLinkPort(InterfaceInfo.Find("eth0")!);
            port.Start(
                frame =>
                {
                    if (AddressClaim.TryRead(frame, out var claim)
                        ? claim.Mac.Value >> 16 == 0x0000_5e00 && claim.ReplyTo.IsNone
                        : AdvertPacket.TryRead(frame, out _) == DropReason.None)
                    {
                        lock (frames)
                            frames.Add(frame.ToArray());
                    }
                },
                () => { });
        }).Join();
        return port!;
    }
}
