namespace HaActors.Host.Import;

/// <summary>The default server weight is 1 in HAProxy and keepalived, but 100 in HaActors.</summary>
internal static class ImportWeights
{
    /// <summary>If any server of a backend has a weight, sets the others to 1. If none has, they are equal anyway.</summary>
    public static void ApplyDefaults(IEnumerable<HoconBlock> servers)
    {
        var all = servers.ToArray();
        if (!Array.Exists(all, server => server.Has("weight")))
            return;
        foreach (var server in all.Where(server => !server.Has("weight")))
            server.Set("weight", "1");
    }
}
