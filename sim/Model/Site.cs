using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using HaActors.Config;
using HaActors.Config.Values;
using HaActors.Lab.Explore;
using HaActors.Net.Model;
using HaActors.Net.Wire;
using HaActors.Sim.Time;

namespace HaActors.Sim.Model;

/// <summary>The simulated counterpart of the explorer's site: its machines, switch and clients, with the same configuration.</summary>
internal sealed class Site
{
    // Parsing a configuration takes longer than a whole schedule.
    private static readonly ConcurrentDictionary<(int Nodes, string Node, int Revision, string Extra), HostSettings> Parsed = new();

    private readonly string _extra;
    private int _lastId;

    /// <param name="settings">Further lines of the configuration.</param>
    /// <param name="vips">The number of VIPs. The settings must define those that the explorer's site lacks.</param>
    public Site(Simulation simulation, int nodes, bool hasSpread, string settings = "", int? vips = null)
    {
        _extra = $"ha.vips.v1.spread = {(hasSpread ? "clients" : "none")}\n{settings}";
        Simulation = simulation;
        Lan = new Lan(this);
        var addresses = SiteLayout.VipAddresses(vips - 1 ?? nodes);
        Vips = [.. addresses.Select((address, index) => new SiteVip(index, IPAddress.Parse(address)))];
        Vips[0].IsSpread = hasSpread;
        Machines = [.. SiteLayout.NodeNames(nodes).Select((name, index) => new Machine(this, name, index))];
        Clients = new Clients(this);
    }

    /// <summary>An actor has logged an error.</summary>
    public event Action<string>? ErrorLogged;

    /// <summary>Null for the explorer's site.</summary>
    public SingleVipSite? Layout { get; private init; }

    public bool IsPlain => Layout?.Has(SingleVipSite.Plain) == true;

    public bool HasPrivateNetwork => Layout?.Has(SingleVipSite.TwoNetworks) == true;

    public bool HasGateway => Layout?.Has(SingleVipSite.NoGateway) != true;

    public Simulation Simulation { get; }

    public TimeSpan Now => Simulation.Now;

    public Lan Lan { get; }

    public SiteVip[] Vips { get; }

    public Machine[] Machines { get; }

    public Clients Clients { get; }

    /// <summary>The revision of the configuration file that all nodes share.</summary>
    public int Revision { get; set; }

    public Machine this[string name] => Machines.First(machine => machine.Name == name);

    public static Site Create(Simulation simulation, Schedule schedule, string settings) => schedule.SingleVip is { } layout
        ? new Site(simulation, schedule.Nodes, hasSpread: false, $"{layout.Settings}\n{settings}", vips: 1) { Layout = layout }
        : new Site(simulation, schedule.Nodes, schedule.HasSpread, settings);

    /// <summary>Replaces the random identifiers of processes and actor systems.</summary>
    public int NextId() => ++_lastId;

    public void ReportError(string text) => ErrorLogged?.Invoke(text);

    public SiteVip? FindVip(uint address) => address - Vips[0].Wire is var index && index < Vips.Length ? Vips[index] : null;

    public HostSettings ReadConfiguration(Machine machine)
    {
        var parsed = Parsed.GetOrAdd((Machines.Length, machine.Name, Revision, _extra), _ => Parse(machine));
        return parsed with { Services = parsed.Services with { Vips = parsed.Services.Vips[..machine.ConfiguredVips] } };
    }

    private HostSettings Parse(Machine machine)
    {
        var addresses = ImmutableDictionary<string, ImmutableArray<IpPrefix>>.Empty.Add(Machine.Interface, [new(machine.Address, 24)]);
        var clusterInterface = HasPrivateNetwork ? "eth1" : Machine.Interface;
        addresses = addresses.SetItem(clusterInterface, [new(machine.ClusterAddress, 24)]);
        var vips = SiteLayout.VipAddresses(Machines.Length).Select((_, index) => $"v{index + 1}.interface = {Machine.Interface}");
        var result = new HaConfigReader(new Interfaces(addresses), machine.Name).ReadText($$"""
            {{SiteLayout.BuildConfig(SiteLayout.NodeNames(Machines.Length), Revision, Layout?.Has(SingleVipSite.Requires) ?? true)}}
            ha.cluster.seeds = [{{string.Join(", ", Machines.Select(each => $"\"{each.ClusterAddress}:4053\""))}}]
            ha.vips { {{string.Join(", ", vips)}} }
            {{_extra}}
            ha.node { name = {{machine.Name}}, interface = {{clusterInterface}}, address = {{machine.ClusterAddress}} }
            """);
        return result.Settings ?? throw new InvalidOperationException(string.Join('\n', result.Errors));
    }
}

/// <summary>A VIP of the site, which has one IPv4 address.</summary>
internal sealed class SiteVip(int index, IPAddress address)
{
    public int Index => index;

    public bool IsSpread { get; set; }

    /// <summary>The clients use only the first slots, which are enough to reach every node.</summary>
    public int Slots => IsSpread ? 12 : 1;

    public string Name { get; } = $"v{index + 1}";

    public uint Wire { get; } = WireAddress.From(address).V4;
}
