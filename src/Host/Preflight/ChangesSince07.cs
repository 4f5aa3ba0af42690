using System.Net;
using HaActors.Config;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Host.Preflight;

/// <summary>The upgrade steps of release 0.8.</summary>
internal sealed class ChangesSince07(ConfigResult read) : ReleaseChanges("0.7", read)
{
    protected override Change[] ListChanges() =>
    [
        new(
            AdmittingFiles,
            "this file admits clients, so check it with haactors edit FILE; it is now merged, and config publish FILE replaces it whole"),
        new(
            Backends(ReplacesBlockedWriter),
            "a Galera writer that a backup blocks is replaced; dump with --single-transaction, or set check.on-blocked-writer = keep"),
        new(
            Backends(backend => backend.Servers.Append(backend.ServerDefaults).Any(server => server.Health.ShutdownSessions)),
            "with on-marked-down = shutdown-sessions, maint and disabled now close the server's sessions; drain it to keep them"),
        new(Frontends(IsBehindPassthrough), "redirects to HTTPS now lead to port 443 instead of the port of this loopback bind"),
        new(
            Backends(backend => backend is { Balance: BalanceAlgorithm.LeastBusy, Servers.Length: > 1 }),
            "least-busy now counts unfinished HTML pages and ignores slow uploads; for fixed shares, set balance = roundrobin"),
    ];

    private static bool ReplacesBlockedWriter(BackendSettings backend) =>
        backend.Check?.Probe is MysqlProbeSettings { Role: { Required: DatabaseRole.Primary, KeepsBlockedWriter: false } };

    private static bool IsBehindPassthrough(FrontendSettings frontend) =>
        frontend is { Name: SiteSettings.TlsFrontend, AcceptProxy: true, Binds: [_, ..] }
        && frontend.Binds.All(bind => IPAddress.IsLoopback(bind.Address) && bind.Port != 443);
}
