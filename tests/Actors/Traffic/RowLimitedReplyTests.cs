using System.Net;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Traffic.Limits;
using HaActors.Actors.Traffic.Stick;
using HaActors.Net.Traffic;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Traffic;

public sealed class RowLimitedReplyTests : VirtualTimeTest
{
    [Theory]
    [InlineData(RowLimitedReply.MaxRows, false)]
    [InlineData(RowLimitedReply.MaxRows + 1, true)]
    public void Truncated_ban_listing_reports_that_rows_were_omitted(int count, bool isTruncated)
    {
        var now = Services.Time.GetUtcNow();
        for (var i = 1; i <= count; i++)
        {
            var ban = Services.Bans.CreateEntry(new IPNetwork(new IPAddress(i), 32), now, TimeSpan.FromHours(1), "h1", "");
            Services.Bans.TryMerge(ban, DataPlane.Guard.Bans, now);
        }

        Start(BanActor.Props(Replication, Services.Bans, DataPlane.Guard.Bans, null)).Tell(ClientMessages.GetBans.Instance);

        var table = Expect<ClientMessages.BanTable>();
        Assert.Equal((RowLimitedReply.MaxRows, isTruncated), (table.Rows.Length, table.IsTruncated));
    }

    [Theory]
    [InlineData(RowLimitedReply.MaxRows, false)]
    [InlineData(RowLimitedReply.MaxRows + 1, true)]
    public void Truncated_stick_table_listing_reports_that_rows_were_omitted(int count, bool isTruncated)
    {
        DataPlane.MergeStickEntries([.. Enumerable.Range(0, count).Select(i => new StickEntry("app", $"{i}", "s1", 1))]);

        Start(StickTableActor.Props(Replication, DataPlane, Samples.Settings("h1", []), Timings))
            .Tell(new AdminMessages.GetStickEntries("app", null, null));

        var table = Expect<AdminMessages.StickEntries>();
        Assert.Equal((RowLimitedReply.MaxRows, isTruncated), (table.Rows.Length, table.IsTruncated));
    }
}
