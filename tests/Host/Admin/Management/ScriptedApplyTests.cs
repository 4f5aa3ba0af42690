using System.Text.Json.Nodes;
using HaActors.Host.Admin.Management;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Host.Tests.Rollout;

namespace HaActors.Host.Tests.Admin.Management;

/// <summary>The <c>config</c> commands as a tool or another account uses them: without a file that the node reads, and with JSON.</summary>
public sealed class ScriptedApplyTests : IDisposable
{
    private const string Sites = "ha.site-defaults { https = off }\nha.frontends.sites-http.bind = \"10.77.0.11:18081\"\n"
        + "ha.sites.\"shop.test\".to = \"10.0.0.21:80\"\n";

    private readonly RolloutCluster _cluster = new();

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task Json_has_the_changes_the_removals_and_the_warnings()
    {
        await _cluster.ApplyAsync(2, Sites + "ha.sites.\"wiki.test\".to = \"10.0.0.22:80\"\n");

        var json = await RunJsonAsync("apply", "-content", RolloutCluster.Shared(3) + Sites);

        Assert.Equal((true, true, false), ((bool)json["ok"]!, (bool)json["differs"]!, (bool)json["rolledBack"]!));
        Assert.Equal(["site wiki.test"], TextsOf(json["removed"]));
        Assert.Contains("~ ha.backends.app.servers.s1.weight = 2 -> 3", TextsOf(json["changes"]));
        Assert.Contains("The change removed site wiki.test.", Assert.Single(TextsOf(json["warnings"])));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("ha.nonsense = 1", false)]
    public async Task Json_of_a_failure_says_whether_it_was_rolled_back(string more, bool isRolledBack)
    {
        _cluster.StateOf = node => node.Weight == 3 ? ServiceState.Down : ServiceState.Served;

        var json = await RunJsonAsync("apply", "-content", RolloutCluster.Shared(3) + more);

        Assert.Equal((false, isRolledBack), ((bool)json["ok"]!, (bool)json["rolledBack"]!));
        Assert.Empty(TextsOf(json["warnings"]));
        Assert.Equal([1, 1, 1], _cluster.Weights);
    }

    [Fact]
    public async Task Apply_waits_for_the_members()
    {
        _cluster.Nodes[2].IsUp = false;
        List<string> lines = [];

        await _cluster.Nodes[0].Coordinator.MemberWait.RunAsync(3, Report, default);

        Assert.Equal(["Waiting for 3 nodes. The members are h1, h2."], lines);

        void Report(string line)
        {
            lines.Add(line);
            _cluster.Nodes[2].IsUp = true;
        }
    }

    [Theory]
    [InlineData("4", "the members after 120 s are h1, h2, h3")]
    [InlineData("0", "must be a number from 1 to 64")]
    public async Task Apply_changes_nothing_without_enough_members(string count, string reason)
    {
        var json = await RunJsonAsync("apply", "-content", RolloutCluster.Shared(2), "-wait-for-nodes", count);

        Assert.Contains(reason, (string)json["message"]!);
        Assert.Equal([1, 1, 1], _cluster.Weights);
    }

    [Fact]
    public async Task Edit_is_applied_from_its_content_if_the_node_cannot_read_the_draft()
    {
        var draft = $"/nonexistent/{EditDraft.CreateName()}";
        var content = Convert.ToBase64String(System.Text.Encoding.UTF8.GetBytes(RolloutCluster.Shared(2)));

        await RunAsync("apply", "-file", draft, "-draft-content", content, "-comment", EditDraft.Comment);

        Assert.Equal([2, 2, 2], _cluster.Weights);
    }

    [Fact]
    public async Task Shared_file_is_fetched_and_replaced_without_a_file_of_the_node()
    {
        var list = _cluster.Files.Write("allowed.list", "10.0.0.1\n");
        Assert.True((await _cluster.ApplyAsync(2, $"ha.frontends.www.acls.known = \"src -f {list}\"")).Ok);

        var fetched = Convert.FromBase64String(Assert.Single(await RunAsync("fetch", "-file", list, "-into", "-")));
        var content = Convert.ToBase64String("10.0.0.2\n"u8);
        await RunAsync("publish", "-file", list, "-draft", "/nonexistent", "-draft-content", content, "-base", ConfigBundle.IdOf(fetched));

        Assert.Equal("10.0.0.2\n"u8.ToArray(), await _cluster.Nodes[1].Coordinator.Copies.ReadAsync(list));
    }

    [Theory]
    [InlineData("ha.log.level = debug\n", 0, "ha.log.level = debug\n\n")]
    [InlineData(" \n", 2, "")]
    public async Task Dash_sends_standard_input_unless_that_is_empty(string input, int status, string output)
    {
        var apply = ConfigPalette.Commands.Single(command => command.Name == "apply");
        await using var node = PbmNode.Start(
            [apply with { NeedsAuthentication = false, Handler = run => Task.FromResult(Echo(run["file"] + run["content"])) }]);

        var result = await node.PbmWithInputAsync(input, "config", "apply", "-");

        Assert.Equal((status, output), (result.Status, result.Output));

        static CommandResult Echo(string text) => new(true, text) { Changed = false };
    }

    private static string[] TextsOf(JsonNode? list) => [.. list!.AsArray().Select(item => (string)item!)];

    private async Task<JsonNode> RunJsonAsync(string name, params string[] switches) =>
        JsonNode.Parse((await RunAsync(name, [.. switches, "-o", "json"]))[^1])!;

    /// <returns>The lines of progress.</returns>
    private async Task<List<string>> RunAsync(string name, params string[] switches)
    {
        var command = JsonResult.AddTo(ConfigPalette.Commands.Single(each => each.Name == name) with { ReplacesSettings = false });
        var origin = new CommandOrigin("alice", IsAuthenticated: true);
        var node = new ManagedNode(Console: null!) { Rollouts = _cluster.Nodes[0].Coordinator, Origin = origin };
        List<string> lines = [];
        await command.RunAsync(node, switches.Chunk(2).Select(pair => (pair[0], pair[1])), lines.Add, default);
        return lines;
    }
}
