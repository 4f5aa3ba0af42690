namespace HaActors.Net.Link;

/// <summary>A feature that needs nftables rules, which an old or reduced kernel or library may reject.</summary>
/// <param name="Name">The name for the operator.</param>
/// <param name="Consequence">What happens without the rules.</param>
public sealed record KernelFeature(string Name, string Consequence)
{
    public static readonly KernelFeature Relay = new("keeping connections", "connections break when a VIP moves");

    public static readonly KernelFeature Bans = new("kernel bans", "the proxy rejects banned clients itself");

    public static readonly KernelFeature Accept = new("accept = false", "this node cannot own such a VIP");

    public static readonly KernelFeature Arp = new("ARP filtering", "other interfaces also reply for the VIPs");

    public static readonly KernelFeature Nat = new("mode = kernel", "the node cannot start");

    public static readonly KernelFeature DirectRouting = new("direct-routing", "the node cannot start");

    public static readonly KernelFeature PathCounters = new("counting forwarded connections", "status may miss a blocked frontend");

    public static KernelFeature Spread(string vip) => new($"spread of VIP {vip}", "this node serves all clients that reach it");

    /// <summary>The message for a rejection.</summary>
    public string Describe(string error) => $"{Name} is unavailable, so {Consequence}: {error}";
}
