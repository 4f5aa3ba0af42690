namespace HaActors.Import;

/// <summary>The keys of an entry whose value decides neither who is served, nor by which servers, nor whether a VIP fails over.</summary>
internal static class TuningKeys
{
    private static readonly string[] Keys =
    [
        "maxconn", "tcpka", "defer-accept", "retries", "redispatch", "retry-on", "abortonclose", "http-reuse", "http-server-close",
        "balance", "weight", "slowstart", "inter", "fastinter", "downinter", "rise", "fall", "interval", "timeout", "log", "log-format",
        "error-files", "compression", "cache", "stick-table", "server-failover", "may-be-empty", "drain-timeout", "script-user", "labels",
        // Earlier releases import checks without these keys. The rehearsal finds the servers that need them.
        "request-form", "hello-only",
    ];

    /// <param name="path">Begins with ha, the kind and the name of an entry.</param>
    public static bool Covers(string[] path) => path.Skip(path is [_, _, _, "servers" or "acls", ..] ? 5 : 3)
        .Any(key => Keys.Contains(key) || key.Split('-')[0] is "timeout" or "garp" or "preempt" or "capture");
}
