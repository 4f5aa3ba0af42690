using HaActors.Host.Admin.Commands;

namespace HaActors.Host.Tests.Admin.Rollout.Sequences;

/// <summary>Reloads after a rollback, and what a merge reports. See <see cref="FileWalk"/> for the steps.</summary>
[Trait("Tier", "Full")]
public sealed class MergeOutcomeTests : IDisposable
{
    private FileWalk _walk = null!;

    private string Admitted => FilePromises.Format(_walk.Site.Admitted);

    public void Dispose() => _walk.Dispose();

    [Theory]
    [InlineData(AccessUse.Allowed, "h1 reload 3, h2 rollback")]
    [InlineData(AccessUse.KeyAcl, "h1 apply 1, h1 rollback")]
    [InlineData(AccessUse.Allowed, "h1 reload 1, h1 reload 3, h2 block, h1 rollback 1")]
    [InlineData(AccessUse.Allowed, "h1 reload 3, h1 rollback, h1 rollback, h1 rollback")]
    [InlineData(AccessUse.AddressRule, "h1 write 3, h2 reload 3, h2 rollback, h2 write 1 4")]
    public async Task Changed_list_that_repeats_a_rolled_back_removal_is_refused_until_it_is_published(AccessUse use, string steps)
    {
        await RunAsync(use, steps);
        await _walk.Site.RestartAsync(_walk.Site.Running[0]);

        var result = await _walk.RunAsync("h1 reload 1 4");

        Assert.Equal((false, "[1 2]"), (result.Ok, Admitted));
        Assert.Matches(@"still admitted: (10.1.0.2/32|1 entry)\).*config fetch.*config publish", result.Text);
        await _walk.RunAsync("h1 publish");
        Assert.Equal("h1 reload 1 5: ok, admits [1 5]", await _walk.ObserveAsync("h1 reload 1 5"));
    }

    [Fact]
    public async Task Refusal_also_names_the_new_changes_that_it_holds_back()
    {
        await RunAsync(AccessUse.Allowed, "h1 reload 1 2 3, h1 reload 1 2, h1 rollback");

        var result = await _walk.RunAsync("h1 reload 1 4");

        Assert.Equal((false, "[1 2 3]"), (result.Ok, Admitted));
        Assert.Matches("still admitted: 10.1.0.2/32[^;]*10.1.0.3/32", result.Text);
        Assert.Contains("not admitted: 10.1.0.4/32", result.Text);
    }

    [Theory]
    [InlineData("h1 reload 3, h1 rollback, h1 fetch, h1 reload 1", "[1]")]
    [InlineData("h1 reload 3, h1 rollback, h1 reload 1 2 4", "[1 2 4]")]
    [InlineData("h1 reload 3, h1 rollback, h1 block", "[1 2]")]
    public async Task Reload_that_repeats_no_removal_succeeds_after_a_rollback(string steps, string admitted)
    {
        await RunAsync(AccessUse.Allowed, steps);

        Assert.Equal(admitted, Admitted);
    }

    [Theory]
    [InlineData("h2 edit 1 3, h1 reload 1 2 4", "(not admitted: 2; still admitted: 3)")]
    [InlineData("h2 edit 1 2 3, h1 apply", "(still admitted: 3)")]
    [InlineData("h1 reload 1:9 2, h1 rollback, h1 reload 1:9 2 3", "(old password still valid: 1)")]
    [InlineData("h1 reload 1:9, h1 rollback, h1 reload 1:9 2", "(old password still valid: 1)")]
    [InlineData("h2 reload 1:9 2, h1 reload", "(the cluster's password still valid: 1)")]
    public async Task Merge_says_who_can_log_in_and_which_command_changes_that(string steps, string outcome)
    {
        var result = await RunAsync(AccessUse.Passwords, steps);

        Assert.Contains(outcome, result.Warning);
        Assert.Contains("config publish FILE", result.Warning);
    }

    [Fact]
    public async Task Waiting_file_is_merged_again_only_when_the_cluster_changes()
    {
        await RunAsync(AccessUse.Allowed, "h1 write 1 2 3");
        var node = _walk.Site.Running[0];
        var first = await MergeAsync();
        Assert.Same(first, await MergeAsync());

        await _walk.RunAsync("h2 reload 1");

        Assert.Equal("10.1.0.1\n10.1.0.3\n"u8.ToArray(), await MergeAsync());

        async Task<byte[]> MergeAsync()
        {
            await _walk.Site.SynchronizeAsync(node);
            return Assert.Single(node.Agent.Follower.Store.FindChangedFiles(node.Reloader.Loaded).Edited).Merged!;
        }
    }

    private async Task<CommandResult> RunAsync(AccessUse use, string steps)
    {
        _walk = new FileWalk(use);
        await _walk.StartAsync();
        var result = CommandResult.NoChange;
        foreach (var step in steps.Split(", "))
        {
            result = await _walk.RunAsync(step);
            Assert.True(result.Ok, $"{step}: {result.Text}");
        }

        return result;
    }
}
