using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health.Databases;

/// <summary>A connection is written as the states of its IO and SQL threads, and its lag if it has one.</summary>
public sealed class MariadbConnectionTests : IDisposable
{
    private readonly FakeMysql _server = new("10.11.6-MariaDB");

    public MariadbConnectionTests() => _server.Results["GLOBAL VARIABLES"] = [["Name", "Value"], ["read_only", "ON"]];

    [Theory]
    [InlineData(true, null, "Yes Yes 0")]
    [InlineData(true, null, "Yes Yes 0", "No No")]
    [InlineData(false, null, "Yes Yes 0", "Yes Yes 9")]
    [InlineData(false, null, "Yes Yes 0", "Yes No")]
    [InlineData(false, null, "No No")]
    [InlineData(true, "Yes Yes 0", "Yes Yes 9")]
    [InlineData(false, "No No", "Yes Yes 0")]
    public async Task Named_connections_decide_the_lag_only_without_a_default_one(bool passes, string? unnamed, params string[] named)
    {
        SetConnections(unnamed is null ? [] : [unnamed], named);

        Assert.Equal(passes, (await ProbeAsync(DatabaseRole.Replica, TimeSpan.FromSeconds(5))).Ok);
    }

    [Theory]
    [InlineData("Yes Yes 0", "")]
    [InlineData("Connecting Yes", null)]
    public async Task Named_connection_shows_a_fail_back_while_it_is_linked(string named, string? source)
    {
        _server.Results["GLOBAL STATUS"] = [["Name", "Value"], ["Slave_running", "OFF"], ["Slaves_running", "1"]];
        SetConnections([], [named]);

        Assert.Equal(source, (await ProbeAsync(DatabaseRole.Primary, TimeSpan.Zero)).ReplicationSource);
    }

    [Fact]
    public async Task Denied_status_is_not_queried_again_but_the_default_connection_still_counts()
    {
        var timeout = TimeSpan.FromSeconds(30);
        var settings = new MysqlProbeSettings("monitor") { Role = new RoleSettings(DatabaseRole.Primary, TimeSpan.Zero) };
        var check = new CheckSettings(settings, timeout, timeout, timeout, timeout, 1, 1);
        var probe = new ProbeFactory().Create("db", check, _server.Settings);
        _server.Results["GLOBAL STATUS"] = [["Name", "Value"], ["Slave_running", "OFF"], ["Slaves_running", "1"]];
        Assert.Null((await probe.RunAsync(default)).ReplicationSource);

        SetConnections([], ["Yes Yes 0"]);
        Assert.Null((await probe.RunAsync(default)).ReplicationSource);

        _server.Results["GLOBAL STATUS"] = [["Name", "Value"], ["Slave_running", "ON"], ["Slaves_running", "1"]];
        Assert.Equal("", (await probe.RunAsync(default)).ReplicationSource);
    }

    [Fact]
    public async Task Error_is_reported_without_its_sqlstate() =>
        Assert.Equal("command denied", (await ProbeAsync(DatabaseRole.Replica, TimeSpan.FromSeconds(5))).Detail);

    [Theory]
    [InlineData("Yes Yes 0", false, false)]
    [InlineData("Yes No", true, false)]
    [InlineData(null, false, true)]
    public async Task Default_lag_fails_no_replica(string? connection, bool isLagging, bool lacksGrant)
    {
        if (connection is not null)
            SetConnections([connection], []);
        var role = new RoleSettings(DatabaseRole.Replica, RoleSettings.DefaultMaxLag) { IsLagAdvisory = true };

        var result = await ScriptedServer.RunAsync(new MysqlProbeSettings("monitor") { Role = role }, _server.Settings.Port);

        Assert.Equal((true, isLagging, lacksGrant), (result.Ok, result.IsLagging, result.LacksStatusGrant));
    }

    [Fact]
    public async Task Server_of_a_pair_shows_its_positions_without_a_privilege()
    {
        _server.Results["GLOBAL VARIABLES"] =
        [
            ["Name", "Value"], ["read_only", "OFF"], ["server_id", "2"], ["gtid_domain_id", "0"], ["gtid_binlog_state", "0-2-7"],
            ["gtid_slave_pos", "0-1-9"],
        ];
        _server.Results["GLOBAL STATUS"] = [["Name", "Value"], ["Slaves_running", "1"]];

        var result = await ProbeAsync(DatabaseRole.Primary, TimeSpan.Zero);

        Assert.Equal((true, true, "0-2=7"), (result.LacksStatusGrant, result.Pair!.IsApplying, result.Pair.Written));
        Assert.Equal((true, false), (result.Pair.Covers("0-1=9"), result.Pair.Covers("0-1=10")));
    }

    public void Dispose() => _server.Dispose();

    private static IEnumerable<string?[]> ToRows(string name, string[] connections) =>
        connections.Select(text => text.Split(' ')).Select(words => new[] { name, words[0], words[1], words.ElementAtOrDefault(2) });

    private void SetConnections(string[] unnamed, string[] named) => _server.Results["SHOW ALL REPLICAS STATUS"] =
    [
        ["Connection_name", "Slave_IO_Running", "Slave_SQL_Running", "Seconds_Behind_Master"],
        .. ToRows("", unnamed), .. ToRows("named", named),
    ];

    private Task<ProbeResult> ProbeAsync(DatabaseRole role, TimeSpan maxLag) =>
        ScriptedServer.RunAsync(new MysqlProbeSettings("monitor") { Role = new RoleSettings(role, maxLag) }, _server.Settings.Port);
}
