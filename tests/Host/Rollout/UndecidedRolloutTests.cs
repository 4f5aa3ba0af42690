using HaActors.Config;
using HaActors.Host.Cli;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Rollout;

/// <summary>A cluster that was restarted with a setting which the last release accepted, and which now needs a decision.</summary>
public sealed class UndecidedRolloutTests : IAsyncLifetime
{
    private const string Service = "\nha.services.db { listen = \"10.77.0.11:17000\", to = \"127.0.0.1:7000\" }\n";
    private const string Undecided = Service + "ha.services.db.allow = []\n";
    private const string Advice = "0.0.0.0/0";

    private readonly RolloutCluster _cluster = new(2);

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    private IEnumerable<int> Counts => _cluster.Nodes.Select(node => node.Reloader.Loaded.Undecided.Length);

    public async ValueTask InitializeAsync()
    {
        foreach (var node in _cluster.Nodes)
        {
            node.WriteOwnFile(Undecided);
            Assert.Equal("", await node.RestartAsync());
        }
    }

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task Reload_and_apply_are_refused_with_the_line_to_write()
    {
        var reload = await H1.ReloadAsync();

        Assert.False(reload.Ok);
        Assert.Contains(Advice, reload.Text);
        Assert.Contains(Advice, (await Assert.ThrowsAsync<RevisionException>(() => _cluster.ApplyAsync(2, Undecided))).Message);
        Assert.Equal([1, 1], Counts);
    }

    [Fact]
    public async Task Edit_keeps_the_setting_until_it_decides_and_a_rollback_restores_it()
    {
        Assert.True((await EditAsync(2, Undecided)).Ok);
        Assert.Equal([1, 1], Counts);
        Assert.True((await EditAsync(2, Service)).Ok);
        Assert.Equal([0, 0], Counts);
        await Assert.ThrowsAsync<RevisionException>(() => EditAsync(3, Undecided));

        Assert.True((await H1.Coordinator.RollBackAsync(null, _cluster.Options)).Ok);

        Assert.Equal([1, 1], Counts);
    }

    [Fact]
    public async Task Rollback_of_the_first_revision_returns_to_the_own_files()
    {
        Assert.True((await _cluster.ApplyAsync(2, Service)).Ok);
        Assert.Equal([0, 0], Counts);

        Assert.True((await H1.Coordinator.RollBackAsync(0, _cluster.Options)).Ok);

        Assert.Equal([1, 1], Counts);
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("ha.service-defaults.allow = [127.0.0.1]", false)]
    public async Task Guard_that_an_unset_variable_has_removed_from_the_revision_stays_undecided(string defaults, bool isNamed)
    {
        var text = Service + "ha.services.db.allow = ${?HA_UNSET}\n" + defaults;
        Assert.True((await EditAsync(2, text)).Ok);
        using var errors = new StringWriter();

        var status = CheckCommand.Run(H1.OwnFile, TestConfig.Machine, TextWriter.Null, errors, H1.StateFolder);

        Assert.Equal(isNamed ? 1 : 0, status);
        Assert.Equal(isNamed, $"{errors}".Contains("ha.services.db.allow: is empty because its variable is not set"));
        Assert.Equal([status, status], Counts);
        Assert.True((await EditAsync(3, text)).Ok);
    }

    [Theory]
    [InlineData("", """paths."/a".allow = []""")]
    [InlineData("", """paths."/a".deny = [${?HA_UNSET}]""")]
    [InlineData("none = []", """allow = 10.0.0.0/8, paths."/a".allow = ${none}""")]
    [InlineData("key = \"\"", """rules = ["deny unless { hdr(x-key) "${key}" }"]""")]
    public async Task Revision_with_an_empty_key_of_a_site_opens_as_undecided(string variables, string keys)
    {
        var text = $"\n{variables}\nha.sites.\":18080\" {{ respond = 200, {keys} }}\n";
        H1.WriteOwnFile(text);
        Assert.Equal("", await H1.RestartAsync());
        Assert.True((await EditAsync(2, text)).Ok);

        Assert.Equal("", await _cluster.Nodes[1].RestartAsync());

        Assert.All(_cluster.Nodes, node => Assert.StartsWith("ha.sites.:18080.", Assert.Single(node.Reloader.Loaded.Undecided).Path));
    }

    [Fact]
    public async Task Rule_that_an_unset_variable_opens_cannot_be_applied()
    {
        var text = Service + """ha.sites.":80" { respond = 200, rules = ["deny unless { hdr(x-key) "${?HA_UNSET}" }"] }""";

        var error = await Assert.ThrowsAsync<RevisionException>(() => _cluster.ApplyAsync(2, text));

        Assert.Contains("HA_UNSET is empty or not set", error.Message);
    }

    private Task<CommandResult> EditAsync(int weight, string more)
    {
        var draft = _cluster.Files.Write(EditDraft.CreateName(), RolloutCluster.Shared(weight) + more);
        return H1.Coordinator.ApplyAsync(() => ConfigLoader.Load(draft), _cluster.Options with { Comment = EditDraft.Comment });
    }
}
