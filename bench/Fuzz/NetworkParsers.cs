namespace HaActors.Bench.Fuzz;

/// <summary>The fuzz targets of HaActors.Net and HaActors.Proxy.</summary>
internal static class NetworkParsers
{
    public static IEnumerable<FuzzTarget> All =>
    [
        .. WireParsers.All, .. PeerFrameParsers.All, .. HttpParsers.All, .. HeaderParsers.All, .. LoginParsers.All,
        .. LmtpParsers.All, .. TokenParsers.All, ControlStreamParser.Target,
    ];
}
