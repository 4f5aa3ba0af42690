using System.Collections.Immutable;
using System.Net;
using System.Net.Sockets;

namespace HaActors.Import.Keepalived;

/// <summary>
/// Writes <c>drain-timeout = 0s</c> for the VIPs that no proxy serves. Such a VIP often selects the one database that is written to, and
/// keepalived leaves no session on its previous owner.
/// </summary>
internal static class PlainVipImport
{
    private const string Key = "drain-timeout";

    /// <summary>Call it after the frontends and virtual servers have been written.</summary>
    public static void Write(HoconBlock ha, ImmutableArray<KeepalivedBlock> blocks, SyncGroupImport[] groups, ImportWarnings warnings)
    {
        var binds = ha.EntriesOf("frontends").SelectMany(frontend => frontend.Block!.GetItems("bind"), (_, bind) => bind.Value).ToList();
        var proxyTracks = blocks.Where(WatchesProxy).Select(track => track.Head[1]).ToHashSet();
        var proxyInstances = blocks
            .Where(block => block.Keyword == "vrrp_instance" && proxyTracks.Overlaps(TracksOf(block, groups)))
            .Select(instance => instance.Head[1]).ToList();
        var vips = ha.EntriesOf("vips");
        var proxied = vips.FindAll(vip => proxyInstances.Contains(vip.At![1]) || binds.Exists(bind => Reaches(bind, vip.Block!)));
        foreach (var vip in vips.Where(vip => !vip.Block!.Has(Key) && !proxied.Exists(other => MoveTogether(vip.Block!, other.Block!))))
        {
            vip.Block!.Set(Key, "0s");
            vip.Block.Comment(Key, "Connections end when the VIP moves, as with keepalived.");
            warnings.AddCosmetic(vip.At!, $"{Key} = 0s", "no proxy uses the VIP, so its connections end at a move, as with keepalived. "
                + "A database then has one writer. This costs the fast takeover, drills and lossless upgrades. "
                + "Remove the line if two machines may serve at once.");
        }
    }

    private static bool MoveTogether(HoconBlock vip, HoconBlock other) =>
        vip == other || (vip.Has("together") && vip.GetValue("together") == other.GetValue("together"));

    private static IEnumerable<string> TracksOf(KeepalivedBlock instance, SyncGroupImport[] groups) => groups
        .Where(group => group.Members.Contains(instance.Head[1])).SelectMany(group => group.InheritedBlocks)
        .Concat(instance.Inner)
        .Where(block => block.Keyword is "track_script" or "track_process")
        .SelectMany(block => block.Inner, (_, line) => line.Keyword);

    private static bool WatchesProxy(KeepalivedBlock track)
    {
        if (track.Keyword is not ("vrrp_script" or "vrrp_track_process"))
            return false;

        var script = string.Join(' ', track.FindLast("script")?.Head.Arguments ?? []);
        var names = $"{track.Head[1]} {track.FindLast("process")?.Head[1]}";
        return names.Contains("haproxy", StringComparison.OrdinalIgnoreCase)
            || ReplacedPrograms.FindCheck(script, process: "")?.Program == "haproxy"
            || ReplacedPrograms.FindOtherProxy(script, names) is not null;
    }

    /// <param name="bind">Such as <c>*:80</c>, <c>[::]:80</c> or <c>udp 10.0.0.1:53</c>.</param>
    private static bool Reaches(string bind, HoconBlock vip)
    {
        var endpoint = bind.Split(' ').FirstOrDefault(word => word.Contains(':'), ":");
        if (!IPAddress.TryParse(endpoint[..endpoint.LastIndexOf(':')].Replace("*", "0.0.0.0"), out var bound))
            return false;

        return vip.GetItems("addresses").Any(item =>
            IPAddress.TryParse(item.Value.Split('/')[0], out var address) && (bound.Equals(address) || bound.Equals(WildcardOf(address))));
    }

    private static IPAddress WildcardOf(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;
}
