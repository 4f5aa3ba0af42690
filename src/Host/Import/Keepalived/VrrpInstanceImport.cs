namespace HaActors.Host.Import.Keepalived;

/// <summary>Writes a <c>vrrp_instance</c> as a VIP.</summary>
internal sealed class VrrpInstanceImport(KeepalivedBlock instance, KeepalivedGlobals global, KeepalivedSite site, TrackImport tracks, MailImport mail, ImportWarnings warnings)
{
    // keepalived uses the first eight characters of auth_pass (RFC 2338 section 5.3.6).
    private const int MaxPasswordLength = 8;

    private readonly string _link = instance.Value("interface");
    private readonly List<string> _tracks = [];

    public void Write(HoconBlock ha, string name)
    {
        var vip = ha.Block("vips").Block(name, instance.Head);
        var addresses = VrrpAddresses.Read(instance, _link, warnings);
        var isVersion3 = ResolveVersion3(instance.Last("native_ipv6") is not null || addresses is [var first, ..] && first.Value.Contains(':'));
        if (_link.Length > 0 && !ha.Block("node").Has("interface"))
            ha.Block("node").SetQuoted("interface", _link);
        vip.Set("id", instance.Value("virtual_router_id"), instance.Last("virtual_router_id")?.Head);
        vip.SetList("addresses", addresses);
        if (_link.Length > 0)
            vip.SetQuoted("interface", _link);
        vip.Set("protocol", isVersion3 ? "vrrp3" : "vrrp2");
        vip.Set("advert-interval", AdvertInterval(isVersion3));
        foreach (var keyword in KeepalivedGlobals.GarpKeywords)
        {
            if ((instance.Value(keyword) is { Length: > 0 } given ? given : global.Garp(keyword)) is { } value && ConvertGarpValue(keyword, value) is { } converted)
                vip.Set(keyword.Replace("_master", "").Replace('_', '-'), converted, instance.Last(keyword)?.Head);
        }

        VrrpHome.Write(ha, vip, instance, global, site, warnings);
        VrrpPeers.Write(vip, instance, warnings);
        foreach (var inner in instance.Inner)
            WriteSetting(vip, inner, isVersion3);
        VrrpNotifyImport.Write(vip, instance, mail, warnings);
    }

    /// <summary>
    /// IPv6 implies version 3, regardless of <c>vrrp_version</c>. An instance that specifies version 2 with IPv6 gets a warning.
    /// </summary>
    private bool ResolveVersion3(bool isV6)
    {
        var own = instance.Last("version")?.Head;
        if (isV6 && own?[1] == "2")
            warnings.Add(own, "version 2: has no adverts over IPv6 (RFC 3768); version 3 is spoken");
        return isV6 || (own?[1] ?? global.Version) == "3";
    }

    /// <summary>Rounds the interval to the resolution of an advert as keepalived does, which is required to interoperate with it.</summary>
    private string AdvertInterval(bool isVersion3)
    {
        var (step, maxSteps) = isVersion3 ? (TimeSpan.FromMilliseconds(10), 4095) : (TimeSpan.FromSeconds(1), 255);
        var head = instance.Last("advert_int")?.Head;
        if (head is null || ImportDurations.TryParse(head[1], 1000) is not { } given)
            return "1s";
        var rounded = step * Math.Clamp(Math.Round(given / step, MidpointRounding.AwayFromZero), 1, maxSteps);
        if (rounded != given)
            warnings.Add(head, $"{head}: {ImportDurations.Format(rounded)}, to which keepalived rounds it too: adverts carry it in {(isVersion3 ? "centiseconds" : "seconds")}");
        return ImportDurations.Format(rounded);
    }

    /// <summary>Returns null if keepalived ignores the value, such as <c>vrrp_garp_interval 0</c> in its own sample file.</summary>
    private static string? ConvertGarpValue(string keyword, string value)
    {
        if (keyword.EndsWith("repeat", StringComparison.Ordinal))
            return value == "0" && keyword != "garp_lower_prio_repeat" ? "1" : value;
        return ImportDurations.TryParse(value, 1000) is { } duration && (duration > TimeSpan.Zero || keyword != "garp_interval") ? ImportDurations.Format(duration) : null;
    }

    private void WriteSetting(HoconBlock vip, KeepalivedBlock inner, bool isVersion3)
    {
        var head = inner.Head;
        switch (head.Keyword)
        {
            case "use_vmac":
                WriteVirtualMac(vip, head);
                break;
            case "vmac_xmit_base" when instance.Last("use_vmac") is not null:
                vip.Set("virtual-mac-xmit-base", "true");
                break;
            case "no_accept":
                vip.Set("accept", "false");
                break;
            case "v3_checksum_as_v2" when KeepalivedGlobals.IsOn(head):
                vip.Set("checksum", "message");
                break;
            // There is no authentication in version 3 (RFC 9568 section 9) or with vrrp_strict.
            case "authentication" when !isVersion3 && !IsStrict:
                WritePassword(vip, inner);
                break;
            case "nopreempt":
                vip.Set("preempt", "false");
                break;
            case "preempt_delay" when ImportDurations.TryParse(head[1], 1000) is { } delay:
                vip.Set("preempt-delay", ImportDurations.Format(delay));
                break;
            case "track_script" or "track_process" or "track_file":
                AddTracks(vip, inner.Inner.SelectMany(line => tracks.ImportTrack(line.Head)));
                break;
            case "track_interface":
                AddTracks(vip, inner.Inner.SelectMany(line => tracks.ImportInterfaceTrack(line.Head, _link)));
                break;
            default:
                if (AlternativeFor(inner) is { } alternative)
                    warnings.Add(head, $"{head}: {alternative}");
                break;
        }
    }

    /// <summary>Returns null if the line is safe to drop.</summary>
    private static string? AlternativeFor(KeepalivedBlock inner) => inner.Keyword switch
    {
        "virtual_routes" => SuggestNotifyProgram(inner, "route"),
        "virtual_rules" => SuggestNotifyProgram(inner, "rule"),
        "track_bfd" => "a track of type script can look whether the neighbour answers",
        "auth_hmac" => "adverts are not signed; unicast-peers and unicast-min-ttl keep strangers out",
        "notify_master_rx_lower_pri" => "no program is run for that; garp-lower-prio-repeat announces the address again",
        "notify_deleted" => "notify-stop is run for a VIP that is gone from the configuration",
        "mcast_dst_ip" => "adverts go to 224.0.0.18 and ff02::12: beside other routers there, take another id, or unicast-peers",
        _ => null,
    };

    private static string SuggestNotifyProgram(KeepalivedBlock inner, string what) =>
        $"notify-master and notify-backup can set and remove {what}s: ip {what} replace {string.Join("; ", inner.Inner.Select(line => line.Head))}";

    private bool IsStrict => instance.Last("strict_mode") is { } own ? KeepalivedGlobals.IsOn(own.Head) : global.IsStrict;

    /// <summary><c>use_vmac [[name] NAME] [MAC] [netlink_notify_msg] [group ID]</c>.</summary>
    private void WriteVirtualMac(HoconBlock vip, Statement head)
    {
        vip.Set("virtual-mac", "true");
        string? name = null;
        for (var i = 1; i < head.Words.Length; i++)
        {
            var word = head[i];
            if (word == "netlink_notify_msg")
                continue;
            if (word == "name" && i + 1 < head.Words.Length)
                name = head[++i];
            else if (word == "group" && i + 1 < head.Words.Length)
                i++;
            else if (word.Count(c => c == ':') is 4 or 5)
                WarnIfCustomMac(head, word);
            else
                name ??= word;
        }

        if (name is null && global.VmacPrefix is { } prefix)
            name = $"{prefix}.{instance.Value("virtual_router_id")}";
        if (name is not null)
            vip.SetQuoted("virtual-mac-interface", name);
    }

    private void WarnIfCustomMac(Statement head, string mac)
    {
        if (!mac.StartsWith("00:00:5e:00:0", StringComparison.OrdinalIgnoreCase))
            warnings.Add(head, $"use_vmac {mac}: the virtual MAC is that of RFC 9568, 00:00:5e:00:01:ID; allow it where switches know the other");
    }

    private void AddTracks(HoconBlock vip, IEnumerable<string> names)
    {
        _tracks.AddRange(names.Where(name => !_tracks.Contains(name)));
        if (_tracks.Count > 0)
            vip.SetList("track", _tracks);
    }

    private void WritePassword(HoconBlock vip, KeepalivedBlock authentication)
    {
        var word = authentication.Value("auth_pass");
        if (authentication.Value("auth_type") is not ("PASS" or "pass"))
            warnings.Add(authentication.Head, $"auth_type {authentication.Value("auth_type")}: only PASS is spoken; write password = WORD and auth_type PASS beside other nodes of keepalived");
        else if (word.Length > 0)
            vip.SetQuoted("password", word.Length > MaxPasswordLength ? word[..MaxPasswordLength] : word);
    }
}
