using HaActors.Config;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.10.</summary>
internal sealed class ChangesSince09(ConfigResult read) : ReleaseChanges("0.9", read)
{
    protected override Change[] ListChanges() =>
    [
        new(
            Backends(backend => backend.Http.Folder is { PageExtension.Length: > 0 }),
            "a page that is requested without .html now also passes the guards of the received path plus .html"),
        new(
            Backends(backend => backend.Http.Folder is not null && backend.Http.Rules.Any(rule => IsRewrite(rule.Action))),
            "after a rewrite, a file now also needs the access rules of its name before the rewrite"),
        new(
            Sites(site => site.Monitor is not null),
            "config apply now rolls back a change that breaks the monitor; silence the site before a planned 503"),
        new(
            Sites(site => site.Monitor is { FollowsRedirects: true }),
            "the monitor now follows redirects within the site; monitor-expect-status = \"200-399\" keeps the old result"),
        new(
            Backends(backend => backend.Http.Folder is { Fallback: not "", RunsPhp: false }),
            "the fallback now gets the stricter cache headers of the requested URL and of its own"),
        new(
            Backends(backend => backend.Check?.Probe is MysqlProbeSettings { Role: not null }),
            "with Group Replication, a server that is outside its group now fails its check"),
    ];

    private static bool IsRewrite(HttpAction action) => action is HttpAction.ReplacePath or HttpAction.SetPath;
}
