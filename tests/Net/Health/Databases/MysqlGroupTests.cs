using HaActors.Net.Health;
using HaActors.Net.Health.Databases;
using HaActors.Net.Health.Factory;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Net.Tests.Health.Databases;

/// <summary>The server "a" is the group's primary, and "b" a secondary.</summary>
public sealed class MysqlGroupTests : IDisposable
{
    private const string Members = "replication_group_members", Applier = "status_by_worker", Channels = "SHOW REPLICA STATUS";

    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly ManualClock _clock = new();
    private readonly ProbeFactory _probes;
    private readonly FakeMysql _a = new();
    private readonly FakeMysql _b = new();

    public MysqlGroupTests()
    {
        _probes = new ProbeFactory(time: _clock);
        SetVariables(_a, "a", readOnly: "OFF");
        SetVariables(_b, "b", readOnly: "ON");
        foreach (var server in new[] { _a, _b })
        {
            server.Results["GLOBAL STATUS"] = [["Name", "Value"]];
            server.Results[Channels] = [["Seconds_Behind_Source"]];
            server.Results[Applier] = [["Age"], [null]];
            SetMembers(server, "a ONLINE PRIMARY", "b ONLINE SECONDARY");
            SetExecuted(server, "g:1-8");
        }
    }

    [Theory]
    [InlineData("b OFFLINE ", "OFFLINE")]
    [InlineData(" OFFLINE ", "OFFLINE")]
    [InlineData("b ERROR ", "ERROR")]
    [InlineData("b RECOVERING SECONDARY", "RECOVERING")]
    public async Task Member_that_is_not_online_gets_no_reads_and_stays_a_replica_for_writes(string row, string state)
    {
        SetMembers(_b, row);

        Assert.Equal($"L7STS not online in its group: {state}", await DescribeAsync(_b, DatabaseRole.Replica));
        Assert.Equal("L7ROLE replica", await DescribeAsync(_b, DatabaseRole.Primary));
    }

    [Theory]
    [InlineData("OFF", " OFFLINE ")]
    [InlineData("OFF", "b ONLINE PRIMARY", "a UNREACHABLE SECONDARY")]
    [InlineData("ON", "b ONLINE SECONDARY", "a UNREACHABLE PRIMARY", "c UNREACHABLE SECONDARY")]
    public async Task Server_outside_the_majority_fails_only_while_another_server_is_in_it(string readOnly, params string[] members)
    {
        SetVariables(_b, "b", readOnly);
        SetMembers(_b, members);
        Assert.True((await ProbeAsync(_b, DatabaseRole.Any)).Ok);

        await ProbeAsync(_a, DatabaseRole.Any);
        Assert.Equal(ProbeCode.L7STS, (await ProbeAsync(_b, DatabaseRole.Any)).Code);

        _clock.AdvanceSeconds(4);
        Assert.True((await ProbeAsync(_b, DatabaseRole.Any)).Ok);
    }

    [Fact]
    public async Task Check_for_writes_marks_a_writable_server_outside_its_group_and_finds_its_followers()
    {
        SetMembers(_a, " OFFLINE ");
        SetVariables(_b, "b", readOnly: "OFF", group: "");
        _b.Results[Channels] = [["Source_UUID"], ["a"], ["c"]];

        Assert.True((await ProbeAsync(_a, DatabaseRole.Primary)).IsOutsideGroup);
        Assert.False((await ProbeAsync(_a, DatabaseRole.Any)).IsOutsideGroup);
        Assert.True(await ProbeAsync(_b, DatabaseRole.Writable) is { IsOutsideGroup: false, Upstreams: "a c" });
    }

    [Theory]
    [InlineData("No", null)]
    [InlineData("Connecting", null)]
    [InlineData("Yes", "0")]
    public async Task Own_channel_does_not_exempt_a_writable_server(string running, string? lag)
    {
        SetVariables(_b, "b", readOnly: "OFF");
        SetMembers(_b, " OFFLINE ");
        _b.Results[Channels] = [["Replica_IO_Running", "Seconds_Behind_Source"], [running, lag]];
        Assert.True((await ProbeAsync(_b, DatabaseRole.Primary)).IsOutsideGroup);

        await ProbeAsync(_a, DatabaseRole.Primary);
        Assert.Equal("L7STS not online in its group: OFFLINE", await DescribeAsync(_b, DatabaseRole.Primary));
    }

    [Fact]
    public async Task Secondary_names_the_primary_as_its_source() => Assert.Equal(
        ("a", "a"),
        ((await ProbeAsync(_a, DatabaseRole.Primary)).ReplicationSource, (await ProbeAsync(_b, DatabaseRole.Primary)).ReplicationSource));

    [Theory]
    [InlineData(null, ProbeCode.L7OK)]
    [InlineData("-3", ProbeCode.L7OK)]
    [InlineData("6", ProbeCode.L7STS)]
    public async Task Lag_without_the_primary_is_the_age_of_the_transaction_being_applied(string? age, ProbeCode expected)
    {
        _b.Results[Applier] = [["Age"], [age]];

        Assert.Equal(expected, (await ProbeAsync(_b, DatabaseRole.Replica, maxLag: 5)).Code);
    }

    [Fact]
    public async Task Secondary_passes_in_an_idle_group_and_fails_once_it_lacks_an_old_transaction()
    {
        Assert.Equal("L7OK replica", await RunAsync(seconds: 8));
        SetExecuted(_a, "g:1-8:1000001");
        Assert.Equal("L7OK replica", await RunAsync(seconds: 6));
        Assert.Equal("L7STS replica lags more than 5 s", await RunAsync(seconds: 1));
        SetExecuted(_b, "g:1-8:1000001");
        Assert.Equal("L7OK replica", await RunAsync(seconds: 1));

        async Task<string> RunAsync(int seconds)
        {
            for (var i = 0; i < seconds; i++)
            {
                _clock.AdvanceSeconds(1);
                await ProbeAsync(_a, DatabaseRole.Replica, maxLag: 5);
            }

            return await DescribeAsync(_b, DatabaseRole.Replica, maxLag: 5);
        }
    }

    [Fact]
    public async Task Account_that_may_not_read_the_group_gets_the_ordinary_result_and_the_grant()
    {
        _b.Results.Remove(Members);

        Assert.Equal(
            "L7OK warning: the group's state needs GRANT SELECT ON performance_schema.*; replica",
            await DescribeAsync(_b, DatabaseRole.Replica));
        Assert.Equal(
            "L7STS replication is not running, or the account lacks SELECT ON performance_schema.*",
            await DescribeAsync(_b, DatabaseRole.Replica, maxLag: 5));
    }

    [Theory]
    [InlineData("b OFFLINE ", "0", "L7OK replica")]
    [InlineData("b ONLINE PRIMARY", "9", "L7STS replica lags more than 5 s")]
    public async Task Ordinary_channel_decides_instead_of_the_group(string member, string lag, string expected)
    {
        SetMembers(_b, member);
        _b.Results[Channels] = [["Seconds_Behind_Source"], [lag]];

        Assert.Equal(expected, await DescribeAsync(_b, DatabaseRole.Replica, maxLag: 5));
    }

    [Fact]
    public async Task Channels_are_found_without_the_privilege_for_the_status()
    {
        SetMembers(_b, "b OFFLINE ");
        _b.Results.Remove(Channels);
        _b.Results["connection_configuration"] = [["CHANNEL_NAME"]];
        Assert.False((await ProbeAsync(_b, DatabaseRole.Replica)).Ok);

        _b.Results["connection_configuration"] = [["CHANNEL_NAME"], [""]];
        Assert.Equal("L7OK replica", await DescribeAsync(_b, DatabaseRole.Replica));
    }

    [Fact]
    public async Task Plugin_without_a_group_name_changes_nothing()
    {
        SetVariables(_b, "b", readOnly: "ON", group: "");
        SetMembers(_b, " OFFLINE ");

        Assert.Equal("L7OK replica", await DescribeAsync(_b, DatabaseRole.Replica));
    }

    [Theory]
    [InlineData("", 0)]
    [InlineData("11111111-2222-3333-4444-555555555555:1-8:1000001,\n66666666-2222-3333-4444-555555555555:tag:1-3", 12)]
    public void Transactions_are_counted_across_blocks_sources_and_tags(string gtids, long count) =>
        Assert.Equal(count, MysqlGroup.CountTransactions(gtids));

    public void Dispose()
    {
        _a.Dispose();
        _b.Dispose();
    }

    private static void SetVariables(FakeMysql server, string uuid, string readOnly, string group = "g") =>
        server.Results["GLOBAL VARIABLES"] =
            [["Name", "Value"], ["read_only", readOnly], ["server_uuid", uuid], ["group_replication_group_name", group]];

    private static void SetMembers(FakeMysql server, params string[] rows) =>
        server.Results[Members] = [["MEMBER_ID", "MEMBER_STATE", "MEMBER_ROLE"], .. rows.Select(row => row.Split(' '))];

    private static void SetExecuted(FakeMysql server, string gtids) => server.Results["gtid_executed"] = [["Value"], [gtids]];

    private async Task<string> DescribeAsync(FakeMysql server, DatabaseRole role, int maxLag = 0)
    {
        var result = await ProbeAsync(server, role, maxLag);
        return $"{result.Code} {result.Detail}";
    }

    private Task<ProbeResult> ProbeAsync(FakeMysql server, DatabaseRole role, int maxLag = 0)
    {
        var probe = new MysqlProbeSettings("monitor") { Role = new RoleSettings(role, maxLag * Second) };
        return _probes.Create("db", new CheckSettings(probe, Second, Second, Second, Second, 1, 1), server.Settings).RunAsync(default);
    }
}
