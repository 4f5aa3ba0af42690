using HaActors.Net.Model.Checks;
using HaActors.Net.Status;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>A backup's lock holds up the writes of s1.</summary>
public sealed class GaleraBackupTests : GaleraTest
{
    [Theory]
    [InlineData(false, "s2", ProblemSeverity.Warning)]
    [InlineData(true, "s1", ProblemSeverity.Bad)]
    public void Blocked_writer_is_reported_until_the_lock_ends(bool keeps, string writer, ProblemSeverity severity)
    {
        KeepsBlockedWriter = keeps;
        var node = StartNode("h1");
        Probe(node, "blocked synced synced");

        var problem = Assert.Single(node.Services.Problems.Current);
        Assert.Equal((writer, !keeps), (node.Writer, node.HasClosed("s1")));
        Assert.Equal((ProblemKind.BlockedWriter, severity), (problem.Kind, problem.Severity));
        Assert.Contains("--single-transaction", Assert.Single(Warnings));

        Probe(node, Synced);
        Assert.Empty(node.Services.Problems.Current);
    }

    [Theory]
    [InlineData("writes-wait synced synced", ProblemSeverity.Bad)]
    [InlineData("sessions-wait synced synced", ProblemSeverity.Warning)]
    public void Synced_writer_stays_and_is_reported_while_its_clients_wait(string found, ProblemSeverity severity)
    {
        var node = StartNode("h1");
        Probe(node, found);

        var problem = Assert.Single(node.Services.Problems.Current);
        Assert.Equal(("s1", false), (node.Writer, node.HasClosed("s1")));
        Assert.Equal((ProblemKind.BlockedWriter, severity), (problem.Kind, problem.Severity));

        Probe(node, Synced);
        Assert.Empty(node.Services.Problems.Current);
    }

    [Fact]
    public void Backup_of_another_server_is_no_problem()
    {
        var node = StartNode("h1");
        Probe(node, "synced blocked writes-wait");

        Assert.Empty(node.Services.Problems.Current);
    }

    [Theory]
    [InlineData("full idle idle", "s2")]
    [InlineData("full ahead ahead", "s1")]
    [InlineData("full synced synced", "s1")]
    public void Writer_whose_waiting_sessions_fill_it_is_replaced_unless_commits_arrive_elsewhere(string found, string writer)
    {
        var node = StartNode("h1");
        Probe(node, "stalled idle idle", found);
        Assert.Equal("s1", node.Writer);

        Advance(RoleSettings.MaxWriteWait + (2 * Second));
        Assert.Equal((writer, writer != "s1"), (node.Writer, node.HasClosed("s1")));
    }

    [Theory]
    [InlineData("stalled synced synced")]
    [InlineData("rising synced synced")]
    public void Peer_follows_the_replacement_without_a_grace_period(string foundByPeer)
    {
        var (first, second) = (StartNode("h1"), StartNode("h2"));
        Connect(first, second);
        Probe(second, "stalled synced synced", foundByPeer);
        Probe(first, "blocked synced synced");
        Connect(first, second);

        Assert.All([first, second], node => Assert.Equal(("s2", true), (node.Writer, node.HasClosed("s1"))));
    }

    [Theory]
    [InlineData(true, "stalled synced synced", "blocked synced synced")]
    [InlineData(false, "cut-off synced synced")]
    [InlineData(false, "synced synced dead", "synced synced silent", "rsync synced silent")]
    public void New_sessions_wait_briefly_only_if_closing_the_old_ones_may_release_writes(bool wait, params string[] steps)
    {
        var node = StartNode("h1");
        Probe(node, steps);
        Assert.Equal(("s2", wait), (node.Writer, node.Plane.Pools["app"].IsPaused));

        Advance(RoleSettings.WriterGap + Tick);
        Assert.False(node.Plane.Pools["app"].IsPaused);
    }

    [Theory]
    [InlineData("s1", "stalled synced synced", "blocked synced synced", "blocked synced synced", Synced)]
    [InlineData("s1", "synced dead dead", "blocked dead dead", "blocked synced dead")]
    [InlineData("s1 s2", "blocked synced synced", "blocked blocked synced")]
    [InlineData("", "synced dead dead", "blocked dead dead")]
    [InlineData("", "synced blocked synced")]
    [InlineData("", "stalled synced synced", "cut-off synced synced")]
    [InlineData("", "synced synced dead", "synced synced silent", "rsync synced silent")]
    public void Only_a_replacement_for_a_lock_is_published(string replaced, params string[] steps)
    {
        Probe(StartNode("h1"), steps);

        Assert.Equal(replaced, string.Join(' ', ReplacedForLock));
    }
}
