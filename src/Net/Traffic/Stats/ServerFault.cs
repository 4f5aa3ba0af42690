namespace HaActors.Net.Traffic.Stats;

/// <summary>How a server has failed requests, with <c>server-failover</c>.</summary>
public enum ServerFault : byte
{
    None,

    /// <summary>It refused a connection, or did not complete it in time.</summary>
    Unreachable,

    /// <summary>It has responded neither to requests nor to probes for 10 s.</summary>
    Unresponsive,

    /// <summary>It failed requests that other servers handle.</summary>
    Errors,
}

/// <summary>The texts of <see cref="ServerFault"/>.</summary>
public static class ServerFaults
{
    /// <summary>The word in logs, tables and metrics; empty for <see cref="ServerFault.None"/>.</summary>
    public static string GetName(this ServerFault fault) => fault switch
    {
        ServerFault.Unreachable => "unreachable",
        ServerFault.Unresponsive => "unresponsive",
        ServerFault.Errors => "errors",
        _ => "",
    };
}
