namespace HaActors.Import.Keepalived;

/// <summary>The untranslated keywords of keepalived on which traffic, a guard or the failover depends.</summary>
internal static class EssentialKeywords
{
    private static readonly KeywordNote All = KeywordNote.Lost("*",
        "static_ipaddress|static_routes|static_rules, net_namespace, vrrp_mcast_group*, mcast_dst_ip, track_bfd, auth_hmac, "
        + "full_command, misc_dynamic, quorum_up", "");

    public static bool Contain(Statement line, Range words) => All.Match("", line.Words.AsSpan()[words]) > 0 && !IsDefaultGroup(line);

    private static bool IsDefaultGroup(Statement line) => line[1] is "224.0.0.18" or "ff02::12";
}
