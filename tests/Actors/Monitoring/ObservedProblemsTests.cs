using System.Collections.Immutable;
using HaActors.Actors.Admin;
using HaActors.Actors.Cluster;
using HaActors.Actors.Messages;
using HaActors.Actors.Monitoring;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Monitoring;

/// <summary>Status as h1 computes it. Node hN owns vN; the VIPs are on 10.0.0.0/24, and the cluster port is on another network.</summary>
public sealed class ObservedProblemsTests
{
    private static readonly NodeConfiguration Settings = Samples.Settings("h1", Samples.Vips(3));

    private static readonly ClusterSnapshot Healthy = Enumerable.Range(1, 3).Aggregate(
        Snapshots.Of(3),
        (snapshot, i) => Observing(snapshot.Owning($"h{i}", $"v{i}"), $"h{i}", wire => wire with { Addresses = [$"10.0.0.{i}"] }));

    private readonly ManualClock _clock = new();
    private readonly OwnerConflicts _conflicts = new();

    private SegmentSnapshot _wire = new(
        ["10.0.0.1"],
        [new(["10.0.0.2"], HeartbeatReception.Good), new(["10.0.0.3"], HeartbeatReception.Good)],
        ImmutableDictionary<string, ObservedOwner>.Empty.Add("v2", new("10.0.0.2")).Add("v3", new("10.0.0.3")),
        []);

    [Fact]
    public void Healthy_cluster_has_no_problems() => Assert.Empty(After(10, Healthy));

    [Fact]
    public void Node_of_an_older_version_is_not_reported_as_a_problem() =>
        Assert.Empty(After(10, Healthy.Reporting("h2", report => report with { Observed = null })
            .With("h2", node => node with { Address = node.Address.WithHost("10.0.0.2") })));

    [Fact]
    public void Two_owners_of_a_VIP_are_reported_only_after_the_overlap_allowed_for_a_planned_move()
    {
        var snapshot = Healthy.Owning("h2", "v1", "v2");
        Assert.Empty(After(0.3, snapshot));

        var row = Assert.Single(After(0.4, snapshot));
        Assert.Equal((ProblemKind.SeveralOwners, ProblemSeverity.Bad, "v1"), (row.Kind, row.Severity, Assert.Single(row.Vips)));
        Assert.StartsWith("several owners of v1: h1, h2. Let IP protocol 112 pass", row.Text);
        Assert.EndsWith("set ha.vip-defaults.unicast-peers.", row.Text);
        Assert.Empty(After(0, Healthy));
    }

    [Fact]
    public void Dead_node_that_last_reported_owning_a_VIP_is_not_counted_as_a_second_owner()
    {
        _wire = _wire with { Peers = [new(["10.0.0.3"], HeartbeatReception.Silent) { Since = Healthy.ReceivedAt["h3"] + 1 }] };
        var snapshot = Observing(Healthy.Owning("h1", "v1", "v3"), "h1", wire => wire with { Silent = ["10.0.0.3"] });

        Assert.StartsWith("no heartbeats from h3 arrive at h1.", Assert.Single(After(1, snapshot)).Text);
    }

    [Theory]
    [InlineData("10.0.0.3", "several owners of v2: h2, h3.")]
    [InlineData("02:00:00:00:00:ee", "several owners of v2: 02:00:00:00:00:ee, h2.")]
    public void Address_conflict_seen_by_another_node_is_shown(string address, string text) =>
        Assert.StartsWith(
            text, Assert.Single(After(0, Observing(Healthy, "h2", wire => wire with { Rivals = [new("v2", address)] }))).Text);

    [Fact]
    public void Node_that_is_known_only_by_its_MAC_address_is_one_owner()
    {
        var snapshot = Observing(Healthy, "h2", wire => wire with { Rivals = [new("v2", "02:00:00:00:00:03")] })
            .Reporting("h3", report => report with { Relay = [new("v1", "v3", 0, 0x0200_0000_0003, "")] });
        Assert.StartsWith("several owners of v2: h2, h3.", Assert.Single(After(0, snapshot)).Text);
    }

    [Fact]
    public void Node_that_returns_from_an_outage_gets_time_to_reconnect_before_its_port_is_blamed()
    {
        var since = _clock.GetTimestamp();
        _wire = _wire with { Peers = _wire.Peers.SetItem(1, _wire.Peers[1] with { Since = since }) };
        var snapshot = Healthy.With("h3", node => node with { Reachable = false });
        snapshot = snapshot with { ReceivedAt = snapshot.ReceivedAt.SetItem("h3", since - 1) };

        Assert.StartsWith("h3 is back on the network", Assert.Single(After(10, snapshot)).Text);
        Assert.Contains("TCP port", Assert.Single(After(25, snapshot)).Text);
    }

    [Fact]
    public void Heartbeat_loss_between_two_other_nodes_is_reported() => Assert.StartsWith(
        "heartbeats from h3 to h2 are being lost.",
        Assert.Single(After(0, Observing(Healthy, "h2", wire => wire with { Lossy = ["10.0.0.3"] }))).Text);

    [Fact]
    public void Missing_heartbeats_are_not_reported_for_a_stopping_node_or_a_node_without_VIPs()
    {
        var snapshot = Observing(Healthy, "h1", wire => wire with { Silent = ["10.0.0.3"] });

        Assert.Empty(After(0, snapshot.Reporting("h3", report => report with { Drained = true })));
        Assert.Empty(After(0, Observing(snapshot, "h3", wire => wire with { Addresses = [] })));
    }

    [Fact]
    public void Node_whose_cluster_port_is_blocked_is_still_shown_as_owner_of_its_VIPs()
    {
        var removed = Healthy.With(AbsenceTable.Empty.WithLocalEntry("h3", "127.77.0.13:1", false, DateTimeOffset.UnixEpoch))
            .With(Healthy.View with { Nodes = Healthy.View.Nodes.Remove("h3") });
        foreach (var snapshot in new[] { Healthy.With("h3", node => node with { Reachable = false }), removed })
        {
            Assert.StartsWith("h3 is running, but its cluster port cannot be reached.", Assert.Single(After(40, snapshot)).Text);
            Assert.Equal(["h1", "h2", "h3"], Owners(snapshot));
            Assert.Equal("h3", Assert.Single(UnreachedNodes.FindRunning(Observe(snapshot))));
            Assert.Equal("h3", Assert.Single(UnreachedNodes.FindAll(Observe(snapshot))));
        }
    }

    [Theory]
    [InlineData("10.0.0.3", 1)]
    [InlineData("10.0.0.9", 0)]
    public void Former_owner_keeps_connections_only_behind_a_node_of_this_cluster(string owner, int connections)
    {
        _wire = _wire with { Owners = _wire.Owners.SetItem("v3", new(owner)) };
        _clock.Advance(TimeSpan.FromSeconds(10));

        var seen = Observe(Healthy.Reporting("h1", report => report with { Kept = ["v3"], Connections = [new("v3", 1)] }));

        Assert.Equal(connections, FormerOwnerProblems.ListKept(seen)["h1"].Count);
        Assert.Equal(connections, FormerOwnerProblems.Find(seen).Count());
    }

    [Fact]
    public void Another_cluster_of_the_same_name_is_a_problem_only_if_it_owns_a_VIP()
    {
        _wire = _wire with { Peers = _wire.Peers.Add(new(["10.0.0.9"], HeartbeatReception.Good)) };
        Assert.Empty(After(10, Healthy));

        _wire = _wire with { Owners = _wire.Owners.SetItem("v3", new("10.0.0.9")) };
        Assert.StartsWith("10.0.0.9 owns v3 and is not a node of this cluster.", Assert.Single(After(0, Healthy.Owning("h3"))).Text);
        Assert.Equal(["h1", "h2", "10.0.0.9"], Owners(Healthy.Owning("h3")));
    }

    [Theory]
    [InlineData(1, false)]
    [InlineData(5, true)]
    public void Node_that_has_not_joined_the_cluster_warns_after_a_grace_period(int seconds, bool warns) => Assert.Equal(
        warns,
        NetworkProblems.Find(Observe(ClusterSnapshot.Empty(Healthy.View.Self)), TimeSpan.FromSeconds(seconds))
            .Any(row => row.Kind == ProblemKind.NotAMember));

    [Fact]
    public void Problem_is_reported_if_only_the_VIP_owner_sees_all_servers_down()
    {
        var snapshot = new[] { ("h1", "up"), ("h2", "down") }.Aggregate(
            Healthy,
            (merged, each) =>
                merged.With(new ClusterMessages.HealthReport(each.Item1, 1, 1, "app", [new("s1", each.Item2, "", "", 0, 0)])));

        Assert.StartsWith("h2 owns v2 but has no usable server in app", Assert.Single(After(0, snapshot)).Text);
    }

    [Fact]
    public void Missing_frontend_on_a_VIP_owner_is_critical_but_only_a_warning_during_a_rollout()
    {
        var site = new MixedSite(MixedSite.Full, MixedSite.Full, MixedSite.NoFrontend);
        var row = Assert.Single(
            OwnerProblems.Find(Observe(site.Snapshot.Owning("h1").Owning("h2").Owning("h3", "v1"))),
            each => each.Kind == ProblemKind.IncompleteOwner);
        Assert.Equal(ProblemSeverity.Bad, row.Severity);
        Assert.StartsWith("h3 owns v1 but lacks a frontend on port 80", row.Text);

        site = new MixedSite(MixedSite.Full, MixedSite.Full);
        site.Reload(1, MixedSite.MorePorts);
        Assert.Equal(ProblemSeverity.Warning, Assert.Single(OwnerProblems.Find(Observe(site.Snapshot))).Severity);
    }

    [Fact]
    public void Warning_is_reported_for_a_node_that_cannot_take_over_VIPs() =>
        Assert.Equal(ProblemKind.CannotOwn, Assert.Single(After(0, Healthy.Idle("h2", "v1"))).Kind);

    [Fact]
    public void One_way_heartbeat_loss_is_reported_without_a_report_from_the_affected_peer()
    {
        _wire = _wire with { Peers = _wire.Peers.SetItem(0, new(["10.0.0.2"], HeartbeatReception.OneWay)) };

        var row = Assert.Single(After(0, Healthy));

        Assert.Equal(ProblemKind.NoHeartbeats, row.Kind);
        Assert.Matches("h1.*h2", row.Text);
    }

    [Fact]
    public void Configuration_mismatch_between_nodes_is_reported_with_the_differing_keys()
    {
        ImmutableArray<KeyDigest> common =
            [.. Enumerable.Range(0, 200).Select(i => new KeyDigest($"ha.backends.app.servers.s{i}.address", i))];
        var own = new ConfigFingerprint("a", [.. common, new("ha.vips.v1.id", 1), new("ha.vips.v2.id", 2), new("ha.vips.v2.weight", 2)]);
        var other = new ConfigFingerprint("b", [.. common, new("ha.vips.v1.id", 7)]);
        var seen = Observe(Healthy.Reporting("h3", report => report with { ConfigHash = "b" })) with
        {
            Settings = Settings with { Fingerprint = own },
        };
        var comparison = new ConfigComparison();

        var (node, first) = Assert.Single(comparison.Update(seen));
        for (var request = first; request is not null;)
            request = comparison.AddPage(ConfigComparison.GetKeyPage(other, request)!);

        Assert.Equal("h3", node);
        Assert.Null(comparison.AddPage(ConfigComparison.GetKeyPage(other, first)!));
        Assert.Empty(comparison.Update(seen));
        Assert.StartsWith(
            "the configuration of h3 differs from that of h1 in ha.vips.v1.id, ha.vips.v2. ",
            Assert.Single(comparison.FindProblems(seen)).Text);
    }

    [Theory]
    [InlineData("tokens=2 auth=1", true)]
    [InlineData("tokens=1 auth=1", false)]
    [InlineData("auth=1", false)]
    [InlineData(null, false)]
    public void Differing_tokens_are_reported_unless_a_node_declares_that_or_sends_no_digests(string? other, bool isReported)
    {
        var snapshot = Healthy.Reporting("h1", report => report with { AccessDigests = "tokens=1 auth=1" })
            .Reporting("h3", report => report with { AccessDigests = other });

        var texts = new ConfigComparison().FindProblems(Observe(snapshot)).Select(row => row.Text);

        Assert.Equal(isReported, texts.Any(text => text.Contains("differ in ha.admin.http.tokens,", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("disk", "If it lasts, give all nodes the same files and reload.")]
    [InlineData("revision-fork", "run haactors config resolve.")]
    [InlineData("revision-outdated", "see haactors config history.")]
    public void Advice_for_a_configuration_mismatch_depends_on_its_cause(string kind, string advice)
    {
        var snapshot = Healthy.Reporting("h3", report => report with { ConfigHash = "b", Problems = [new(kind, "", false, "", 0)] });
        var seen = Observe(snapshot) with { Settings = Settings with { Fingerprint = new ConfigFingerprint("a", []) } };

        Assert.EndsWith(advice, Assert.Single(new ConfigComparison().FindProblems(seen)).Text);
    }

    [Theory]
    [InlineData(-600, "the clock of h1 is 10 minutes behind that of h2, h3")]
    [InlineData(30, "the clock of h1 is 30 s ahead of that of h2, h3")]
    [InlineData(5, null)]
    public void Clock_that_differs_from_the_others_is_reported(int seconds, string? text)
    {
        var snapshot = Healthy.Reports.Keys.Aggregate(Healthy, (all, node) =>
            all.Reporting(node, report => report with { ClockUnixMs = 1_000_000 + (node == "h1" ? seconds * 1000 : 0) }));

        Assert.Equal(text, ClockSkew.Find(Observe(snapshot)).SingleOrDefault()?.Text.Split('.')[0]);
    }

    private static ClusterSnapshot Observing(
        ClusterSnapshot snapshot, string node, Func<StatusMessages.WireReport, StatusMessages.WireReport> change) =>
        snapshot.Reporting(node, report => report with { Observed = change(report.Observed ?? new([], [], [], [])) });

    private ClusterObservation Observe(ClusterSnapshot snapshot) => new(Settings, snapshot, _wire, _clock);

    private IEnumerable<string> Owners(ClusterSnapshot snapshot) => ObservedOwners
        .CompleteRows(
            ClusterTables.BuildVipTable(Settings, snapshot, new Dictionary<string, VipMessages.VipStateChanged>()).Rows, Observe(snapshot))
        .Select(row => row.Owner);

    private List<StatusMessages.ProblemRow> After(double seconds, ClusterSnapshot snapshot)
    {
        _conflicts.Update(snapshot, _clock.GetTimestamp());
        _clock.Advance(TimeSpan.FromSeconds(seconds));
        var seen = Observe(snapshot);
        return [.. _conflicts.FindProblems(seen), .. OwnerProblems.Find(seen), .. NetworkProblems.Find(seen, TimeSpan.Zero)];
    }
}
