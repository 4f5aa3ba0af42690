using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Commands;
using static HaActors.Host.Admin.Management.Argument;

namespace HaActors.Host.Admin.Management;

/// <summary>The commands for the response caches.</summary>
internal static class CachePalette
{
    public static readonly PbmCommand[] Commands =
    [
        Table.Of(new CacheMessages.GetCaches(), (CacheMessages.CacheTable reply) => reply.Rows).ByBackend(row => row.Backend)
            .Show("cache", "Shows the response caches of all nodes: hit rate, size, and why responses were not stored."),
        new("cache", "purge", PbmLevel.Admin,
            "Clears stored responses on all nodes, or flushes a whole cache. A node that is away does so when it returns.",
            [
                Optional("url", "One URL with all its variants, a path on all hosts, or a whole site.") with { IsPositional = true },
                Optional("prefix", "Every URL that begins with this one."),
                Optional("site", "Every URL of this host name, or of all names below *.DOMAIN."),
                Optional("backend", "Every response of this backend."),
                Optional("all", "yes: every response.", "no", "yes"),
            ],
            run => new CacheConsole(run.Console).PurgeAsync(run["url"], run["prefix"], run["site"], run["backend"], run["all"]))
        {
            IsForDeployments = true,
            CheckScope = (check, run) => check.CheckPurge(run["url"], run["prefix"], run["site"], run["backend"]),
        },
    ];
}
