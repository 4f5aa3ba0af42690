using System.Net;

namespace HaActors.Net.Model.Vips;

/// <summary>An item of a VIP's <c>routes</c> (keepalived's virtual_routes, ip-route(8)).</summary>
public sealed record VipRoute(IpPrefix Destination) : RoutingEntry
{
    public override string Kind => "route";

    public override bool IsV6 => IsV6Address(Destination.Address);

    /// <summary>local, blackhole, unreachable, prohibit or throw; null for an ordinary route.</summary>
    public string? Type { get; init; }

    public IPAddress? Gateway { get; init; }

    public string? Device { get; init; }

    public IPAddress? Source { get; init; }

    public uint? Metric { get; init; }

    /// <summary>global, link or host; null for the default of ip(8).</summary>
    public string? Scope { get; init; }

    public uint? Mtu { get; init; }

    public bool IsOnLink { get; init; }

    public override string Text => Join(
        Type, Destination.Length == 0 && !IsV6 ? "default" : $"{Destination}", Option("via", Gateway), Option("dev", Device),
        Option("src", Source), Option("metric", Metric), Option("table", Table == MainTable ? null : Table), Option("scope", Scope),
        Option("mtu", Mtu), IsOnLink ? "onlink" : null);

    /// <exception cref="FormatException">The message is the broken rule.</exception>
    public static VipRoute ParseWords(string text)
    {
        var words = new RoutingWords(text);
        var route = new VipRoute(default(IpPrefix));
        string? destination = null;
        while (words.Next() is { } word)
        {
            route = word switch
            {
                "via" or "gw" => route with { Gateway = words.ReadAddress("via") },
                "dev" or "oif" => route with { Device = words.ReadDevice("dev") },
                "src" => route with { Source = words.ReadAddress("src") },
                "metric" or "priority" or "preference" => route with { Metric = words.ReadNumber("metric") },
                "table" => route with { Table = words.ReadTable() },
                "scope" => route with { Scope = words.ReadChoice("scope", "global", "link", "host") },
                "mtu" => route with { Mtu = words.ReadNumber("mtu", min: 68, max: 65_520) },
                "onlink" => route with { IsOnLink = true },
                "unicast" or "local" or "blackhole" or "unreachable" or "prohibit" or "throw" =>
                    route with { Type = words.Once("a type", word) == "unicast" ? null : word },
                "to" => SetDestination(words.ReadValue("to")),
                _ when word is "default" or "default6" || word.AsSpan().ContainsAny('.', ':') => SetDestination(word),
                _ => throw new FormatException(
                    $"has the unknown word {word}; a route has a destination, via, dev, src, metric, table, scope, mtu and onlink"),
            };
        }

        var prefix = words.ToPrefix(destination ?? throw new FormatException("needs a destination, such as default or 192.0.2.0/24"));
        route = route with { Destination = prefix ?? words.Everything };
        return route.FindBrokenRule() is { } rule ? throw new FormatException(rule) : route;

        VipRoute SetDestination(string value)
        {
            destination = words.Once("a destination", value);
            return route;
        }
    }

    public override bool MayMatch(RoutingEntry other) => other is VipRoute route && route.Destination == Destination;

    private string? FindBrokenRule() => this switch
    {
        _ when new IPNetwork(Destination.Address, Destination.Length) is var network && !network.BaseAddress.Equals(Destination.Address) =>
            $"must have a destination without host bits, such as {network}",
        { Type: null, Gateway: null, Device: null } => "needs via or dev",
        { Type: "local" } and ({ Device: null } or { Table: MainTable }) => "needs dev and table for the type local",
        { Type: not null, Gateway: not null } => $"cannot have via with the type {Type}",
        { Type: not (null or "local"), Device: not null } => $"cannot have dev with the type {Type}",
        { IsOnLink: true } and ({ Gateway: null } or { Device: null }) => "needs via and dev for onlink",
        _ => null,
    };
}
