using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using HaActors.Lab.Network;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Net.Wire;

namespace HaActors.Tests.Shared;

/// <summary>
/// Cuts the cable of an engine that owns about as many VIPs as an interface has VRIDs, in the current lab. A test checks order and counts,
/// and <c>./ha bench capacity</c> checks the times.
/// </summary>
/// <param name="CutAt">A <see cref="Stopwatch"/> timestamp.</param>
/// <param name="Transitions">The successor's transitions since the cut.</param>
/// <param name="Adverts">By VRID, the timestamps at which a third host received the successor's adverts.</param>
/// <param name="Lateness">The largest lateness of the successor's redundancy thread.</param>
internal sealed record MassTakeover(long CutAt, IReadOnlyList<VipTransition> Transitions, ILookup<byte, long> Adverts, TimeSpan Lateness)
{
    public const int Vips = 250;

    /// <summary>The run ends when this many adverts per VIP have arrived on average, which takes one second.</summary>
    public const int AdvertsPerVip = 20;

    private const byte OwnerPriority = 200;
    private const byte SuccessorPriority = 100;

    public static MassTakeover Run(bool oddAreV6, bool evenAreV6)
    {
        CreateHosts();
        using var owner = StartEngine("a");
        using var successor = StartEngine("b");
        ConcurrentQueue<VipTransition> transitions = [];
        successor.Subscribe(transitions.Enqueue);
        for (var id = 1; id <= Vips; id++)
        {
            var vip = CreateVip(id, id % 2 == 0 ? evenAreV6 : oddAreV6);
            owner.Open(vip, OwnerPriority);
            successor.Open(vip, SuccessorPriority);
        }

        ConcurrentQueue<(byte Id, long At)> adverts = [];
        using var listener = Listen("c", adverts);
        Poll.Until(() => Assigned("a") == Vips && Assigned("b") == 0 && AllAre(VipState.Backup), "a owns all VIPs");

        // Both engines must keep up with the adverts before the cut.
        Poll.Until(() => Stopwatch.GetElapsedTime(transitions.Last().Timestamp).TotalSeconds > 0.5 && AllAre(VipState.Backup), "b is idle");
        transitions.Clear();
        adverts.Clear();
        var cutAt = Stopwatch.GetTimestamp();
        LabNetwork.SetCable("a", plugged: false);
        Poll.Until(() => AllAre(VipState.Master) && Assigned("b") == Vips, "b owns all VIPs");
        var expected = adverts.Count + (Vips * AdvertsPerVip);
        Poll.Until(() => adverts.Count >= expected, "c receives the adverts of b");
        return new(cutAt, [.. transitions], adverts.ToLookup(each => each.Id, each => each.At), successor.Counters.LargestLateness);

        bool AllAre(VipState state) => transitions.GroupBy(each => each.Vip).Count(vip => vip.Last().To == state) == Vips;
    }

    private static void CreateHosts()
    {
        LabNetwork.Create(new Dictionary<string, string> { ["a"] = "10.77.0.11/16", ["b"] = "10.77.0.12/16", ["c"] = "10.77.0.13/16" });
        foreach (var host in new[] { "a", "b" })
        {
            RunOn(host, "ip link set eth0 down; sysctl -qw net.ipv6.conf.eth0.accept_dad=0; ip link set eth0 up");
            RunOn(host, $"ip addr add 2001:db8:77::{host}/64 dev eth0 nodad");
            Poll.Until(() => LabNetwork.ReadAddresses(host, v6: true).Count == 2, $"{host} has its IPv6 addresses");
        }

        // These neighbours are probed after the takeover and never reply.
        for (var i = 1; i <= 3; i++)
            RunOn("b", $"ip neigh add 10.77.0.10{i} lladdr 02:00:00:00:00:0{i} dev eth0");
    }

    private static void RunOn(string host, string script) =>
        Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(host), "sh", "-ec", script);

    private static RedundancyEngine StartEngine(string host)
    {
        RedundancyEngine? engine = null;
        NamespaceThread.Start(host, () => engine = RedundancyEngine.Start([new("eth0", null)], new RedundancyOptions())).Join();
        return engine!;
    }

    private static VipSettings CreateVip(int id, bool isV6) => new(
        $"v{id}",
        (byte)id,
        [isV6 ? new IpPrefix(IPAddress.Parse($"2001:db8:77::1:{id}"), 64) : new IpPrefix(IPAddress.Parse($"10.77.1.{id}"), 16)],
        "eth0",
        RedundancyProtocol.Vrrp3,
        AdvertInterval: TimeSpan.FromMilliseconds(50),
        Preempt: true,
        PreemptDelay: TimeSpan.Zero,
        Home: null,
        Eligible: [],
        Weight: 1,
        Requires: [],
        new GarpSettings(3, TimeSpan.Zero, TimeSpan.Zero) { Verify = 3 });

    private static PcapLinkPort Listen(string host, ConcurrentQueue<(byte Id, long At)> adverts)
    {
        PcapLinkPort? port = null;
        var isPriorityRaised = false;
        NamespaceThread.Start(host, () => (port = new PcapLinkPort(InterfaceInfo.Find("eth0")!)).Start(OnFrame, () => { })).Join();
        return port!;

        void OnFrame(ReadOnlySpan<byte> frame)
        {
            var now = Stopwatch.GetTimestamp();
            if (!isPriorityRaised)
                LabNative.SetRealTimePriority();
            isPriorityRaised = true;
            if (AdvertPacket.TryRead(frame, out var packet) == DropReason.None
                && VrrpAdvert.TryRead(packet, out var advert) == DropReason.None && advert.Priority == SuccessorPriority)
            {
                adverts.Enqueue((advert.Vrid, now));
            }
        }
    }

    /// <summary>Counts the VIPs on a host, excluding its own addresses.</summary>
    private static int Assigned(string host) => LabNetwork.ReadAddresses(host).Count(address => address.Contains(".1."))
        + LabNetwork.ReadAddresses(host, v6: true).Count(address => address.Contains("::1:"));
}
