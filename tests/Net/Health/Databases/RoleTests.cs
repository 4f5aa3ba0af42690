using System.Text;
using HaActors.Net.Health;
using HaActors.Net.Model.Checks;

namespace HaActors.Net.Tests.Health.Databases;

public sealed class RoleTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);
    private static readonly CheckSettings Check = new(new TcpProbeSettings(), Second, Second, Second, Second, 3, 2);

    [Fact]
    public void Role_change_applies_immediately_and_a_failing_standby_never_becomes_usable()
    {
        var standby = new HealthCounter(HealthState.Up, 0).AfterWrongRole(Check);
        Assert.Equal((HealthState.Standby, false), (standby.State, standby.IsUsable));
        Assert.Equal(HealthState.Up, standby.AfterCheck(true, Check).State);
        Assert.Equal(HealthState.Standby, standby.AfterCheck(false, Check).State);
        Assert.Equal(HealthState.Down, standby.AfterCheck(false, Check).AfterCheck(false, Check).State);
        Assert.Equal(standby, standby.AfterTrafficError(TrafficErrorAction.SuddenDeath, Check));
    }

    [Theory]
    [InlineData("4", "Primary", ProbeCode.L7OK)]
    [InlineData("2", "Primary", ProbeCode.L7STS)]
    [InlineData("4", "non-Primary", ProbeCode.L7STS)]
    public async Task Galera_check_passes_only_if_the_node_is_synced(string state, string component, ProbeCode expected) => Assert.Equal(
        expected,
        await ProbeMysqlAsync(
            Result("Value", ["read_only", "OFF"], ["wsrep_on", "ON"]),
            Result("Value", ["wsrep_local_state", state], ["wsrep_cluster_status", component])));

    [Theory]
    [InlineData("Seconds_Behind_Master", "5", ProbeCode.L7OK)]
    [InlineData("Seconds_Behind_Source", "6", ProbeCode.L7STS)]
    [InlineData("Seconds_Behind_Source", null, ProbeCode.L7STS)]
    [InlineData("Other", "0", ProbeCode.L7RSP)]
    public async Task Mysql_replica_check_uses_the_replication_channel_with_the_highest_lag(
        string column, string? lag, ProbeCode expected) =>
        Assert.Equal(expected, await ProbeMysqlAsync(Result("Value", ["read_only", "ON"]), Result(column, ["a", "0"], ["b", lag])));

    [Theory]
    [InlineData("2", "Primary", DatabaseRole.Primary, true)]
    [InlineData("2", "Primary", DatabaseRole.Replica, false)]
    [InlineData("2", "non-Primary", DatabaseRole.Primary, false)]
    [InlineData("1", "Primary", DatabaseRole.Primary, false)]
    public async Task Only_a_donor_with_the_right_role_is_a_last_resort(string state, string component, DatabaseRole role, bool expected)
    {
        var result = await ProbeMysqlAsync(
            new RoleSettings(role, TimeSpan.Zero),
            Result("Value", ["read_only", "OFF"], ["wsrep_on", "ON"]),
            Result("Value", ["wsrep_local_state", state], ["wsrep_cluster_status", component]));

        Assert.Equal((false, expected), (result.Ok, result.IsLastResort));
    }

    [Theory]
    [InlineData("non-Primary", ProbeCode.L7STS)]
    [InlineData("Disconnected", ProbeCode.L7OK)]
    public async Task Check_without_a_role_notices_a_partitioned_galera_node(string component, ProbeCode expected)
    {
        var status = Result("Value", ["wsrep_cluster_status", component]);
        using var server = ScriptedServer.Replying([.. Packet([10, .. "10.11-MariaDB"u8, 0], 0), .. Packet([0], 2), .. status]);

        Assert.Equal(expected, (await server.ProbeAsync(new MysqlProbeSettings("monitor"))).Code);
    }

    [Theory]
    [InlineData("2", "rsync", "OFF", true, true)]
    [InlineData("2", "rsync", "ON", true, false)]
    [InlineData("2", "mariabackup", "OFF", true, false)]
    [InlineData("3", "rsync", "OFF", true, false)]
    [InlineData("1", "rsync", "OFF", false, false)]
    public async Task Unsynced_galera_node_reports_whether_it_commits(string state, string method, string desync, bool commits, bool blocks)
    {
        var result = await ProbeMysqlAsync(
            new RoleSettings(DatabaseRole.Primary, TimeSpan.Zero),
            Result("Value", ["read_only", "OFF"], ["wsrep_on", "ON"], ["wsrep_sst_method", method], ["wsrep_desync", desync]),
            Result("Value", ["wsrep_local_state", state], ["wsrep_cluster_status", "Primary"]));

        Assert.Equal((false, commits, blocks), (result.Ok, result.Galera!.CanCommit, result.Galera.MayBlockWrites));
    }

    [Fact]
    public async Task Galera_node_that_rejects_queries_fails() => Assert.Equal(
        ProbeCode.L7STS,
        await ProbeMysqlAsync(
            Result("Value", ["read_only", "OFF"], ["wsrep_on", "ON"], ["wsrep_reject_queries", "ALL"]),
            Result("Value", ["wsrep_local_state", "4"], ["wsrep_cluster_status", "Primary"])));

    [Theory]
    [InlineData("OFF", DatabaseRole.Primary, true)]
    [InlineData("OFF", DatabaseRole.Writable, false)]
    [InlineData("ON", DatabaseRole.Primary, false)]
    public async Task Writer_claims_to_be_the_only_one_unless_several_are_expected(string galera, DatabaseRole role, bool claims)
    {
        var result = await ProbeMysqlAsync(
            new RoleSettings(role, TimeSpan.Zero),
            Result("Value", ["read_only", "OFF"], ["wsrep_on", galera]),
            Result("Value", ["wsrep_local_state", "4"], ["wsrep_cluster_status", "Primary"]),
            Result("Source_UUID"));

        Assert.Equal((ProbeCode.L7OK, claims), (result.Code, result.Primary is not null));
    }

    [Theory]
    [InlineData(-1, ProbeCode.L7STS)]
    [InlineData(3, ProbeCode.L7OK)]
    public async Task Redis_replica_needs_to_have_synchronized_once(int downSince, ProbeCode expected)
    {
        var info = $"role:slave\r\nmaster_link_status:down\r\nmaster_link_down_since_seconds:{downSince}\r\n";
        using var server = ScriptedServer.SendingAndStayingOpen($"+PONG\r\n${info.Length}\r\n{info}\r\n");
        var settings = new RedisProbeSettings(null, null, null) { Role = new RoleSettings(DatabaseRole.Replica, TimeSpan.Zero) };

        Assert.Equal(expected, (await server.ProbeAsync(settings)).Code);
    }

    [Theory]
    [InlineData("role:master", "abc")]
    [InlineData("role:slave\r\nmaster_link_status:up", "abc")]
    [InlineData("role:slave\r\nmaster_link_status:down", null)]
    public async Task Redis_replica_names_its_source_only_while_it_is_linked(string fields, string? source)
    {
        var info = $"{fields}\r\nmaster_replid:abc\r\n";
        using var server = ScriptedServer.SendingAndStayingOpen($"+PONG\r\n${info.Length}\r\n{info}\r\n");
        var settings = new RedisProbeSettings(null, null, null) { Role = new RoleSettings(DatabaseRole.Primary, TimeSpan.Zero) };

        Assert.Equal(source, (await server.ProbeAsync(settings)).ReplicationSource);
    }

    [Fact]
    public async Task Mysql_replica_is_standby_without_the_privilege_to_read_its_source()
    {
        var denied = Packet([0xff, 0xcb, 4, (byte)'x'], 1);

        var result = await ProbeMysqlAsync(new(DatabaseRole.Primary, TimeSpan.Zero), Result("Value", ["read_only", "ON"]), denied);

        Assert.Equal((ProbeCode.L7ROLE, null), (result.Code, result.ReplicationSource));
    }

    private static async Task<ProbeCode> ProbeMysqlAsync(byte[] first, byte[] second) =>
        (await ProbeMysqlAsync(new RoleSettings(DatabaseRole.Any, 5 * Second), first, second)).Code;

    private static async Task<ProbeResult> ProbeMysqlAsync(RoleSettings role, params byte[][] results)
    {
        using var server = ScriptedServer.Replying(
            [.. Packet([10, (byte)'8', 0], 0), .. Packet([0], 2), .. results.SelectMany(result => result)]);
        return await server.ProbeAsync(new MysqlProbeSettings("monitor") { Role = role });
    }

    private static byte[] Result(string secondColumn, params string?[][] rows)
    {
        byte[][] packets =
            [[2], Fields(["def", "", "", "", "Name"]), Fields(["def", "", "", "", secondColumn]), [0xfe], .. rows.Select(Fields), [0xfe]];
        return [.. packets.SelectMany((packet, i) => Packet(packet, i + 1))];
    }

    private static byte[] Fields(string?[] values) =>
        [.. values.SelectMany(value => value is null ? [0xfb] : Encoding.ASCII.GetBytes($"{(char)value.Length}{value}"))];

    private static byte[] Packet(byte[] content, int sequence) => [(byte)content.Length, 0, 0, (byte)sequence, .. content];
}
