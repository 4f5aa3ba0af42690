using System.Net;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Model;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Placement;
using HaActors.Actors.Placement.Solver;
using HaActors.Actors.Serving;
using HaActors.Net.Model;
using HaActors.Net.Model.Tls;
using HaActors.Net.Providers;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Serving;

/// <summary>What status and the planner make of each fault. h1 owns the only VIP, and h2 is its successor.</summary>
public sealed class ServiceCheckTests
{
    private const string Expired = "ha.frontends.www.tls.certificates /a.pem";

    private static readonly NodeConfiguration Settings = Samples.Settings("h1", Samples.Vips(1));
    private static readonly ClusterSnapshot Healthy = Snapshots.Of(3, PlanFor(Snapshots.Of(3)));
    private static readonly RouteStatus Refused = new("v1", "hoster", false, "", "403", 0);

    [Fact]
    public void Vip_is_served_only_with_an_owner()
    {
        Assert.Empty(Unserved(Healthy));
        Assert.Equal("h1 h2 h3", Ranking(Healthy));
        Assert.Equal([FaultKind.NoOwner], Unserved(Healthy.Owning("h1")));
    }

    [Theory]
    [InlineData("revision-outdated", "", FaultKind.Revision, "h2 h3 h1")]
    [InlineData("certificate", Expired, FaultKind.Certificate, "h2 h3 h1")]
    [InlineData("forwarding", "www", FaultKind.Listener, "h1 h2 h3")]
    [InlineData("failed-requests", "backend app", FaultKind.Requests, "h1 h2 h3")]
    [InlineData("failed-requests", "frontend www", FaultKind.Requests, "h1 h2 h3")]
    public void Fault_of_the_owner_is_bad_and_moves_the_vip_only_if_clients_cannot_cause_it(
        string problem, string subject, FaultKind kind, string ranking)
    {
        var snapshot = WithProblem(Healthy, "h1", problem, subject);

        Assert.Equal([kind], Unserved(snapshot));
        var row = Assert.Single(OwnerProblems.Find(new(Settings, snapshot, SegmentSnapshot.Empty, new ManualClock())));
        Assert.Equal((ProblemSeverity.Bad, "v1"), (row.Severity, Assert.Single(row.Vips)));
        Assert.Equal(ranking, Ranking(snapshot));
        Assert.Empty(Unserved(WithProblem(Healthy, "h2", problem, subject)));
    }

    [Fact]
    public void Closed_port_counts_although_the_report_lists_only_other_ones()
    {
        var frontends = Enumerable.Range(0, 40).Select(i => $"other{i}").Append("www");
        var problems = ReportedProblems.ToReported(
            [.. frontends.Select(name => new Problem(ProblemKind.Listen, name, default, "", default))], []);

        Assert.Equal([FaultKind.Listener], Unserved(Healthy.Reporting("h1", report => report with { Problems = problems })));
    }

    [Fact]
    public void Fault_of_all_nodes_does_not_prevent_a_move() => Assert.Null(PlanningPolicy.ValidateMove(
        Healthy.Reports.Keys.Aggregate(Healthy, (all, node) => WithProblem(all, node, "certificate", Expired)), Settings, "v1", "h2"));

    [Fact]
    public void Empty_backend_does_not_count_if_its_frontend_is_drained_or_on_another_address()
    {
        var snapshot = Healthy.Reporting("h1", report => report with { EmptyBackends = ["app"] });
        var elsewhere = Settings with { Frontends = [Samples.Frontend with { Binds = [new(IPAddress.Loopback, 80)] }] };

        Assert.Equal([FaultKind.Servers], Unserved(snapshot));
        Assert.Empty(Unserved(snapshot with { Intent = OperatorIntent.Empty.With(IntentKey.FrontendState, "www", "drain") }));
        Assert.Empty(new ServiceCheck(elsewhere, snapshot).FindUnserved());
    }

    [Theory]
    [InlineData(1, 1, 0, false)]
    [InlineData(2, 1, 0, true)]
    [InlineData(17, 17, 0, false)]
    [InlineData(20, 3, 17, false)]
    [InlineData(2000, 1000, 1000, false)]
    [InlineData(2000, 1000, 999, true)]
    public void Site_without_a_certificate_counts_only_if_no_other_site_has_one(int sites, int missing, int expired, bool isServed)
    {
        var certificates = from i in Enumerable.Range(0, sites)
                           let acme = new AcmeSettings([$"s{i}.test"], "") { ConfigKey = $"acme-certificates.s{i}" }
                           select new TlsCertificate("", "", acme.Names, "") { Acme = acme };
        var tls = new TlsBindSettings([.. certificates], [], TlsVersion.Tls12, null, false);
        var settings = Settings with { Frontends = [Samples.Frontend with { Tls = tls }] };
        var problems = tls.Acme.Take(missing).Select(acme => Bad(ProblemKind.Acme, acme.Id))
            .Concat(tls.Acme.TakeLast(expired).Select(acme => Bad(ProblemKind.Certificate, $"ha.frontends.www.tls.{acme.ConfigKey} x")));
        var reported = ReportedProblems.ToReported([.. problems], settings.Frontends);
        var snapshot = Healthy.Reporting("h1", report => report with { Problems = reported });

        Assert.Equal(isServed, !new ServiceCheck(settings, snapshot).FindUnserved().Any());
        Assert.Equal(isServed ? "h1 h2 h3" : "h2 h3 h1", Ranking(snapshot, settings));

        static Problem Bad(ProblemKind kind, string subject) => new(kind, subject, ProblemSeverity.Bad, "", default);
    }

    [Fact]
    public void Successor_that_cannot_use_the_provider_ranks_last() => Assert.Equal("h1 h3 h2", Ranking(WithRoute("h2", Refused)));

    [Fact]
    public void Successor_whose_claim_failed_ranks_last_but_accepts_a_pin()
    {
        var snapshot = WithRoute("h2", Refused with { Error = "", HasFailedClaim = true });

        Assert.Equal("h1 h3 h2", Ranking(snapshot));
        Assert.StartsWith("h2", Ranking(snapshot with { Intent = OperatorIntent.Empty.With(IntentKey.Pin, "v1", "h2") }));
    }

    [Fact]
    public void Owner_that_has_the_route_keeps_the_vip_during_an_outage_of_the_provider()
    {
        var snapshot = WithRoute("h1", Refused with { IsRouted = true });

        Assert.Empty(Unserved(snapshot));
        Assert.Equal("h1 h2 h3", Ranking(snapshot));
    }

    [Fact]
    public void Owner_that_cannot_get_the_route_yields_to_a_drained_node_once_nothing_forwards_the_clients()
    {
        var drains = OperatorIntent.Empty.With(IntentKey.Drain, "h2", "drained").With(IntentKey.Drain, "h3", "drained");
        var snapshot = WithRoute("h1", Refused) with { Intent = drains };

        Assert.StartsWith("h1", Ranking(snapshot.Reporting("h2", report => report with { Kept = ["v1"] })));
        Assert.EndsWith("h1", Ranking(snapshot));
    }

    private static ClusterSnapshot WithRoute(string node, RouteStatus route) => Healthy.Reporting(node, r => r with { Routes = [route] });

    private static ClusterSnapshot WithProblem(ClusterSnapshot snapshot, string node, string kind, string subject) =>
        snapshot.Reporting(node, report => report with { Problems = [new(kind, subject, true, "", 0)] });

    private static IEnumerable<FaultKind> Unserved(ClusterSnapshot snapshot) =>
        new ServiceCheck(Settings, snapshot).FindUnserved().Select(fault => fault.Kind);

    private static string Ranking(ClusterSnapshot snapshot, NodeConfiguration? settings = null) =>
        string.Join(' ', PlanFor(snapshot, settings).Rankings["v1"].Nodes);

    private static Plan PlanFor(ClusterSnapshot snapshot, NodeConfiguration? settings = null) =>
        PlacementPlanner.CreatePlan(PlanningPolicy.InputFrom(
            snapshot, settings ?? Settings, PlanConstraints.From(snapshot.Intent),
            new FlapScores(Settings.Placement, new ManualClock()), false));
}
