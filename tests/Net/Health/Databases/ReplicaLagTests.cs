using System.Text.Json;
using HaActors.Net.Health;
using HaActors.Net.Health.Databases;
using HaActors.Net.Model.Checks;
using HaActors.Tests.Fakes;

namespace HaActors.Net.Tests.Health.Databases;

public sealed class ReplicaLagTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private static readonly CheckSettings Check = new(
        new PostgresqlProbeSettings("u", null) { Role = new(DatabaseRole.Replica, 5 * Second) }, Second, Second, Second, Second, 1, 1);

    private readonly ManualClock _clock = new();
    private readonly PrimaryPositions _positions;

    public ReplicaLagTests() => _positions = new PrimaryPositions(_clock);

    [Fact]
    public void Cut_off_replica_fails_once_it_lacks_data_that_is_older_than_the_limit()
    {
        RunPrimary("a", 100, 110, 120, 130, 140, 150, 160);
        Assert.True(ReplicaPasses(100, reportedLag: 0));
        RunPrimary("a", 170);
        Assert.False(ReplicaPasses(100, reportedLag: 0));
        Assert.True(ReplicaPasses(150, reportedLag: 0));
    }

    [Fact]
    public void First_write_after_a_long_pause_is_not_lag()
    {
        RunPrimary("a", [.. Enumerable.Repeat(100, 60), 110]);
        Assert.True(ReplicaPasses(100, reportedLag: 60));
    }

    [Fact]
    public void Flushed_part_of_an_open_transaction_is_not_lag()
    {
        RunPrimary("a", [100, .. Enumerable.Repeat(8192, 10)]);
        Assert.True(ReplicaPasses(8100, reportedLag: 60));
    }

    [Fact]
    public void Own_estimate_counts_while_the_positions_of_the_primary_are_incomplete()
    {
        Assert.False(ReplicaPasses(50, reportedLag: 60));
        RunPrimary("a", 100);
        Assert.False(ReplicaPasses(50, reportedLag: 60));
        _clock.AdvanceSeconds(60);
        Assert.False(ReplicaPasses(100, reportedLag: 60));
    }

    [Fact]
    public void Last_position_of_a_dead_primary_counts_until_it_has_a_successor()
    {
        RunPrimary("a", 100, 900);
        _clock.AdvanceSeconds(10);
        Assert.False(ReplicaPasses(100, reportedLag: 0));
        RunPrimary("b", 100);
        Assert.True(ReplicaPasses(100, reportedLag: 0));
    }

    [Fact]
    public void Replica_without_its_source_keeps_the_rest_of_its_time_across_an_upgrade()
    {
        Assert.True(ReplicaPasses(100, reportedLag: 0));
        _clock.AdvanceSeconds(3);
        var upgraded = new PrimaryPositions(_clock);

        upgraded.ImportReplicas(JsonSerializer.Deserialize<ReplicaFreshness[]>(JsonSerializer.Serialize(_positions.ExportReplicas()))!);

        var role = new RoleCheck("db", "r", Check, upgraded, _clock);
        Assert.Equal(ProbeCode.L7OK, role.Evaluate(PostgresqlReplication.Parse("replica 100 "), new ProbeProgress()).Code);
        _clock.AdvanceSeconds(3);
        Assert.NotEqual(ProbeCode.L7OK, role.Evaluate(PostgresqlReplication.Parse("replica 100 "), new ProbeProgress()).Code);
    }

    [Theory]
    [InlineData(60)]
    [InlineData(null)]
    public void Current_replica_outlasts_an_idle_primary_for_the_limit(int? reportedLag)
    {
        RunPrimary("a", 100);
        Assert.True(ReplicaPasses(100, reportedLag: 0));
        _clock.AdvanceSeconds(5);
        Assert.True(ReplicaPasses(100, reportedLag));
        _clock.AdvanceSeconds(1);
        Assert.False(ReplicaPasses(100, reportedLag));
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(9, false)]
    public void Uptime_distinguishes_a_restart_from_a_promotion(int uptime, bool hasRestarted)
    {
        var check = Check with { Probe = Check.Probe with { Role = new(DatabaseRole.Primary, TimeSpan.Zero) } };
        var role = new RoleCheck("db", "r", check, _positions, _clock);
        var progress = new ProbeProgress();
        role.Evaluate(PostgresqlReplication.Parse("replica 100 0"), progress);
        _clock.AdvanceSeconds(2);
        role.Evaluate(PostgresqlReplication.Parse($"primary 100 00000001 {uptime}"), progress);

        Assert.Equal(hasRestarted, progress.Primary!.HasRestarted);
    }

    private void RunPrimary(string server, params int[] positionEachSecond)
    {
        foreach (var position in positionEachSecond)
        {
            _clock.AdvanceSeconds(1);
            Evaluate(server, $"primary {position} 00000001 9");
        }
    }

    private bool ReplicaPasses(int position, int? reportedLag) => Evaluate("r", $"replica {position} {reportedLag}") == ProbeCode.L7OK;

    private ProbeCode Evaluate(string server, string row) =>
        new RoleCheck("db", server, Check, _positions, _clock).Evaluate(PostgresqlReplication.Parse(row), new ProbeProgress()).Code;
}
