using HaActors.Net.Health;
using HaActors.Net.Health.Factory;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Net.Tests.Health.Databases;

/// <summary>
/// A backend with the primary 1 and the replicas 2 and 3. A connection is written as its name, its source and its lag if it runs. The
/// default connection has the name "-", and server 9 is unrelated.
/// </summary>
public sealed class MariadbRelayTests : IDisposable
{
    private const string Current = "L7OK replica";
    private const string Unrelated = "L7STS no running replication leads to the primary; a relay must run, and be listed in this backend";

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly ManualClock _clock = new();
    private readonly FakeMysql[] _servers = [new("10.11.6-MariaDB"), new("10.11.6-MariaDB"), new("10.11.6-MariaDB")];
    private readonly ProbeFactory _probes;

    public MariadbRelayTests()
    {
        _probes = new ProbeFactory(time: _clock);
        foreach (var (index, server) in _servers.Index())
        {
            var readOnly = index == 0 ? "OFF" : "ON";
            server.Results["GLOBAL VARIABLES"] = [["Name", "Value"], ["read_only", readOnly], ["server_id", $"{index + 1}"]];
            server.Results["GLOBAL STATUS"] = [["Name", "Value"]];
        }
    }

    [Theory]
    [InlineData(Unrelated, "- 1 0", "import 9 0")]
    [InlineData("L7STS replication is not running", "- 1 0", "import 9 0", "main 1")]
    [InlineData(Current, "- 1 0", "import 9 60", "main 1 0")]
    [InlineData(Current, "- 1 0", "relayed 2 0")]
    [InlineData(Current, "main 1 0", "relayed 2 0", "old 1")]
    [InlineData(Unrelated, "- 1", "relayed 2 0")]
    [InlineData(Unrelated, "- 9 0", "relayed 2 0")]
    [InlineData(Unrelated, "back 3 0", "relayed 2 0")]
    [InlineData(Current, "- 1 0", "- 9 0", "main 1")]
    public async Task Named_connection_counts_only_if_it_leads_to_the_primary(string expected, string second, params string[] third)
    {
        await ProbeAsync(1);
        await DescribeAsync(2, second);

        Assert.Equal(expected, await DescribeAsync(3, third));
    }

    [Fact]
    public async Task Any_running_connection_counts_once_no_primary_is_known()
    {
        await ProbeAsync(1);
        _clock.Advance(4 * Timeout);

        Assert.Equal(Current, await DescribeAsync(3, "import 9 0"));
    }

    [Fact]
    public async Task Preferred_replica_is_also_checked_as_the_primary()
    {
        var role = new RoleSettings(DatabaseRole.Replica, default) { FallsBackToPrimary = true };

        var (primary, replica) = (await ProbeAsync(1, role), await ProbeAsync(2, role));

        Assert.Equal((ProbeCode.L7ROLE, HealthState.Up), (primary.Code, primary.AsPrimary!.State));
        Assert.NotNull(primary.AsPrimary.Last.Primary);
        Assert.Equal((ProbeCode.L7OK, HealthState.Standby), (replica.Code, replica.AsPrimary!.State));
    }

    public void Dispose() => Array.ForEach(_servers, server => server.Dispose());

    private static string?[] ToRow(string connection)
    {
        var words = connection.Split(' ');
        var runs = words.Length > 2 ? "Yes" : "No";
        return [words[0].Trim('-'), words[1], runs, runs, words.ElementAtOrDefault(2)];
    }

    private async Task<string> DescribeAsync(int server, params string[] connections)
    {
        _servers[server - 1].Results["SHOW ALL REPLICAS STATUS"] =
        [
            ["Connection_name", "Master_Server_Id", "Slave_IO_Running", "Slave_SQL_Running", "Seconds_Behind_Master"],
            .. connections.Select(ToRow),
        ];
        var result = await ProbeAsync(server);
        return $"{result.Code} {result.Detail}";
    }

    private Task<ProbeResult> ProbeAsync(int server, RoleSettings? role = null)
    {
        var probe = new MysqlProbeSettings("monitor") { Role = role ?? new RoleSettings(DatabaseRole.Any, TimeSpan.FromSeconds(5)) };
        var check = new CheckSettings(probe, Timeout, Timeout, Timeout, Timeout, 1, 1);
        return _probes.Create("db", check, _servers[server - 1].Settings).RunAsync(default);
    }
}
