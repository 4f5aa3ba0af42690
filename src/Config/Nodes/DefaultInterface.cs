using System.Net;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;

namespace HaActors.Config.Nodes;

/// <summary>Derives <c>ha.node.interface</c> from the addresses in a configuration, so that all nodes can have the same file.</summary>
internal static class DefaultInterface
{
    public const string Loopback = "lo";

    // Stands for the interface of the other machine in an offline check.
    private const string Placeholder = "derived";

    /// <summary>Returns the configuration unchanged if it names the interface, or if several interfaces are possible.</summary>
    /// <param name="running">The node that reloads, or null. It keeps its interface and address when the seeds or VIPs change.</param>
    /// <param name="file">The node's own file. Its enrollment selects the address if it has neither an address nor seeds.</param>
    public static ConfigObject Add(ConfigObject root, Interfaces interfaces, NodeSettings? running, bool isOffline, ConfigDocument file)
    {
        if (root.Find("ha") is not ConfigObject ha)
            return root;

        var entries = (ha.Find("vips") as ConfigObject)?.Fields ?? [];
        var vips = entries.SelectMany(vip => AddressesIn((vip.Value as ConfigObject)?.Find("addresses"))).ToList();
        List<IPAddress> nodes = [.. AddressesIn(ha.Find(["node", "address"])), .. AddressesIn(ha.Find(["cluster", "seeds"]))];
        var node = new BlockBuilder(ha with { Path = "ha.node" });
        var written = (ha.Find(["node", "interface"]) as ConfigScalar)?.Text;
        var remembered = nodes.Count == 0 ? file.Enrollment : null;
        if (written is not null && (remembered is null || written != (running?.Interface ?? written)))
            return root;

        if (running is not null && (running.Interface != Loopback || vips.Count == 0))
            Select(running.Interface, running.Address);
        else if (remembered?.FindAddress(interfaces, written, vips) is { } last)
            Select(last.Interface, last.Prefix.Address);
        else if (remembered is not null)
            node.Set("interface", remembered.Interface);
        else if (nodes.Count + vips.Count == 0 && !(AwaitsCluster(file) && Find(interfaces, [], []) is not null))
            node.Set("interface", Loopback);
        else if (isOffline)
            node.Set("interface", Placeholder);
        else if (Find(interfaces, nodes, vips) is { } own)
            Select(own.Interface, own.Prefix.Address);

        var merged = BlockBuilder.Merge(node.Build(), ha.Find("node"));
        return BlockBuilder.From(root).Set("ha", BlockBuilder.From(ha).Set("node", merged)).Build();

        // A loopback address cannot be written, but is the default of its interface.
        void Select(string name, IPAddress address) =>
            node.Set("interface", name).Set("address", IPAddress.IsLoopback(address) ? "" : $"{address}");
    }

    /// <summary>
    /// Selects this machine's address: the one among <paramref name="nodes"/>, or in the subnet of a node, or in the subnet of a VIP, or
    /// on the only interface. Returns null if the first of these rules that matches leaves a choice of interfaces.
    /// </summary>
    public static LocalAddress? Find(Interfaces interfaces, IReadOnlyList<IPAddress> nodes, IReadOnlyList<IPAddress> vips)
    {
        var all = interfaces.ByName.Where(each => !interfaces.OwnLinks.Contains(each.Key))
            .SelectMany(each => each.Value, (each, prefix) => new LocalAddress(each.Key, prefix)).ToList();
        var usable = all.FindAll(each =>
            each.Interface != Loopback && Subnets.IsNodeAddress(each.Prefix.Address) && !vips.Contains(each.Prefix.Address));
        List<LocalAddress>[] matches =
        [
            all.FindAll(each => nodes.Contains(each.Prefix.Address)),
            usable.FindAll(each => nodes.Any(node => Subnets.Contains(each.Prefix, node))),
            usable.FindAll(each => vips.Any(vip => Subnets.Contains(each.Prefix, vip))),
            usable,
        ];
        var best = Array.Find(matches, match => match.Count > 0) ?? [];
        var prefersV6 = nodes.Any(Subnets.IsV6);
        return best.DistinctBy(each => each.Interface).Count() == 1
            ? best.MinBy(each => Subnets.IsV6(each.Prefix.Address) != prefersV6)
            : null;
    }

    /// <summary>True for the file of a joined node, which its cluster must reach even if the state folder is lost.</summary>
    private static bool AwaitsCluster(ConfigDocument file) => file.IsFromJoin && ApplyReader.IsEnabledIn(file.Root);

    // The readers report invalid values.
    private static IEnumerable<IPAddress> AddressesIn(ConfigValue? value) => value switch
    {
        ConfigList list => list.Items.SelectMany(AddressesIn),
        ConfigScalar scalar when IPEndPoint.TryParse(scalar.Text.Split('/')[0], out var endpoint) => [endpoint.Address],
        _ => [],
    };
}

/// <summary>An address of this machine.</summary>
internal sealed record LocalAddress(string Interface, IpPrefix Prefix);
