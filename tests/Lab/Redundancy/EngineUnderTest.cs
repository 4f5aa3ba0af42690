using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using HaActors.Lab.Network;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Redundancy;
using HaActors.Net.Redundancy.Runtime;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Redundancy;

/// <summary>A real engine on a lab host that records its state transitions.</summary>
internal sealed class EngineUnderTest : IDisposable
{
    public const string Vip = "10.77.0.101";

    public const string VipV6 = "2001:db8:77::101";

    private EngineUnderTest(RedundancyEngine engine)
    {
        Engine = engine;
        engine.Subscribe(Transitions.Enqueue);
    }

    public RedundancyEngine Engine { get; }

    public ConcurrentQueue<VipTransition> Transitions { get; } = new();

    public VipState State => Transitions.LastOrDefault()?.To ?? VipState.Initialize;

    public static EngineUnderTest On(string host, Action<string>? notice = null, KernelDriftEvents? driftEvents = null)
    {
        RedundancyEngine? engine = null;
        NamespaceThread.Start(host, () => engine = RedundancyEngine.Start(
            [new RedundancyLink("eth0", null)],
            new RedundancyOptions { Logger = new TestLogger(notice ?? (_ => { })), DriftEvents = driftEvents ?? new KernelDriftEvents() }))
                .Join();
        return new EngineUnderTest(engine!);
    }

    public static VipSettings Settings(int interval = 50, bool preempt = true, byte id = 51, int garpRepeat = 3) => new(
        "web",
        id,
        [new IpPrefix(IPAddress.Parse(Vip), 24)],
        "eth0",
        RedundancyProtocol.Vrrp3,
        TimeSpan.FromMilliseconds(interval),
        preempt,
        TimeSpan.Zero,
        null,
        [],
        1,
        [],
        new GarpSettings(garpRepeat, TimeSpan.Zero, TimeSpan.Zero))
    {
        // A bare engine has no relay that could prove a takeover harmless.
        FastTakeover = FastTakeover.On,
    };

    /// <summary>Returns VIP settings with an additional IPv6 address.</summary>
    public static VipSettings DualStackSettings() => Settings() with
    {
        Addresses = [new IpPrefix(IPAddress.Parse(Vip), 24), new IpPrefix(IPAddress.Parse(VipV6), 64)],
    };

    /// <summary>Returns CARP settings for the same address: vhid 51, advbase 1.</summary>
    public static VipSettings CarpSettings(string password = "love", bool preempt = true) => Settings(1000, preempt) with
    {
        Protocol = RedundancyProtocol.Carp,
        Password = new Password(password),
    };

    /// <summary>The reasons for dropped frames, excluding frames that arrived before their VIP was opened.</summary>
    public IEnumerable<string> DropReasons => Engine.Counters.DroppedByReason.Keys.Where(reason => reason != "UnknownVrid");

    public EngineUnderTest Open(byte priority, VipSettings? vip = null)
    {
        Engine.Open(vip ?? Settings(), priority);
        return this;
    }

    // Far above what any step takes, so that a machine under load does not fail a test.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    public void AwaitState(VipState state) => Await(() => State == state, () => $"{state}; seen: {string.Join(", ", Transitions)}");

    /// <summary>Polls a condition that depends on other programs or threads.</summary>
    public static void Await(Func<bool> condition, Func<string> describe) => Poll.Until(condition, WaitTimeout, describe);

    /// <summary>The hosts that have the address now.</summary>
    public static string Holders(params string[] hosts) => string.Concat(hosts.Where(host => LabNetwork.ReadAddresses(host).Contains(Vip)));

    public static string HoldersV6(params string[] hosts) =>
        string.Concat(hosts.Where(host => LabNetwork.ReadAddresses(host, v6: true).Contains(VipV6)));

    /// <summary>The hardware address of a host.</summary>
    public static string MacOf(string host) =>
        Shell.Run("ip", "netns", "exec", LabNetwork.NamespaceOf(host), "cat", "/sys/class/net/eth0/address").Trim();

    /// <summary>Sends one packet to make the host resolve the target's hardware address.</summary>
    /// <param name="from">The source address, or null to let the host choose.</param>
    public static void TriggerNeighbourLookup(string host, string to, string? from = null) => NamespaceThread.Start(host, () =>
    {
        const int AnyPort = 9;
        var address = IPAddress.Parse(to);
        using var socket = new UdpClient(address.AddressFamily);
        if (from is not null)
            socket.Client.Bind(new IPEndPoint(IPAddress.Parse(from), 0));
        socket.Send([1], 1, new IPEndPoint(address, AnyPort));
    }).Join();

    /// <summary>Returns the contents of a log file, or an empty string if it does not exist yet.</summary>
    public static string ReadLog(string log) => File.Exists(log) ? File.ReadAllText(log) : "";

    public void Dispose() => Engine.Dispose();
}
