namespace HaActors.Import;

/// <summary>The closing comment of the output: features that the file could use, and that a faithful translation leaves off.</summary>
internal static class Suggestions
{
    /// <param name="ha">A configuration in which each entry still has all its keys.</param>
    public static string Format(HoconBlock ha)
    {
        var lines = List(ha).Select(line => $"#   {line}\n").ToList();
        return lines.Count == 0 ? "" : $"# This file could gain the following; see haactors explain KEY.\n{string.Concat(lines)}";
    }

    private static IEnumerable<string> List(HoconBlock ha)
    {
        var frontends = ha.EntriesOf("frontends").ConvertAll(entry => entry.Block!);
        var proxied = frontends.FindAll(frontend => frontend.GetValue("mode") != "kernel");
        var pools = ha.EntriesOf("backends").Select(entry => entry.Block!).Where(each => each.EntriesOf("servers").Count > 1).ToList();
        if (proxied.Count > 0 && pools.Count > 0)
            yield return "ha.backend-defaults.server-failover = on, which avoids a failing server before its check notices";
        if (pools.Exists(backend => backend.Find("check")?.Block?.Has("standby-string") == true))
            yield return "ha.services with role = primary, which follows Patroni or Sentinel and never uses two primaries";
        if (proxied.Exists(frontend => frontend.GetValue("mode") == "http" && frontend.Has("tls")))
            yield return "ha.sites, which obtains and renews the certificates";
        if (ha.EntriesOf("vips").Count > 0)
            yield return "a cluster, which needs a key: haactors invite creates both, and haactors cluster-key only the key";
        if (!ha.Has("alerts") && (frontends.Count > 0 || ha.Has("vips")))
            yield return "ha.alerts, which sends each incident by mail or to a webhook";
    }
}
