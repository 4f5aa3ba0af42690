using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Serving;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Monitoring;

/// <summary>h1 shares the VIP v1 with a router at 10.0.0.9.</summary>
public sealed class MigrationProblemsTests
{
    private const string Router = "10.0.0.9";

    private readonly SegmentMonitor _wire = new(new ManualClock());
    private NodeConfiguration _settings = Samples.Settings("h1", Samples.Vips(1)) with { Seeds = [] };

    [Fact]
    public void Foreign_router_counts_as_an_owner_and_status_names_the_migration()
    {
        var snapshot = Snapshots.Of(1).Reporting("h1", report => report with { Foreign = [new("v1", Router, "vrrp2", 100)] });

        Assert.Empty(new ServiceCheck(_settings, snapshot).FindUnserved());
        Assert.Single(new ServiceCheck(_settings, Snapshots.Of(1)).FindUnserved());
        var row = Assert.Single(Find(snapshot));
        Assert.Equal((ProblemKind.ForeignOwner, false), (row.Kind, row.IsExpected));
        Assert.Contains("The migration is unfinished", row.Text);
    }

    [Fact]
    public void Router_that_has_yielded_is_remembered_until_its_machine_sends_heartbeats()
    {
        var alone = Snapshots.Of(1).Owning("h1", "v1");
        _wire.Publish(SegmentSnapshot.Empty with { Owners = ImmutableDictionary<string, ObservedOwner>.Empty.Add("v1", new(Router)) });
        _wire.Publish(SegmentSnapshot.Empty);

        Assert.True(Find(alone) is [{ Kind: ProblemKind.Migration, IsExpected: true }]);

        _wire.Publish(SegmentSnapshot.Empty with { Peers = [new([Router], HeartbeatReception.Good)] });
        _wire.Publish(SegmentSnapshot.Empty);
        Assert.Empty(Find(alone));
    }

    [Theory]
    [InlineData("seed", null)]
    [InlineData("stored member", null)]
    [InlineData("sender of heartbeats", true)]
    [InlineData("unknown host", false)]
    [InlineData("sender of heartbeats", null, true)]
    [InlineData("unknown host", false, true)]
    public void Only_an_unknown_host_without_heartbeats_is_a_router_whose_vip_counts_as_served(
        string host, bool? isUnserved, bool sharesOnlyVips = false)
    {
        _settings = _settings with { Seeds = host == "seed" ? [$"{Router}:4053"] : [] };
        var snapshot = Snapshots.Of(1) with { Roster = host == "stored member" ? [new("h2", $"{Router}:4053")] : [] };
        var wire = SegmentSnapshot.Empty with
        {
            Peers = host == "sender of heartbeats" ? [new([Router], HeartbeatReception.Good)] : [],
            Owners = ImmutableDictionary<string, ObservedOwner>.Empty.Add("v1", new(Router)),
        };
        var clock = new ManualClock();
        clock.Advance(TimeSpan.FromSeconds(1));

        var row = MigrationProblems.Find(new(_settings, snapshot, wire, clock) { SharesOnlyVips = sharesOnlyVips }).SingleOrDefault();

        Assert.Equal(isUnserved, row?.Vips.Contains("v1"));
        Assert.Equal(host == "unknown host", row?.Text.Contains("migration", StringComparison.Ordinal) == true);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Silent_machine_with_adverts_is_a_foreign_owner_only_if_its_node_has_left_for_good(bool hasLeft)
    {
        var mark = IntentEntry.CreateNext(null, new(IntentKey.Forgotten, "h2"), $"{Router}:4053", nowUnixMs: 5, "h1");
        var snapshot = Snapshots.Of(1) with
        {
            Absent = AbsenceTable.Empty.With([new("h2", $"{Router}:4053", 1, IsExpected: true)]),
            Intent = hasLeft ? OperatorIntent.Empty.Merge([mark]) : OperatorIntent.Empty,
        };
        var wire = SegmentSnapshot.Empty with
        {
            Peers = [new([Router], HeartbeatReception.Silent)],
            Owners = ImmutableDictionary<string, ObservedOwner>.Empty.Add("v1", new(Router)),
        };
        var clock = new ManualClock();
        clock.Advance(TimeSpan.FromSeconds(1));

        var rows = ObservedOwners.CompleteRows([new("v1", "", "", "", 0, "", "", "")], new(_settings, snapshot, wire, clock));

        var owners = rows.ToDictionary(row => row.Name, row => row.Owner);
        var survey = new ServiceSurvey(_settings, snapshot, new Dictionary<string, HealthMessages.BackendChanged>(), owners);
        Assert.Equal((hasLeft ? Router : "h2", hasLeft), (owners["v1"], survey.Build().Unserved.IsEmpty));
    }

    [Theory]
    [InlineData("h2", 2, null)]
    [InlineData("LVS-1", 2, false)]
    [InlineData("h2", 1, true)]
    public void Home_that_names_no_member_is_expected_only_before_the_first_join(string home, int nodes, bool? isExpected)
    {
        _settings = _settings with { Vips = [_settings.Vips[0] with { Home = home }] };

        Assert.Equal(isExpected, Find(Snapshots.Of(nodes).Owning("h1", "v1")).SingleOrDefault()?.IsExpected);
    }

    [Fact]
    public void Home_may_be_a_seed_that_has_not_joined()
    {
        _settings = _settings with { Vips = [_settings.Vips[0] with { Home = "h3" }], Seeds = ["a:1", "b:1", "c:1"] };

        Assert.Empty(Find(Snapshots.Of(2).Owning("h1", "v1")));
    }

    private List<StatusMessages.ProblemRow> Find(ClusterSnapshot snapshot) =>
        [.. MigrationProblems.Find(new ClusterObservation(_settings, snapshot, _wire.Current, new ManualClock()))];
}
