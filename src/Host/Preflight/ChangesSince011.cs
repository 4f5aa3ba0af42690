using HaActors.Config;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.12.</summary>
internal sealed class ChangesSince011(ConfigResult read) : ReleaseChanges("0.11", read)
{
    protected override Change[] ListChanges() =>
    [
        new(
            Backends(HoldsThroughProgram),
            "replace the notify-down that sets maint with hold-failed-servers = on; a node that loses its link closes the service"),
        new(
            Backends(backend => backend.Check?.Probe is MysqlProbeSettings { Role.NeedsWrites: true } && backend.Servers.Length != 1),
            "with Group Replication, a writable server outside its group now gets no writes even if it has a replication channel"),
        new(
            Backends(FreesEventStreams),
            "a closed event stream now frees its slot at once; if each occupies a worker, write abandoned-requests = keep-open"),
        new(
            Settings.Admin.HaproxySocket is null ? [] : ["ha.admin.haproxy-socket"],
            "show info now says Name: HAProxy; a script that recognizes a node by that field must read HaActors_release"),
        new(Backends(WarningChecks.WarnIfFull),
            "a database that has too many clients for the delay of alerts now causes a warning. check.full-warning = off turns it off."),
        new(Backends(WarningChecks.WarnOfExpiry),
            "status and alerts now warn before a server's certificate expires. check.expiry-warning = 0s turns that off."),
        new(Sites(site => site.Monitor is { FollowsRedirects: true }),
            "a monitor that begins to end in a redirect loop now causes a warning. With monitor-expect-status, it follows no redirect."),
    ];

    private static bool HoldsThroughProgram(BackendSettings backend)
    {
        var command = string.Join(' ', backend.Notify.Down);
        return command.Contains("set-server", StringComparison.Ordinal) && command.Contains("maint", StringComparison.Ordinal);
    }

    private bool FreesEventStreams(BackendSettings backend) =>
        backend.Http is { Php: null, OnAbandoned: AbandonAction.HalfClose } && IsHttp(backend)
        && backend.Servers.Append(backend.ServerDefaults).Any(server => server.MaxConnections > 0);
}
