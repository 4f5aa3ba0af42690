using System.Text;
using System.Text.Unicode;

namespace HaActors.Import.Keepalived;

/// <summary>Writes a <c>vrrp_instance</c> as a VIP.</summary>
internal sealed class VrrpInstanceImport(
    KeepalivedBlock instance, SyncGroupImport? group, KeepalivedGlobals global, KeepalivedClusterConfig site, TrackImport tracks,
    LocalNetworks local, ImportWarnings warnings)
{
    // keepalived uses the first eight bytes of auth_pass (RFC 2338 section 5.3.6).
    private const int MaxPasswordLength = 8;

    private readonly string _link = instance.ReadValue("interface");
    private readonly InitialState _state = InitialState.Read(instance, warnings);
    private readonly AddressInterfaceImport _otherLinks = new(instance, local, warnings);
    private readonly List<string> _tracks = [];

    public void Write(HoconBlock ha, ImportNames names, RoutingLines routing)
    {
        var addresses = VrrpAddresses.Read(instance, warnings);
        if (addresses.IsEmpty || instance.ReadNumber("virtual_router_id") is not (>= 1 and <= 255))
        {
            warnings.AddBlocker(instance.ConsumeAll(),
                "not imported: a VIP needs a valid address and a virtual_router_id of 1-255. If the file is a template, fill it in first.");
            return;
        }

        var vip = ha.GetOrAddBlock("vips").GetOrAddBlock(names.GetUniqueName(instance.Head[1]), instance.Head.Consume(2));
        var isVersion3 =
            ResolveVersion3(instance.Consume("native_ipv6", 1) is not null || addresses is [var first, ..] && first.Value.Contains(':'));
        if (_link.Length > 0 && !ha.GetOrAddBlock("node").Has("interface"))
            ha.GetOrAddBlock("node").SetQuoted("interface", _link);
        vip.Set("id", instance.ReadValue("virtual_router_id"), instance.FindLast("virtual_router_id")?.Head);
        var subnets = new SubnetRouteImport(instance, local, warnings);
        _otherLinks.FindLinks(addresses);
        var byLink = addresses.Select(address => Place(address, subnets)).ToLookup(each => each.Link, each => each.Address);
        vip.SetList("addresses", byLink.Contains("") ? byLink[""] : byLink.FirstOrDefault() ?? Enumerable.Empty<HoconItem>());
        if (_link.Length > 0)
            vip.SetQuoted("interface", _link);
        _otherLinks.Write(vip);
        vip.Set("protocol", isVersion3 ? "vrrp3" : "vrrp2");
        vip.Set("advert-interval", ReadAdvertInterval(isVersion3));
        foreach (var keyword in KeepalivedGlobals.GarpKeywords)
        {
            if ((instance.ReadDuration(keyword) is not null ? instance.ReadValue(keyword) : global.GetGarpSetting(keyword)) is { } value
                && ConvertGarpValue(keyword, value) is { } converted)
            {
                vip.Set(keyword.Replace("_master", "").Replace('_', '-'), converted, instance.FindLast(keyword)?.Head);
            }
        }

        PreferredNodeImport.Write(ha, vip, instance, global, site, warnings);
        VrrpPeers.Write(vip, instance, local, warnings);
        foreach (var inner in instance.Inner)
            inner.Head.Consume(WriteSetting(vip, inner, isVersion3));
        WriteImplicitTracks(vip, hasOwnAddress: byLink.Contains(""));
        WriteStrictMode(vip);
        VrrpAddresses.WriteAdvertisedCount(vip, instance, warnings);
        VrrpAddresses.WriteLabels(vip);
        new VrrpNotifyImport(instance, group?.GetGroupIfFirstMember(instance), global, warnings).Write(vip, subnets.Routes, routing);
        group?.WriteGroupMembership(vip);
        foreach (var (index, other) in byLink.Where(link => link.Key.Length > 0).Index())
        {
            var name = index == 0 && !byLink.Contains("") ? instance.Head[1] : $"{instance.Head[1]}-{other.Key}";
            WriteOtherInterface(vip, ha.GetOrAddBlock("vips").GetOrAddBlock(names.GetUniqueName(name), instance.Head), other);
        }
    }

    /// <summary>Returns the address to write, and the interface on which it needs a VIP of its own; empty for none.</summary>
    private (string Link, HoconItem Address) Place(HoconItem address, SubnetRouteImport subnets)
    {
        if (_otherLinks.TryAdd(address))
            return ("", address);
        var link = address.At!.ConsumeOption("dev") ?? _link;
        return (link == _link ? "" : link, subnets.Convert(address));
    }

    /// <summary>keepalived tracks the instance's interface even if no address is on it, and those of its routes and rules.</summary>
    private void WriteImplicitTracks(HoconBlock vip, bool hasOwnAddress)
    {
        if (!hasOwnAddress && _link.Length > 0 && instance.Consume("dont_track_primary", 1) is null)
            Track(instance.Head, _link);
        var links = from block in instance.Inner
                    where block.Keyword is "virtual_routes" or "virtual_rules"
                    from line in block.Inner.Select(inner => inner.Head)
                    where !line.Words.Intersect(["no_track", "nexthop"]).Any()
                    where RoutingLines.FindUnknownWord(line, isRoute: block.Keyword == "virtual_routes") is null
                    from pair in line.Words.Zip(line.Arguments)
                    where pair.First is "dev" or "iif" or "oif" && pair.Second != _link && !_otherLinks.Contains(pair.Second)
                    select (line, pair.Second);
        foreach (var (line, link) in links)
            Track(line, link);

        // The interface of a virtual MAC exists only on the owner, so tracking it would exclude every node.
        void Track(Statement at, string link)
        {
            if (link == _link || link == "lo" || !vip.Has("virtual-mac"))
                AddTracks(vip, tracks.ImportInterfaceTrack(at.Rewrite(link), own: "lo", ignoresWeights: false));
            else
                warnings.AddChanged(at, $"dev {link}", "the interface is not tracked. Add a track unless it has the virtual MAC.");
        }
    }

    private void WriteStrictMode(HoconBlock vip)
    {
        if (!IsStrict)
            return;
        vip.Set("garp-lower-prio-repeat", "0");
        vip.Set("garp-lower-prio-delay", "0s");
        if (vip.Has("unicast-peers"))
            warnings.AddChanged(instance.Head, "unicast_peer", "the VIP uses these peers. keepalived rejects them in strict mode.");
    }

    /// <summary>
    /// A HaActors VIP has only one interface, so an instance's addresses on another interface become a second VIP that is kept on the same
    /// node as the first.
    /// </summary>
    private void WriteOtherInterface(HoconBlock vip, HoconBlock other, IGrouping<string, HoconItem> addresses)
    {
        if (other != vip && !vip.Has("together"))
            vip.Set("together", ImportNames.Sanitize(instance.Head[1]));
        vip.CopyTo(other, "id", "protocol", "advert-interval", "password", "accept", "together", "preempt-delay");
        vip.CopyTo(other, [.. vip.Keys.Where(key => key.StartsWith("garp-", StringComparison.Ordinal))]);
        other.SetQuoted("interface", addresses.Key);
        other.SetList("addresses", addresses);
        VrrpAddresses.WriteLabels(other);
        warnings.AddBlocker(addresses.First().At!, $"dev {addresses.Key}",
            $"these addresses are advertised on {addresses.Key}. Check that id {vip.GetValue("id")} is free there, "
            + "and migrate all nodes together.");
    }

    /// <summary>
    /// IPv6 implies version 3, regardless of <c>vrrp_version</c>. An instance that specifies version 2 with IPv6 gets a warning.
    /// </summary>
    private bool ResolveVersion3(bool isV6)
    {
        var own = instance.FindLast("version")?.Head[1] is "2" or "3" ? instance.Consume("version") : null;
        if (isV6 && own?[1] == "2")
            warnings.AddChanged(own, "VRRP version 2 does not support IPv6. Imported as version 3.");
        return isV6 || (own?[1] ?? global.Version) == "3";
    }

    /// <summary>
    /// Reads the advert interval and rounds it to the resolution of the advert's interval field. The rounding must match keepalived's for
    /// the two to interoperate.
    /// </summary>
    private string ReadAdvertInterval(bool isVersion3)
    {
        var (step, maxSteps) = isVersion3 ? (TimeSpan.FromMilliseconds(10), 4095) : (TimeSpan.FromSeconds(1), 255);
        var head = instance.FindLast("advert_int")?.Head;
        if (head is null || instance.ReadDuration("advert_int") is not { } given)
            return "1s";
        var rounded = step * Math.Clamp(Math.Round(given / step, MidpointRounding.AwayFromZero), 1, maxSteps);
        if (rounded != given)
            warnings.AddCosmetic(head, $"rounded to {ImportDurations.Format(rounded)}, as keepalived does.");
        return ImportDurations.Format(rounded);
    }

    /// <summary>Returns null if keepalived ignores the value, such as <c>vrrp_garp_interval 0</c> in its own sample file.</summary>
    private static string? ConvertGarpValue(string keyword, string value)
    {
        if (keyword.EndsWith("repeat", StringComparison.Ordinal))
            return value == "0" && keyword != "garp_lower_prio_repeat" ? "1" : value;
        return ImportDurations.TryParse(value, 1000) is { } duration && (duration > TimeSpan.Zero || keyword != "garp_interval")
            ? ImportDurations.Format(duration)
            : null;
    }

    /// <returns>The number of words that were translated.</returns>
    private int WriteSetting(HoconBlock vip, KeepalivedBlock inner, bool isVersion3)
    {
        var head = inner.Head;
        switch (head.Keyword)
        {
            case "use_vmac":
                WriteVirtualMac(vip, head);
                return 1;
            case "vmac_xmit_base" when instance.FindLast("use_vmac") is not null:
                vip.Set("virtual-mac-xmit-base", "true");
                return 1;
            case "no_accept" when _state.Priority == InitialState.OwnerPriority:
                warnings.AddChanged(head, "not imported: keepalived ignores this setting at priority 255. All nodes now accept packets.");
                return 1;
            case "no_accept":
                if (instance.Inner.Last(line => line.Keyword is "accept" or "no_accept").Keyword == "no_accept")
                    vip.Set("accept", "false");
                return 1;
            case "strict_mode":
                if (IsStrict)
                    warnings.AddChanged(head, KeepalivedGlobals.StrictModeWarning);
                return 2;
            case "v3_checksum_as_v2" when KeepalivedGlobals.IsOn(head):
                vip.Set("checksum", "message");
                return 2;

            // keepalived ignores authentication in version 3 (RFC 9568 section 9) and in strict mode.
            case "authentication" when isVersion3 || IsStrict:
                inner.ConsumeAll();
                return 1;
            case "authentication":
                WritePassword(vip, inner);
                return 1;
            case "preempt_delay" when IsStrict || _state.IsMaster:
                warnings.AddNeedsAction(
                    head, "not imported: keepalived ignores this setting with state MASTER and in strict mode. "
                        + "Set preempt-delay if you want a delay.");
                return 2;
            case "preempt_delay" when vip.Has("preempt"):
                warnings.AddCosmetic(head, "not imported: keepalived ignores this setting with nopreempt.");
                return 2;
            case "preempt_delay" when ImportDurations.TryParse(head[1], 1000) is { } delay:
                vip.Set("preempt-delay", ImportDurations.Format(delay));
                return 2;
            case "track_script" or "track_process" or "track_file":
                AddTracks(vip, inner.Inner.SelectMany(line => tracks.ImportTrack(head.Keyword, line.Head, IgnoresWeights(inner))));
                return 1;
            case "track_interface":
                AddTracks(vip, inner.Inner.SelectMany(line => tracks.ImportInterfaceTrack(line.Head, _link, IgnoresWeights(inner))));
                return 1;
            default:
                return 0;
        }
    }

    private bool IgnoresWeights(KeepalivedBlock block) =>
        _state.Priority == InitialState.OwnerPriority || group?.IgnoresWeightsOf(block) == true;

    private bool IsStrict => global.IsStrict(instance);

    /// <summary><c>use_vmac [[name] NAME] [MAC] [netlink_notify_msg] [group ID]</c>.</summary>
    private void WriteVirtualMac(HoconBlock vip, Statement head)
    {
        vip.Set("virtual-mac", "true");
        if (vip.Has("unicast-peers") && instance.FindLast("vmac_xmit_base") is null)
        {
            vip.Set("virtual-mac-xmit-base", "true");
            warnings.AddChanged(head, head.Keyword, "unicast adverts use the interface's own MAC address, as with vmac_xmit_base.");
        }

        string? name = null;
        for (var i = 1; i < head.Words.Length; i++)
        {
            var word = head[i];
            if (word == "netlink_notify_msg")
                continue;
            if (word == "name" && i + 1 < head.Words.Length)
                name = head.Consume(i, 2)[++i];
            else if (word == "group" && i + 1 < head.Words.Length)
                i++;
            else if (word.Count(c => c == ':') is 4 or 5)
                WarnIfCustomMac(head.Consume(i, 1), word);
            else
                name ??= head.Consume(i, 1)[i];
        }

        if (name is null && global.VmacPrefix is { } prefix)
            name = $"{prefix}.{instance.ReadValue("virtual_router_id")}";
        if (name is not null)
            vip.SetQuoted("virtual-mac-interface", name);
        else if (vip.GetItems("addresses")[0].Value.Contains(':'))
            warnings.AddDifference(head, "the virtual MAC interface of an IPv6 VIP is named vrrp6.ID. Update scripts and firewall rules.");
    }

    private void WarnIfCustomMac(Statement head, string mac)
    {
        if (!mac.StartsWith("00:00:5e:00:0", StringComparison.OrdinalIgnoreCase))
        {
            warnings.AddChanged(head, $"use_vmac {mac}",
                "the standard MAC address 00:00:5e:00:01:ID is used instead. Allow it on your switches.");
        }
    }

    private void AddTracks(HoconBlock vip, IEnumerable<string> names)
    {
        _tracks.AddRange(names.Where(name => !_tracks.Contains(name)));
        if (_tracks.Count > 0)
            vip.SetList("track", _tracks);
    }

    private void WritePassword(HoconBlock vip, KeepalivedBlock authentication)
    {
        var word = authentication.ReadValue("auth_pass");
        if (authentication.ReadValue("auth_type") != "PASS")
        {
            warnings.AddChanged(authentication.Head, $"auth_type {authentication.ReadValue("auth_type")}",
                "not imported: only PASS is supported, so adverts are not authenticated. Set password, and use PASS on all routers.",
                blocks: authentication.ReadValue("auth_type") == "AH");
        }
        else if (word.Length > 0)
        {
            WritePasswordBytes(vip, authentication.FindLast("auth_pass")!.Head);
        }
    }

    private void WritePasswordBytes(HoconBlock vip, Statement line)
    {
        byte[] bytes = [.. Encoding.UTF8.GetBytes(line[1]).Take(MaxPasswordLength)];
        if (!Utf8.IsValid(bytes))
        {
            warnings.AddBlocker(line, line.Keyword,
                $"not imported: the limit of {MaxPasswordLength} bytes splits a character. Set another password on all routers.");
            return;
        }

        vip.SetQuoted("password", Encoding.UTF8.GetString(bytes), line);
        if (!Ascii.IsValid(bytes))
            warnings.AddNeedsAction(line, line.Keyword, "the password is sent as UTF-8. Check that keepalived's files use that encoding.");
    }
}
