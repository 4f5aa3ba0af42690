using HaActors.Actors.Messages;
using HaActors.Config;
using HaActors.Host.Cli;
using HaActors.Host.Revisions;
using HaActors.Host.Rollout;
using HaActors.Host.Tests.Rollout;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.SharedFiles;

/// <summary>Files that change after they were applied. The nodes share one disk, so a node that must not see a version is down.</summary>
public sealed class PublishedFileTests : IDisposable
{
    private const string Hash = "$5$salt$kpa26zwgX83BPSR8d7w93OIXbFt/d3UOTZaAu5vsTM6";

    private readonly RolloutCluster _cluster = new();

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    private RolloutCluster.Node H3 => _cluster.Nodes[2];

    private IEnumerable<string> Banned => _cluster.Nodes.Select(node => $"{node.Services.Clients.Banned[0]}").Distinct();

    public void Dispose() => _cluster.Dispose();

    [Theory]
    [InlineData("ha.userlists.staff.file = \"FILE\"", $"alice:{Hash}\nbob:{Hash}", $"alice:{Hash}")]
    [InlineData("ha.clients.banned = [\"FILE\"]", "192.0.2.1", "192.0.2.2")]
    [InlineData("ha.frontends.www.error-files.503 = \"FILE\"", "Sorry", "Later")]
    [InlineData("ha.frontends.www.rules = [\"set-header X-Site %[path,map(FILE)]\"]", "/a a", "/a b")]
    public async Task Reload_publishes_a_changed_file_with_the_text_of_the_cluster_whatever_its_time(string line, string old, string next)
    {
        await _cluster.ApplyAsync(2, line.Replace("FILE", _cluster.Files.Write("named", old)));
        File.SetLastWriteTimeUtc(_cluster.Files.Write("named", next), DateTime.UnixEpoch);
        await _cluster.SynchronizeAsync();
        Assert.Contains("Run haactors reload", Assert.Single(H3.Problems.Current).Text);

        Assert.StartsWith("Published", (await H3.ReloadAsync()).Text);

        Assert.All(_cluster.Nodes, node => Assert.Equal(next, File.ReadAllText(node.Reloader.Loaded.Overlay!.Files[0].Copy)));
        Assert.Equal([2, 2, 2], _cluster.Weights);
        Assert.Empty(H3.ProblemKinds);
        Assert.False((await H1.ReloadAsync()).Changed);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(2, false)]
    [InlineData(3, true)]
    [InlineData(4, false)]
    public async Task Node_that_has_missed_two_versions_of_a_list_undoes_neither(int version, bool isAccepted)
    {
        await ApplyListAsync();
        _cluster.HaveSameFiles = false;
        H3.IsUp = false;
        await PublishAsync(2);
        await PublishAsync(3);
        File.SetLastWriteTimeUtc(WriteList(version), DateTime.UtcNow.AddDays(1));
        await H3.RestartAsync();

        Assert.Equal(isAccepted, (await H3.ReloadAsync()).Ok);

        Assert.Equal(["192.0.2.3/32"], Banned);
    }

    [Fact]
    public async Task List_that_is_regenerated_during_its_publication_is_no_conflict()
    {
        await ApplyListAsync();
        _cluster.HaveSameFiles = false;
        _cluster.BeforeRequest = (_, request) => Task.FromResult(request is RolloutRequest.Activate ? WriteList(3) : "");
        await PublishAsync(2);

        await PublishAsync(3);

        Assert.Equal(["192.0.2.3/32"], Banned);
    }

    [Fact]
    public async Task File_that_one_node_rejects_goes_no_further()
    {
        await ApplyListAsync();
        var attempts = 0;
        _cluster.Nodes[1].Reloader.Apply = _ => Task.FromResult(GuardianMessages.Reconfigured.Refused($"attempt {++attempts} failed"));
        H3.Activated.Clear();
        WriteList(2);

        Assert.Contains("attempt 1 failed", (await H1.ReloadAsync()).Text);

        Assert.Empty(H3.Activated);
        Assert.Equal(["192.0.2.1/32"], Banned);
        Assert.Equal(1, H1.History.Head.Number);
    }

    [Fact]
    public async Task File_may_return_to_earlier_content_and_a_reload_does_not_undo_a_rollback()
    {
        await ApplyListAsync();
        await PublishAsync(2);
        await PublishAsync(1);
        await H1.Coordinator.RollBackAsync(null, _cluster.Options, RollbackFiles.Restore);

        Assert.Contains("not in use", (await H1.ReloadAsync()).Warning);
        Assert.Equal(["192.0.2.2/32"], Banned);
        Assert.Contains("later version", (await _cluster.ApplyAsync(2, $"ha.clients.banned = [\"{WriteList(1)}\"]")).Warning);
    }

    [Fact]
    public async Task Different_file_without_a_record_is_noted_and_not_published()
    {
        await ApplyListAsync();
        File.Delete($"{H1.StoreFolder}/originals.json");
        WriteList(2);
        await H1.RestartAsync();

        Assert.Contains("config publish FILE", (await H1.ReloadAsync()).Warning);
        Assert.Equal(["192.0.2.1/32"], Banned);
    }

    [Fact]
    public async Task Reload_without_a_majority_says_so_and_the_change_stays_pending()
    {
        await ApplyListAsync();
        _cluster.Isolate(H3);
        Assert.True((await H3.ReloadAsync()).Ok);
        WriteList(2);

        var result = await H3.ReloadAsync();

        Assert.False(result.Ok);
        Assert.Contains("more than half", result.Text);
        _cluster.Isolate(_cluster.Nodes);
        await H3.RestartAsync();
        Assert.True((await H3.ReloadAsync()).Changed);
    }

    [Fact]
    public async Task Invalid_file_is_refused_under_its_own_name()
    {
        await ApplyListAsync();
        var file = _cluster.Files.Write("list", "nonsense");

        var preview = await H1.Coordinator.ReloadAsync("", _cluster.Options with { IsDryRun = true });

        Assert.All([preview, await H1.ReloadAsync()], result =>
        {
            Assert.False(result.Ok);
            Assert.Contains(file, result.Text);
            Assert.DoesNotContain("config-ha", result.Text);
        });
        Assert.Equal(["192.0.2.1/32"], Banned);
    }

    [Theory]
    [InlineData("192.0.2.4", true, "Run haactors reload")]
    [InlineData("192.0.2.256", false, "must be an address")]
    public async Task Check_validates_a_changed_file(string content, bool isGood, string message)
    {
        await ApplyListAsync();
        File.WriteAllText(WriteList(1), content);

        var (status, errors) = Check(H1);

        Assert.Equal(isGood, status == 0);
        Assert.Contains(message, errors);
        Assert.DoesNotContain("haactors-", errors.Replace(_cluster.Files.Folder, ""));
    }

    [Theory]
    [InlineData(1, "Outdated on this node")]
    [InlineData(4, "would undo a later change")]
    public async Task Check_only_notes_an_outdated_file_and_a_conflict(int version, string note)
    {
        await ApplyListAsync();
        H3.IsUp = false;
        await PublishAsync(2);
        WriteList(version);
        await H3.RestartAsync();

        var (status, errors) = Check(H3);

        Assert.Equal(0, status);
        Assert.Contains(note, errors);
    }

    [Fact]
    public async Task Reload_of_all_nodes_makes_one_revision()
    {
        await ApplyListAsync();
        WriteList(2);

        Assert.True((await H3.Coordinator.ReloadAsync("all", _cluster.Options)).Changed);

        Assert.Equal(["192.0.2.2/32"], Banned);
        Assert.Equal(2, H3.History.Head.Number);
    }

    [Fact]
    public async Task Reload_waits_for_another_rollout()
    {
        await ApplyListAsync();
        await H3.SendAsync(H3.Members[0], new RolloutRequest.Prepare(Guid.NewGuid(), H3.Members[2], H3.History.Head, ""));

        await PublishAsync(2);
    }

    [Fact]
    public async Task Frequent_changes_of_a_file_neither_displace_edits_nor_outdate_an_export()
    {
        await ApplyListAsync();
        var export = H3.Coordinator.Export() + "\nha.backends.app.servers.s1.weight = 9";
        for (var version = 2; version <= 8; version++)
            await PublishAsync(version);

        Assert.True((await H3.Coordinator.ApplyAsync(() => ConfigLoader.FromText("export", export), _cluster.Options)).Ok);

        Assert.Equal([1, 4, 5, 6, 7, 8, 9], H1.History.Revisions.Select(revision => revision.Number));
        Assert.Equal(["192.0.2.8/32"], Banned);
    }

    [Fact]
    public void Node_that_has_missed_months_of_hourly_changes_is_no_fork()
    {
        var draft = new Revision(0, 0, "bundle", "h1", "cron", "");
        var history = RevisionHistory.Empty.Append(draft, [], keep: 2);
        var edit = history.Head;
        history = history.Append(draft with { TextId = edit.Id }, [], keep: 2);
        var stopped = history.Head;
        for (var hour = 0; hour < RevisionHistory.MaxLineage + 1; hour++)
            history = history.Append(draft with { TextId = edit.Id }, [], keep: 2);

        Assert.Equal(RevisionHistory.MaxLineage, history.Lineage.Length);
        Assert.All([edit, stopped], revision => Assert.True(history.Contains(revision)));
        Assert.False(history.Contains(history.Head with { Node = "h2" }));
    }

    private static (int Status, string Errors) Check(RolloutCluster.Node node)
    {
        using var errors = new StringWriter();
        return (CheckCommand.Run(node.OwnFile, TestConfig.Machine, TextWriter.Null, errors, node.StateFolder), $"{errors}");
    }

    private string WriteList(int version) => _cluster.Files.Write("list", $"192.0.2.{version}");

    private async Task ApplyListAsync() => Assert.True((await _cluster.ApplyAsync(2, $"ha.clients.banned = [\"{WriteList(1)}\"]")).Ok);

    private async Task PublishAsync(int version)
    {
        WriteList(version);
        Assert.StartsWith("Published", (await H1.ReloadAsync()).Text);
    }
}
