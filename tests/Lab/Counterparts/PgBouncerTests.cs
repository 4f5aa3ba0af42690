using HaActors.Lab.Tests.Health;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Lab.Tests.Counterparts;

[Trait("Tier", "Release")]
public sealed class PgBouncerTests
{
    private const string Program = "/usr/sbin/pgbouncer";

    [Fact]
    public async Task Server_that_requires_tls_passes_without_a_login_and_with_a_login_over_tls()
    {
        using var pgbouncer = RealService.Prepare(Program, "pgbouncer");
        var port = RealService.FreePort();
        var file = pgbouncer.Write("pgbouncer.ini", $"""
            [pgbouncer]
            listen_addr = 127.0.0.1
            listen_port = {port}
            unix_socket_dir =
            auth_file = {pgbouncer.Write("users", "\"monitor\" \"secret\"\n")}
            stats_users = monitor
            client_tls_sslmode = require
            client_tls_cert_file = {pgbouncer.CertificateFile}
            client_tls_key_file = {pgbouncer.KeyFile}
            """);
        pgbouncer.Start([port], Program, "-u", "nobody", file);
        var login = new PostgresqlProbeSettings("monitor", null) { Password = "secret", Database = "pgbouncer" };

        await RealService.ExpectAsync(ProbeCode.L7OK, port, new PostgresqlProbeSettings("nobody", null));
        Assert.Equal(RefusalKind.Account, (await RealService.ProbeAsync(port, login)).Refusal?.Kind);
        await RealService.ExpectAsync(ProbeCode.L7OK, port, login with { Tls = pgbouncer.Tls });
    }
}
