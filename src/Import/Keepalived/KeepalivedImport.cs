using System.Collections.Immutable;
using HaActors.Config.Values;
using HaActors.Import.Keepalived.VirtualServers;

namespace HaActors.Import.Keepalived;

/// <summary>
/// <c>haactors import --keepalived</c>: imports VIPs, tracks and virtual servers from a keepalived file (keepalived.conf(5)).
/// </summary>
internal static class KeepalivedImport
{
    /// <param name="ha">The <c>ha</c> block to fill.</param>
    /// <param name="interfaces">The interfaces of this machine; null if they are unknown.</param>
    /// <param name="home">See <see cref="KeepalivedClusterConfig.OtherHome"/>.</param>
    public static void Read(string file, string text, HoconBlock ha, ImportWarnings warnings, Interfaces? interfaces, string? home)
    {
        var site = KeepalivedClusterConfig.Read(file, text, warnings) with { OtherHome = home };
        if (home is not null && !site.Blocks.Any(block => block.Keyword == "vrrp_instance"))
            throw new IOException($"--home {home}: {file} has no vrrp_instance; omit the option");
        var global = new KeepalivedGlobals(warnings);
        foreach (var block in site.Blocks.Where(block => block.Keyword is "global_defs"))
            global.Read(block, ha);
        MailImport.Write(site.Blocks, ha, warnings);
        var tracks = new TrackImport(ha, global, warnings);
        var blocks = KeepalivedDifferences.WithoutDuplicates(site.Blocks, warnings);
        foreach (var block in blocks)
            tracks.AddDefinition(block);
        var groups = blocks.Where(block => block.Keyword == "vrrp_sync_group")
            .Select(block => new SyncGroupImport(block, blocks, warnings)).ToArray();
        var local = new LocalNetworks(interfaces ?? Interfaces.None, blocks);
        var names = new ImportNames();
        var routing = new RoutingLines(blocks);
        foreach (var block in blocks)
        {
            switch (block.Keyword)
            {
                case "vrrp_instance":
                    var group = Array.Find(groups, group => group.Members.Contains(block.Head[1]));
                    var instance = block with { Inner = [.. block.Inner, .. group?.InheritedBlocks ?? []] };
                    new VrrpInstanceImport(instance, group, global, site, tracks, local, warnings).Write(ha, names, routing);
                    block.IsSkipped = instance.IsSkipped;
                    break;
                case "virtual_server":
                    new VirtualServerImport(block, blocks, global, warnings).Write(ha);
                    break;
            }
        }

        if (home is not null)
            PreferredNodeImport.ApplyUnusedHome(ha, home, warnings);
        if (ha.Has("vips") && blocks.LastOrDefault(block => block.Keyword == "vrrp_instance") is { } last)
            PreferredNodeImport.ReportBalancing(ha.GetOrAddBlock("vips"), last.Head, warnings);
        PlainVipImport.Write(ha, blocks, groups, warnings);
        VirtualRouteImport.ReportHangingConnections(ha, warnings);
        HttpGraceImport.Write(ha);
        tracks.ReportUnused();
        KeepalivedDifferences.Report(blocks, warnings);
        KeepalivedDifferences.ReportLateDefaults(blocks, warnings);
        var audit = new KeywordAudit(KeepalivedKeywords.Notes, warnings) { Blocks = EssentialKeywords.Contain };
        Audit(site.Blocks, KeepalivedKeywords.TopLevel, audit);
    }

    private static void Audit(ImmutableArray<KeepalivedBlock> blocks, string scope, KeywordAudit audit)
    {
        var hasAddresses = scope.StartsWith("virtual_ipaddress", StringComparison.Ordinal);
        foreach (var (head, inner) in blocks)
        {
            audit.ReportUnconsumed(head, scope, hasAddresses ? KeepalivedKeywords.AddressOptions : head.Keyword);

            // If a whole block was reported as not imported, its contents need no warnings of their own.
            if (head.IsConsumed(0))
                Audit(inner, head.Keyword, audit);
        }
    }
}
