using HaActors.Config;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Proxy.Log;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.9.</summary>
internal sealed class ChangesSince08(ConfigResult read) : ReleaseChanges("0.8", read)
{
    protected override Change[] ListChanges() =>
    [
        new(
            AdmittingFiles,
            "after a rollback, a reload refuses a changed list that repeats the removal; run config publish FILE or config fetch FILE"),
        new(
            Backends(backend => backend.Check?.Probe is MysqlProbeSettings { Role.Required: DatabaseRole.Primary }),
            "an idle Galera writer that donates with rsync or mysqldump loses its sessions; mariabackup avoids that"),
        new(
            Services.Sites.Where(site => site.Monitor is null && HasPathOnSameServers(site)).Select(site => site.Name),
            "a failing path may only warn while its servers serve other pages; to be paged, set monitor to a URL of that path"),
        new(
            Backends(backend => backend.Http.SpoolsRequests),
            "uploads of up to 1 GiB now go to the state folder first; to stream them, set request-buffer-size = 32MiB in the backend"),
        new(
            Backends(backend => backend.Http is { BuffersResponses: true, Php: null, FollowsBufferingHeader: null }),
            "a response with X-Accel-Buffering: no now occupies its worker; x-accel-buffering = off buffers it as before"),
        new(
            Backends(backend => backend.Http.Compression.PreferredForCopies is not null),
            "repeatedly requested files and cached responses may be sent in Brotli; backend.compression.algo = [gzip] keeps gzip"),
        new(
            Frontends(frontend => frontend is { Http: not null, LogFormat: LogFormat.Combined or LogFormat.CombinedWithHost }),
            "the access log now has the bytes that were sent, after compression"),
    ];

    private bool HasPathOnSameServers(SiteSettings site)
    {
        var names = site.Backends.ToHashSet();
        var backends = Services.Backends.Where(backend => backend.NeedsServers && names.Contains(backend.Name)).ToList();
        return backends.Exists(backend => backends.Count(backend.HasServersOf) > 1);
    }
}
