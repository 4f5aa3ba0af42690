using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;
using HaActors.Net.Forwarding;
using HaActors.Net.Forwarding.Diagnosis;
using HaActors.Net.Link;
using HaActors.Net.Link.Nftables;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Steering;
using HaActors.Net.Steering.Flows;
using HaActors.Net.Traffic.Limits;
using HaActors.Net.Wire;

namespace HaActors.Net.Compatibility;

/// <summary>A feature whose rules the kernel or libnftables rejects.</summary>
/// <param name="Error">The reason, with the versions of both.</param>
public sealed record RejectedFeature(KernelFeature Feature, string Error);

/// <summary>
/// Builds the rule sets of a configuration as a node does, and loads each briefly into tables that see no packets. Peers and servers are
/// made up, and lo stands for every interface. It can run beside a node.
/// </summary>
public static class RuleTrial
{
    private const string Loopback = "lo";

    // Addresses for documentation (RFC 5737, RFC 7042).
    private static readonly Neighbour Peer = new(IPAddress.Parse("192.0.2.1"), IPAddress.Parse("fe80::1"))
    {
        Mac = MacAddress.Read([0, 0, 0x5e, 0, 0x53, 1]),
    };

    private static readonly string[] Servers = ["192.0.2.2", "192.0.2.3", "2001:db8::2", "2001:db8::3"];

    /// <summary>Why this process cannot try any rules, or null.</summary>
    public static string? FindObstacle()
    {
        using var nft = Nft.ForTrial();
        return nft.FindObstacle();
    }

    public static IEnumerable<RejectedFeature> Run(NodeConfiguration settings)
    {
        foreach (var (feature, load) in ListTrials(settings))
        {
            using var nft = Nft.ForTrial();
            if (load(nft) is { } error)
                yield return new RejectedFeature(feature, nft.AddVersions(error));
        }
    }

    private static IEnumerable<(KernelFeature Feature, Func<Nft, string?> Load)> ListTrials(NodeConfiguration settings)
    {
        ImmutableArray<VipSettings> relayed = [.. settings.Vips.Where(vip => vip.IsRelayed)];
        if (!relayed.IsEmpty)
            yield return (KernelFeature.Relay, nft => LoadRelay(nft, relayed, QuicRouting.Of(settings)));
        foreach (var vip in settings.Vips.Where(vip => vip.Spread != VipSpread.None))
            yield return (KernelFeature.Spread(vip.Name), nft => nft.Run(BuildSpread(vip)));
        if (AddressesOf(settings.Vips.Where(vip => !vip.Accept)) is [_, ..] denied)
            yield return (KernelFeature.Accept, nft => nft.Run(AcceptScript.Build(denied, flags: "")));
        if (Array.Find(AddressesOf(settings.Vips), address => address.AddressFamily == AddressFamily.InterNetwork) is { } address)
            yield return (KernelFeature.Arp, nft => nft.Run(ArpScript.Build([new(Loopback, $"{address}")], [("other", Servers[0])], "")));
        var quicPorts = settings.Frontends.SelectMany(each => each.QuicBinds, (_, bind) => bind.Port);
        var forwarded = settings.Frontends.RemoveAll(frontend => frontend.Kernel is null);
        var rules = BanScript.BuildRules(new([1], [.. quicPorts], forwarded, ClientLists.None, BanScript.ClientShapes), resets: false);
        if (!settings.Frontends.IsEmpty)
            yield return (KernelFeature.Bans, nft => nft.Run(BanScript.BuildTable(flags: "") + rules));

        ImmutableArray<FrontendSettings> direct = [.. settings.Frontends.Where(frontend => frontend.Kernel is { IsDirect: true })];
        ImmutableArray<FrontendSettings> translated = [.. settings.Frontends.Where(frontend => frontend.Kernel is { IsDirect: false })];
        if (direct.IsEmpty && translated.IsEmpty)
            yield break;
        var pools = settings.Backends.ToDictionary(backend => backend.Name, CreatePool);
        yield return (KernelFeature.Nat, nft => nft.Run($"{new ForwardScript(flags: "", translated, pools)}"));
        yield return (
            KernelFeature.PathCounters, nft => nft.Run($"add table inet {ForwardScript.Table}\n{PathCounters.BuildScript(translated)}"));
        var scripts = DirectFlows.Families.Select(family => new DirectScript(flags: "", family, direct, pools, former: []));
        if (!direct.IsEmpty)
            yield return (KernelFeature.DirectRouting, nft => nft.Run(string.Concat(scripts.Where(script => !script.IsEmpty))));
    }

    private static string? LoadRelay(Nft nft, ImmutableArray<VipSettings> vips, QuicRouting? quic)
    {
        using var tables = new RelayTables(nft, new KernelStateMonitor(new KernelDriftEvents()));
        var peers = Enum.GetValues<RelayPeerState>().Select((state, i) => new RelayPeer(new MacAddress(Peer.Mac.Value + (uint)i), state));
        var plan = new RelayPlan([new RelayLink(Loopback, vips, [.. peers])], vips, [vips[0].Name]);
        plan = plan with { LastResorts = plan.LastResorts.Add(vips[^1].Name, Peer) };
        if (quic is not null)
            plan = plan with { Quic = quic with { Peers = peers.ToImmutableDictionary(peer => peer.Mac, peer => $"{peer.State}") } };
        return tables.Apply(plan, new Dictionary<string, Neighbour> { [Loopback] = Peer }, isForced: true);
    }

    private static string BuildSpread(VipSettings vip)
    {
        ImmutableArray<int> peer = [.. Enumerable.Repeat(0, SlotRouting.Count)];
        var routing = new SlotRouting(peer, [Peer]);
        return new SlotScript($"{Nft.TablePrefix}slots", new SlotLink(Loopback, 1, Peer.Mac), vip.Spread, routing)
            .BuildFull(flags: "", vip.MovableAddresses());
    }

    private static ServerPool CreatePool(BackendSettings backend) =>
        new(backend, [.. Servers.Select(address => new PoolServer(address, new IPEndPoint(IPAddress.Parse(address), 80), weight: 1))]);

    private static IPAddress[] AddressesOf(IEnumerable<VipSettings> vips) =>
        [.. vips.SelectMany(vip => vip.Addresses).Select(prefix => prefix.Address)];
}
