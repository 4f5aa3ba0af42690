using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Rollout;

namespace HaActors.Host.Tests.Rollout;

/// <summary>The changes that <c>config apply</c> refuses, asks about or warns of.</summary>
public sealed class ApplyGuardTests : IDisposable
{
    private const string Sites = "ha.site-defaults { https = off }\nha.frontends.sites-http.bind = \"10.77.0.11:18081\"\n";
    private const string Shop = Sites + "ha.sites.\"shop.test\".to = \"10.0.0.21:80\"\n";
    private const string Wiki = "ha.sites.\"wiki.test\".to = \"10.0.0.22:80\"\n";
    private const string Blog = "ha.sites.\"blog.test\".to = \"10.0.0.23:80\"\n";
    private const string Maintenance = "ha.frontends.www.rules = [\"deny 503\"]";

    private readonly RolloutCluster _cluster = new();

    private RolloutOptions Terminal => _cluster.Options with { IsInteractive = true };

    private IEnumerable<string> SiteNames => _cluster.Nodes[2].Services.Sites.Select(site => site.Name);

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("ha.frontends.www.bind += \"10.77.0.11:18082\"", "TCP port 10.77.0.11:18082")]
    [InlineData(Wiki, "site wiki.test")]
    [InlineData("ha.sites.\"shop.test\".aliases = [www.shop.test]", "site www.shop.test")]
    public async Task Removal_of_a_port_or_site_asks_on_a_terminal_and_warns_a_script(string part, string removed)
    {
        Assert.Null((await _cluster.ApplyAsync(2, Shop + part)).Warning);

        var asked = await _cluster.ApplyAsync(3, Shop, Terminal);
        Assert.False(asked.Ok);
        Assert.Equal(["-allow-removal", "yes", "-if-revision", "1"], asked.Confirmation!.Arguments);
        Assert.Equal([2, 2, 2], _cluster.Weights);

        var warned = await _cluster.ApplyAsync(3, Shop);
        Assert.True(warned.Ok);
        Assert.Contains($"The change removed {removed}.", warned.Warning);
        Assert.Equal([3, 3, 3], _cluster.Weights);
    }

    [Fact]
    public async Task Allowed_removal_has_neither_a_question_nor_a_warning()
    {
        await _cluster.ApplyAsync(2, Shop + Wiki);

        var result = await _cluster.ApplyAsync(2, Shop, Terminal with { AllowsRemoval = true });

        Assert.Equal((true, null, null), (result.Ok, result.Warning, result.Confirmation));
    }

    [Fact]
    public async Task Rule_that_rejects_every_request_asks_on_a_terminal_and_warns_a_script()
    {
        _cluster.RequestsOf = node => node.Weight == 2 ? ServiceState.Down : ServiceState.Served;

        var asked = await _cluster.ApplyAsync(2, Maintenance, Terminal);
        Assert.Equal(["-watch", "no", "-if-revision", "0"], asked.Confirmation!.Arguments);
        Assert.Equal([1, 1, 1], _cluster.Weights);

        var warned = await _cluster.ApplyAsync(2, Maintenance);
        Assert.Contains("All requests to frontend www are rejected now.", warned.Warning);
        Assert.Equal([2, 2, 2], _cluster.Weights);
    }

    [Theory]
    [InlineData("", false)]
    [InlineData(Maintenance, true)]
    public async Task Rejection_is_rolled_back_if_no_rule_changed_or_a_backend_fails_too(string part, bool failsOnLastNode)
    {
        _cluster.RequestsOf = node => node.Weight == 2 ? ServiceState.Down : ServiceState.Served;
        _cluster.StateOf = node => failsOnLastNode && node is { Name: "h3", Weight: 2 } ? ServiceState.Down : ServiceState.Served;

        Assert.Contains("Rolled back", (await _cluster.ApplyAsync(2, part)).Text);
        Assert.Equal([1, 1, 1], _cluster.Weights);
    }

    [Theory]
    [InlineData(Wiki, "ha.sites.wiki.test.to")]
    [InlineData("ha.sites.\"shop.test\".allow = \"10.0.0.0/8\"\n", "ha.sites.shop.test.allow")]
    [InlineData("ha.backends.app.servers.s1.weight = 7\n", "ha.backends.app.servers.s1.weight")]
    public async Task Own_file_that_lacks_a_change_from_another_node_is_refused_until_it_has_that_change(string change, string key)
    {
        await StartWithShopAsync();
        await ApplyOwnFileAsync(0, Shop + change);

        var refused = await ApplyOwnFileAsync(1, Shop + Blog);
        Assert.False(refused.Ok);
        Assert.Contains($"would undo cluster revision 1, which alice applied on h1: {key}.", refused.Text);
        Assert.DoesNotContain("blog.test", SiteNames);

        Assert.True((await ApplyOwnFileAsync(1, Shop + change + Blog)).Ok);
        Assert.Contains("blog.test", SiteNames);
    }

    [Fact]
    public async Task Stale_file_is_detected_after_later_revisions_and_a_restart()
    {
        await StartWithShopAsync();
        await ApplyOwnFileAsync(0, Shop + Wiki);
        await _cluster.ApplyAsync(2, Shop + Wiki, via: 1);
        await _cluster.Nodes[1].RestartAsync();

        Assert.Contains("would undo cluster revision 1", (await ApplyOwnFileAsync(1, Shop + Blog)).Text);
        Assert.True((await ApplyOwnFileAsync(1, Shop + Blog, _cluster.Options with { AllowsRemoval = true })).Ok);
    }

    [Fact]
    public async Task Site_can_be_removed_from_a_file_that_had_it_or_with_another_file()
    {
        await StartWithShopAsync();
        await ApplyOwnFileAsync(0, Shop + Wiki + Blog);

        Assert.True((await ApplyOwnFileAsync(0, Shop + Wiki)).Ok);
        Assert.True((await _cluster.ApplyAsync(1, Shop, via: 1)).Ok);
        Assert.Equal(["shop.test"], SiteNames);
    }

    [Fact]
    public async Task Own_file_may_undo_a_change_that_was_applied_on_the_same_node()
    {
        await StartWithShopAsync();
        await _cluster.ApplyAsync(2, Shop + Wiki);

        Assert.True((await ApplyOwnFileAsync(0, Shop)).Ok);
    }

    [Fact]
    public async Task New_seed_does_not_block_a_reload_and_is_contacted_before_it_counts()
    {
        var node = _cluster.Nodes[0];
        node.Seeds = [.. node.Seeds, "h4"];
        node.WriteOwnFile("ha.backends.app.servers.s1.weight = 2");

        var result = await node.Reloader.ReloadAsync();

        Assert.Equal(4, node.Reloader.Members.Contacts.Length);
        Assert.Equal((true, 2, 3), (result.Ok, node.Weight, node.Services.Seeds.Length));
        await node.RestartAsync();
        Assert.Equal(4, node.Services.Seeds.Length);
    }

    private async Task StartWithShopAsync()
    {
        foreach (var node in _cluster.Nodes)
        {
            node.WriteOwnFile(Shop);
            Assert.True((await node.Reloader.ReloadAsync()).Ok);
        }

        await _cluster.SynchronizeAsync();
    }

    private Task<CommandResult> ApplyOwnFileAsync(int via, string more, RolloutOptions? options = null)
    {
        var node = _cluster.Nodes[via];
        node.WriteOwnFile(more);
        return node.Coordinator.ApplyAsync(() => ConfigLoader.Load(node.OwnFile), options ?? _cluster.Options);
    }
}
