using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Findings;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Monitoring;
using HaActors.Actors.Serving;
using HaActors.Actors.Tests.Serving;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Findings;

/// <summary>From the nodes' reports to the findings, as h1 sees them. h2 owns the VIP, and one server is behind 50 sites.</summary>
public sealed class StatusReportTests
{
    private const string Address = "10.0.0.21:80", Key = $"server {Address}";

    private static readonly ImmutableArray<string> Backends = [.. Enumerable.Range(0, 50).Select(i => $"s{i:00}")];
    private static readonly string[] Sites = [.. Backends.Select(name => $"{name}.test")];
    private static readonly BackendSettings Backend =
        Samples.Backend with { Servers = [new(SampleSites.First, "10.0.0.21", 80, 100, false)] };
    private static readonly ClusterSnapshot Healthy = Snapshots.Of(2).Owning("h2", "v1");

    private readonly RecoveryWatch _recoveries = new();
    private HealthMessages.BackendServer _server = new(SampleSites.First, Address, 100, HealthState.Up, default, default);

    private NodeConfiguration _settings = Samples.Settings("h1", Samples.Vips(1)) with
    {
        Frontends = [Samples.Frontend with { Backend = "s00", ServerNames = [.. Backends.Select(name => new ServerNameRule(name, name))] }],
        Backends = [.. Backends.Select(name => Backend with { Name = name, Title = $"{name}.test" })],
        Sites = [.. Backends.Select(name => new SiteSettings([$"{name}.test"], false, [new("", name)]))],
    };

    [Fact]
    public void Server_that_fails_the_requests_of_50_sites_is_one_finding()
    {
        var status = Evaluate(FailingRequests());

        var cause = Assert.Single(status.Causes);
        Assert.Equal(
            $"requests to {Address} fail (s00.test, s01.test, s02.test and 47 more unavailable): 100% got status 500 on h2", cause.Text);
        Assert.Equal((Key, StatusLevel.Bad, "haactors errors", true), (cause.Key, cause.Level, cause.Command, cause.NeedsRequest));
        Assert.Equal(Sites, cause.Unavailable);
        Assert.Equal([cause.Text, "0 of 50 sites served"], status.Findings.Take(2).Select(finding => finding.Text));
    }

    [Fact]
    public void Outage_without_further_requests_is_a_warning_until_a_request_succeeds()
    {
        Count(succeeded: 5, failed: 0);
        Count(succeeded: 6, failed: 0);
        Evaluate(FailingRequests());

        var quiet = Evaluate(Healthy);
        Assert.Equal((StatusLevel.Warning, Outcome.Unconfirmed), (quiet.Findings[0].Level, OutcomeOfRequests(quiet)));
        Assert.Contains(quiet.Findings, finding => finding.Text == "0 of 50 sites served, 50 unconfirmed");
        Assert.Empty(quiet.Causes);

        Count(succeeded: 7, failed: 0, except: Backends[^1]);
        var visited = Evaluate(Healthy);
        Assert.Equal(Outcome.Recovered, OutcomeOfRequests(visited));
        Assert.Equal([Sites[^1]], Assert.Single(visited.Findings, finding => finding.IsUnconfirmed).Affected);

        Count(succeeded: 7, failed: 0);
        Assert.Equal(StatusLevel.Good, Evaluate(Healthy).Findings[0].Level);
    }

    [Fact]
    public void Unconfirmed_outage_hides_no_later_one()
    {
        Evaluate(FailingRequests());
        Evaluate(Healthy);

        Assert.Equal(StatusLevel.Bad, Assert.Single(Evaluate(FailingRequests()).Causes).Level);
    }

    [Fact]
    public void New_process_waits_for_a_success() => Assert.Equal(Outcome.Unconfirmed, OutcomeOfRequests(Evaluate(Healthy)));

    [Theory]
    [InlineData(502, Outcome.Recovered)]
    [InlineData(500, Outcome.Unconfirmed)]
    public void Check_that_fails_and_passes_again_ends_failed_connections_but_not_errors(int status, Outcome outcome)
    {
        Evaluate(FailingRequests(status: status));
        Evaluate(Down(Healthy, "h2"));

        Assert.Equal(outcome, OutcomeOfRequests(Evaluate(Healthy)));
    }

    [Fact]
    public void Outage_ends_with_the_removal_of_its_sites()
    {
        Evaluate(FailingRequests());
        _settings = _settings with { Sites = [], Backends = [], Frontends = [] };

        Assert.Equal(Outcome.Removed, OutcomeOfRequests(Evaluate(Healthy)));
    }

    [Theory]
    [InlineData("h2", StatusLevel.Bad, "unavailable")]
    [InlineData("h3", StatusLevel.Warning, "unavailable on h3")]
    public void Server_that_only_a_peer_sees_down_is_bad_if_clients_arrive_there(string node, StatusLevel level, string effect)
    {
        var cause = Assert.Single(Evaluate(Down(Snapshots.Of(3).Owning("h2", "v1"), node)).Causes);

        Assert.Equal((Key, level), (cause.Key, cause.Level));
        Assert.Equal($"{Address} down (s00.test, s01.test, s02.test and 47 more {effect}): Connection refused on {node}", cause.Text);
    }

    [Fact]
    public void Draining_the_last_server_does_not_end_its_outage()
    {
        _server = _server with { State = HealthState.Down, Admin = AdminState.Drain };

        var status = Evaluate(Down(Healthy, "h2"));

        Assert.Equal("s00.test, s01.test, s02.test and 47 more have no server", Assert.Single(status.Causes).Text);
        Assert.Equal(Outcome.Lasts, status.OutcomeOf(Key, [], Sites, needsRequest: false));
    }

    [Fact]
    public void Outage_that_continues_for_another_cause_has_not_ended() =>
        Assert.Equal(Outcome.Superseded, Evaluate(Healthy.Owning("h2")).OutcomeOf(Key, [], Sites, needsRequest: false));

    [Theory]
    [InlineData("listen", "www", false, "h2", StatusLevel.Bad)]
    [InlineData("listen", "www", false, "h1", StatusLevel.Warning)]
    [InlineData("listen", "sites-http", false, "h2", StatusLevel.Bad)]
    [InlineData("no-worker", "", true, "h2", StatusLevel.Bad)]
    [InlineData("no-worker", "", true, "h1", StatusLevel.Warning)]
    [InlineData("certificate", "ha.frontends.www.tls.certificate a.pem", true, "h1", StatusLevel.Warning)]
    public void Problem_is_bad_only_where_clients_arrive(string kind, string subject, bool isBad, string node, StatusLevel level)
    {
        var status = Evaluate(Healthy.Reporting(node, report => report with { Problems = [new(kind, subject, isBad, "broken", 0)] }));

        Assert.Equal((level, level), (Assert.Single(status.Causes).Level, status.Findings[0].Level));
    }

    [Fact]
    public void Blocked_cluster_port_is_the_cause_of_an_unreachable_node()
    {
        var status = StatusReport.Evaluate(Evaluate(Healthy).Observations with
        {
            Nodes = [new("h2", "", NodeStatus.Unreachable, 100, 0, false, 0, 0, 0, 0, 0, 0, "")],
            Problems = [new(ProblemKind.ClusterPort, ProblemSeverity.Warning, "port 4053 is blocked", "") { Nodes = ["h2"] }],
        });

        Assert.Equal("port 4053 is blocked", Assert.Single(status.Causes).Text);
    }

    [Fact]
    public void Returning_server_is_not_down_because_of_its_passed_check()
    {
        _server = _server with { State = HealthState.GoingUp, Last = new(ProbeCode.L4OK, "", default) };

        Assert.Equal($"{FailedCheck.Returning} on h1", Assert.Single(Evaluate(Healthy).Causes).Evidence);
    }

    [Fact]
    public void Problem_of_a_later_release_keeps_its_name()
    {
        var snapshot = Healthy.Reporting("h2", report => report with { Problems = [new("new", "a", false, "", 0)] });

        var cause = Assert.Single(Evaluate(snapshot).Causes);

        Assert.Equal(("new", "new a"), (cause.Kind, cause.Key));
    }

    [Fact]
    public void Dead_server_of_a_backend_with_a_folder_is_not_blamed_on_the_folder()
    {
        var http = new HttpPoolSettings { Folder = new StaticFolder("/srv", "", "") };
        _settings = _settings with { Backends = [.. _settings.Backends.Select(backend => backend with { Http = http })] };

        Assert.Equal(FindingKinds.ServerDown, Assert.Single(Evaluate(Down(Healthy, "h2")).Causes).Kind);
    }

    [Theory]
    [InlineData(null, "1 of 1 frontend served")]
    [InlineData("redis", "1 of 1 service served")]
    public void Healthy_frontend_without_a_vip_is_counted(string? protocol, string text)
    {
        _settings = SampleSites.OnlyFrontend(protocol) with { Vips = [] };

        Assert.Equal([(StatusLevel.Good, text)], Evaluate(Snapshots.Of(1)).Findings.Select(finding => (finding.Level, finding.Text)));
    }

    [Fact]
    public void Backend_that_no_client_needs_is_only_a_warning()
    {
        _settings = _settings with { Sites = [], Frontends = [] };

        Assert.Equal(StatusLevel.Warning, Assert.Single(Evaluate(Down(Healthy, "h2")).Causes).Level);
    }

    [Fact]
    public void Joining_node_does_not_count_the_sites_of_an_unknown_owner_as_down()
    {
        var status = Evaluate(Healthy.Owning("h2"), isJoining: true);

        Assert.Equal((StatusLevel.Warning, "50 of 50 sites may be served"), (status.Findings[0].Level, status.Findings[0].Text));
        Assert.Equal("1 address may be served", status.Findings[1].Text);
        Assert.Equal(Outcome.Unconfirmed, status.OutcomeOf("disk h2", ["h2"], [], needsRequest: false));
    }

    [Theory]
    [InlineData(HealthState.Standby)]
    [InlineData(HealthState.Down)]
    public void Backend_that_may_be_empty_is_no_outage(HealthState state)
    {
        _server = _server with { State = state };
        var empty = Healthy.Reporting("h2", report => report with { EmptyBackends = Backends });
        var outage = Evaluate(empty);
        Assert.Equal(StatusLevel.Bad, outage.Findings[0].Level);
        Assert.Equal(state == HealthState.Standby, outage.Findings.Any(finding => finding.Text.Contains("set may-be-empty = on")));

        _settings = _settings with { Backends = [.. _settings.Backends.Select(backend => backend with { MayBeEmpty = true })] };

        var status = Evaluate(empty);
        Assert.All(status.Findings, finding => Assert.Equal(StatusLevel.Good, finding.Level));
        Assert.Equal(Backends.Length, status.Findings.Count(finding => finding.Kind == FindingKinds.Unused));
        Assert.Empty(status.Observations.Service.Faults);
    }

    [Fact]
    public void Hold_of_a_server_has_another_key_than_its_failure()
    {
        var hold = new StatusMessages.ProblemRow(ProblemKind.HeldServer, ProblemSeverity.Warning, "", "");

        Assert.Equal($"held-server {Address}", $"{FindingKey.OfProblem(hold, Address, "h1")}");
    }

    [Fact]
    public void Only_operators_get_the_folders_of_hung_listings()
    {
        string[] folders = ["/srv/secret1", "/srv/secret2"];
        var problems = folders.Select(path => new Problem(ProblemKind.Listing, path, ProblemSeverity.Warning, $"{path} hangs", default));

        var status = Evaluate(Healthy.Reporting("h2", report => report with { Problems = ReportedProblems.ToReported([.. problems], []) }));

        var shown = Assert.Single(status.For(Audience.Viewer).Findings, finding => finding.Problem == ProblemKind.Listing);
        Assert.DoesNotContain("secret", shown.Key + shown.Text);
        Assert.Equal(2, status.For(Audience.Operator).Findings.Count(finding => finding.Text.Contains("/srv/secret")));
    }

    [Fact]
    public void Dead_mail_server_is_counted_and_only_degrades_its_service()
    {
        var dead = new ServerView("s1", "10.0.0.21:143", HealthState.Down, ServerCondition.Down, default)
        {
            FailedChecks = [new("h1", "Connection refused", default)],
        };
        var alive = new ServerView("s2", "10.0.0.22:143", HealthState.Up, ServerCondition.Usable, default);
        var imap = new BackendView("imap", "imap", [dead, alive, alive with { Name = "s3" }]) { PlacesUsers = true, Entries = ["imap"] };

        var status = StatusReport.Evaluate(new(new([], []) { Node = "h1", Backends = [imap] }));

        Assert.Equal(
            "10.0.0.21:143 down (imap degraded): Connection refused on h1; 1 of 3 servers of imap is down",
            Assert.Single(status.Causes).Text);
    }

    private static Outcome OutcomeOfRequests(StatusReport status) => status.OutcomeOf(Key, [], Sites, needsRequest: true);

    private static ClusterSnapshot Down(ClusterSnapshot snapshot, string node) => Backends.Aggregate(
        snapshot.Reporting(node, report => report with { EmptyBackends = Backends }),
        (all, backend) => all.With(
            new ClusterMessages.HealthReport(node, 1, 1, backend, [new(SampleSites.First, "down", "", "Connection refused", 0, 0)])));

    private ClusterSnapshot FailingRequests(int status = 500)
    {
        var problems = Backends.Select(name => new Problem(
            ProblemKind.FailedRequests, $"backend {name}", ProblemSeverity.Bad, name, default)
        {
            Share = new(100, status),
        });
        return Healthy.Reporting("h2", report => report with { Problems = ReportedProblems.ToReported([.. problems], []) });
    }

    private void Count(long succeeded, long failed, string except = "") => _recoveries.OnTraffic(
        Backends.Select(backend => new BackendResults("h1", backend, backend == except ? succeeded - 1 : succeeded, failed)));

    private StatusReport Evaluate(ClusterSnapshot snapshot, bool isJoining = false)
    {
        _recoveries.OnSnapshot(_settings, snapshot);
        var failed = _server.Condition != ServerCondition.Usable;
        var own = _settings.Backends.Select(each => new HealthMessages.BackendChanged(each.Name, failed, [_server]))
            .ToDictionary(each => each.Backend);
        var survey = new ServiceSurvey(_settings, snapshot, own, snapshot.Owners()) { Recoveries = _recoveries, IsJoining = isJoining };
        var wire = new SegmentSnapshot([], [], ImmutableDictionary<string, ObservedOwner>.Empty, []);
        var seen = new ClusterObservation(_settings, snapshot, wire, new ManualClock());
        return StatusReport.Evaluate(new(survey.Build())
        {
            Vips = [.. _settings.Vips.Select(vip => ToRow(vip.Name, snapshot.Owners().GetValueOrDefault(vip.Name, "")))],
            Problems = [.. OwnerProblems.Find(seen), .. ReportedProblems.BuildRows(snapshot)],
        });

        static AdminMessages.VipRow ToRow(string vip, string owner) => new(vip, "", owner, "", 0, "", "", "");
    }
}
