using System.Collections.Immutable;
using HaActors.Actors.Admin.Haproxy;
using HaActors.Host.Admin.StatsSocket;
using HaActors.Tests.Fakes;

namespace HaActors.Host.Tests.Admin.StatsSocket;

public sealed class AwaitedDrainsTests
{
    private readonly ManualClock _clock = new();
    private readonly AwaitedDrains _drains;

    public AwaitedDrainsTests() => _drains = new AwaitedDrains(_clock);

    [Fact]
    public void Server_that_another_node_has_disabled_shows_its_drain_until_a_while_after_its_last_session()
    {
        _drains.OnStateSet("app", "s1", "drain");
        Assert.Equal("DRAIN", Show("DRAIN", sessions: 1));
        Assert.Equal(AwaitedDrains.Status, Show("MAINT", sessions: 1));
        _clock.Advance(AwaitedDrains.Grace * 2);
        Assert.Equal(AwaitedDrains.Status, Show("MAINT", sessions: 0));
        Assert.Equal(AwaitedDrains.Status, Show("MAINT", sessions: 0));
        _clock.Advance(AwaitedDrains.Grace);
        Assert.Equal("MAINT", Show("MAINT", sessions: 0));
    }

    [Fact]
    public void Server_that_this_socket_has_disabled_shows_maintenance()
    {
        _drains.OnStateSet("app", "s1", "drain");
        _drains.OnStateSet("app", "s1", "maint");
        Assert.Equal("MAINT", Show("MAINT", sessions: 1));
    }

    private string Show(string status, int sessions)
    {
        Dictionary<string, string> values =
            new() { ["pxname"] = "app", ["svname"] = "s1", ["status"] = status, ["scur"] = $"{sessions}" };
        ImmutableArray<string> line = [.. HaproxyColumns.All.Select(column => values.GetValueOrDefault(column.Name, ""))];
        return _drains.Mark([line])[0].GetValue("status");
    }
}
