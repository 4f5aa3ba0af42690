using System.Collections.Immutable;
using System.Net;
using System.Text;
using HaActors.Config.Syntax;
using HaActors.Config.Values;
using HaActors.Net.Model;
using HaActors.Net.Model.Vips;
using HaActors.Net.Wire;

namespace HaActors.Config.Vips;

/// <summary>Reads <c>ha.vips</c> with <c>ha.vip-defaults</c> as its defaults.</summary>
internal static class VipReader
{
    private static readonly Dictionary<string, RedundancyProtocol> Protocols = new()
    {
        ["vrrp3"] = RedundancyProtocol.Vrrp3,
        ["vrrp2"] = RedundancyProtocol.Vrrp2,
        ["carp"] = RedundancyProtocol.Carp,
    };

    private static readonly Dictionary<string, VipSpread> Spreads = new()
    {
        ["none"] = VipSpread.None,
        ["clients"] = VipSpread.Clients,
        ["connections"] = VipSpread.Connections,
    };

    private static readonly Dictionary<string, FastTakeover> FastTakeovers = new()
    {
        ["auto"] = FastTakeover.Auto,
        ["on"] = FastTakeover.On,
        ["off"] = FastTakeover.Off,
        ["true"] = FastTakeover.On,
        ["false"] = FastTakeover.Off,
    };

    private static readonly Dictionary<string, VrrpChecksum> Checksums = new()
    {
        ["pseudo-header"] = VrrpChecksum.PseudoHeader,
        ["message"] = VrrpChecksum.MessageOnly,
    };

    public static ImmutableArray<VipSettings> Read(Section ha, string nodeInterface, string nodeName)
    {
        var defaults = ha.GetDefaults(ConfigSchema.Vips);
        ReadCommon(
            defaults,
            new VipSettings(
                "", 0, [], nodeInterface, default, default, false, default, null, [], 1, [], new GarpSettings(0, default, default)));
        var providers = ProviderReader.Read(ha, nodeName);
        ProviderReader.Resolve(defaults, providers);
        defaults.RejectUnknownKeys();
        return AdvertIntervals.ScaleForVipCount(
        [
            .. ha.GetEntries(ConfigSchema.Vips)
                .Select(entry => ReadVip(entry.Key, defaults.DefaultsFor(entry.Value), nodeInterface, nodeName, providers))
                .OrderBy(v => v.Name, StringComparer.Ordinal),
        ]);
    }

    /// <summary>The default id. Nodes of different releases must agree on it, so this rule can never change.</summary>
    public static byte DeriveId(ImmutableArray<IpPrefix> addresses) =>
        addresses.IsEmpty ? (byte)1 : Math.Max(addresses[0].Address.GetAddressBytes()[^1], (byte)1);

    private static VipSettings ReadVip(
        string name, Section section, string nodeInterface, string nodeName, Dictionary<string, ProviderSettings> providers)
    {
        var id = section.Find("id") is null ? null : (byte?)section.GetInt("id", 1, 255);
        var addresses = ReadAddresses(section);
        var vip = new VipSettings(
            name,
            id ?? DeriveId(addresses),
            addresses,
            nodeInterface,
            default,
            default,
            false,
            default,
            null,
            [],
            1,
            [],
            new GarpSettings(0, default, default));
        var isOwned = section.Find("address-owner") is not null && section.GetBool("address-owner");
        vip = ReadCommon(section, vip) with { HasDerivedId = id is null };
        vip = vip with { AddressOwner = isOwned, IsAddressOwner = isOwned && vip.Home == nodeName };
        if (ProviderReader.Resolve(section, providers) is { } provider)
            vip = vip with { Provider = provider, IsSlowToMove = provider.Timings.IsSlow };
        vip = WithVirtualMacInterface(section, vip);
        vip = vip with { AddressInterfaces = AddressInterfaceReader.Read(section, vip) };
        vip = vip with { Labels = AddressLabels.Read(section, vip) };
        vip = RoutingReader.Read(section, vip);
        section.RejectUnknownKeys();
        return vip;
    }

    private static VipSettings ReadCommon(Section section, VipSettings vip)
    {
        var protocol = section.GetChoice("protocol", Protocols);
        return ReadProtocolIndependent(section, vip) with
        {
            Protocol = protocol,
            AdvertInterval = AdvertIntervals.Read(section, protocol),
            ElectionInterval = AdvertIntervals.ReadElectionInterval(section, protocol),
            FastTakeover = section.GetChoice("fast-takeover", FastTakeovers),
            Password = ReadPassword(section),
            AdvertisedAddresses = section.GetInt("advertised-addresses", 1, VipSettings.MaxAddresses),
            UnicastPeers = ReadPeers(section),
            UnicastMinTtl = (byte)section.GetInt("unicast-min-ttl", 1, 255),
            Checksum = section.GetChoice("checksum", Checksums),
        };
    }

    private static VipSettings ReadProtocolIndependent(Section section, VipSettings vip) => vip with
    {
        Interface = ReadInterface(section, "interface") ?? vip.Interface,
        HandoverInterface = ReadInterface(section, "handover-interface"),
        Preempt = section.GetBool("preempt"),
        PreemptDelay = section.GetDuration("preempt-delay", TimeSpan.Zero, TimeSpan.FromSeconds(1000)),
        ListensFirst = section.GetBool("listen-first"),
        Accept = section.GetBool("accept"),
        VirtualMac = ReadVirtualMac(section),
        StartupDelay = section.GetDuration("startup-delay", TimeSpan.Zero, TimeSpan.FromSeconds(1000)),
        Track = [.. section.GetList("track").Select(track => track.Text)],
        Home = section.GetScalar("home") is { Text.Length: > 0 } home ? ParseNodeName(home, section) : null,
        Eligible = [.. section.GetList("eligible").Select(n => ParseNodeName(n, section))],
        Requires = [.. section.GetList("requires").Select(backend => backend.Text)],
        Apart = ReadGroupName(section, "apart"),
        Together = ReadGroupName(section, "together"),
        Weight = section.GetInt("weight", 1, 100),
        Notify = NotifyReader.ReadVip(section),
        Spread = section.GetChoice("spread", Spreads),
        DrainTimeout = section.GetDuration("drain-timeout", TimeSpan.Zero, TimeSpan.FromHours(24)),
        HasDefaultDrain = ReferenceConf.IsDefault(section.Find("drain-timeout")),
        Garp = new GarpSettings(
            section.GetInt("garp-repeat", 1, 100),
            section.GetDuration("garp-delay", TimeSpan.Zero, TimeSpan.FromSeconds(60)),
            section.GetDuration("garp-refresh", TimeSpan.Zero, TimeSpan.FromSeconds(86400)))
        {
            Interval = section.GetDuration("garp-interval", TimeSpan.FromMilliseconds(1), TimeSpan.FromSeconds(10)),
            RefreshRepeat = section.GetInt("garp-refresh-repeat", 1, 100),
            LowerPrioRepeat = section.GetInt("garp-lower-prio-repeat", 0, 100),
            LowerPrioDelay = section.GetDuration("garp-lower-prio-delay", TimeSpan.Zero, TimeSpan.FromSeconds(60)),
            Verify = section.GetInt("garp-verify", 0, 10),
            ProbesGateway = section.GetBool("gateway-probe"),
        },
    };

    private static VirtualMacSettings? ReadVirtualMac(Section section)
    {
        var (isEnabled, xmitBase) = (section.GetBool("virtual-mac"), section.GetBool("virtual-mac-xmit-base"));
        return isEnabled ? new VirtualMacSettings("", xmitBase) : null;
    }

    /// <summary>Sets the name of the virtual MAC's interface. The default is the same as keepalived's.</summary>
    private static VipSettings WithVirtualMacInterface(Section section, VipSettings vip)
    {
        var given = section.Find("virtual-mac-interface") is null ? null : section.GetScalar("virtual-mac-interface");
        if (given is not null && !Names.IsInterfaceName(given.Text))
            section.Reading.Fail(given, Names.InterfaceRule);
        if (vip.VirtualMac is { } virtualMac)
        {
            return vip with
            {
                VirtualMac = virtualMac with
                {
                    Link = given?.Text ?? $"{(vip.Protocol == RedundancyProtocol.Carp ? "carp" : "vrrp")}{(vip.IsV6 ? "6" : "")}.{vip.Id}",
                },
            };
        }

        foreach (var unused in new[] { given, section.FindOwn("virtual-mac-xmit-base") as ConfigScalar }.OfType<ConfigScalar>())
            section.Reading.Fail(unused, "needs virtual-mac = true");
        return vip;
    }

    private static string? ReadInterface(Section section, string key)
    {
        var scalar = section.GetScalar(key);
        if (scalar is null or { Text.Length: 0 })
            return null;
        if (!Names.IsInterfaceName(scalar.Text))
            section.Reading.Fail(scalar, Names.InterfaceRule);
        return scalar.Text;
    }

    /// <summary>
    /// Reads the password and checks only that some protocol accepts it. The validator checks each protocol's own limit, because a password
    /// in vip-defaults may apply to only some VIPs.
    /// </summary>
    private static Password? ReadPassword(Section section)
    {
        if (section.GetScalar("password") is not { Text.Length: > 0 } scalar)
            return null;
        var maxBytes = Ascii.IsValid(scalar.Text) ? CarpKey.MaxPasswordLength : Vrrp2Advert.AuthenticationSize;
        if (Encoding.UTF8.GetByteCount(scalar.Text) > maxBytes || scalar.Text.Any(char.IsControl))
        {
            section.Reading.Fail(scalar.Path, scalar.Text,
                $"must be 1-{CarpKey.MaxPasswordLength} ASCII characters for carp, "
                + $"or 1-{Vrrp2Advert.AuthenticationSize} bytes of UTF-8 text for vrrp2", scalar.Source);
        }

        return new Password(scalar.Text);
    }

    private static ImmutableArray<IPAddress> ReadPeers(Section section)
    {
        var peers = ImmutableArray.CreateBuilder<IPAddress>();
        foreach (var text in section.GetList("unicast-peers"))
        {
            if ((Endpoints.TryParseIPv4(text.Text, out var address) || Endpoints.TryParseIPv6(text.Text, out address))
                && Subnets.IsHostAddress(address))
            {
                peers.Add(address);
            }
            else
            {
                section.Reading.Fail(text, "must be the address of a node, such as 10.0.0.12 or 2001:db8::12");
            }
        }

        return peers.ToImmutable();
    }

    private static string? ReadGroupName(Section section, string key)
    {
        if (section.GetScalar(key) is not { Text.Length: > 0 } scalar)
            return null;
        if (!Names.IsNodeName(scalar.Text))
            section.Reading.Fail(scalar, $"{Names.GroupRule} {key}");
        return scalar.Text;
    }

    private static ImmutableArray<IpPrefix> ReadAddresses(Section section)
    {
        var texts = section.GetList("addresses");
        if (section.Find("addresses") is ConfigList { Items.Length: 0 or > VipSettings.MaxAddresses } list)
            section.Reading.Fail(list, $"must be a list of 1-{VipSettings.MaxAddresses} addresses");
        var addresses = ImmutableArray.CreateBuilder<IpPrefix>();
        foreach (var text in texts)
        {
            if (!Endpoints.TryParsePrefix(text.Text, out var prefix))
                section.Reading.Fail(text, "must be an address with a prefix length, such as 10.0.0.101/24 or 2001:db8::101/64");
            else if (!Subnets.IsHostAddress(prefix.Address) || Subnets.IsNetworkOrBroadcast(prefix))
                section.Reading.Fail(text, "must be a usable host address");
            else
                addresses.Add(prefix);
        }

        return addresses.ToImmutable();
    }

    private static string ParseNodeName(ConfigScalar scalar, Section section)
    {
        if (!Names.IsNodeName(scalar.Text))
            section.Reading.Fail(scalar, Names.NodeRule);
        return scalar.Text;
    }
}
