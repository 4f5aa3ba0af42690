using System.Net;
using HaActors.Actors.Traffic.Backends;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic.Backends;

public sealed class PoolBuilderTests
{
    private static readonly IPAddress Own = IPAddress.Parse("10.77.0.11");
    private static readonly IPAddress Other = IPAddress.Parse("10.77.0.12");

    [Theory]
    [InlineData(HealthState.Starting, false)]
    [InlineData(HealthState.Up, true)]
    [InlineData(HealthState.GoingDown, true)]
    [InlineData(HealthState.Down, false)]
    [InlineData(HealthState.GoingUp, false)]
    public void Health_state_determines_whether_a_server_is_in_the_pool(HealthState state, bool usable) =>
        Assert.Equal(usable ? "a" : "", Pool(false, Server("a", Other, state: state)));

    [Theory]
    [InlineData(HealthState.Up, AdminState.Drain, 1, true)]
    [InlineData(HealthState.Down, AdminState.Maint, 1, true)]
    [InlineData(HealthState.Up, AdminState.Ready, 0, true)]
    [InlineData(HealthState.Down, AdminState.Ready, 1, false)]
    public void Only_a_server_that_was_taken_out_of_service_is_drained(HealthState state, AdminState admin, int weight, bool isDrained)
    {
        var server = new ServerCandidate(new ServerSettings("a", "10.0.0.1", 80, 1, Backup: false), state, Other, admin, weight);

        Assert.Equal(isDrained, PoolBuilder.Build(Samples.Backend, [server], Own).Drained.Contains("a"));
    }

    [Fact]
    public void Usable_backups_with_the_best_priority_share_the_traffic()
    {
        var servers = new int?[] { null, 30, 10, 20, 20 }.Select((priority, i) => new ServerCandidate(
            new ServerSettings($"s{i}", "10.0.0.1", 80, 1, Backup: true) { Priority = priority },
            priority == 10 ? HealthState.Down : HealthState.Up,
            IPAddress.Loopback,
            AdminState.Ready,
            Weight: 1));

        Assert.Equal(["s3", "s4"], PoolBuilder.Build(Samples.Backend, servers, IPAddress.Loopback).Servers.Select(server => server.Name));
    }

    [Fact]
    public void Pool_selects_by_role_only_if_a_check_requires_one()
    {
        var probe = new PostgresqlProbeSettings("monitor", Tls: null) { Role = new RoleSettings(DatabaseRole.Primary, TimeSpan.Zero) };
        var database = Samples.Backend with { Check = Samples.Check with { Probe = probe } };

        Assert.True(PoolBuilder.Build(database, [], Own).SelectsByRole);
        Assert.False(PoolBuilder.Build(Samples.Backend, [], Own).SelectsByRole);
    }

    [Fact]
    public void Servers_with_weight_0_or_no_address_are_excluded() =>
        Assert.Equal("", Pool(false, Server("a", Other, weight: 0), Server("b", null)));

    [Fact]
    public void Backup_servers_are_used_only_when_no_other_server_is_usable() =>
        Assert.Equal("b", Pool(false, Server("a", Other, backup: true), Server("b", Other)));

    [Fact]
    public void Only_the_first_usable_backup_server_gets_traffic() => Assert.Equal(
        "c",
        Pool(
            false,
            Server("a", Other, HealthState.Down),
            Server("b", Other, HealthState.Down, backup: true),
            Server("c", Other, backup: true),
            Server("d", Other, backup: true)));

    [Fact]
    public void Local_servers_are_preferred_while_any_is_usable()
    {
        Assert.Equal("b c", Pool(true, Server("a", Other), Server("b", Own), Server("c", IPAddress.Loopback)));
        Assert.Equal("a", Pool(true, Server("a", Other), Server("b", Own, HealthState.Down)));
        Assert.Equal("a b", Pool(false, Server("a", Other), Server("b", Own)));
    }

    [Fact]
    public void Local_backup_server_is_not_preferred_over_a_remote_active_server() =>
        Assert.Equal("b", Pool(true, Server("a", Own, backup: true), Server("b", Other)));

    [Fact]
    public void All_backup_servers_get_traffic_if_so_configured()
    {
        ServerCandidate[] servers =
            [Server("a", Other, HealthState.Down), Server("b", Other, backup: true), Server("c", Other, backup: true)];

        Assert.Equal(
            "b c", NamesOf(PoolOf(Samples.Backend with { Balancing = new BalanceSettings { AllBackups = true } }, servers).Servers));
        Assert.Equal("b", NamesOf(PoolOf(Samples.Backend, servers).Servers));
    }

    [Fact]
    public void Remote_servers_are_marked_as_overflow_servers_if_spillover_is_enabled_and_a_local_server_is_up()
    {
        var spilling = Samples.Backend with { PreferLocal = true, Balancing = new BalanceSettings { Spill = true } };

        var pool = PoolOf(spilling, Server("a", Other), Server("b", Own));
        Assert.Equal([("a", true), ("b", false)], pool.Servers.Select(server => (server.Name, server.Overflow)));
        Assert.False(Assert.Single(PoolOf(spilling, Server("a", Other), Server("b", Own, HealthState.Down)).Servers).Overflow);
    }

    [Fact]
    public void Usable_servers_that_accept_no_new_clients_keep_their_sticky_sessions()
    {
        var pool = PoolOf(
            Samples.Backend,
            Server("ready", Other),
            Server("drained", Other) with { Admin = AdminState.Drain },
            Server("light", Other, weight: 0),
            Server("backup", Other, backup: true),
            Server("away", Other) with { Admin = AdminState.Maint },
            Server("down", Other, HealthState.Down) with { Admin = AdminState.Drain });

        Assert.Equal(("ready", "drained light backup"), (NamesOf(pool.Servers), NamesOf(pool.BoundOnly)));
    }

    [Fact]
    public void Pools_are_equal_only_if_servers_and_balancing_settings_are_equal()
    {
        var pool = PoolOf(Samples.Backend, Server("a", Other));

        Assert.Equal(pool, PoolOf(Samples.Backend, Server("a", Other)));
        Assert.NotEqual(pool, PoolOf(Samples.Backend, Server("a", Other, weight: 99)));
        Assert.NotEqual(pool, PoolOf(Samples.Backend with { Balancing = new BalanceSettings { Retries = 9 } }, Server("a", Other)));
    }

    private static ServerPool PoolOf(BackendSettings backend, params ServerCandidate[] servers) =>
        PoolBuilder.Build(backend, servers, Own);

    private static string NamesOf(IEnumerable<PoolServer> servers) => string.Join(' ', servers.Select(server => server.Name));

    private static string Pool(bool preferLocal, params ServerCandidate[] servers) => string.Join(
        ' ',
        PoolBuilder.Build(Samples.Backend with { PreferLocal = preferLocal }, servers, Own).Servers.Select(server => server.Name));

    private static ServerCandidate Server(
        string name, IPAddress? address, HealthState state = HealthState.Up, int weight = 100, bool backup = false) =>
        new(new ServerSettings(name, "host", 80, weight, backup), state, address, AdminState.Ready, weight);
}
