using System.Collections.Immutable;
using System.Net;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;

namespace HaActors.Actors.Model;

/// <summary>
/// The VIPs of a node's configuration and what the node serves on them. Nodes exchange catalogs only while their catalogs differ. Frontends
/// appear by endpoint, not by name, so renaming a frontend does not change the catalog.
/// </summary>
public sealed record ServiceCatalog(ImmutableArray<CatalogVip> Vips, ImmutableArray<CatalogListener> Listeners)
{
    /// <summary>
    /// The time that an operator has to add a new frontend, backend or address to all nodes. After this time, the nodes that still lack it
    /// lose the affected VIPs.
    /// </summary>
    public static readonly TimeSpan RolloutTime = TimeSpan.FromMinutes(5);

    /// <summary>
    /// The <see cref="Keys"/> that a recent reload has added or removed. Other nodes may not have these changes yet.
    /// </summary>
    public ImmutableArray<string>? Recent { get; init; }

    /// <summary>Whether a catalog from a peer is usable.</summary>
    internal bool IsValid => HasNoNulls(Vips) && HasNoNulls(Listeners) && (Recent is not { } recent || HasNoNulls(recent))
        && Vips.All(vip =>
            vip.Weight is > 0 and <= 100 && HasNoNulls(vip.Addresses) && HasNoNulls(vip.Eligible) && HasNoNulls(vip.Requires)
            && HasNoNulls(vip.Track))
        && Vips.DistinctBy(vip => vip.Name).Count() == Vips.Length
        && Listeners.All(listener => HasNoNulls(listener.Backends));

    /// <summary>The catalog of a configuration, independent of the order in the file.</summary>
    /// <param name="isListening">Given a frontend's name, returns false if the frontend's port could not be opened.</param>
    public static ServiceCatalog From(NodeConfiguration settings, Func<string, bool> isListening) => new(
        [.. settings.Vips.OrderBy(vip => vip.Name, StringComparer.Ordinal).Select(CatalogVip.From)],
        [
            .. settings.Frontends.Where(frontend => isListening(frontend.Name)).SelectMany(frontend => ListenersOf(frontend, settings))
                .OrderBy(listener => listener.Key(), StringComparer.Ordinal),
        ]);

    /// <summary>An identifier for each address, each listener, and each backend of a listener.</summary>
    internal IEnumerable<string> Keys() => Vips.SelectMany(vip => vip.Addresses.Select(vip.KeyOf))
        .Concat(Listeners.SelectMany(listener => listener.Backends.Select(listener.KeyOf).Append(listener.Key())));

    private static IEnumerable<CatalogListener> ListenersOf(FrontendSettings frontend, NodeConfiguration settings)
    {
        ImmutableArray<string> backends =
            [.. settings.Backends.Select(backend => backend.Name).Intersect(frontend.ServedBackends()).Order(StringComparer.Ordinal)];
        var keepsPort = settings.Backends.Any(backend => backend.Balancing.KeepsPort && backend.Name == frontend.Backend);
        return Shorten(frontend.Binds).Select(bind => Listener(bind, false))
            .Concat(Shorten(frontend.Kernel?.UdpBinds ?? []).Select(bind => Listener(bind, true)));

        // The first port stands for a range of data ports, which would not fit into a report.
        IEnumerable<IPEndPoint> Shorten(ImmutableArray<IPEndPoint> binds) =>
            keepsPort ? binds.Except(binds.Select(bind => new IPEndPoint(bind.Address, (ushort)(bind.Port + 1)))) : binds;

        CatalogListener Listener(IPEndPoint bind, bool isUdp) => new($"{bind.Address}", bind.Port, isUdp, backends);
    }

    private static bool HasNoNulls<T>(ImmutableArray<T> items) => !items.IsDefault && items.All(item => item is not null);
}

/// <summary>The part of <see cref="VipSettings"/> that the planner needs.</summary>
/// <param name="Addresses">With prefix length.</param>
public sealed record CatalogVip(
    string Name,
    ImmutableArray<string> Addresses,
    int Weight,
    bool Preempt,
    bool AddressOwner,
    ImmutableArray<string> Eligible,
    ImmutableArray<string> Requires,
    ImmutableArray<string> Track,
    string? Home = null,
    string? Apart = null,
    string? Together = null)
{
    internal static CatalogVip From(VipSettings vip) => new(
        vip.Name,
        [.. vip.Addresses.Select(address => $"{address}")],
        vip.Weight,
        vip.Preempt,
        vip.AddressOwner,
        vip.Eligible,
        vip.Requires,
        vip.Track,
        vip.Home, vip.Apart, vip.Together);

    internal string KeyOf(string address) => $"{Name} {address}";

    /// <summary>Returns settings that are usable only for planning: they have no addresses and no interface.</summary>
    internal VipSettings ToPlanningSettings() => new(
        Name, 0, [], "", default, default, Preempt, default, Home, Eligible, Weight, Requires, new GarpSettings(0, default, default))
    {
        AddressOwner = AddressOwner,
        Track = Track,
        Apart = Apart,
        Together = Together,
    };
}

/// <summary>One endpoint of a frontend.</summary>
/// <param name="Backends">All backends that its clients can reach.</param>
public sealed record CatalogListener(string Address, int Port, bool IsUdp, ImmutableArray<string> Backends)
{
    internal string Key() => $"{(IsUdp ? "udp" : "tcp")} {Address} {Port}";

    internal string KeyOf(string backend) => $"{Key()} {backend}";

    internal bool Accepts(string address) => Address == address || Address == (address.Contains(':') ? "::" : "0.0.0.0");
}
