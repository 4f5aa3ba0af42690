using HaActors.Config;
using HaActors.Net.Model;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.12.</summary>
internal sealed class ChangesSince011(ConfigResult read) : ReleaseChanges("0.11", read)
{
    protected override Change[] ListChanges() =>
    [
        new(
            Backends(FreesEventStreams),
            "a closed event stream now frees its slot at once; if each occupies a worker, write abandoned-requests = keep-open"),
        new(
            Settings.Admin.HaproxySocket is null ? [] : ["ha.admin.haproxy-socket"],
            "show info now says Name: HAProxy; a script that recognizes a node by that field must read HaActors_release"),
    ];

    private bool FreesEventStreams(BackendSettings backend) =>
        backend.Http is { Php: null, OnAbandoned: AbandonAction.HalfClose } && IsHttp(backend)
        && backend.Servers.Append(backend.ServerDefaults).Any(server => server.MaxConnections > 0);
}
