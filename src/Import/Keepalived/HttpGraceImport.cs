namespace HaActors.Import.Keepalived;

/// <summary>Writes <c>http-silence-grace</c>, so that an open page recovers from a host loss no later than behind keepalived.</summary>
internal static class HttpGraceImport
{
    private const string Key = "http-silence-grace";

    // RFC 9568 section 6.1, without Skew_Time.
    private const int AdvertsPerTimeout = 3;

    // The default of silence-grace, which is the key's upper limit.
    private static readonly TimeSpan Max = TimeSpan.FromSeconds(3);

    // A pair without the key recovers within this time.
    private static readonly TimeSpan DefaultRecovery = TimeSpan.FromSeconds(5.5);

    /// <summary>Call it after the frontends and VIPs have been written.</summary>
    public static void Write(HoconBlock ha)
    {
        var relayed = ha.EntriesOf("vips").FindAll(vip => !vip.Block!.Has("drain-timeout"));
        if (relayed.Count == 0 || !ha.EntriesOf("frontends").Exists(frontend => frontend.Block!.GetValue("mode") == "http"))
            return;
        var timeout = relayed.Min(vip => TimeoutOf(vip.Block!));
        if (timeout >= DefaultRecovery)
            return;
        var node = ha.GetOrAddBlock("node");
        node.Set(Key, ImportDurations.Format(timeout < Max ? timeout : Max));
        node.Comment(Key, "Web clients leave a lost node as soon as with keepalived. A longer pause resets WebSockets and uploads.");
    }

    private static TimeSpan TimeoutOf(HoconBlock vip) =>
        ImportDurations.TryParse(vip.GetValue("advert-interval"), 1000) * AdvertsPerTimeout ?? Max;
}
