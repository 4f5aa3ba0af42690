using HaActors.Net.Redundancy.Runtime.Adverts;
using HaActors.Net.Wire;

namespace HaActors.Net.Tests.Redundancy.Runtime.Adverts;

public sealed class DropLogTests
{
    [Fact]
    public void First_drop_per_reason_and_interval_is_logged_and_all_are_counted()
    {
        var log = new DropLog(60);
        Assert.True(log.RecordDrop(DropReason.WrongTtl, 1));
        Assert.False(log.RecordDrop(DropReason.WrongTtl, 60));
        Assert.True(log.RecordDrop(DropReason.UnknownVrid, 60));
        Assert.True(log.RecordDrop(DropReason.WrongTtl, 61));
        Assert.Equal(["UnknownVrid=1", "WrongTtl=3"], log.Read().Select(entry => $"{entry.Key}={entry.Value}"));
    }
}
