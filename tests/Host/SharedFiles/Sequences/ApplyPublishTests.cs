using HaActors.Host.Commands;
using HaActors.Tests.Shared;
using static HaActors.Host.Tests.Rollout.RolloutCluster;

namespace HaActors.Host.Tests.SharedFiles.Sequences;

/// <summary>The limits and the output of <c>config apply --publish</c>, on a pair with the users 1 and 2.</summary>
[Trait("Tier", "Full")]
public sealed class ApplyPublishTests : IAsyncLifetime
{
    private readonly FileWalk _walk = new(AccessUse.Passwords);

    private FileSite Site => _walk.Site;

    private Node H1 => Site.Cluster.Nodes[0];

    private Node H2 => Site.Cluster.Nodes[1];

    public async ValueTask InitializeAsync() => await _walk.StartAsync();

    public ValueTask DisposeAsync()
    {
        _walk.Dispose();
        return ValueTask.CompletedTask;
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Result_and_event_name_what_is_overridden(bool isNamedAgain)
    {
        await _walk.RunAsync("h2 edit 1:9 3");
        if (isNamedAgain)
            await Site.ApplyAsync(H2, Shared(3));
        await _walk.RunAsync("h1 write 1 2 4");

        var result = await PublishAsync(Site.TextOf(4), Site.Folder);

        var expected = $"{Site.AccessFile} (restores revoked 2; drops 3; restores a revoked password of 1; adds 4)";
        Assert.All([result.Text, H1.Events[^1]], text => Assert.Contains(expected, text));
    }

    [Fact]
    public async Task Unchanged_file_outside_the_path_is_left_out()
    {
        await _walk.RunAsync("h2 edit 1");

        Assert.True((await PublishAsync(Site.TextOf(3), $"{Site.Folder}/blocked")).Ok);

        Assert.Equal([new Client(1)], Site.Admitted);
    }

    [Fact]
    public async Task Unmatched_path_missing_file_and_removed_frontend_each_fail_the_command()
    {
        Assert.Contains("/acc: must be or contain", (await PublishAsync(Site.TextOf(3), Site.Folder, $"{Site.Folder}/acc")).Text);
        Assert.Contains("--allow-removal", (await PublishAsync(Site.TextOf(3).Replace(".www", ".other"), Site.Folder)).Text);
        File.Delete(Site.AccessFile);
        Assert.Contains("needs this node's version", (await PublishAsync(H1.Coordinator.Export(), Site.Folder)).Text);

        Assert.Equal(1, H2.History.Head.Number);
    }

    [Fact]
    public async Task Folder_without_a_named_file_is_noted()
    {
        var result = await PublishAsync(Shared(3), Site.Folder);

        Assert.True(result.Ok, result.Text);
        Assert.Contains("names no shared file in this folder", result.Warning);
    }

    [Fact]
    public async Task Node_that_lacks_a_file_applies_a_text_with_the_version_of_the_cluster()
    {
        var certificate = Site.WriteCertificate(days: 30, H1);
        await _walk.RunAsync("h1 apply 1 2 3");
        File.Delete($"{Site.Folder}-h2/access");
        Site.WriteBlocked(H2, 9);

        var result = await _walk.RunAsync("h2 apply");

        Assert.True(result.Ok, result.Text);
        Assert.Equal((certificate, "1 2 3", "10.0.0.9/32"), (Site.Certificate, _walk.InEffect, $"{H1.Services.Clients.Banned.Single()}"));
        Assert.Contains("no such file", (await Site.ApplyAsync(H2, Site.TextOf(9).Replace("site.pem", "other.pem"))).Text);
    }

    [Fact]
    public async Task Later_certificate_and_revocation_list_stay()
    {
        using var ca = new TestCa();
        Site.WriteCertificate(days: 30, H1);
        File.Copy(ca.Revoke(DateTimeOffset.UtcNow.AddHours(-1)), $"{Site.Folder}-h1/crl");
        var tls = $"ha.frontends.www.tls {{ client-ca = \"{ca.CaFile}\", client-crl = \"{Site.Folder}/crl\" }}";
        Assert.True((await PublishAsync(Site.TextOf(3) + tls, Site.Folder)).Ok);
        var renewed = Site.WriteCertificate(days: 90, H2);
        File.Copy(ca.Revoke(), $"{Site.Folder}-h2/crl");
        await Site.SynchronizeAsync(H2);

        Assert.True((await PublishAsync(Site.TextOf(4) + tls, Site.Folder)).Ok);

        Assert.Equal(renewed, Site.Certificate);
        Assert.Equal(File.ReadAllText($"{Site.Folder}-h2/crl"), File.ReadAllText(H1.Services.RevocationFiles[0].Path));
    }

    private Task<CommandResult> PublishAsync(string text, params string[] paths) =>
        Site.ApplyAsync(H1, text, Site.Cluster.Options with { Published = paths });
}
