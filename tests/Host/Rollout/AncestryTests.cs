using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Net.Status;

namespace HaActors.Host.Tests.Rollout;

/// <summary>Majorities, forks and newcomers.</summary>
public sealed class AncestryTests : IDisposable
{
    private readonly RolloutCluster _cluster = new();

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    private RolloutCluster.Node H2 => _cluster.Nodes[1];

    private RolloutCluster.Node H3 => _cluster.Nodes[2];

    private RolloutOptions Forced => _cluster.Options with { AllowsMinority = true };

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Stopped_nodes_count_toward_the_majority_even_if_they_are_not_seeds()
    {
        await RestartWithSeedsAsync(H1, "h1");
        await _cluster.ApplyAsync(2);
        _cluster.Isolate(H1);
        await H1.RestartAsync();

        Assert.Contains("h2, h3", (await Assert.ThrowsAsync<RevisionException>(() => _cluster.ApplyAsync(3))).Message);
        Assert.True((await _cluster.ApplyAsync(3, options: Forced)).Ok);
    }

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 0)]
    public void Node_without_revisions_follows_a_single_peer_only_if_it_has_no_shared_keys(bool isBlank, int expected)
    {
        var peer = new ClusterNode("h1", "10.0.0.11:4053");
        var history = RevisionHistory.Empty.Append(new Revision(0, 0, "bundle", "h1", "", ""), [], keep: 2) with { Nodes = [peer] };
        var comparison = new HistoryComparison("10.0.0.12:4053", [], [new PeerHistory(peer, history)]) { IsBlank = isBlank };

        Assert.Equal(expected, comparison.Follow(RevisionHistory.Empty).Head.Number);
    }

    [Fact]
    public async Task Only_one_side_of_a_split_pair_accepts_a_change()
    {
        using var pair = new RolloutCluster(2);
        pair.Isolate(pair.Nodes[0]);
        Assert.True((await pair.ApplyAsync(2)).Ok);
        pair.Isolate(pair.Nodes[1]);
        Assert.Contains("needs h1", (await Assert.ThrowsAsync<RevisionException>(() => pair.ApplyAsync(3, via: 1))).Message);

        pair.Isolate(pair.Nodes);
        await pair.SynchronizeAsync();
        Assert.Equal([2, 2], pair.Weights);
    }

    [Theory]
    [InlineData(-3650, true)]
    [InlineData(3650, false)]
    public async Task Fork_is_kept_and_reported_whatever_the_clocks_show_until_it_is_resolved(int days, bool keepsFork)
    {
        await _cluster.ApplyAsync(2);
        _cluster.Isolate(H1, H2);
        await _cluster.ApplyAsync(3);
        _cluster.Isolate(H3);
        _cluster.Clock.Start += TimeSpan.FromDays(days);
        await _cluster.ApplyAsync(4, options: Forced, via: 2);
        _cluster.Isolate(_cluster.Nodes);
        await H3.RestartAsync();
        await _cluster.SynchronizeAsync();

        Assert.Equal([3, 3, 4], _cluster.Weights);
        Assert.Equal([ProblemKind.RevisionFork], H1.ProblemKinds);
        Assert.Equal([ProblemKind.RevisionFork, ProblemKind.RevisionOutdated], H3.ProblemKinds);
        Assert.Contains("config resolve", (await Assert.ThrowsAsync<RevisionException>(() => _cluster.ApplyAsync(5))).Message);
        await Assert.ThrowsAsync<RevisionException>(() => H1.Coordinator.ResolveAsync("typo", _cluster.Options));

        // The fork outlives the node that made it.
        _cluster.Isolate(H1, H2);
        await H1.RestartAsync();
        var fork = Assert.Single(H1.Coordinator.GetHistory(), row => row.Fork);
        Assert.True((await H1.Coordinator.ResolveAsync(keepsFork ? fork.Id : "current", _cluster.Options)).Ok);
        H3.IsUp = true;
        await _cluster.SynchronizeAsync();
        Assert.All(_cluster.Nodes, node => Assert.Equal(keepsFork ? 4 : 3, node.Weight));
        Assert.All(_cluster.Nodes, node => Assert.Empty(node.ProblemKinds));

        var rollback = H1.Coordinator.RollBackAsync(null, _cluster.Options);
        if (keepsFork)
            Assert.True((await rollback).Ok);
        else
            Assert.Contains("-to", (await Assert.ThrowsAsync<RevisionException>(() => rollback)).Message);
        Assert.Equal([3, 3, 3], _cluster.Weights);
    }

    [Theory]
    [InlineData(2, "h1 h2", 2)]
    [InlineData(2, "h1", 2)]
    [InlineData(2, "h1 h2 h3", 2)]
    [InlineData(1, "h1 h2", 1)]
    [InlineData(1, "h1 h2 h3", 9)]
    public async Task Newcomer_that_was_tried_alone_does_not_displace_the_site(int siteWeight, string seeds, int newcomerWeight)
    {
        await CreateSiteAndNewcomerAsync(siteWeight);

        _cluster.Isolate(_cluster.Nodes);
        await RestartWithSeedsAsync(H3, seeds);
        await _cluster.SynchronizeAsync();
        await RestartWithSeedsAsync(H1, "h1 h2 h3");
        await _cluster.SynchronizeAsync();

        Assert.Equal([siteWeight, siteWeight, newcomerWeight], _cluster.Weights);
        Assert.Contains("of another cluster", Assert.Single(H1.Problems.Current).Text);
        Assert.Equal(newcomerWeight != siteWeight, H3.ProblemKinds.Contains(ProblemKind.RevisionOutdated));
        Assert.True((await H1.Coordinator.ResolveAsync("current", _cluster.Options)).Ok);
        Assert.All(_cluster.Nodes, node => Assert.Equal(siteWeight, node.Weight));
        Assert.All(_cluster.Nodes, node => Assert.Empty(node.ProblemKinds));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Newcomer_that_starts_first_after_a_power_cut_does_not_displace_the_site(int siteWeight)
    {
        await CreateSiteAndNewcomerAsync(siteWeight);

        foreach (var node in new[] { H3, H1, H2 })
            await RestartWithSeedsAsync(node, "h1 h2 h3");
        await _cluster.SynchronizeAsync();

        Assert.Equal([siteWeight, siteWeight, 9], _cluster.Weights);
    }

    [Fact]
    public async Task Empty_machine_that_joins_a_single_node_starts_with_its_revision()
    {
        _cluster.Isolate(H1);
        await RestartWithSeedsAsync(H1, "h1");
        await _cluster.ApplyAsync(2);

        await RestartWithSeedsAsync(H2, "h1 h2 h3");

        Assert.Equal(2, H2.Weight);
    }

    [Fact]
    public async Task Node_that_missed_more_revisions_than_the_history_keeps_is_not_a_fork()
    {
        await _cluster.ApplyAsync(2);
        H3.IsUp = false;
        for (var weight = 3; weight <= 7; weight++)
            await _cluster.ApplyAsync(weight);

        H3.IsUp = true;
        await _cluster.SynchronizeAsync();

        Assert.Equal(7, H3.Weight);
        Assert.Empty(H3.ProblemKinds);
    }

    [Fact]
    public void Largest_history_fits_into_a_cluster_message()
    {
        static RevisionHistory Create(int node, int length) => Enumerable.Range(0, length).Aggregate(RevisionHistory.Empty, (history, _) =>
            history.Append(new Revision(0, 1_800_000_000_000, new('a', 64), $"{node:d63}", new('i', 64), new('\u00e4', 200)), [], 50));

        var largest =
            Create(0, RevisionHistory.MaxLineage + 1).WithForks(Enumerable.Range(1, 10).Select(node => Create(node, 60).AsFork()));

        Assert.InRange(RevisionJson.Encode(largest).Length, 100_000, 120_000);
    }

    private static async Task RestartWithSeedsAsync(RolloutCluster.Node node, string seeds)
    {
        node.Seeds = seeds.Split(' ');
        node.WriteOwnFile("");
        Assert.Equal("", await node.RestartAsync());
    }

    /// <param name="siteWeight">1 for a site that still runs its own files.</param>
    private async Task CreateSiteAndNewcomerAsync(int siteWeight)
    {
        _cluster.Isolate(H1, H2);
        await RestartWithSeedsAsync(H1, "h1 h2");
        await RestartWithSeedsAsync(H2, "h1 h2");
        await _cluster.SynchronizeAsync();
        if (siteWeight > 1)
            await _cluster.ApplyAsync(siteWeight);
        _cluster.Isolate(H3);
        _cluster.Clock.Start += TimeSpan.FromDays(1);
        await RestartWithSeedsAsync(H3, "h3");
        await _cluster.ApplyAsync(8, via: 2);
        await _cluster.ApplyAsync(9, via: 2);
    }
}
