using System.Collections.Immutable;
using System.Runtime.CompilerServices;
using HaActors.Actors.Common;
using HaActors.Actors.Model;

namespace HaActors.Actors.Cluster;

/// <summary>
/// Finds the nodes that lack a VIP, or an address, port or backend that other nodes serve on it. A pure function of the snapshot. A node
/// that sends no catalog (its list of VIPs and of what it serves on them) is assumed to lack nothing.
/// </summary>
/// <remarks>
/// Placement reacts only to established items: those that at least half of the nodes have, or that the VIP's owner has. An item that a
/// reload has just added does not count. Nor does one that it has just removed from the owner. A rolling change therefore moves no VIP.
/// </remarks>
internal sealed class CatalogComparison
{
    private static readonly CatalogComparison NoDifference = new([], []);
    private static readonly ConditionalWeakTable<ClusterSnapshot, CatalogComparison> Cache = [];

    private readonly Dictionary<string, Dictionary<string, CatalogVip>> _vipsByNode;
    private readonly Dictionary<(string Node, string Vip), MissingItems> _gaps = [];

    private CatalogComparison(List<(string Node, ServiceCatalog Catalog)> catalogs, ImmutableDictionary<string, string> owners)
    {
        _vipsByNode = catalogs.ToDictionary(each => each.Node, each => each.Catalog.Vips.ToDictionary(vip => vip.Name));
        Vips =
        [
            .. catalogs.SelectMany(each => each.Catalog.Vips).DistinctBy(vip => vip.Name).OrderBy(vip => vip.Name, StringComparer.Ordinal),
        ];
        var recent = catalogs.ToDictionary(each => each.Node, each => (each.Catalog.Recent ?? []).ToHashSet());
        AddedVips =
        [
            .. catalogs.SelectMany(each =>
                each.Catalog.Vips.Where(vip => vip.Addresses.Select(vip.KeyOf).All(recent[each.Node].Contains))),
        ];
        var removed = catalogs.ToDictionary(each => each.Node, each => recent[each.Node].Except(each.Catalog.Keys()).ToHashSet());
        foreach (var vip in Vips)
        {
            var owner = owners.GetValueOrDefault(vip.Name);
            var leaving = removed.GetValueOrDefault(owner ?? "", []);
            var offers = catalogs
                .Where(each => _vipsByNode[each.Node].ContainsKey(vip.Name) && (vip.Eligible.IsEmpty || vip.Eligible.Contains(each.Node)))
                .ToDictionary(each => each.Node, each => ItemsServedBy(
                    _vipsByNode[each.Node][vip.Name], each.Catalog, key => recent[each.Node].Contains(key) || leaving.Contains(key)));
            Compare(vip.Name, offers, owner);
        }
    }

    /// <summary>The VIPs that appear in any node's catalog, in name order. Empty if all nodes have the same catalog.</summary>
    public ImmutableArray<CatalogVip> Vips { get; }

    /// <summary>The VIPs that a recent reload has added or renamed, once for each such node. Empty if the catalogs are the same.</summary>
    public ImmutableArray<CatalogVip> AddedVips { get; }

    public static CatalogComparison From(ClusterSnapshot snapshot) => !CatalogsDiffer(snapshot) ? NoDifference : Cache.GetValue(
        snapshot,
        static snapshot => new CatalogComparison(
            [.. snapshot.Reports.Values.Where(report => report.Catalog is not null && snapshot.View.Nodes.ContainsKey(report.Node))
                .Select(report => (report.Node, report.Catalog!))],
            snapshot.Owners()));

    /// <summary>Whether the nodes' reports show that the nodes differ in their catalogs (their VIPs and what they serve on them).</summary>
    public static bool CatalogsDiffer(ClusterSnapshot snapshot) =>
        snapshot.Reports.Values.Select(report => report.CatalogHash).OfType<string>().Distinct().Skip(1).Any();

    /// <summary>
    /// False while the catalogs differ and a reachable node has sent only the hash of its catalog, not the catalog itself.
    /// </summary>
    public static bool IsComplete(ClusterSnapshot snapshot) =>
        !CatalogsDiffer(snapshot)
        || snapshot.Reports.Values.All(report =>
            report.CatalogHash is null || report.Catalog is not null || !snapshot.HasCurrentReport(report.Node));

    /// <summary>Whether the node's catalog has been received.</summary>
    public bool HasCatalog(string node) => _vipsByNode.ContainsKey(node);

    /// <summary>The VIPs that other nodes have and this node's configuration does not.</summary>
    public ImmutableHashSet<string> MissingVips(string node) =>
        _vipsByNode.TryGetValue(node, out var own) ? [.. Vips.Select(vip => vip.Name).Where(vip => !own.ContainsKey(vip))] : [];

    /// <summary>
    /// Returns, for each VIP, a description of the addresses, ports and backends that clients already rely on and that the node lacks.
    /// </summary>
    public ImmutableDictionary<string, string> MissingItemsByVip(string node) =>
        _gaps.Where(pair => pair.Key.Node == node && pair.Value.IsEstablished)
            .ToImmutableDictionary(pair => pair.Key.Vip, pair => pair.Value.Text);

    /// <summary>Returns null if the node serves everything on the VIP that any other node serves.</summary>
    public MissingItems? FindMissingItems(string node, string vip) => _gaps.GetValueOrDefault((node, vip));

    /// <summary>
    /// Returns the addresses, ports and backends that a node serves on a VIP. Each maps to true if the node has served it for longer than a
    /// configuration rollout takes.
    /// </summary>
    private static Dictionary<ServedItem, bool> ItemsServedBy(CatalogVip vip, ServiceCatalog catalog, Func<string, bool> isChanging)
    {
        var items = new Dictionary<ServedItem, bool>();
        foreach (var prefix in vip.Addresses)
        {
            var address = prefix.Split('/')[0];
            Add(new ServedItem($"address {address}", false), vip.KeyOf(prefix));
            foreach (var listener in catalog.Listeners.Where(listener => listener.Accepts(address)))
            {
                var port = $"{(address.Contains(':') ? "IPv6 " : "")}{(listener.IsUdp ? "UDP " : "")}port {listener.Port}";
                Add(new ServedItem($"a frontend on {port}", false), listener.Key());
                foreach (var backend in listener.Backends)
                    Add(new ServedItem($"backend {backend}", true), listener.KeyOf(backend));
            }
        }

        return items;

        void Add(ServedItem item, string key) => items[item] = items.GetValueOrDefault(item) || !isChanging(key);
    }

    private void Compare(string vip, Dictionary<string, Dictionary<ServedItem, bool>> offers, string? owner)
    {
        var missing = offers.ToDictionary(
            pair => pair.Key, pair => offers.Values.SelectMany(other => MissingFrom(pair.Value, other)).Distinct().ToList());
        var established = missing.ToDictionary(pair => pair.Key, pair => pair.Value.Count(IsEstablished));
        foreach (var (node, items) in missing.Where(pair => pair.Value.Count > 0))
        {
            // If every node lacks some address, port or backend of the VIP, the nodes that lack the fewest of those that clients rely on
            // (see IsEstablished) can still own the VIP.
            _gaps[(node, vip)] =
                new MissingItems(NameList.Format(items.Select(item => item.Text)), established[node] > established.Values.Min());
        }

        bool IsEstablished(ServedItem item) => offers.Values.Count(offer => offer.GetValueOrDefault(item)) * 2 >= offers.Count
            || (owner is not null && offers.TryGetValue(owner, out var served) && served.GetValueOrDefault(item));
    }

    // A node's missing backends are ignored if it also has a backend that the other node lacks. The backend may only have been renamed,
    // which makes no difference to clients.
    private static IEnumerable<ServedItem> MissingFrom(Dictionary<ServedItem, bool> own, Dictionary<ServedItem, bool> other)
    {
        var mayBeRenamed = own.Keys.Any(item => item.IsBackend && !other.ContainsKey(item));
        return other.Keys.Where(item => !own.ContainsKey(item) && !(item.IsBackend && mayBeRenamed));
    }

    /// <summary>The addresses, ports and backends that other nodes serve on a VIP and that one node lacks.</summary>
    /// <param name="IsEstablished">Clients rely on the items, and another node serves the VIP more completely.</param>
    public sealed record MissingItems(string Text, bool IsEstablished);

    private sealed record ServedItem(string Text, bool IsBackend);
}
