using System.Text.RegularExpressions;
using HaActors.Config;
using HaActors.Host.Admin.Commands;
using HaActors.Host.Revisions;

namespace HaActors.Host.Tests.Admin.Rollout;

/// <summary>
/// Two nodes have their own versions of one file. They share a disk, so each is down while the other's version is on it. An entry such as
/// "bob=2" is a user with the second hash.
/// </summary>
public sealed partial class DivergedFileTests : IDisposable
{
    private const string Users = "ha.userlists.staff.file = \"FILE\"", Rule = "ha.frontends.www.rules = [\"basic-auth FILE\"]";
    private const string Allowed = "ha.clients.allowed = [\"FILE\"]", Banned = "ha.clients.banned = [\"FILE\"]";
    private const string Digest = "kpa26zwgX83BPSR8d7w93OIXbFt/d3UOTZaAu5vsTM6";

    private readonly RolloutCluster _cluster = new() { HaveSameFiles = false };
    private string _line = "";

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    private RolloutCluster.Node H3 => _cluster.Nodes[2];

    private string Named => Path.Combine(_cluster.Files.Folder, "named");

    private string InEffect => string.Join(' ', File.ReadAllLines(_cluster.Nodes[1].Reloader.Loaded.Overlay!.Files[0].Copy))
        .Replace(":$5$", "=").Replace($"${Digest}", "");

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData(Users, "al=1 bob=1", "al=2 bob=1", "al=1 bob=1 cy=1", "al=2 bob=1 cy=1")]
    [InlineData(Users, "al=1 bob=1", "al=2 bob=1", "al=1", "al=2")]
    [InlineData(Users, "al=1 bob=1", "al=1", "al=1 cy=1", "al=1 cy=1")]
    [InlineData(Users, "al=1 bob=1", "al=1", "al=2 bob=1", "al=2")]
    [InlineData(Rule, "al=1 bob=1", "al=1", "al=2 bob=1", "al=2")]
    [InlineData(Users, "al=1 bob=1", "al=1", "al=1 bob=2", null)]
    [InlineData(Users, "al=1", "al=1 bob=1", "al=2", "al=2 bob=1")]
    [InlineData(Allowed, "::1 ::2", "::1", "::1 ::2/128 ::3", "::1 ::3")]
    [InlineData(Allowed, "::1", "::1 ::2", "::1 ::3", "::1 ::3 ::2")]
    [InlineData(Banned, "::1 ::2", "::1", "::1 ::2 ::3", "::1 ::2 ::3")]
    public async Task Change_is_merged_if_the_file_grants_access(string line, string start, string first, string second, string? expected)
    {
        await StartAsync(line, start);
        await ReloadAsync(H1, first);

        Assert.Equal(expected is not null, (await ReloadAsync(H3, second)).Ok);

        Assert.Equal(expected ?? first, InEffect);
        Assert.Equal(expected is not null, H3.Problems.Current.IsEmpty);
    }

    [Fact]
    public async Task Plays_that_salt_differently_on_each_node_all_succeed()
    {
        await StartAsync(Users, "al=0");

        foreach (var play in new[] { "al=0 bob=N", "al=0 bob=N cy=N", "al=0 cy=N", "al=N cy=N", "al=N" })
        {
            Assert.True((await ReloadAsync(H1, play.Replace('N', '1'))).Ok);
            Assert.True((await ReloadAsync(H3, play.Replace('N', '3'))).Ok);
            Assert.Equal(play.Replace('N', '3'), InEffect);
        }
    }

    [Theory]
    [InlineData("al=0 bob=3", "al=0")]
    [InlineData("al=3 bob=3", "al=3")]
    [InlineData("al=0 bob=3 cy=3", "al=0 cy=3")]
    public async Task Deletion_that_recreates_an_earlier_version_affects_only_that_user(string other, string expected)
    {
        await StartAsync(Users, "al=0");
        await ReloadAsync(H1, "al=0 bob=1");
        await ReloadAsync(H3, other);

        Assert.True((await ReloadAsync(H1, "al=0")).Ok);

        Assert.Equal(expected, InEffect);
    }

    [Theory]
    [InlineData(true, "al=7 bob=1")]
    [InlineData(false, "al=7")]
    public async Task Change_is_refused_if_its_earlier_content_is_unknown(bool isKnown, string expected)
    {
        await StartAsync(Users, "al=0");
        await ReloadAsync(H3, "al=1");
        for (var version = 2; version <= 7; version++)
            await ReloadAsync(H1, $"al={version}");
        if (!isKnown)
            Directory.Delete($"{H3.StoreFolder}/originals", recursive: true);

        Assert.Equal(isKnown, (await ReloadAsync(H3, "al=1 bob=1")).Ok);

        Assert.Equal(expected, InEffect);
    }

    [Theory]
    [InlineData("al=1 cy=1 di=1", true)]
    [InlineData("al=1", true)]
    [InlineData("al=1 bob=1 cy=1 di=1", false)]
    [InlineData("di=1", false)]
    public async Task First_deployment_through_a_node_is_compared_with_every_version(string users, bool isApplied)
    {
        H3.IsUp = false;
        await StartAsync(Users, "al=1 bob=1 cy=1");
        await ReloadAsync(H1, "al=1 cy=1");
        File.Delete(Named);
        await H3.RestartAsync();
        await H3.Agent.SynchronizeAsync();

        Assert.Equal(isApplied, (await DeployAsync(H3, users)).Ok);

        Assert.Equal(isApplied ? users : "al=1 cy=1", InEffect);
    }

    [Fact]
    public async Task Earlier_commit_that_reaches_the_other_node_late_restores_no_user()
    {
        await StartAsync(Users, "al=1");
        await DeployAsync(H1, "al=1 bob=1");
        await DeployAsync(H1, "al=2");

        Assert.Contains("restores bob", (await DeployAsync(H3, "al=1 bob=1")).Text);

        Assert.Equal("al=2", InEffect);
    }

    [Theory]
    [InlineData(true, "al=1 cy=1", "al=2 cy=1")]
    [InlineData(false, "al=1 cy=1", "al=2 cy=1")]
    [InlineData(true, "al=1 bob=1", "al=2")]
    [InlineData(false, "al=1 bob=1", "al=2")]
    [InlineData(true, "al=1 bob=1 cy=1", "al=2 cy=1")]
    public async Task Deployment_includes_a_change_and_names_the_users_of_a_stale_file(bool isExport, string users, string after)
    {
        await StartAsync(Users, "al=1 bob=1");
        await ReloadAsync(H1, "al=2");

        var result = await DeployAsync(H3, users, isExport);

        Assert.Equal((true, after), (result.Ok, InEffect));
        Assert.Equal(users.Contains("bob"), $"{result.Text}{result.Warning}".Contains("not admitted: bob"));
    }

    [Theory]
    [InlineData(Users, "al=1", "al=2", true, "al=2")]
    [InlineData(Banned, "::1", "::2", false, "::2")]
    [InlineData(Banned, "::1", "::2", true, "::1")]
    public async Task Unchanged_file_reverts_only_a_deployed_list(string line, string start, string next, bool isDeployed, string expected)
    {
        await StartAsync(line, start);
        await (isDeployed ? DeployAsync(H1, next) : ReloadAsync(H1, next));

        var result = await DeployAsync(H3, start);

        Assert.Equal((true, expected), (result.Ok, InEffect));
        Assert.Contains(Named, result.Warning);
    }

    [Theory]
    [InlineData(Banned, " (restores ::2; drops ::3)")]
    [InlineData("ha.frontends.www.rules = [\"deny 403 if { hdr(x-client) -f FILE }\"]", "")]
    public async Task Command_and_event_name_the_undone_entries_unless_they_may_be_secret(string line, string entries)
    {
        await StartAsync(line, "::1 ::2");
        Assert.Null((await ReloadAsync(H1, "::1 ::3")).Warning);

        Assert.EndsWith($"{Named}{entries}.", (await ReloadAsync(H3, "::2 ::4")).Warning);

        Assert.EndsWith($"{Named}{entries}", H3.Events[^1]);
    }

    [Theory]
    [InlineData(true, false, "al=1")]
    [InlineData(true, true, "al=1 bob=1")]
    [InlineData(false, false, "al=1 bob=1")]
    public async Task Rollback_of_a_deployment_restores_a_user_only_if_files_are_meant(bool changesText, bool withFiles, string expected)
    {
        await StartAsync(Users, "al=1 bob=1");
        await DeployAsync(H1, "al=1 cy=1", isExport: changesText);

        Assert.True((await H1.Coordinator.RollBackAsync(null, _cluster.Options, withFiles ? RollbackFiles.Restore : default)).Ok);

        Assert.Equal(expected, InEffect);
        Assert.Equal(!expected.Contains("bob"), _cluster.Progress.Any(line => line.EndsWith($"{Named}: bob", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task Rollback_names_the_command_that_restores_the_users_afterwards()
    {
        await StartAsync(Users, "al=1 bob=1");
        await DeployAsync(H1, "al=1 cy=1", isExport: true);
        await H1.Coordinator.RollBackAsync(null, _cluster.Options);
        Assert.Contains(_cluster.Progress, line => line.Contains("config rollback --to 1 --files"));

        Assert.True((await H1.Coordinator.RollBackAsync(1, _cluster.Options, RollbackFiles.Restore)).Ok);

        Assert.Equal("al=1 bob=1", InEffect);
    }

    [GeneratedRegex(@"=(\d)")]
    private static partial Regex HashNumber();

    private void Write(string entries) =>
        File.WriteAllLines(Named, HashNumber().Replace(entries, hash => $":$5${hash.Groups[1]}${Digest}").Split(' '));

    private async Task StartAsync(string line, string entries)
    {
        _line = line.Replace("FILE", Named);
        Write(entries);
        Assert.True((await _cluster.ApplyAsync(2, _line)).Ok);
    }

    private async Task SwitchToAsync(RolloutCluster.Node node, string entries)
    {
        _cluster.Isolate(node, _cluster.Nodes[1]);
        Write(entries);
        Assert.Empty(await node.RestartAsync());
    }

    private async Task<CommandResult> ReloadAsync(RolloutCluster.Node node, string entries)
    {
        await SwitchToAsync(node, entries);
        return await node.ReloadAsync();
    }

    private async Task<CommandResult> DeployAsync(RolloutCluster.Node node, string entries, bool isExport = false)
    {
        await SwitchToAsync(node, entries);
        var text = isExport ? $"{node.Coordinator.Export()}\nha.backends.app.retries = 1" : RolloutCluster.Shared(2) + _line;
        return await node.Coordinator.ApplyAsync(() => ConfigLoader.FromText("deployed", text), _cluster.Options);
    }
}
