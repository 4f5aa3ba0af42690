using HaActors.Config;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;

namespace HaActors.Host.Tests.Rollout;

/// <summary>The node's side of <c>haactors edit</c> for its own file.</summary>
public sealed class DraftReloadTests : IDisposable
{
    private const string Weight = "ha.backends.app.servers.s1.weight = 9";

    private readonly RolloutCluster _cluster = new(count: 1);

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(true, 1)]
    [InlineData(false, 9)]
    public async Task Draft_finds_the_includes_of_the_file_that_it_replaces(bool isDryRun, int weight)
    {
        _cluster.Files.Write("more.conf", Weight);

        Assert.True((await RunAsync("include \"more.conf\"", isDryRun)).Ok);

        Assert.Equal(weight, H1.Weight);
    }

    [Fact]
    public async Task Draft_of_a_member_may_change_local_keys_only()
    {
        await _cluster.ApplyAsync(2);

        Assert.Contains("without --local", (await RunAsync($"ha.node.weight = 7\n{Weight}")).Text);
        Assert.Equal(100, H1.Services.Node.Weight);
        Assert.True((await RunAsync("ha.node.weight = 7")).Ok);
        Assert.Equal((7, 2), (H1.Services.Node.Weight, H1.Weight));
    }

    [Theory]
    [InlineData("ha.node.threads = 1", true, true)]
    [InlineData("ha.node.threads = 1", false, false)]
    [InlineData("ha.node.threads = many", true, false)]
    public async Task Valid_draft_that_needs_a_restart_is_accepted_on_request_but_not_activated(string line, bool allows, bool isAccepted)
    {
        Assert.Equal(isAccepted, (await RunAsync(line, allowsRestart: allows)).Ok);
        Assert.Empty(H1.Activated);
    }

    [Fact]
    public async Task Administrator_who_is_not_root_cannot_supply_a_draft()
    {
        var node = new ManagedNode(null!, null!) { Origin = new CommandOrigin("token", IsAuthenticated: true) };

        var result = await ConfigPalette.Commands.Single(command => command.Name == "reload")
            .RunAsync(node, [("-draft", H1.OwnFile), ("-replaces", H1.OwnFile)], _ => { }, CancellationToken.None);

        Assert.Contains("requires root", result.Text);
    }

    [Fact]
    public async Task Preview_rollout_and_reload_warn_of_a_variable_that_is_sent_as_text()
    {
        const string Header = "\nha.site-defaults.request-headers.X-User = \"$remote_user\"\n", Form = "set-header X-User %[auth_user]";

        Assert.True((await RunAsync(Header, isDryRun: true)).Ok);
        Assert.Contains(Form, string.Concat(_cluster.Progress));

        _cluster.Progress.Clear();
        Assert.True((await _cluster.ApplyAsync(2, Header)).Ok);
        Assert.Contains(Form, string.Concat(_cluster.Progress));
        Assert.Contains(Form, (await H1.Reloader.ReloadAsync()).Text);
    }

    private Task<CommandResult> RunAsync(string added, bool isDryRun = false, bool allowsRestart = false)
    {
        var draft = new ConfigDraft(_cluster.Files.Write("run/draft.conf", File.ReadAllText(H1.OwnFile) + added), H1.OwnFile);
        return new DraftReload(H1.Reloader, draft, _cluster.Progress.Enqueue) { IsDryRun = isDryRun, AllowsRestart = allowsRestart }
            .RunAsync();
    }
}
