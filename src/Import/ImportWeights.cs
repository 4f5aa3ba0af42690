namespace HaActors.Import;

/// <summary>The default server weight is 1 in HAProxy and keepalived, but 100 in HaActors.</summary>
internal static class ImportWeights
{
    /// <summary>
    /// If any server of a backend has an explicit weight, gives the other servers the weight 1. If no server has one, all weights are equal
    /// and nothing is written.
    /// </summary>
    public static void ApplyDefaults(IEnumerable<HoconBlock> servers)
    {
        var all = servers.ToArray();
        if (!Array.Exists(all, server => server.Has("weight")))
            return;
        foreach (var server in all.Where(server => !server.Has("weight")))
            server.Set("weight", "1");
    }
}
