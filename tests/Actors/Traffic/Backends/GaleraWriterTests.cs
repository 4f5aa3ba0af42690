using HaActors.Net.Model.Checks;

namespace HaActors.Actors.Tests.Traffic.Backends;

/// <summary>When one node replaces the writer.</summary>
public sealed class GaleraWriterTests : GaleraTest
{
    [Theory]
    [InlineData("desynced synced synced", "catching-up synced synced", "rising synced synced")]
    [InlineData("full synced synced")]
    [InlineData("full synced dead")]
    [InlineData("full full full")]
    [InlineData("synced synced dead", "desynced synced silent")]
    [InlineData("desynced synced synced", "silent synced synced", "desynced synced synced")]
    [InlineData("falling falling falling", "silent silent silent", "silent synced synced", "rising synced synced")]
    [InlineData("stalled synced synced", "rising synced synced")]
    [InlineData("stalled desynced dead", "blocked desynced dead")]
    [InlineData("synced dead dead", "synced dead silent", "idle-rsync dead silent")]
    // A backup, although the method of state transfer is rsync.
    [InlineData("synced synced dead", Synced, "rsync synced synced")]
    [InlineData("rsync synced silent")]
    public void Writer_that_can_commit_keeps_its_sessions(params string[] steps)
    {
        var node = StartNode("h1");
        Probe(node, steps);
        Upgrade(node);
        Advance(2 * RoleSettings.WriterGrace);

        Assert.Equal(("s1", false), (node.Writer, node.HasClosed("s1")));
    }

    [Theory]
    [InlineData("cut-off synced synced")]
    [InlineData("stalled synced synced", "blocked synced synced")]
    [InlineData("falling synced synced", "silent synced synced")]
    [InlineData("desynced synced synced", "dead synced synced")]
    [InlineData("full synced synced", "full-and-cut-off synced synced")]
    [InlineData("full synced synced", "full-and-cut-off desynced silent")]
    [InlineData("synced synced dead", "synced synced silent", "rsync synced silent")]
    [InlineData("synced synced dead", "synced synced silent", "idle-rsync synced silent")]
    public void Writer_that_cannot_commit_is_replaced_immediately(params string[] steps)
    {
        var node = StartNode("h1");
        Probe(node, steps);

        Assert.Equal(("s2", true), (node.Writer, node.HasClosed("s1")));
    }

    [Fact]
    public void Desynced_writer_that_stays_silent_is_replaced()
    {
        var node = StartNode("h1");
        Probe(node, "desynced synced synced", "silent synced synced");
        Advance(7 * Second);

        Assert.Equal(("s2", true), (node.Writer, node.HasClosed("s1")));
    }

    [Theory]
    [InlineData(Synced)]
    [InlineData("full synced synced")]
    public void Drain_switches_immediately_and_closes_after_the_grace(string found)
    {
        var node = StartNode("h1");
        Probe(node, found);
        SetState(node, "s1", "drain");
        Assert.Equal("s2", node.Writer);

        Advance(RoleSettings.WriterGrace - Second);
        SetState(node, "s1", "ready");
        Assert.False(node.HasClosed("s1"));
        Advance(Second + Tick);
        Assert.True(node.HasClosed("s1"));
    }

    [Theory]
    [InlineData("maint", Synced)]
    [InlineData("drain", "cut-off synced synced")]
    public void Maintenance_or_a_failure_ends_the_grace(string state, string found)
    {
        var node = StartNode("h1");
        SetState(node, "s1", state);
        Probe(node, found);

        Assert.True(node.HasClosed("s1"));
    }
}
