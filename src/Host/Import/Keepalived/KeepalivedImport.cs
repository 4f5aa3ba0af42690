namespace HaActors.Host.Import.Keepalived;

/// <summary>
/// <c>haactors import --keepalived</c>: imports VIPs, tracks and virtual servers from a keepalived file (keepalived.conf(5)).
/// </summary>
internal static class KeepalivedImport
{
    /// <param name="ha">The <c>ha</c> block to fill.</param>
    public static void Read(string file, string text, HoconBlock ha, ImportWarnings warnings)
    {
        var site = KeepalivedSite.Read(file, text, warnings);
        var global = new KeepalivedGlobals(warnings);
        foreach (var block in site.Blocks.Where(block => block.Keyword is "global_defs"))
            global.Read(block, ha);
        var mail = new MailImport(global, warnings);
        var tracks = new TrackImport(ha, warnings);
        foreach (var block in site.Blocks)
            tracks.AddDefinition(block);
        var groups = site.Blocks.Where(block => block.Keyword == "vrrp_sync_group").Select(block => new SyncGroupImport(block)).ToArray();
        var names = new ImportNames();
        foreach (var block in site.Blocks)
        {
            switch (block.Keyword)
            {
                case "vrrp_instance":
                    var group = Array.Find(groups, group => group.Members.Contains(block.Head[1]));
                    new VrrpInstanceImport(block with { Inner = [.. block.Inner, .. group?.InheritedBy(block) ?? []] }, global, site, tracks, mail, warnings).Write(ha, names.For(block.Head[1]));
                    group?.WriteTogether(ha.Block("vips").Block(names.For(block.Head[1])));
                    break;
                case "virtual_server":
                    new VirtualServerImport(block, site.Blocks, global, mail, warnings).Write(ha);
                    break;
                case "global_defs" or "vrrp_script" or "vrrp_track_process" or "vrrp_track_file" or "track_file" or "vrrp_sync_group" or "virtual_server_group" or "SSL" or "garp_group" or "linkbeat_interfaces":
                    break;
                default:
                    warnings.Add(block.Head, $"{block.Head}: {AlternativeFor(block.Keyword)}");
                    break;
            }
        }
    }

    private static string AlternativeFor(string keyword) => keyword switch
    {
        "static_ipaddress" or "static_routes" or "static_rules" or "track_group" => "addresses and routes that stay on a machine belong to its network configuration",
        "bfd_instance" => "a track of type script can look whether a neighbour answers",
        "interface_up_down_delays" => "a lost link counts at once; preempt-delay says how long an address stays elsewhere after it is back",
        _ => "no block of keepalived.conf(5); left out",
    };
}
