namespace HaActors.Import;

/// <summary>Rewrites a valid configuration so that repeated settings are written once. The settings that result do not change.</summary>
internal static class SharedSettings
{
    private static readonly string[] FrontendKeys = ["maxconn", "timeout-client", "log-format", "tcpka"];

    // Frontends in other modes ignore the defaults of these keys.
    public static readonly string[] HttpKeys =
        ["timeout-http-request", "timeout-http-keep-alive", "error-files", "forwarded-for", "forwarded-proto", "rules-see-changes"];

    private static readonly string[] BackendKeys =
    [
        "balance", "retries", "redispatch", "retry-on", "timeout-connect", "timeout-server", "timeout-queue", "timeout-tunnel", "tcpka",
        "abortonclose", "http-reuse", "http-server-close", "forwarded-for", "forwarded-proto",
    ];

    private static readonly string[] ServerKeys = ["maxconn", "send-proxy", "init-state", "on-marked-down", "on-marked-up", "slowstart"];

    public static void Extract(HoconBlock ha)
    {
        var frontends = ha.EntriesOf("frontends");
        var http = frontends.FindAll(frontend => frontend.Block!.GetValue("mode") == "http");
        MoveToDefaults(ha, "frontend", frontends, FrontendKeys);
        MoveToDefaults(ha, "frontend", http, HttpKeys);

        var backends = ha.EntriesOf("backends");
        MoveToDefaults(ha, "backend", backends.FindAll(backend => MayConnect(backend.Block!)), BackendKeys);
        foreach (var backend in backends.Select(backend => backend.Block!).Where(backend => !backend.Has("discovery")))
        {
            MoveToDefaults(backend, "server", backend.EntriesOf("servers"), ServerKeys);
            MoveCheckPort(backend);
        }

        ShareServers(backends);

        // The frontends that were split from one section copy the first of them.
        foreach (var parts in frontends.Where(frontend => frontend.Block!.GetValue("mode") != "kernel").GroupBy(frontend => frontend.At))
        {
            foreach (var part in parts.Skip(1))
            {
                part.Block!.BasePath = $"ha.frontends.{parts.First().Key}";
                KeepDifferences(part.Block, parts.First().Block!);
            }
        }
    }

    /// <summary>Moves a check port that all servers have to the backend's check.</summary>
    private static void MoveCheckPort(HoconBlock backend)
    {
        var servers = backend.EntriesOf("servers").ConvertAll(server => server.Block!);
        var ports = servers.Select(server => server.Find("check")?.Block?.GetValue("port")).Distinct().ToList();
        if (backend.Find("check")?.Block is not { } shared || ports is not [{ Length: > 0 } port])
            return;
        shared.Set("port", port);
        foreach (var server in servers)
        {
            server.GetOrAddBlock("check").Remove("port");
            if (server.GetOrAddBlock("check").IsEmpty)
                server.Remove("check");
        }
    }

    /// <summary>Lets backends with the same servers, such as the ports of a database cluster, copy the first of them.</summary>
    private static void ShareServers(List<HoconField> backends)
    {
        var pools = backends.Where(backend => backend.Block!.EntriesOf("servers").Count > 1);
        foreach (var same in pools.GroupBy(backend => backend.Block!.Find("servers")!.Text))
        {
            var first = same.First();
            foreach (var backend in same.Skip(1).Where(backend => OverridesAll(backend.Block!, first.Block!)))
            {
                backend.Block!.BasePath = $"ha.backends.{first.Key}";
                KeepDifferences(backend.Block, first.Block!);
            }
        }
    }

    private static bool OverridesAll(HoconBlock block, HoconBlock original) => original.Keys.All(key =>
        block.Find(key) is { } own && (original.Find(key)!.Block is not { } inner || (own.Block is { } mine && OverridesAll(mine, inner))));

    // False for a backend that only responds itself, and for the placeholder of closed routes, whose server has no input line.
    private static bool MayConnect(HoconBlock backend) =>
        backend.Has("discovery") || backend.EntriesOf("servers").Exists(server => server.At is not null || !server.Block!.Has("disabled"));

    /// <summary>Moves the most common value of each key. All entries must have the key, because one that lacks it would inherit.</summary>
    private static void MoveToDefaults(HoconBlock parent, string kind, List<HoconField> entries, string[] keys)
    {
        var blocks = entries.ConvertAll(entry => entry.Block!);
        foreach (var key in keys.Where(key => blocks.TrueForAll(block => block.Has(key))))
        {
            if (blocks.GroupBy(block => block.Find(key)!.Text).MaxBy(same => same.Count())?.ToList() is not { Count: > 1 } sharing)
                continue;
            if (!parent.Has($"{kind}-defaults"))
                parent.InsertBefore($"{kind}s", $"{kind}-defaults", new HoconBlock());
            sharing[0].CopyTo(parent.GetOrAddBlock($"{kind}-defaults"), key);
            sharing.ForEach(block => block.Remove(key));
        }
    }

    private static void KeepDifferences(HoconBlock block, HoconBlock original)
    {
        foreach (var inherited in original.Keys.Select(key => original.Find(key)!))
        {
            if (block.Find(inherited.Key) is not { } own)
                block.Set(inherited.Key, "null");
            else if (own.Text == inherited.Text)
                block.Remove(own.Key);
            else if (own.Block is not null && inherited.Block is not null)
                KeepDifferences(own.Block, inherited.Block);
        }
    }
}
