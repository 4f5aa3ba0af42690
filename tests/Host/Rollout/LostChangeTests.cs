using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;

namespace HaActors.Host.Tests.Rollout;

/// <summary>An apply is judged by the changes that it lacks. The cluster keeps three revisions.</summary>
public sealed class LostChangeTests : IAsyncLifetime
{
    private const string Shop = """
        ha.site-defaults.https = off
        ha.frontends.sites-http.bind = "10.77.0.11:18081"
        ha.sites.shop { to = ["10.0.0.21:80"], rules = ["set-header A 1"] }

        """;

    private const string Wiki = "ha.sites.wiki.to = \"10.0.0.22:80\"\n", Blog = "ha.sites.blog.to = \"10.0.0.23:80\"\n";
    private const string Header = "ha.sites.shop.rules += \"set-header B 2\"\n", Deny = "ha.sites.shop.deny = [\"192.0.2.1\"]\n";

    private readonly RolloutCluster _cluster = new(count: 2);
    private string _export = "";

    public async ValueTask InitializeAsync()
    {
        Assert.True((await _cluster.ApplyAsync(2, Shop)).Ok);
        _export = _cluster.Nodes[0].Coordinator.Export();
    }

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Repository_that_keeps_the_first_line_is_applied_on_any_node_after_its_base_has_left_the_history()
    {
        var text = _export;
        for (var commit = 0; commit < 6; commit++)
        {
            text += $"ha.sites.site{commit}.to = \"10.0.0.30:80\"\n";
            var result = await ApplyAsync(text, via: commit % 2, $"checkout{commit}.conf");
            Assert.Equal((true, null), (result.Ok, result.Warning));
        }

        Assert.Contains("would undo cluster revision 7", (await ApplyAsync(_export + Wiki, via: 0)).Text);
    }

    [Theory]
    [InlineData(Wiki, Wiki + Blog, true)]
    [InlineData(Wiki, Blog, false)]
    [InlineData(Header, Header + "ha.sites.shop.rules += \"set-header C 3\"", true)]
    [InlineData(Header, "ha.sites.shop.rules += \"set-header C 3\"", false)]
    [InlineData(Deny, "ha.sites.shop.deny = [\"192.0.2.2\"]", false)]
    [InlineData("ha.backends.app.check { }\n", "ha.backends.app.check { type = tcp }", true)]
    public async Task Export_is_accepted_only_with_the_change_of_another_copy(string first, string second, bool isAccepted)
    {
        Assert.True((await ApplyAsync(_export + first, via: 0)).Ok);

        var result = await ApplyAsync(_export + second, via: 1);

        Assert.Equal((isAccepted, null), (result.Ok, result.Warning));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Export_may_replace_a_value_of_another_copy_but_not_of_an_edit(bool isEdit)
    {
        Assert.True((await (isEdit ? EditAsync(Wiki) : ApplyAsync(_export + Wiki, via: 0))).Ok);

        var result = await ApplyAsync(_export + Wiki.Replace(".22", ".24"), via: 1);

        Assert.Equal(!isEdit, result.Ok);
        Assert.Contains("cluster revision 2, which alice applied on h1: ha.sites.wiki.to", result.Warning ?? result.Text);
    }

    [Fact]
    public async Task Export_that_has_caught_up_with_an_edit_is_accepted()
    {
        await EditAsync(Deny);

        Assert.False((await ApplyAsync(_export + Wiki, via: 1)).Ok);
        Assert.True((await ApplyAsync(_export + Wiki + Deny, via: 1)).Ok);
    }

    [Theory]
    [InlineData(Deny)]
    [InlineData("ha.sites.shop.allow = \"10.0.0.0/8\"\n")]
    [InlineData("ha.sites.shop.rules += \"deny if { src 192.0.2.1 }\"\n")]
    [InlineData("ha.sites.shop.rules += \"return 403 if { src 192.0.2.1 }\"\n")]
    [InlineData("ha.clients.banned = [\"192.0.2.1\"]\n")]
    public async Task Script_drops_the_refusal_of_an_edit_only_with_the_flag(string refusal)
    {
        await EditAsync(refusal);
        await EditAsync(Wiki);

        var result = await _cluster.ApplyAsync(3, Shop + Wiki + Header, via: 1);

        Assert.Matches("(?s)drops a refusal.*cluster revision 2.*add --allow-removal", result.Text);
        Assert.Equal([2, 2], _cluster.Weights);
        Assert.True((await _cluster.ApplyAsync(3, Shop, _cluster.Options with { AllowsRemoval = true })).Ok);
        Assert.True((await _cluster.ApplyAsync(4, Shop)).Ok);
    }

    [Fact]
    public async Task Script_may_drop_a_refusal_that_its_file_has_had_and_any_other_edit()
    {
        await EditAsync(Deny + Header);
        Assert.True((await _cluster.ApplyAsync(3, Shop + Deny)).Ok);
        await EditAsync(Header);

        var result = await _cluster.ApplyAsync(4, Shop);

        Assert.True(result.Ok, result.Text);
        Assert.Contains("undoes cluster revision 4", result.Warning);
    }

    [Theory]
    [InlineData(Wiki, true)]
    [InlineData("ha.clients.banned = [\"192.0.2.9\"]\n", false)]
    public async Task Script_that_replaces_a_stricter_file_is_judged_by_the_edit_that_it_drops(string edit, bool isApplied)
    {
        var list = _cluster.Files.Write("deny.lst", "192.0.2.1\n");
        var text = Shop + $"ha.sites.shop.deny = [\"{list}\"]\n";
        Assert.True((await _cluster.ApplyAsync(2, text)).Ok);
        Assert.True((await EditAsync(edit)).Ok);
        File.WriteAllText(list, "192.0.2.1\n192.0.2.2\n");
        Assert.True((await _cluster.Nodes[0].ReloadAsync()).Ok);
        File.WriteAllText(list, "192.0.2.1\n");

        var result = await _cluster.ApplyAsync(3, text, _cluster.Options with { Published = [list] });

        Assert.Equal(isApplied, result.Ok);
        Assert.Contains(isApplied ? "undoes cluster revision 3" : "drops a refusal", isApplied ? result.Warning : result.Text);
    }

    private Task<CommandResult> EditAsync(string addition) => ApplyAsync(
        _cluster.Nodes[0].Coordinator.Export() + addition, via: 0, EditDraft.CreateName(), _cluster.Options with { Comment = "edit" });

    private Task<CommandResult> ApplyAsync(string text, int via, string file = "export.conf", RolloutOptions? options = null) =>
        _cluster.Nodes[via].Coordinator.ApplyAsync(() => ConfigLoader.Load(_cluster.Files.Write(file, text)), options ?? _cluster.Options);
}
