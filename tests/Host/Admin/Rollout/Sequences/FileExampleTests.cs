using HaActors.Host.Admin.Commands;
using HaActors.Host.Revisions;
using static HaActors.Host.Tests.Admin.Rollout.RolloutCluster;

namespace HaActors.Host.Tests.Admin.Rollout.Sequences;

/// <summary>Short sequences on a pair whose first revision admits the clients 1 and 2.</summary>
[Trait("Tier", "Full")]
public sealed class FileExampleTests : IDisposable
{
    private FileSite _site = null!;

    private Node H1 => _site.Cluster.Nodes[0];

    private Node H2 => _site.Cluster.Nodes[1];

    private string Admitted => FilePromises.Format(_site.Admitted);

    public void Dispose() => _site.Dispose();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Deployment_that_is_repeated_after_a_rollback_applies_all_its_files(bool startsFromExport)
    {
        await StartAsync(AccessUse.Passwords);
        _site.WriteAccess(H1, [new(1, Password: 9), new(2)]);
        _site.WriteBlocked(H1, 2);
        await _site.ApplyAsync(H1, _site.TextOf(3));
        await _site.RollBackAsync(H2);

        await _site.ApplyAsync(H1, startsFromExport ? H1.Coordinator.Export() : _site.TextOf(4));

        Assert.Equal(("[1:9 2]", 2), (Admitted, _site.Blocked));
    }

    [Fact]
    public async Task Rollback_that_would_leave_no_user_is_refused_but_may_keep_the_files()
    {
        await StartAsync(AccessUse.Passwords);
        _site.WriteAccess(H1, [new(3)]);
        await _site.ApplyAsync(H1, _site.TextOf(3));

        Assert.Matches("--to 1 --files.*--to 1 --keep-files", (await _site.RollBackAsync(H1)).Text);
        Assert.Equal(("[3]", 3), (Admitted, H2.Weight));

        await H1.Coordinator.RollBackAsync(1, _site.Cluster.Options, RollbackFiles.Keep);
        Assert.Equal(("[3]", 2), (Admitted, H2.Weight));
    }

    [Theory]
    [InlineData(AccessUse.AddressRule)]
    [InlineData(AccessUse.KeyAcl)]
    public async Task Revoked_entry_of_a_rule_stays_out_and_a_second_line_for_it_needs_consent(AccessUse use)
    {
        await StartAsync(use);
        await ReloadAsync(H1, 1);

        Assert.Contains("config publish FILE", (await ReloadAsync(H2, 1, 2, 3)).Warning);
        Assert.False((await ReloadAsync(H2, 1, 2, 2, 3)).Ok);

        Assert.Equal("[1 3]", Admitted);
    }

    [Theory]
    [InlineData(AccessUse.Allowed)]
    [InlineData(AccessUse.KeyAcl)]
    public async Task List_that_is_overwritten_through_each_node_in_turn_keeps_only_the_last_entry(AccessUse use)
    {
        await StartAsync(use);
        await ReloadAsync(H1, 3);

        Assert.True((await ReloadAsync(H2, 4)).Ok);

        Assert.Equal("[4]", Admitted);
    }

    [Theory]
    [InlineData("1 3", "1 4", "[1 4]")]
    [InlineData("1 3,1 5", "1 4", "[1 4]")]
    [InlineData("1 3,1 3 5", "1 4", "[1 4 5]")]
    [InlineData("1 3,1 3 5", "1 4 6", "[1 4 5 6]")]
    [InlineData("1 2 3,1 3", "1 4", "[1 4]")]
    [InlineData("1 3", "1 4 5", "[1 4 5]")]
    [InlineData("1 3", "2 4", "[3 4]")]
    [InlineData("2,3", "2 4", "[3 4]")]
    [InlineData("1 3", "1", "[1 3]")]
    public async Task Key_that_both_nodes_replace_keeps_only_its_later_successor(string firstEdits, string secondEdit, string admitted)
    {
        await StartAsync(AccessUse.KeyAcl);
        foreach (var edit in firstEdits.Split(','))
            await ReloadAsync(H1, Parse(edit));

        Assert.True((await ReloadAsync(H2, Parse(secondEdit))).Ok);

        Assert.Equal(admitted, Admitted);

        static int[] Parse(string keys) => [.. keys.Split(' ').Select(int.Parse)];
    }

    [Fact]
    public async Task Overwritten_list_does_not_displace_one_that_has_grown_on_the_other_node()
    {
        await StartAsync(AccessUse.Allowed);
        await ReloadAsync(H1, 3, 4, 5);

        await ReloadAsync(H2, 6);

        Assert.Equal("[3 4 5 6]", Admitted);
    }

    [Fact]
    public async Task Generated_list_keeps_an_entry_until_a_node_that_had_it_drops_it()
    {
        await StartAsync(AccessUse.Allowed);
        await ReloadAsync(H1, 1, 3);

        await ReloadAsync(H2, 1, 4);
        Assert.Equal("[1 3 4]", Admitted);

        await ReloadAsync(H1, 1, 5);
        Assert.Equal("[1 4 5]", Admitted);
    }

    [Fact]
    public async Task Generated_entry_returns_only_through_a_node_whose_list_is_later_than_its_removal()
    {
        await StartAsync(AccessUse.Allowed);
        await ReloadAsync(H1, 1, 3);
        await ReloadAsync(H2, 1, 4);
        await ReloadAsync(H1, 1);

        Assert.False((await ReloadAsync(H2, 1, 3)).Ok);
        Assert.True((await ReloadAsync(H1, 1, 3)).Ok);
        Assert.True((await _site.ReloadAsync(H2)).Ok);

        Assert.Equal("[1 3]", Admitted);
    }

    [Fact]
    public async Task Entry_that_came_and_went_through_the_other_node_returns_only_after_a_fetch()
    {
        await StartAsync(AccessUse.Allowed);
        await ReloadAsync(H1, 1, 2, 3);
        await ReloadAsync(H1, 1, 2);
        Assert.False((await ReloadAsync(H2, 1, 2, 3)).Ok);

        await _site.FetchAsync(H2);
        await ReloadAsync(H2, 1, 2, 3);

        Assert.Equal("[1 2 3]", Admitted);
    }

    [Theory]
    [InlineData(AccessUse.Allowed)]
    [InlineData(AccessUse.Passwords)]
    public async Task Deployment_restores_a_revoked_entry_with_consent_although_the_other_node_still_has_it(AccessUse use)
    {
        await StartAsync(use);
        await ReloadAsync(H1, 1);
        _site.WriteAccess(H1, [new(1), new(2)]);

        Assert.Contains("--allow-removal", (await _site.ApplyAsync(H1, _site.TextOf(3))).Text);
        Assert.Equal("[1]", Admitted);

        Assert.True((await _site.ApplyAsync(H1, _site.TextOf(3), _site.Cluster.Options with { AllowsRemoval = true })).Ok);
        Assert.Equal("[1 2]", Admitted);
    }

    [Fact]
    public async Task File_that_is_named_again_needs_consent_to_restore_a_user()
    {
        await StartAsync(AccessUse.Passwords);
        await ReloadAsync(H1, 1);
        Assert.True((await _site.ApplyAsync(H1, Shared(3))).Ok);

        Assert.Contains("restores 2", (await _site.ApplyAsync(H2, _site.TextOf(4))).Text);
        Assert.True((await _site.ApplyAsync(H1, _site.TextOf(4))).Ok);
    }

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    public async Task Merge_reads_a_file_that_was_saved_on_windows(string encoding)
    {
        await StartAsync(AccessUse.KeyAcl);
        await ReloadAsync(H1, 2, 4);
        _site.ReadAccess(H2);
        File.WriteAllText(_site.AccessFile, "secret.1\r\nsecret.2\r\nsecret.3", System.Text.Encoding.GetEncoding(encoding));

        await _site.ReloadAsync(H2);

        Assert.Equal("[2 3 4]", Admitted);
    }

    private async Task StartAsync(AccessUse use)
    {
        _site = new FileSite(size: 2, use);
        foreach (var node in _site.Running)
        {
            _site.WriteBlocked(node, 1);
            _site.WriteAccess(node, [new(1), new(2)]);
        }

        Assert.True((await _site.ApplyAsync(H1, _site.TextOf(2))).Ok);
    }

    private Task<CommandResult> ReloadAsync(Node node, params int[] clients)
    {
        _site.WriteAccess(node, clients.Select(id => new Client(id)));
        return _site.ReloadAsync(node);
    }
}
