using System.Net;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Tests.Traffic.Backends;

public sealed class ReserveServersTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly CheckSettings Tcp = new(new TcpProbeSettings(), Second, Second, Second, Second, Rise: 2, Fall: 3);

    private static readonly CheckSettings Primary = Tcp with
    {
        Probe = new PostgresqlProbeSettings("monitor", Tls: null) { Role = new RoleSettings(DatabaseRole.Primary, TimeSpan.Zero) },
    };

    private static readonly ServerCandidate Refusing = Server("a", HealthState.Down, ProbeCode.L4CON);
    private static readonly ServerCandidate Unhealthy = Server("a", HealthState.Down, ProbeCode.L7STS);

    [Fact]
    public void Server_that_refuses_a_tcp_check_is_tried_and_awaited() => Assert.Equal(("a", true), Reserves(Tcp, Refusing));

    [Fact]
    public void Another_check_must_pass_once_before_the_server_is_tried()
    {
        var check = Tcp with { Port = 81 };
        Assert.Equal(("", true), Reserves(check, Refusing));
        Assert.Equal(("a", true), Reserves(check, Server("a", HealthState.GoingUp, ProbeCode.L4OK)));
    }

    [Fact]
    public void Server_that_is_closed_on_purpose_is_neither_tried_nor_awaited() => Assert.All(
        [Unhealthy, Refusing with { Admin = AdminState.Maint }, Refusing with { Admin = AdminState.Drain }, Refusing with { Weight = 0 },
            Refusing with { CheckCode = null }],
        server => Assert.Equal(("", false), Reserves(Tcp, server)));

    [Fact]
    public void Database_is_awaited_but_only_its_check_selects_it() => Assert.Equal(("", true), Reserves(Primary, Refusing));

    [Fact]
    public void Backup_is_a_spare_and_a_draining_server_is_not()
    {
        var backup = Server("backup", HealthState.Up, ProbeCode.L4OK);
        var pool = Build(
            Tcp,
            failOpen: false,
            Server("a", HealthState.Up, ProbeCode.L4OK),
            Server("draining", HealthState.Up, ProbeCode.L4OK) with { Admin = AdminState.Drain },
            backup with { Settings = backup.Settings with { Backup = true } });

        Assert.Equal([("draining", false), ("backup", true)], pool.BoundOnly.Select(server => (server.Name, server.IsSpare)));
    }

    [Fact]
    public void Fail_open_uses_unhealthy_servers_only_while_none_is_usable()
    {
        Assert.Empty(Build(Tcp, failOpen: false, Unhealthy).Servers);
        Assert.Equal("a", Assert.Single(Build(Tcp, failOpen: true, Unhealthy).Servers).Name);
        Assert.Equal("b", Assert.Single(Build(Tcp, failOpen: true, Unhealthy, Server("b", HealthState.Up, ProbeCode.L7OK)).Servers).Name);
    }

    [Fact]
    public void Fail_open_overrides_neither_operators_nor_agents_nor_roles_nor_unreachability()
    {
        Assert.Empty(Build(Primary, failOpen: true, Unhealthy).Servers);
        Assert.Empty(Build(Tcp with { Status = CheckStatus.AlwaysFail }, failOpen: true, Unhealthy).Servers);
        Assert.All(
            [Refusing, Unhealthy with { Admin = AdminState.Maint }, Unhealthy with { Admin = AdminState.Drain },
                Unhealthy with { CheckCode = null }],
            server => Assert.Empty(Build(Tcp, failOpen: true, server).Servers));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Backup_is_no_spare_if_clients_must_stay_together(bool closesBackupSessions)
    {
        var active = Server("a", HealthState.Up, ProbeCode.L4OK);
        var backup = active with { Settings = active.Settings with { Name = "b", Backup = true } };
        var health = ServerHealthSettings.None with { ShutdownBackupSessions = closesBackupSessions };

        var pool = Build(Tcp, failOpen: false, active with { Settings = active.Settings with { Health = health } }, backup);

        Assert.Equal(!closesBackupSessions, Assert.Single(pool.BoundOnly).IsSpare);
    }

    private static ServerCandidate Server(string name, HealthState state, ProbeCode code) =>
        new(new ServerSettings(name, "10.0.0.1", 80, 1, Backup: false), state, IPAddress.Loopback, AdminState.Ready, 1)
        {
            CheckCode = code,
        };

    private static (string Tried, bool IsAwaited) Reserves(CheckSettings check, ServerCandidate server)
    {
        var pool = Build(check, failOpen: false, server);
        return (string.Join(' ', pool.Restarting.Select(each => each.Name)), pool.AwaitsRestart);
    }

    private static ServerPool Build(CheckSettings check, bool failOpen, params ServerCandidate[] servers)
    {
        var backend = new BackendSettings("app", BalanceAlgorithm.RoundRobin, false, check, [.. servers.Select(server => server.Settings)])
        {
            Balancing = new() { Failover = new(RetriesConnections: true, RepeatsRequests: true), FailOpen = failOpen },
        };
        var eligible = ReserveServers.ApplyFailOpen(backend, [.. servers]);
        return ReserveServers.AddTo(PoolBuilder.Build(backend, eligible, IPAddress.Any), backend, eligible);
    }
}
