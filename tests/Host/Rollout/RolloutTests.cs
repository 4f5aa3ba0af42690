using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Net.Status;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Rollout;

public sealed class RolloutTests : IDisposable
{
    private readonly RolloutCluster _cluster = new();

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    private RolloutCluster.Node H3 => _cluster.Nodes[2];

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Change_is_applied_once_on_every_node_and_survives_a_stop_of_the_whole_cluster()
    {
        var ownFile = File.ReadAllText(H1.OwnFile);

        Assert.True((await _cluster.ApplyAsync(2)).Changed);
        Assert.False((await _cluster.ApplyAsync(2, via: 1)).Changed);

        Assert.All(_cluster.Nodes, node => Assert.Equal([2], node.Activated));
        Assert.Equal(["applied cluster revision 1, by alice"], H1.Events);
        Assert.Equal(ownFile, File.ReadAllText(H1.OwnFile));
        Array.ForEach(_cluster.Nodes, node => node.IsUp = false);
        Assert.Equal("", await H3.RestartAsync());
        Assert.Equal((2, "h3"), (H3.Weight, H3.Services.Node.Name));
    }

    [Fact]
    public async Task Wildcard_includes_and_variables_are_resolved_before_a_revision_is_stored()
    {
        var part = _cluster.Files.Write("sites/a.conf", "share = 7, ha.backends.app.servers.s1.weight = ${share}");

        Assert.True((await _cluster.ApplyAsync(2, "\ninclude \"sites/*.conf\"")).Ok);
        File.Delete(part);
        await H3.RestartAsync();

        Assert.Equal(7, H3.Weight);
    }

    [Fact]
    public async Task Dry_run_shows_differences_without_secrets_and_has_no_side_effects()
    {
        const string check = "ha.backends.app.check { type = redis, password = swordfish }";
        Assert.True((await _cluster.ApplyAsync(2, check, _cluster.Options with { IsDryRun = true })).Ok);

        var shown = string.Join('\n', _cluster.Progress);
        Assert.Contains("~ ha.backends.app.servers.s1.weight = 1 -> 2", shown);
        Assert.Contains("+ ha.backends.app.check.password = (hidden)", shown);
        Assert.All(_cluster.Nodes, node => Assert.Empty(node.Activated));
        Assert.Empty(Directory.GetFiles(H3.StoreFolder, "*", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task Dry_run_adds_up_the_mail_sessions_that_the_nodes_would_close()
    {
        const string mail = """
            ha.services.imap { protocol = imap, listen = 10143, balance = user, to = "10.77.0.21", login.allow-plaintext = on }
            ha.service-defaults.login.trusted-network = on
            ha.mailboxes.storage = shared
            """;
        _cluster.Nodes[0].MailClosures = 2;
        _cluster.Nodes[1].MailClosures = 3;

        Assert.True((await _cluster.ApplyAsync(2, mail, _cluster.Options with { IsDryRun = true })).Ok);

        Assert.Contains("The change closes 5 mail sessions, not counting h3.", _cluster.Progress);
    }

    [Fact]
    public async Task Apply_command_changes_no_node_if_the_command_is_disabled_on_one_node()
    {
        H3.WriteOwnFile("ha.admin.apply.enabled = off");
        await H3.RestartAsync();

        Assert.StartsWith("h3: config apply is off", (await _cluster.ApplyAsync(2)).Text);
        Assert.All(_cluster.Nodes, node => Assert.Empty(node.Activated));
    }

    [Fact]
    public void Apply_without_cluster_authentication_is_a_configuration_error() =>
        Assert.Equal("ha.admin.apply.enabled", TestConfig.ReadSingleError($"{TestConfig.Node}ha.admin.apply.enabled = on").Path);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Backend_failure_on_the_second_node_rolls_back_the_first_two_nodes_and_leaves_the_third_unchanged(bool isDown)
    {
        await _cluster.ApplyAsync(2);
        var lost = isDown ? ServiceState.Down : ServiceState.Undecided;
        _cluster.StateOf = node => node is { Name: "h2", Weight: 3 } ? lost : ServiceState.Served;

        var result = await _cluster.ApplyAsync(3);

        Assert.Equal((false, "h2: no longer served: backend app\nRolled back to cluster revision 1."), (result.Ok, result.Text));
        Assert.Equal([[2, 3, 2], [2, 3, 2], [2]], _cluster.Nodes.Select(node => node.Activated));
    }

    [Fact]
    public async Task Address_that_another_host_has_is_a_warning()
    {
        _cluster.Nodes[0].VipConflicts.Add("the host 02:00:00:00:00:ee has 10.0.0.101");

        var result = await _cluster.ApplyAsync(2);

        Assert.True(result.Ok);
        Assert.Contains("has 10.0.0.101", result.Warning);
    }

    [Fact]
    public async Task Rollout_waits_for_a_health_check_with_a_long_interval_and_rolls_back_if_it_fails()
    {
        _cluster.StateOf = _ => _cluster.Clock.Elapsed > TimeSpan.FromSeconds(19) ? ServiceState.Down : ServiceState.Served;

        Assert.False((await _cluster.ApplyAsync(2, "ha.backends.app.check.inter = 20s")).Ok);
        Assert.Equal([2, 1], H1.Activated);
    }

    [Fact]
    public async Task Backend_that_was_already_down_does_not_block_a_rollout()
    {
        _cluster.StateOf = _ => ServiceState.Down;
        Assert.True((await _cluster.ApplyAsync(2)).Ok);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Node_crash_at_any_step_of_a_rollout_leaves_all_nodes_on_the_same_revision(int victim)
    {
        HashSet<int> outcomes = [];
        for (var step = 1; ; step++)
        {
            using var cluster = new RolloutCluster();
            var (left, dying) = (step, cluster.Nodes[victim]);
            cluster.BeforeRequest = (_, _) => Task.FromResult(Interlocked.Decrement(ref left) == 0 && (dying.IsUp = false));
            var isChanged = false;
            await Record.ExceptionAsync(async () => isChanged = (await cluster.ApplyAsync(2)).Changed == true);
            if (dying.IsUp)
                break;

            cluster.Clock.Elapsed += RolloutAgent.Lease * 2;
            await cluster.SynchronizeAsync();
            var weight = Assert.Single(cluster.Nodes.Where(node => node.IsUp).Select(node => node.Weight).Distinct());
            Assert.Equal(isChanged ? 2 : 1, weight);
            Assert.Equal("", await dying.RestartAsync());
            Assert.Equal(weight, dying.Weight);
            outcomes.Add(weight);
        }

        Assert.Equal([1, 2], outcomes.Order());
    }

    [Fact]
    public async Task Concurrent_rollout_from_another_node_is_rejected_and_does_not_disturb_the_first()
    {
        CommandResult? second = null;
        _cluster.BeforeRequest = async (node, request) =>
        {
            if (node == H3 && request is RolloutRequest.Activate)
                second = await _cluster.ApplyAsync(9, via: 1);
        };

        Assert.True((await _cluster.ApplyAsync(2)).Ok);
        Assert.Contains("a rollout from h1 is in progress", second!.Text);
        Assert.All(_cluster.Nodes, node => Assert.Equal([2], node.Activated));
    }

    [Fact]
    public async Task Partitioned_node_catches_up_with_the_revision_history_and_can_roll_back()
    {
        H3.IsUp = false;
        for (var weight = 2; weight <= 5; weight++)
            await _cluster.ApplyAsync(weight);
        H3.IsUp = true;
        await _cluster.SynchronizeAsync();
        Assert.Equal([(2, false), (3, false), (4, true)], H3.Coordinator.GetHistory().Select(row => (row.Revision, row.Running)));
        Assert.Equal(3, Directory.GetFiles(Path.Combine(H1.StoreFolder, "bundles")).Length);

        await H3.Coordinator.RollBackAsync(null, _cluster.Options);
        Assert.Equal([4, 4, 4], _cluster.Weights);
        await Assert.ThrowsAsync<RevisionException>(() => H3.Coordinator.RollBackAsync(1, _cluster.Options));
        await H3.Coordinator.RollBackAsync(0, _cluster.Options);
        Assert.Equal([1, 1, 1], _cluster.Weights);
    }

    [Fact]
    public async Task Node_reports_an_error_and_fails_to_start_if_a_revision_it_missed_conflicts_with_its_local_settings()
    {
        H3.WriteOwnFile("""
            ha.node.local-keys = [ha.frontends.own]
            ha.frontends.own { bind = ["10.77.0.11:18081"], backend = old }
            ha.backends.old.servers.s.address = "127.0.0.1:1"
            """);
        await H3.RestartAsync();
        H3.IsUp = false;
        await _cluster.ApplyAsync(2);
        H3.IsUp = true;

        await _cluster.SynchronizeAsync();

        Assert.Equal([ProblemKind.Revision, ProblemKind.RevisionOutdated], H3.ProblemKinds);
        Assert.Contains("ha.frontends.own.backend", H3.Problems.Current[0].Text);
        Assert.Contains("ha.frontends.own.backend", await H3.RestartAsync());
    }

    [Fact]
    public async Task Apply_is_rejected_without_a_majority_or_if_the_expected_revision_does_not_match()
    {
        await Assert.ThrowsAsync<RevisionException>(() => _cluster.ApplyAsync(2, options: _cluster.Options with { IfRevision = 7 }));
        _cluster.Nodes[1].IsUp = H3.IsUp = false;
        Assert.Contains("more than half", (await Assert.ThrowsAsync<RevisionException>(() => _cluster.ApplyAsync(2))).Message);
    }

    [Fact]
    public async Task Removing_a_frontend_requires_the_allow_removal_switch()
    {
        const string removal = "ha.frontends.www = null";
        Assert.Contains("-allow-removal", (await _cluster.ApplyAsync(2, removal)).Text);
        Assert.Single(H3.Services.Frontends);

        await _cluster.ApplyAsync(2, removal, _cluster.Options with { AllowsRemoval = true });
        Assert.Empty(H3.Services.Frontends);
    }

    [Theory]
    [InlineData("")]
    [InlineData("bundles")]
    public async Task Node_with_a_corrupt_revision_store_starts_only_if_a_peer_is_up_to_repair_the_store(string folder)
    {
        await _cluster.ApplyAsync(2);
        File.WriteAllText(Directory.GetFiles(Path.Combine(H3.StoreFolder, folder)).Min()!, "{");
        Array.ForEach(_cluster.Nodes, node => node.IsUp = false);
        Assert.Contains("is damaged", await H3.RestartAsync());

        H1.IsUp = true;
        Assert.Equal("", await H3.RestartAsync());
        Assert.Equal(2, H3.Weight);
    }

    [Fact]
    public async Task Cluster_wide_reload_changes_no_node_until_the_file_on_every_node_is_valid()
    {
        Array.ForEach(_cluster.Nodes, node => node.WriteOwnFile($"ha.backends.app.servers.s1.weight = {(node == H3 ? 999 : 2)}"));
        Assert.StartsWith("h3: ha.backends.app.servers.s1.weight = 999", (await H1.Coordinator.ReloadAsync("all", _cluster.Options)).Text);
        Assert.Equal([1, 1, 1], _cluster.Weights);

        H3.WriteOwnFile("ha.backends.app.servers.s1.weight = 2");
        Assert.True((await H1.Coordinator.ReloadAsync("all", _cluster.Options)).Changed);
        Assert.Equal([2, 2, 2], _cluster.Weights);
    }

    [Fact]
    public async Task Reload_and_apply_succeed_while_a_seed_node_is_stopped_and_list_that_node()
    {
        _cluster.StoppedSeeds = ["10.77.0.14:4053"];

        Assert.True((await H1.Coordinator.ReloadAsync("all", _cluster.Options)).Ok);
        Assert.True((await _cluster.ApplyAsync(2)).Ok);

        Assert.Contains(
            "These nodes are stopped and will read their configuration files when they start:\n  10.77.0.14:4053", _cluster.Progress);
        Assert.Contains("These nodes are stopped and will catch up when they start:\n  10.77.0.14:4053", _cluster.Progress);
    }

    [Fact]
    public async Task Apply_warns_if_a_second_assignment_to_a_rule_list_drops_earlier_rules()
    {
        Assert.True((await _cluster.ApplyAsync(2, "ha.frontends.www.rules = [deny]\nha.frontends.www.rules = [allow]")).Ok);

        Assert.Contains("note: ha.frontends.www.rules: a later assignment drops 1 of the rules", string.Join('\n', _cluster.Progress));
    }
}
