using System.Collections.Immutable;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using HaActors.Net.Link;
using HaActors.Net.Model;
using HaActors.Net.Wire;

namespace HaActors.Config.Values;

/// <summary>The network interfaces of this machine with their addresses; a snapshot.</summary>
public sealed record Interfaces(ImmutableDictionary<string, ImmutableArray<IpPrefix>> ByName)
{
    /// <summary>Used to validate a configuration for another machine. Checks that need an interface are skipped.</summary>
    public static Interfaces None { get; } = new(ImmutableDictionary<string, ImmutableArray<IpPrefix>>.Empty);

    public static Interfaces ReadLocal() => new(NetworkInterface.GetAllNetworkInterfaces()
        .GroupBy(i => i.Name)
        .ToImmutableDictionary(g => g.Key, g => g.SelectMany(ReadAddresses).ToImmutableArray()))
    {
        OwnLinks = VirtualMacLinks.ListNames(),
    };

    /// <summary>Names of the interfaces that this program created for virtual MACs, in this or an earlier run.</summary>
    public ImmutableHashSet<string> OwnLinks { get; init; } = [];

    /// <summary>All names, comma-separated for messages.</summary>
    public string NameList => string.Join(", ", ByName.Keys.Order(StringComparer.Ordinal));

    public bool Has(string name) => ByName.ContainsKey(name);

    public ImmutableArray<IpPrefix> AddressesOf(string name) => ByName.GetValueOrDefault(name, []);

    /// <summary>The interface's addresses of one family.</summary>
    public IEnumerable<IpPrefix> AddressesOf(string name, AddressFamily family) =>
        AddressesOf(name).Where(prefix => prefix.Address.AddressFamily == family);

    /// <summary>
    /// Finds the interface whose subnet contains <c>ADDRESS/LENGTH</c>. Falls back to the first interface other than <c>lo</c> that has an
    /// address.
    /// </summary>
    public string FindBySubnet(string prefix)
    {
        var others = ByName.Where(i => i.Key != "lo" && !i.Value.IsEmpty).OrderBy(i => i.Key, StringComparer.Ordinal).ToArray();
        var own = Endpoints.TryParsePrefix(prefix, out var wanted)
            ? others.FirstOrDefault(i => i.Value.Any(p => Subnets.Contains(p, wanted.Address))).Key
            : null;
        return own ?? others.FirstOrDefault().Key ?? "";
    }

    private static IEnumerable<IpPrefix> ReadAddresses(NetworkInterface i) => i.GetIPProperties().UnicastAddresses
        .Where(a => a.Address.AddressFamily is AddressFamily.InterNetwork or AddressFamily.InterNetworkV6)
        .Select(a => new IpPrefix(WireAddress.From(a.Address).ToIPAddress(), a.PrefixLength));     // without the zone of fe80::1%2
}
