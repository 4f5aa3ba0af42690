using System.Text;
using HaActors.Config;
using HaActors.Host.Commands;
using HaActors.Host.Revisions;
using HaActors.Host.Tests.Rollout;

namespace HaActors.Host.Tests.SharedFiles;

/// <summary>A deleted user stays out. Revision 1 has alice and bob. The nodes share one disk, so h3 is down while bob is deleted.</summary>
public sealed class SharedPasswordTests : IAsyncLifetime
{
    private const string Hash = "$5$salt$kpa26zwgX83BPSR8d7w93OIXbFt/d3UOTZaAu5vsTM6";

    private readonly RolloutCluster _cluster = new() { HaveSameFiles = false };

    private RolloutCluster.Node H1 => _cluster.Nodes[0];

    private RolloutCluster.Node H3 => _cluster.Nodes[2];

    private string UserFile => Path.Combine(_cluster.Files.Folder, "users");

    private string Line => $"ha.userlists.staff.file = \"{UserFile}\"\n";

    private string Users => Assert.Single(
        _cluster.Nodes.SelectMany(node => node.Reloader.Loaded.Overlay!.Files, (_, file) => ReadUsers(file.Copy)).Distinct());

    public async ValueTask InitializeAsync()
    {
        Write("alice bob");
        Assert.True((await _cluster.ApplyAsync(2, Line)).Ok);
    }

    public ValueTask DisposeAsync()
    {
        _cluster.Dispose();
        return ValueTask.CompletedTask;
    }

    [Fact]
    public async Task New_password_for_a_deleted_user_is_refused_and_reported_until_the_file_is_fetched()
    {
        await DeleteBobAsync(leftOnH3: "alice bob carol");
        ChangePasswordOfBob();

        Assert.Contains("(restores bob)", (await H3.ReloadAsync()).Text);
        Assert.False((await H3.Coordinator.ReloadAsync("h3", _cluster.Options with { IsDryRun = true })).Ok);
        await H3.RestartAsync();
        await H3.Agent.SynchronizeAsync();
        Assert.Contains("config fetch", Assert.Single(H3.Problems.Current).Text);
        Assert.Equal("alice", Users);

        await H3.Coordinator.Copies.FetchAsync(UserFile, _ => { });
        Assert.Empty(H3.ProblemKinds);
        Assert.Equal(["alice", "alice bob carol"], [ReadUsers(UserFile), ReadUsers($"{_cluster.Files.Folder}/.users.before-fetch")]);
        Write("alice carol");
        Assert.True((await H3.ReloadAsync()).Ok);
        Assert.Equal("alice carol", Users);
    }

    [Fact]
    public async Task Content_that_a_node_with_the_current_version_has_too_is_published()
    {
        await DeleteBobAsync(leftOnH3: "alice bob carol");
        ChangePasswordOfBob();
        _cluster.HaveSameFiles = true;

        Assert.True((await H3.ReloadAsync()).Ok);

        Assert.Equal("alice bob carol", Users);
    }

    [Fact]
    public async Task Publishing_a_named_file_replaces_the_version_of_the_cluster()
    {
        await DeleteBobAsync(leftOnH3: "carol");

        Assert.True((await H3.Coordinator.Copies.ReplaceAsync(UserFile, _cluster.Options)).Ok);

        Assert.Equal("carol", Users);
        Assert.Empty(H3.ProblemKinds);
        await Assert.ThrowsAsync<RevisionException>(() => H3.Coordinator.Copies.ReplaceAsync(H3.OwnFile, _cluster.Options));
    }

    [Fact]
    public async Task Draft_needs_no_original_but_must_begin_from_the_current_version()
    {
        File.Delete(UserFile);

        Assert.True((await ReplaceWithDraftAsync("alice")).Ok);
        var error = await Assert.ThrowsAsync<RevisionException>(() => ReplaceWithDraftAsync("alice bob carol"));

        Assert.Contains("was changed while you edited", error.Message);
        Assert.Equal("alice", Users);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Export_fails_with_an_unreadable_file_but_not_with_an_absent_one(bool wasReadable)
    {
        File.Delete(UserFile);
        if (!wasReadable)
            H1.Agent.Follower.Store.SaveSeenFiles([]);
        Assert.True((await ApplyExportAsync(text => text + "# Absent\n")).Ok);

        // Not even root can read a link to itself.
        File.CreateSymbolicLink(UserFile, UserFile);
        var error = await Assert.ThrowsAsync<RevisionException>(() => ApplyExportAsync(text => text));

        Assert.Contains($"{UserFile} cannot be read", error.Message);
        Assert.Equal(!wasReadable, (await H1.ReloadAsync()).Ok);
        Assert.True((await ApplyExportAsync(text => text.Replace(UserFile, _cluster.Files.Write("other", Format("alice"))))).Ok);
        Assert.Equal("alice", Users);

        Task<CommandResult> ApplyExportAsync(Func<string, string> edit) =>
            H1.Coordinator.ApplyAsync(() => ConfigLoader.FromText("export", edit(H1.Coordinator.Export())), _cluster.Options);
    }

    [Fact]
    public async Task Edit_that_names_the_file_under_another_key_uses_the_version_of_the_cluster()
    {
        await DeleteBobAsync(leftOnH3: "alice bob");
        var text = H3.Coordinator.Export() + $$"""
            ha.frontends.sites-http.bind = "10.77.0.11:18081"
            ha.sites."a.test" { to = "10.0.0.21:80", https = off, password-file = "{{UserFile}}" }
            """;

        Assert.True((await H3.Coordinator.ApplyAsync(() => ConfigLoader.FromText("export", text), _cluster.Options)).Ok);

        Assert.Equal("alice", Users);
    }

    [Theory]
    [InlineData(false, "alice", "are kept")]
    [InlineData(true, "alice bob", "return to their earlier content")]
    public async Task Rollback_to_an_earlier_text_keeps_a_later_file_unless_asked(bool restoresFiles, string expected, string said)
    {
        await _cluster.ApplyAsync(3, Line);
        await PublishAsync("alice");

        Assert.True((await H3.Coordinator.RollBackAsync(1, _cluster.Options, restoresFiles ? RollbackFiles.Restore : default)).Ok);

        Assert.Equal([2, 2, 2], _cluster.Weights);
        Assert.Equal(expected, Users);
        Assert.Contains(UserFile, Assert.Single(_cluster.Progress, line => line.Contains(said)));
    }

    [Fact]
    public async Task Rollback_keeps_a_file_whose_revision_was_pruned_and_whose_key_was_removed()
    {
        await PublishAsync("alice");
        var list = _cluster.Files.Write("list", "192.0.2.1");
        await _cluster.ApplyAsync(3, $"{Line}ha.clients.banned = [\"{list}\"]");
        for (var version = 2; version <= 6; version++)
        {
            File.WriteAllText(list, $"192.0.2.{version}");
            await H1.ReloadAsync();
        }

        await _cluster.ApplyAsync(4);
        Assert.Null(H1.History.Find(2));

        Assert.True((await H3.Coordinator.RollBackAsync(1, _cluster.Options)).Ok);

        Assert.Equal("alice", Users);
    }

    [Fact]
    public async Task Reload_with_a_conflict_publishes_no_other_file()
    {
        var list = _cluster.Files.Write("list", "192.0.2.1");
        await _cluster.ApplyAsync(2, $"{Line}ha.clients.banned = [\"{list}\"]");
        await DeleteBobAsync(leftOnH3: "alice bob carol");
        File.WriteAllText(list, "192.0.2.2");

        Assert.False((await H3.ReloadAsync()).Ok);

        Assert.Equal(3, H3.History.Head.Number);
    }

    [Fact]
    public async Task Preview_without_a_majority_says_that_the_change_would_be_refused()
    {
        _cluster.Isolate(H3);

        var result = await _cluster.ApplyAsync(3, Line, _cluster.Options with { IsDryRun = true }, via: 2);

        Assert.Contains("more than half", result.Warning);
        Assert.DoesNotContain(_cluster.Progress, line => line.Contains("will catch up"));
    }

    private static string ReadUsers(string file) => string.Join(' ', File.ReadAllLines(file).Select(line => line.Split(':')[0]));

    private static string Format(string users) => string.Concat(users.Split(' ').Select(user => $"{user}:{Hash}\n"));

    private void Write(string users) => File.WriteAllText(UserFile, Format(users));

    private void ChangePasswordOfBob() => File.WriteAllText(UserFile, File.ReadAllText(UserFile).Replace("bob:$5$salt", "bob:$5$next"));

    private async Task PublishAsync(string users)
    {
        Write(users);
        Assert.StartsWith("Published", (await H1.ReloadAsync()).Text);
    }

    private async Task DeleteBobAsync(string leftOnH3)
    {
        H3.IsUp = false;
        await PublishAsync("alice");
        Write(leftOnH3);
        await H3.RestartAsync();
    }

    private Task<CommandResult> ReplaceWithDraftAsync(string users) => H3.Coordinator.Copies.ReplaceWithDraftAsync(
        UserFile,
        _cluster.Files.Write("draft", Format(users)),
        ConfigBundle.IdOf(Encoding.UTF8.GetBytes(Format("alice bob"))),
        _cluster.Options);
}
