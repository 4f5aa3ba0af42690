using HaActors.Config;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;

namespace HaActors.Host.Tests.Rollout;

/// <summary>The weight of a server is an environment variable, which is 5 in revision 1.</summary>
public sealed class VariableTests : IDisposable
{
    private const string Name = "HA_VARIABLE_TESTS", Line = $"ha.backends.app.servers.s1.weight = ${{{Name}}} # Why\n";

    private readonly RolloutCluster _cluster = new(count: 2);

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    private RolloutCluster.Node H2 => _cluster.Nodes[1];

    private RolloutOptions WithVariables => _cluster.Options with { RestoresVariables = true };

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("6")]
    [InlineData(null)]
    public async Task Edit_and_apply_keep_the_value_whatever_the_node_has(string? own)
    {
        await StartAsync();
        await RestartAsync(H2, own);

        await EditAsync(H2, "ha.backends.app.retries = 1\n");
        Assert.True((await _cluster.ApplyAsync(1, Line, via: 1)).Ok);

        Assert.Equal([5, 5], _cluster.Weights);
        Assert.Contains(Line, H2.Coordinator.Export());
        Assert.Equal(own is not null, H2.Problems.Current.Any(problem => problem.Text.Contains(Name)));
        Assert.DoesNotContain(H2.Problems.Current, problem => problem.Text.Contains('6'));
    }

    [Fact]
    public async Task Value_changes_with_the_last_restart_and_the_value_of_a_rollback_stays()
    {
        await StartAsync();
        await RestartAsync(H2, "6");
        Assert.Equal([5, 5], _cluster.Weights);
        var export = H2.Coordinator.Export();

        await RestartAsync(H1, "6");
        Assert.Equal([6, 6], _cluster.Weights);
        Assert.All(_cluster.Nodes, node => Assert.Empty(node.Problems.Current));
        Assert.True((await H2.Coordinator.ApplyAsync(() => ConfigLoader.FromText("export", export), _cluster.Options)).Ok);

        Assert.True((await H1.Coordinator.RollBackAsync(null, WithVariables)).Ok);
        await RestartAsync(H1, "6");
        await EditAsync(H2, "# Unrelated\n");
        Assert.Equal([5, 5], _cluster.Weights);
    }

    [Theory]
    [InlineData(null, false)]
    [InlineData(null, true)]
    [InlineData(1, true)]
    public async Task Rollback_undoes_the_edit_before_a_rotation_and_keeps_the_value(int? target, bool restoresFiles)
    {
        await StartAsync();
        await EditAsync(H1, "# Mistake\n");
        await RotateAsync("6");

        var result = await H2.Coordinator.RollBackAsync(target, _cluster.Options, restoresFiles ? RollbackFiles.Restore : default);

        Assert.Equal([6, 6], _cluster.Weights);
        Assert.DoesNotContain("Mistake", H1.Coordinator.Export());
        Assert.Matches($"{Name}.*rollback --to 1 .*--variables", result.Warning);
        Assert.All(_cluster.Nodes, node => Assert.Empty(node.Problems.Current));
        Assert.True((await H2.Coordinator.RollBackAsync(1, WithVariables)).Ok);
        Assert.Equal([5, 5], _cluster.Weights);
    }

    [Fact]
    public async Task Rollback_keeps_a_value_that_a_deployment_has_changed()
    {
        await StartAsync();
        await RestartAsync(H1, "6");
        await _cluster.ApplyAsync(1, $"{Line}ha.backends.app.retries = 1\n", _cluster.Options with { Variables = [Name] });

        Assert.True((await H2.Coordinator.RollBackAsync(null, _cluster.Options)).Ok);

        Assert.Equal([6, 6], _cluster.Weights);
        Assert.DoesNotContain("retries", H1.Coordinator.Export());
    }

    [Theory]
    [InlineData("7", "7", 7)]
    [InlineData("7", "8", 6)]
    [InlineData(null, null, 6)]
    public async Task Variable_that_returns_with_a_rollback_has_the_agreed_or_last_value(string? first, string? second, int expected)
    {
        await StartAsync();
        await RotateAsync("6");
        await _cluster.ApplyAsync(2);
        await RestartAsync(H1, first);
        await RestartAsync(H2, second);

        Assert.True((await H1.Coordinator.RollBackAsync(1, _cluster.Options)).Ok);

        Assert.Equal([expected, expected], _cluster.Weights);
    }

    [Fact]
    public async Task Rollback_keeps_the_file_that_a_variable_names_now()
    {
        const string Banned = $"ha.clients.banned = [${{{Name}}}]\n";
        await RotateAsync(_cluster.Files.Write("first", "10.1.0.0/16"));
        await _cluster.ApplyAsync(2, Banned);
        await _cluster.ApplyAsync(3, Banned);
        var second = _cluster.Files.Write("second", "10.2.0.0/16");
        await RotateAsync(second);
        File.Delete(second);

        Assert.True((await H1.Coordinator.RollBackAsync(null, _cluster.Options)).Ok);

        Assert.Equal((2, "10.2.0.0/16"), (H2.Weight, $"{Assert.Single(H2.Services.Clients.Banned)}"));
    }

    [Fact]
    public async Task Rollback_to_the_own_files_needs_the_flag_if_a_node_has_another_value()
    {
        await StartAsync();
        await RestartAsync(H2, "6");

        var error = await Assert.ThrowsAsync<RevisionException>(() => H1.Coordinator.RollBackAsync(0, _cluster.Options));

        Assert.Contains("rollback --to 0 --variables", error.Message);
        Assert.True((await H1.Coordinator.RollBackAsync(0, WithVariables)).Ok);
    }

    [Fact]
    public async Task Automatic_rollback_undoes_the_value_of_the_change_that_it_watches()
    {
        await StartAsync();
        await RestartAsync(H1, "6");
        _cluster.StateOf = node => node.Weight == 6 ? ServiceState.Down : ServiceState.Served;

        Assert.True((await _cluster.ApplyAsync(1, Line, _cluster.Options with { Variables = [Name] })).IsRolledBack);

        Assert.Equal([5, 5], _cluster.Weights);
    }

    [Fact]
    public async Task Apply_does_not_wait_for_the_automatic_rotation()
    {
        await StartAsync();
        await RestartAsync(H2, "6");
        H1.Variables[Name] = "6";
        await H1.RestartAsync();

        await _cluster.ApplyAsync(1, Line);

        Assert.Equal([6, 6], _cluster.Weights);
    }

    [Theory]
    [InlineData(false, 6)]
    [InlineData(true, 5)]
    public async Task Stopped_member_delays_a_rotation_and_its_departure_does_not_complete_it(bool leaves, int expected)
    {
        await StartAsync();
        await RestartAsync(H2, "6");
        H2.IsUp = false;
        await RestartAsync(H1, "6");
        Assert.Equal(5, H1.Weight);

        if (leaves)
            _cluster.Forgotten.Add(H2.Name);
        await RestartAsync(leaves ? H1 : H2, "6");

        Assert.Equal(expected, H1.Weight);
    }

    [Fact]
    public async Task Values_that_differed_before_the_upgrade_need_a_command_that_names_them()
    {
        await StartAsync();
        foreach (var node in _cluster.Nodes)
        {
            File.Delete($"{node.StoreFolder}/variables.json");
            await RestartAsync(node, "6");
        }

        Assert.Equal([5, 5], _cluster.Weights);
        Assert.EndsWith($"config publish --variable {Name}", Assert.Single(H1.Problems.Current).Text);

        Assert.True((await H1.Coordinator.PublishVariablesAsync(_cluster.Options with { Variables = [Name] })).Ok);

        Assert.Equal([6, 6], _cluster.Weights);
        Assert.Empty(H1.Problems.Current);
    }

    [Fact]
    public async Task New_variable_on_which_the_nodes_disagree_must_be_named()
    {
        await RestartAsync(H1, "5");
        await RestartAsync(H2, "6");

        Assert.Contains("another value on h2", (await Assert.ThrowsAsync<RevisionException>(() => _cluster.ApplyAsync(1, Line))).Message);
        await Assert.ThrowsAsync<RevisionException>(() => _cluster.ApplyAsync(1, Line, _cluster.Options with { Variables = ["OTHER"] }));
        await _cluster.ApplyAsync(1, Line, _cluster.Options with { Variables = [Name] });

        Assert.Equal([5, 5], _cluster.Weights);
    }

    [Fact]
    public async Task Optional_variable_stays_unset_although_the_editing_process_has_it()
    {
        const string Optional = "HA_VARIABLE_TESTS_OPTIONAL";
        await _cluster.ApplyAsync(2, $"ha.backends.app.servers.s1.weight = ${{?{Optional}}}\n");
        Environment.SetEnvironmentVariable(Optional, "9");

        await EditAsync(H1, "ha.backends.app.retries = 1\n");

        Environment.SetEnvironmentVariable(Optional, null);
        Assert.Equal([2, 2], _cluster.Weights);
    }

    private async Task StartAsync()
    {
        await RotateAsync("5");
        Assert.True((await _cluster.ApplyAsync(1, Line)).Ok);
    }

    private async Task RotateAsync(string value)
    {
        await RestartAsync(H1, value);
        await RestartAsync(H2, value);
    }

    private async Task RestartAsync(RolloutCluster.Node node, string? value)
    {
        node.Variables.Clear();
        if (value is not null)
            node.Variables[Name] = value;
        Assert.Empty(await node.RestartAsync());
        foreach (var each in _cluster.Nodes.Where(each => each.IsUp).Prepend(node))
            await each.PollAsync();
    }

    private async Task EditAsync(RolloutCluster.Node node, string addition)
    {
        var draft = _cluster.Files.Write(EditDraft.CreateName(), node.Coordinator.Export() + addition);
        var options = _cluster.Options with { Comment = EditDraft.Comment };
        Assert.True((await node.Coordinator.ApplyAsync(() => ConfigLoader.Load(draft), options)).Ok);
    }
}
