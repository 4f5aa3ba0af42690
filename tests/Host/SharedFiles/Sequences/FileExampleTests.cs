using HaActors.Host.Tests.Rollout;

namespace HaActors.Host.Tests.SharedFiles.Sequences;

/// <summary>Named sequences of <see cref="FileWalk"/>. "2:7" is user 2 with the seventh hash.</summary>
[Trait("Tier", "Full")]
public sealed class FileExampleTests
{
    [Theory]
    [InlineData(AccessUse.Passwords, "h2 reload 1 2 3, h1 reload 1 2 4", "drops 3")]
    [InlineData(AccessUse.Passwords, "h1 reload 1, h2 reload 1 2:7", "restores 2")]
    [InlineData(AccessUse.Passwords, "h1 reload 1 2:7, h2 reload 1 2 3", "changes 2")]
    [InlineData(AccessUse.Passwords, "h1 reload 1:7 2:7, h2 reload 1 2 3", "changes 1, 2")]
    [InlineData(AccessUse.Passwords, "h1 reload 1 2:7, h2 reload 1 2:8, h1 reload 1 2:7 3", "changes 2")]
    [InlineData(AccessUse.Passwords, "h1 reload 1 2 3:7, h1 wait, h2 reload 1 2 3:8, h1 reload 1 2 3:7 4", "changes 3")]
    [InlineData(AccessUse.Passwords, "h1 reload 1 2 3:7, h2 reload 1 3:8, h1 reload 1 3:7 4", "changes 3")]
    [InlineData(AccessUse.Passwords, "h1 reload 1 2:7, h2 reload 1 2:8, h2 write 1 2:8 4, h1 reload 1 2:7 3", "changes 2")]
    [InlineData(AccessUse.Passwords, "h1 reload 1 2:7, h1 write 1 2:7 3:1, h2 reload 1 2 3:2", "changes 2")]
    [InlineData(AccessUse.Passwords, "h1 reload 1 2:7, h1 wait, h2 reload 1 2:8, h2 reload 1 2:8 3, h1 reload 1 2:7 3", "changes 2")]
    [InlineData(AccessUse.Passwords, "h1 reload 1 2 3:7, h2 reload 1 2 3:8, h1 reload 1 2 3:7 4", "changes 3")]
    [InlineData(AccessUse.Passwords, "h1 reload 1:1 2:1, h2 reload 1:2 2:2, h1 reload 1:1 2:1 3", "changes 1, 2")]
    [InlineData(
        AccessUse.Passwords,
        "h1 reload 1 2:7, h2 reload 1 2:8, h2 write 1 2:8 3, h1 reload 1 2:7 3, h2 reload, h1 reload 1 2:7 3 4",
        "changes 2")]
    [InlineData(AccessUse.Passwords, "h1 reload 1, h1 restore, h1 reload 1 3", "drops 2")]
    [InlineData(AccessUse.Passwords, "h1 reload 1, h2 force 1 2 3", "restores 2")]
    [InlineData(AccessUse.Passwords, "h1 apply 1, h2 apply", "restores 2")]
    [InlineData(AccessUse.Allowed, "h1 reload 1 2 3, h1 reload 1 2 4, h2 reload 1 2 3 4", "restores 10.1.0.3/32")]
    [InlineData(AccessUse.Banned, "h1 reload 1 2 3, h2 reload 1 2 4", "drops 10.1.0.3/32")]
    [InlineData(AccessUse.KeyAcl, "h1 reload 1 3, h2 reload 1 4", "drops 1 entry")]
    public async Task File_that_undoes_a_later_change_is_refused_until_it_is_published(AccessUse use, string steps, string entries)
    {
        using var walk = await StartAsync(use);
        var last = steps.Split(", ")[^1];
        await walk.RunAsync(steps[..^(last.Length + 2)]);
        var before = walk.InEffect;

        var result = await walk.RunAsync(last);

        Assert.Equal((false, before), (result.Ok, walk.InEffect));
        Assert.All([$"({entries})", "config fetch", "haactors edit FILE", "config publish"], text => Assert.Contains(text, result.Text));
        Assert.True((await walk.RunAsync($"{last[..2]} publish")).Ok);
        Assert.NotEqual(before, walk.InEffect);
    }

    [Theory]
    [InlineData(AccessUse.Passwords, "h2 reload 1, h1 reload 1", "1")]
    [InlineData(AccessUse.Passwords, "h1 reload 1, h2 reload 1 3", "1 3")]
    [InlineData(AccessUse.Passwords, "h1 reload 1, h2 reload", "1")]
    [InlineData(AccessUse.Passwords, "h1 reload 1, h2 fetch, h2 reload 1 2", "1 2")]
    [InlineData(AccessUse.Passwords, "h1 reload 1 2 3, h1 write 1 4, h2 reload 1 4", "1 4")]
    [InlineData(AccessUse.Passwords, "h1 reload 1:3 2:3, h2 reload 1:4 2:4, h1 reload 1:5, h2 reload 1:6", "1:6")]
    [InlineData(
        AccessUse.Passwords, "h1 reload 1 2 3:1, h2 reload 1 2 3:2, h2 write 1 3:2 4:2, h1 reload 1 3:1 4:1, h2 reload", "1 3:2 4:2")]
    [InlineData(AccessUse.Passwords, "h1 reload 1:1 2:1, h2 reload 1:2 2:2, h2 write 1:2 2:4, h1 reload 1:1 2:3, h2 reload", "1:2 2:4")]
    [InlineData(AccessUse.Passwords, "h1 reload 1 2:7, h2 reload 1 2:8, h2 write 1 2:8 3:2, h1 reload 1 2:7 3:1", "1 2:7 3:1")]
    [InlineData(AccessUse.Passwords, "h1 reload 1 2:7, h2 reload 1 2:8, h2 reload 2:8, h1 reload 2:7", "2:7")]
    [InlineData(AccessUse.Banned, "h1 reload 2 3, h2 reload 3 4, h1 reload 4 5, h2 reload 4 5 6", "4 5 6")]
    public async Task File_that_undoes_nothing_replaces_the_whole_version(AccessUse use, string steps, string expected)
    {
        using var walk = await StartAsync(use);

        var result = await walk.RunAsync(steps);

        Assert.True(result.Ok, result.Text);
        Assert.Equal(expected, walk.InEffect);
    }

    [Theory]
    [InlineData("h2 reload 3", "1 2")]
    [InlineData("h2 reload 1 3", "1 2")]
    [InlineData("h2 reload 1:7", "1 2")]
    [InlineData("h2 apply 1 3", "1 2")]
    [InlineData("h2 reload 1 2 3", "1 2 3")]
    [InlineData("h1 write 1 3, h2 reload 1 3", "1 3")]
    [InlineData("h1 write 1 3:7, h2 reload 1 3:8", "1 3:8")]
    [InlineData("h2 edit 1 2 3, h1 write 1 3, h2 reload 1 3", "1 3")]
    [InlineData("h2 edit 1 2 3, h1 write 1 2, h2 reload 1 2", "1 2 3")]
    [InlineData("h1 reload 1, h2 reload 1 2 3", "1")]
    [InlineData("h1 reload 1 2 3, h2 reload 1 2 4", "1 2 3")]
    [InlineData("h2 start 1", "1 2")]
    public async Task File_without_a_base_needs_a_command_and_drops_an_entry_only_if_the_other_nodes_do(string steps, string expected)
    {
        using var walk = new FileWalk(AccessUse.Passwords);
        await walk.StartAsync(holders: 1);

        await walk.RunAsync(steps);

        Assert.Equal(expected, walk.InEffect);
    }

    [Theory]
    [InlineData(AccessUse.Banned, "h1 apply 3, h2 apply", "1 2")]
    [InlineData(AccessUse.Banned, "h1 reload 3, h2 apply", "3")]
    [InlineData(AccessUse.Passwords, "h1 apply 1 2 3, h2 apply", "1 2")]
    [InlineData(AccessUse.Passwords, "h1 apply 1 2 3, h2 export", "1 2 3")]
    [InlineData(AccessUse.Passwords, "h2 edit 1, h1 force", "1")]
    [InlineData(AccessUse.Passwords, "h1 apply 1:7 3, h1 restore, h1 apply", "1:7 3")]
    [InlineData(AccessUse.Allowed, "h1 apply 1 5, h1 restore, h1 apply 1 3", "1 3")]
    public async Task Deployment_overrides_only_earlier_deployments_and_their_rollbacks(AccessUse use, string steps, string expected)
    {
        using var walk = await StartAsync(use);

        var result = await walk.RunAsync(steps);

        Assert.True(result.Ok, result.Text);
        Assert.Equal(expected, walk.InEffect);
    }

    [Theory]
    [InlineData("h1 write 1, h2 start 1", "1", false)]
    [InlineData("h1 reload 1, h2 start", "1", false)]
    [InlineData("h1 reload 1, h2 start 1 2 3", "1", true)]
    [InlineData("h1 stop, h2 start 1, h1 start", "1", false)]
    [InlineData("h1 stop, h2 start 1, h2 write 1 3, h1 start", "1 2", true)]
    public async Task Start_publishes_the_changes_that_it_finds_once_it_has_a_majority(string steps, string expected, bool warns)
    {
        using var walk = await StartAsync(AccessUse.Passwords);
        var h2 = walk.Site.Cluster.Nodes[1];

        await walk.RunAsync(steps);
        await walk.Site.SynchronizeAsync(h2);

        Assert.Equal((expected, warns), (walk.InEffect, !h2.Problems.Current.IsEmpty));
    }

    [Fact]
    public async Task Start_leaves_out_a_file_that_a_tool_deploys()
    {
        using var walk = await StartAsync(AccessUse.Passwords);
        walk.Site.Cluster.Nodes[0].WriteOwnFile($"# Deployed file: {walk.Site.AccessFile}");

        await walk.RunAsync("h1 start 1");

        Assert.Equal("1 2", walk.InEffect);
    }

    [Theory]
    [InlineData("h1 reload", "1 2", true)]
    [InlineData("h1 start", "1 2", true)]
    [InlineData("h1 apply", "1", false)]
    [InlineData("h1 publish", "1", false)]
    [InlineData("h1 reload 2", "2", false)]
    public async Task Content_that_the_role_has_copied_waits_for_its_apply(string steps, string expected, bool warns)
    {
        using var walk = await StartAsync(AccessUse.Passwords);
        var h1 = walk.Site.Running[0];
        await walk.RunAsync("h1 write 1");
        walk.Site.MarkPending(h1, "access");

        Assert.True((await walk.RunAsync(steps)).Ok);

        Assert.Equal((expected, warns), (walk.InEffect, !h1.Problems.Current.IsEmpty));
    }

    [Fact]
    public async Task Renewal_that_the_role_has_copied_is_neither_served_nor_published_before_its_apply()
    {
        using var walk = await StartAsync(AccessUse.Passwords);
        var (site, h1) = (walk.Site, walk.Site.Running[0]);
        var first = site.WriteCertificate(days: 30, h1);
        await walk.RunAsync("h1 apply");
        var renewed = site.WriteCertificate(days: 60, h1);
        site.MarkPending(h1, "site.pem");

        await walk.RunAsync("h1 start, h1 reload 1");
        Assert.Equal((first, first), (site.Certificate, h1.Services.Frontends[0].Tls!.Certificates[0].Pem!.Chain.TrimEnd()));

        await walk.RunAsync("h1 apply");
        Assert.Equal(renewed, site.Certificate);
        var byCertbot = site.WriteCertificate(days: 90, h1);
        await site.SynchronizeAsync(h1);
        Assert.Equal(byCertbot, site.Certificate);
    }

    [Theory]
    [InlineData(AccessUse.Passwords, "h1 apply, h2 reload 1", "2, removed by alice on h2 in revision 3")]
    [InlineData(AccessUse.Passwords, "h1 apply 1 2:7", "2, whose password was changed by alice on h1")]
    [InlineData(AccessUse.AddressRule, "h2 edit 1", "10.1.0.2/32, removed by alice on h2")]
    [InlineData(AccessUse.KeyAcl, "h1 reload 1", "1 entry, removed by")]
    [InlineData(AccessUse.Banned, "h1 reload 1 2 3", "10.1.0.3/32, blocked by")]
    public async Task Rollback_that_admits_a_client_again_names_the_cause_and_needs_files(AccessUse use, string steps, string cause)
    {
        using var walk = await StartAsync(use);
        await walk.RunAsync(steps);
        var before = walk.InEffect;

        var result = await walk.RunAsync("h1 rollback");

        Assert.Equal((false, before), (result.Ok, walk.InEffect));
        Assert.All([cause, "--files"], text => Assert.Contains(text, result.Text));
        Assert.True((await walk.RunAsync("h1 restore")).Ok);
        Assert.Equal("1 2", walk.InEffect);
    }

    [Theory]
    [InlineData(AccessUse.Passwords, "h1 reload 1 2 3, h1 rollback", "1 2")]
    [InlineData(AccessUse.Passwords, "h1 apply, h1 reload 1, h1 rollback 1", "1")]
    [InlineData(AccessUse.Banned, "h1 reload 1, h1 rollback", "1 2")]
    public async Task Rollback_that_admits_nobody_again_needs_no_flag(AccessUse use, string steps, string expected)
    {
        using var walk = await StartAsync(use);

        Assert.True((await walk.RunAsync(steps)).Ok);

        Assert.Equal(expected, walk.InEffect);
    }

    [Theory]
    [InlineData("h2 keep")]
    [InlineData("h2 keep 1")]
    public async Task Rollback_that_keeps_the_files_reaches_the_deployment_before_many_updates_of_a_list(string step)
    {
        using var walk = await StartAsync(AccessUse.Banned);
        await walk.RunAsync($"h1 apply, {string.Join(", ", Enumerable.Range(3, 7).Select(client => $"h1 reload 1 {client}"))}");
        Assert.Contains("run haactors config rollback --to 1 --keep-files", (await walk.RunAsync("h2 rollback")).Text);

        Assert.True((await walk.RunAsync(step)).Ok);

        Assert.Equal(("1 9", 2), (walk.InEffect, walk.Site.Running[0].Weight));
    }

    [Fact]
    public async Task Rollback_of_only_a_file_offers_the_last_deployment_if_there_is_one()
    {
        using var walk = await StartAsync(AccessUse.Allowed);

        Assert.DoesNotContain("--keep-files", (await walk.RunAsync("h1 reload 1, h1 rollback")).Text);
        Assert.Contains("--to 2 --keep-files", (await walk.RunAsync("h1 apply, h1 reload 1 3, h1 rollback")).Warning);
    }

    [Fact]
    public async Task Rollback_to_the_own_files_names_a_node_whose_file_is_outdated()
    {
        using var walk = await StartAsync(AccessUse.Passwords);

        Assert.Contains("h2 has another version", (await walk.RunAsync("h1 reload 1, h1 rollback 0")).Text);
    }

    [Fact]
    public async Task File_that_is_named_again_does_not_restore_a_user()
    {
        using var walk = await StartAsync(AccessUse.Passwords);
        await walk.RunAsync("h2 edit 1");
        await walk.Site.ApplyAsync(walk.Site.Running[1], RolloutCluster.Shared(9));

        Assert.Contains("restores 2", (await walk.RunAsync("h1 apply")).Text);
    }

    private static async Task<FileWalk> StartAsync(AccessUse use)
    {
        var walk = new FileWalk(use);
        await walk.StartAsync();
        return walk;
    }
}
