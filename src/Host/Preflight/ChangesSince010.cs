using HaActors.Config;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Proxy.Rules;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.11.</summary>
internal sealed class ChangesSince010(ConfigResult read) : ReleaseChanges("0.10", read)
{
    protected override Change[] ListChanges() =>
    [
        new(
            Backends(backend => backend.Check?.Probe is MysqlProbeSettings { Role.NeedsWrites: true } && backend.Servers.Length != 1),
            "with Group Replication, a server outside its group now gets no writes, also while the whole group is stopped"),
        new(
            Backends(backend => backend.Check?.Probe is MysqlProbeSettings { Role.MaxLag.Ticks: > 0 }),
            "a named MariaDB connection now counts for max-lag only if it leads to the primary; list relays in the backend"),
        new(
            Backends(backend => backend.Check?.Probe.Role is { NeedsWrites: false, Manager: PatroniSettings { LogsIn: false } }),
            "a replica whose Patroni is silent now gets new clients only while no confirmed server is usable"),
        new(
            Settings.Admin.HaproxySocket is { Level: PbmLevel.Admin } ? ["ha.admin.haproxy-socket"] : [],
            "Ansible's drain and the commands for lists now take effect; if scripts set weights, write server-defaults.weight = 1"),
        new(
            Backends(backend => IsHttp(backend) && backend.Servers.Append(backend.ServerDefaults).Any(server => server.MaxConnections > 0)),
            "a request whose client has left now keeps its slot until the server responds; give long polls a path with maxconn = 0"),
        new(
            Backends(backend => RouteRules.NamesProgram(backend.Http)),
            "browsers are no longer redirected from this fastcgi path to a final slash"),
        new(
            Sites(site => site.AlsoServesHttp && BackendsOf(site).Any(backend => backend.Http.Cookie is { Secure: false })),
            "the sticky cookie has no Secure attribute, so that it holds over HTTP; backend.cookie.secure = on keeps it"),
    ];

    private IEnumerable<BackendSettings> BackendsOf(SiteSettings site) =>
        Services.Backends.Where(backend => site.Backends.Contains(backend.Name));
}
