using HaActors.Actors.Model;
using HaActors.Host.Commands;
using HaActors.Host.Rollout;
using HaActors.Net.Model.Tls;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Rollout;

public sealed class MonitorRolloutTests : IDisposable
{
    private const string Moved = "to = \"10.0.0.22:80\"";

    private static readonly MonitorReading Broken = new(MonitorProgress.Failed, "status 500", HasServerError: true);

    private readonly RolloutCluster _cluster = new(2);

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Server_error_rolls_back_and_names_the_ways_out()
    {
        var result = await ChangeAsync(Moved, new(Broken));

        Assert.False(result.Ok);
        Assert.Contains("h1: no longer served: site shop.test (monitor: status 500). If that is planned", result.Text);
        Assert.Contains("alerts silence shop.test --for 1h, or add --watch no", result.Text);
        Assert.Equal([2, 2], _cluster.Weights);
    }

    [Theory]
    [InlineData(Moved, false, false)]
    [InlineData(Moved, true, true)]
    [InlineData($"{Moved}, monitor = \"/new\"", true, false)]
    public async Task Other_failures_only_warn(string keys, bool hasServerError, bool isSilenced)
    {
        var result = await ChangeAsync(keys, new(Broken with { HasServerError = hasServerError }) { IsSilenced = isSilenced });

        Assert.Equal((true, "Warning: the monitor of shop.test fails on h1, h2: status 500."), (result.Ok, result.Warning));
    }

    [Fact]
    public async Task Failure_beside_a_revocation_warns_and_says_why()
    {
        var result = await ChangeAsync($"{Moved}, deny = [\"192.0.2.1\"]", new(Broken));

        Assert.True(result.Ok);
        Assert.Contains("h1, h2: status 500.\nThe change was not rolled back, because it adds a login or revokes access.", result.Warning);
    }

    [Fact]
    public async Task Monitor_that_failed_before_only_warns()
    {
        await _cluster.ApplyAsync(2, Site(""));
        _cluster.MonitorOf = _ => new(Broken);

        Assert.True((await _cluster.ApplyAsync(3, Site(Moved))).Ok);
    }

    [Fact]
    public async Task Unchanged_site_has_no_say()
    {
        var result = await ChangeAsync("", new(Broken));

        Assert.Equal((true, null), (result.Ok, result.Warning));
    }

    [Fact]
    public async Task Repeated_attempt_is_rolled_back_before_the_monitor_has_passed_again()
    {
        await ChangeAsync(Moved, new(Broken));
        _cluster.MonitorOf = node => new(node.Weight == 3 ? Broken : new(MonitorProgress.Waiting));

        Assert.False((await _cluster.ApplyAsync(3, Site(Moved))).Ok);
    }

    [Theory]
    [InlineData(Moved, MonitorProgress.Waiting, 60, 80)]
    [InlineData(Moved, MonitorProgress.Pending, 60, 80)]
    [InlineData($"{Moved}, deny = [\"192.0.2.1\"]", MonitorProgress.Waiting, 0, 20)]
    [InlineData($"{Moved}, monitor = \"/new\"", MonitorProgress.Waiting, 0, 20)]
    public async Task Watch_waits_only_for_a_monitor_that_can_roll_back(string keys, MonitorProgress progress, int min, int max)
    {
        await _cluster.ApplyAsync(2, Site(""));
        var start = _cluster.Clock.Elapsed;
        _cluster.MonitorOf = node => new(new(node.Weight == 3 ? progress : MonitorProgress.Passed));

        var result = await _cluster.ApplyAsync(3, Site(keys));

        Assert.InRange((_cluster.Clock.Elapsed - start).TotalSeconds, min, max);
        Assert.StartsWith("Warning: the watch did not reach the monitors of shop.test;", result.Warning);
        Assert.Contains("run config rollback if one fails", result.Warning);
    }

    [Theory]
    [InlineData(true, 0, 10)]
    [InlineData(false, 45, 55)]
    public async Task Only_an_apply_waits_for_turns_before_the_second_node(bool isRollback, int min, int max)
    {
        await ChangeAsync(Moved, new(new(MonitorProgress.Passed)));
        var start = _cluster.Clock.Elapsed;
        double? activatedAfter = null;
        _cluster.MonitorOf = node =>
        {
            var seconds = (_cluster.Clock.Elapsed - start).TotalSeconds;
            if (node.Weight == 2 && node == _cluster.Nodes[1])
                activatedAfter ??= seconds;
            return new(new(node.Weight == 2 && seconds < 45 ? MonitorProgress.Waiting : MonitorProgress.Passed));
        };

        var coordinator = _cluster.Nodes[0].Coordinator;
        var result = await (isRollback ? coordinator.RollBackAsync(null, _cluster.Options) : _cluster.ApplyAsync(2, Site("")));

        Assert.Equal((true, null), (result.Ok, result.Warning));
        Assert.InRange(activatedAfter!.Value, min, max);
    }

    [Fact]
    public async Task New_site_without_a_result_is_no_reason_for_a_rollback()
    {
        await _cluster.ApplyAsync(2);
        _cluster.MonitorOf = _ => new(new(MonitorProgress.Waiting));

        var result = await _cluster.ApplyAsync(3, Site(""));

        Assert.Equal((true, null), (result.Ok, result.Warning));
    }

    [Fact]
    public async Task Failure_of_a_site_with_a_late_turn_has_its_own_minute()
    {
        await _cluster.ApplyAsync(2, Site(""));
        var start = _cluster.Clock.Elapsed;
        _cluster.MonitorOf = node => new((_cluster.Clock.Elapsed - start).TotalSeconds switch
        {
            _ when node.Weight != 3 => new(MonitorProgress.Passed),
            < 55 => new(MonitorProgress.Waiting),
            < 105 => new(MonitorProgress.Pending),
            _ => Broken,
        });

        Assert.False((await _cluster.ApplyAsync(3, Site(Moved))).Ok);
    }

    [Fact]
    public async Task Site_that_a_watch_did_not_reach_keeps_its_guard()
    {
        await ChangeAsync(Moved, new(new(MonitorProgress.Waiting)));
        _cluster.MonitorOf = node => new(node.Weight == 4 ? Broken : new(MonitorProgress.Waiting));

        Assert.False((await _cluster.ApplyAsync(4, Site(""))).Ok);
    }

    [Theory]
    [InlineData(50, true)]
    [InlineData(1000, false)]
    public async Task Service_that_is_undecided_late_in_an_extension_has_time_to_recover(int untilSeconds, bool isOk)
    {
        await _cluster.ApplyAsync(2, Site(""));
        var begin = _cluster.Clock.Elapsed + TimeSpan.FromSeconds(45);
        var until = _cluster.Clock.Elapsed + TimeSpan.FromSeconds(untilSeconds);
        _cluster.MonitorOf = node => new(new(node.Weight == 3 ? MonitorProgress.Pending : MonitorProgress.Passed));
        _cluster.StateOf = _ => IsUndecided(_cluster.Clock.Elapsed) ? ServiceState.Undecided : ServiceState.Served;

        Assert.Equal(isOk, (await _cluster.ApplyAsync(3, Site(Moved))).Ok);

        bool IsUndecided(TimeSpan now) => now >= begin && now < until;
    }

    [Theory]
    [InlineData("", "forward-auth = \"http://10.0.0.5/v\"", true)]
    [InlineData("", "paths.\"/admin\".allow = [\"10.0.0.0/8\"]", true)]
    [InlineData("", "rules = [\"deny 403\"]", true)]
    [InlineData("", "rules = [\"return 403 if { path /admin }\"]", true)]
    [InlineData("", "rules = [\"return 403 text/plain file /dev/null\"]", true)]
    [InlineData("", "paths.\"/admin\".respond = 403", true)]
    [InlineData("", "rules = [\"return 200 if { path /up }\"]", false)]
    [InlineData("", "paths.\"/up\".respond = 200", false)]
    [InlineData("allow = [\"10.0.0.0/8\"]", "allow = [\"10.1.0.0/16\"]", true)]
    [InlineData("allow = [\"10.1.0.0/16\"]", "allow = [\"10.0.0.0/8\", \"2001:db8::/48\"]", false)]
    [InlineData("deny = [\"10.0.0.1\", \"10.0.0.2\"]", "deny = [\"10.0.0.1\"]", false)]
    [InlineData("allow = [\"10.0.0.0/8\"]", "allow = [\"10.0.0.0/8\"], paths.\"/api\".to = \"10.0.0.23:80\"", false)]
    [InlineData("forward-auth = \"http://10.0.0.5/v\"", "", false)]
    [InlineData("", "rules = [\"set-header X-A b\"]", false)]
    public void Only_a_narrower_access_is_a_revocation(string before, string after, bool revokes)
    {
        var (previous, next) = (TestConfig.ReadValid(TestConfig.Node + Site(before)), TestConfig.ReadValid(TestConfig.Node + Site(after)));

        Assert.Equal(revokes, new Revocations(previous.Services, next.Services).Exist());
    }

    [Theory]
    [InlineData(null, "/ca.pem", true)]
    [InlineData("/1/ca.pem", "/2/ca.pem", false)]
    [InlineData("/ca.pem", null, false)]
    public void New_demand_for_a_client_certificate_adds_a_login(string? before, string? after, bool revokes)
    {
        var settings = TestConfig.ReadValid(TestConfig.Node + Site("")).Services;
        var previous = settings with { Frontends = [settings.Frontends[0] with { Tls = CreateTls(before) }] };
        var next = settings with { Frontends = [settings.Frontends[0] with { Tls = CreateTls(after) }] };

        Assert.Equal(revokes, new Revocations(previous, next).Exist());
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public void Replaced_client_ca_or_revocation_list_revokes_access(bool replacesCa, bool replacesList)
    {
        using TestCa ca = new(), other = new();
        var issued = ca.Issue("www.test");
        File.Copy(issued.Key, issued.Certificate + ".key");
        var text = TestConfig.Node + RolloutCluster.Shared(1) + $$"""
            ha.frontends.www.tls { certificates = ["{{issued.Certificate}}"], client-ca = "{{ca.CaFile}}", client-crl = "{{ca.Revoke()}}" }
            """;
        var previous = TestConfig.ReadValid(text).Services;
        if (replacesCa)
            File.Copy(other.CaFile, ca.CaFile, overwrite: true);
        if (replacesList)
            ca.Revoke(issued);

        Assert.Equal(replacesCa || replacesList, new Revocations(previous, TestConfig.ReadValid(text).Services).Exist());
    }

    private static TlsBindSettings CreateTls(string? caFile) => new([], [], TlsVersion.Tls12, caFile, caFile is not null);

    private static string Site(string keys)
    {
        var server = keys.StartsWith(Moved, StringComparison.Ordinal) ? "" : "to = \"10.0.0.21:80\"";
        return "ha.frontends.sites-http.bind = \"10.77.0.11:18081\"\n"
            + $"ha.site-defaults {{ https = off, monitor = \"/\" }}\nha.sites.\"shop.test\" {{\n{server}\n{keys}\n}}\n";
    }

    private async Task<CommandResult> ChangeAsync(string keys, WatchedMonitor after)
    {
        var first = await _cluster.ApplyAsync(2, Site(""));
        Assert.True(first.Ok, first.Text);
        _cluster.MonitorOf = node => node.Weight == 3 ? after : new(new(MonitorProgress.Passed));
        return await _cluster.ApplyAsync(3, Site(keys));
    }
}
