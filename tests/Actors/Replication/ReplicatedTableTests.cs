using System.Net;
using System.Text;
using Akka.Actor;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Replication;
using HaActors.Actors.Serialization;
using HaActors.Actors.Traffic.Limits;
using HaActors.Actors.Traffic.Stats;
using HaActors.Actors.Traffic.Stick;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Net.Traffic;
using HaActors.Net.Traffic.Stats;
using HaActors.Proxy.Limits;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Replication;

/// <summary>Pages on the wire, and what the tables report when they reach their bounds.</summary>
public sealed class ReplicatedTableTests : VirtualTimeTest
{
    // A ban that was set at time 0 is invalid.
    public ReplicatedTableTests() => Clock.Advance(TimeSpan.FromSeconds(1));

    [Fact]
    public void Largest_replication_page_fits_in_one_message_frame()
    {
        var outbox = new Outbox(() => [new byte[Outbox.PageBytes - 2], Enumerable.Repeat((byte)0xfb, Outbox.MaxEntryBytes).ToArray()], 1);
        var page = outbox.NextPage(long.MaxValue, long.MaxValue)!;

        Assert.InRange(new ClusterMessageSerializer((ExtendedActorSystem)Sys).ToBinary(page).Length, 120_000, 121_000);
    }

    [Fact]
    public void Largest_traffic_report_fits_in_one_replicated_entry()
    {
        var name = new string('n', 63);
        var counts = Enumerable.Repeat(long.MaxValue, (int)TrafficCount.Latency + ExchangeCounters.None.Latencies.Length);
        var server = new ClusterMessages.ServerSessions(name, long.MaxValue, long.MaxValue)
        {
            Rate = int.MaxValue,
            Waiting = int.MaxValue,
            Latency = int.MaxValue,
            Counts = [.. counts],
        };
        var report = new ClusterMessages.TrafficReport(
            name, 1, 1, name, [.. Enumerable.Repeat(server, TrafficTotalsActor.ServersPerReport)]);

        Assert.InRange(EntryCodec<ClusterMessages.TrafficReport>.Encode(report).Length, 1, Outbox.MaxEntryBytes);
    }

    [Fact]
    public void Invalid_entries_are_skipped_and_the_page_is_acknowledged()
    {
        var bans = StartBans(maxBans: 10);

        bans.Tell(Page("not json", "null", "{}", BanLine("192.0.2.1/24"), BanLine("192.0.2.7")));

        Assert.Equal(5, Expect<ReplicationMessages.Ack>().Number);
        Assert.Equal("192.0.2.7", Assert.Single(Services.Bans.All).Network);
    }

    [Fact]
    public void Full_ban_table_refuses_new_networks_and_is_reported()
    {
        var bans = StartBans(maxBans: 1);
        Assert.True(Ban(bans, "192.0.2.1/32").Accepted);
        Assert.Empty(Services.Problems.Current);

        var refused = Ban(bans, "192.0.2.2/32");

        Assert.False(refused.Accepted);
        Assert.Contains("ha.replication.max-bans", refused.Text);
        Assert.Contains("ha.replication.max-bans", Assert.Single(Services.Problems.Current).Text);
        Assert.True(Ban(bans, "192.0.2.1/32").Accepted);

        var settings = Samples.Settings("h1", []);
        bans.Tell(new SettingsChanged(settings, settings with { Replication = new() { MaxBans = 3 } }));
        Assert.True(Ban(bans, "192.0.2.2/32").Accepted);
        Assert.Empty(Services.Problems.Current);
    }

    [Fact]
    public void Ban_table_requests_discarded_bans_from_the_peer_again_once_it_has_free_capacity()
    {
        var bans = StartBans(maxBans: 1);
        bans.Tell(Page(BanLine("192.0.2.1"), BanLine("192.0.2.2")));
        var before = Expect<ReplicationMessages.Ack>().Session;

        Services.Bans.Capacity = 10;
        bans.Tell(BanActor.ExpireBans.Instance);
        bans.Tell(Page());

        Assert.NotEqual(before, Expect<ReplicationMessages.Ack>().Session);
    }

    [Fact]
    public void Backlog_overflow_is_reported_with_the_peer_name_and_the_setting_to_raise()
    {
        var context = Replication with { Settings = new ReplicationSettings { MaxBacklogBytes = 1 } };
        var bans = Start(BanActor.Props(context, Services.Bans, DataPlane.Guard.Bans, null));
        bans.Tell(Snapshots.Of(2, Plan.None));

        Ban(bans, "192.0.2.1/32");

        Assert.Matches("bans to h2 .*ha.replication.max-backlog-mb", Assert.Single(Services.Problems.Current).Text);
    }

    [Fact]
    public void Full_rate_limit_table_is_reported()
    {
        var limit = new LimitSettings(
            "r", new LimitKey(StickKey.Source), LimitCount.Requests, 3, TimeSpan.FromHours(1), new LimitAction.Reject());
        var table = DataPlane.Limits.UpdateLimits("www", [limit with { Size = 64 }]).Single();
        for (var i = 0u; i < 200; i++)
            table.Count(new LimitSource(i, 0), Environment.TickCount64, 1);

        Start(LimitActor.Props(Replication, DataPlane, Samples.Settings("h1", []), Timings));

        Assert.Contains("ha.frontends.www.limits.r.size", Expect<EventMessages.WarningRaised>().Text);
        Assert.Equal(ProblemKind.TableFull, Assert.Single(Services.Problems.Current).Kind);
    }

    [Fact]
    public void Full_stick_table_is_reported()
    {
        DataPlane.MergeStickEntries([.. Enumerable.Range(0, 1000).Select(i => new StickEntry("app", $"{i}", "s1", 1))]);

        Start(StickTableActor.Props(Replication, DataPlane, Samples.Settings("h1", []), Timings))
            .Tell(StickTableActor.CheckSizes.Instance);

        Assert.Contains("ha.backends.app.stick-table.size", Expect<EventMessages.WarningRaised>().Text);
    }

    private static ReplicationMessages.Page Page(params string[] lines) => new(1, 5, Encoding.UTF8.GetBytes(string.Join('\n', lines)));

    private string BanLine(string network)
    {
        var now = Clock.GetUtcNow().ToUnixTimeMilliseconds();
        return $$"""{"network":"{{network}}","setUnixMs":{{now}},"endUnixMs":{{now + 600_000}},"keptUnixMs":{{now + 600_000}},"""
            + """ "isLifted":false,"node":"h2","cause":""}""";
    }

    private IActorRef StartBans(int maxBans) => Start(
        BanActor.Props(Replication with { Settings = new() { MaxBans = maxBans } }, Services.Bans, DataPlane.Guard.Bans, null));

    private AdminMessages.ChangeResult Ban(IActorRef bans, string network)
    {
        bans.Tell(new ClientMessages.AddBan(IPNetwork.Parse(network), TimeSpan.FromHours(1), "test"));
        return Expect<AdminMessages.ChangeResult>();
    }
}
