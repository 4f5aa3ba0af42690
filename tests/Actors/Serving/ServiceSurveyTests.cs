using System.Collections.Immutable;
using HaActors.Actors.Cluster;
using HaActors.Actors.Intent;
using HaActors.Actors.Messages;
using HaActors.Actors.Model;
using HaActors.Actors.Serving;
using HaActors.Net.Health;
using HaActors.Net.Model;
using HaActors.Net.Status;
using HaActors.Proxy.Actions;
using HaActors.Tests.Fakes;

namespace HaActors.Actors.Tests.Serving;

/// <summary>The state of the site a.test as h1 sees it. h2 owns the VIP.</summary>
public sealed class ServiceSurveyTests : VirtualTimeTest
{
    private static readonly ClusterSnapshot Healthy = Snapshots.Of(2).Owning("h2", "v1").Failing("h1", "").Failing("h2", "");

    [Theory]
    [InlineData("", "", EntryState.Up, "")]
    [InlineData("a", "", EntryState.Up, "h1")]
    [InlineData("", "a", EntryState.Down, "h2")]
    [InlineData("", "b", EntryState.Up, "")]
    public void Owner_of_the_vip_decides_the_state(string first, string second, EntryState state, string failsOn)
    {
        var site = Survey(Healthy.Failing("h1", first).Failing("h2", second));

        Assert.Equal((state, failsOn), (site.State, string.Join(' ', site.FailsOn)));
    }

    [Theory]
    [InlineData("h1", EntryState.Up)]
    [InlineData("h2", EntryState.Down)]
    public void Service_is_judged_like_a_site(string failing, EntryState state)
    {
        var frontend = Samples.Frontend with { Backend = "a", ServiceProtocol = "tcp" };
        var settings = SampleSites.Settings with { Sites = [], Frontends = [frontend] };
        var own = new Dictionary<string, HealthMessages.BackendChanged>();

        var service = new ServiceSurvey(settings, Healthy.Failing(failing, "a"), own, Healthy.Owners()).Build().Services.Single();

        Assert.Equal((state, failing), (service.State, service.FailsOn.Single()));
    }

    [Fact]
    public void Site_is_down_without_its_login_service()
    {
        var http = new HttpPoolSettings { Route = new(RouteTarget.Servers) { Login = new ForwardAuthAction("b", "/", []) } };
        var backends = SampleSites.Settings.Backends.Select(backend => backend.Name == "a" ? backend with { Http = http } : backend);

        Assert.Equal(EntryState.Down, Survey(Healthy.Failing("h2", "b"), SampleSites.Settings with { Backends = [.. backends] }).State);
    }

    [Fact]
    public void Site_is_down_while_the_crl_of_its_servers_has_expired()
    {
        var backends = SampleSites.Settings.Backends.Select(each => each with { Tls = new(null, true, null) { CrlFile = "/crl.pem" } });
        var settings = SampleSites.Settings with { Backends = [.. backends] };
        StatusMessages.ReportedProblem expired = new("certificate", "ha.backends.a.tls.crl-file /crl.pem", true, "", 0);

        Assert.Equal(EntryState.Up, Survey(Healthy, settings).State);
        Assert.Equal(EntryState.Down, Survey(Healthy.Reporting("h2", report => report with { Problems = [expired] }), settings).State);
    }

    [Theory]
    [InlineData("h1", EntryState.Up, true)]
    [InlineData("h2", EntryState.Degraded, false)]
    public void Entry_is_not_served_while_its_owner_has_an_unserved_listener(string node, EntryState state, bool isServed)
    {
        StatusMessages.ReportedProblem refused = new("unserved-listener", "www", false, "", 0);

        var entry = Survey(Healthy.Reporting(node, report => report with { Problems = [refused] }));

        Assert.Equal((state, isServed, true), (entry.State, entry.IsServed, entry.MayBeServed));
    }

    [Fact]
    public void Frontend_with_several_backends_stays_unconfirmed_until_any_of_them_succeeds()
    {
        var settings = SampleSites.Settings with { Sites = [] };
        settings = settings with { Backends = [.. settings.Backends.Select(backend => backend with { Check = null })] };
        StatusMessages.ReportedProblem failed = new("failed-requests", "frontend www", true, "", 0);
        var watch = new RecoveryWatch();
        watch.OnSnapshot(settings, Healthy.Reporting("h2", report => report with { Problems = [failed] }));

        watch.OnSnapshot(settings, Healthy);
        Assert.Single(watch.Unconfirmed);

        watch.OnSuccess("b");
        watch.OnSnapshot(settings, Healthy);
        Assert.Empty(watch.Unconfirmed);
    }

    [Fact]
    public void Every_node_counts_without_a_vip() =>
        Assert.Equal(EntryState.Partial, Survey(Healthy.Failing("h1", "a"), SampleSites.Settings with { Vips = [] }).State);

    [Fact]
    public void Site_is_down_while_its_vip_has_no_owner() => Assert.Equal(EntryState.Down, Survey(Healthy.Owning("h2")).State);

    [Theory]
    [InlineData("listen", "www", EntryState.Down)]
    [InlineData("no-worker", "", EntryState.Down)]
    [InlineData("failed-requests", "backend a", EntryState.Partial)]
    [InlineData("failed-requests", "backend b", EntryState.Up)]
    public void Problem_of_the_owner_counts_for_the_sites_that_it_affects(string kind, string subject, EntryState state) =>
        Assert.Equal(state, Survey(Healthy.Reporting("h2", report => report with { Problems = [new(kind, subject, true, "", 0)] })).State);

    [Fact]
    public void Every_unreadable_folder_counts_although_problems_are_limited()
    {
        var names = Enumerable.Range(0, 2 * NodeProblems.MaxPerKind).Select(i => $"f{i}").ToImmutableArray();
        var folder = new StaticFolder("/srv", "", "");
        var settings = SampleSites.Settings with
        {
            Vips = [],
            Backends = [.. names.Select(name => Samples.Backend with { Name = name, Servers = [], Http = new() { Folder = folder } })],
            Sites = [.. names.Select(name => new SiteSettings([name], false, [new("", name)]))],
        };
        Services.Problems.UnreadableFolders = names.RemoveAt(0);
        var snapshot = Healthy.Reporting("h1", report => Services.LocalStatus.AddTo(report, settings, Healthy));

        var service = new ServiceSurvey(settings, snapshot, new Dictionary<string, HealthMessages.BackendChanged>(), snapshot.Owners())
            .Build();

        Assert.Equal("f0", Assert.Single(service.Sites, site => site.IsServed).Name);
        Assert.All(service.Faults, fault => Assert.Equal(FaultKind.Folder, fault.Kind));
    }

    [Fact]
    public void Site_behind_a_drained_frontend_is_closed() => Assert.Equal(
        EntryState.Closed, Survey(Healthy with { Intent = OperatorIntent.Empty.With(IntentKey.FrontendState, "www", "drain") }).State);

    [Fact]
    public void Dead_server_degrades_its_site()
    {
        HealthMessages.BackendServer dead = new(SampleSites.First, "10.0.0.21:80", 100, HealthState.Down, default, default);

        Assert.Equal(EntryState.Degraded, Survey(Healthy, servers: [dead, dead with { State = HealthState.Up }]).State);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Backend_whose_checks_all_fail_is_empty_unless_it_fails_open(bool failsOpen)
    {
        var backends = SampleSites.Settings.Backends.Select(backend => backend with { Balancing = new() { FailOpen = failsOpen } });
        HealthMessages.BackendServer dead = new(SampleSites.First, "10.0.0.21:80", 100, HealthState.Down, default, default);

        var site = Survey(Healthy, SampleSites.Settings with { Backends = [.. backends] }, [dead]);

        Assert.Equal(!failsOpen, site.Backends[0].IsEmpty);
    }

    private static EntryView Survey(
        ClusterSnapshot snapshot, NodeConfiguration? settings = null, HealthMessages.BackendServer[]? servers = null)
    {
        var own = new Dictionary<string, HealthMessages.BackendChanged> { ["a"] = new("a", false, [.. servers ?? []]) };
        return new ServiceSurvey(settings ?? SampleSites.Settings, snapshot, own, snapshot.Owners()).Build().Sites[0];
    }
}
