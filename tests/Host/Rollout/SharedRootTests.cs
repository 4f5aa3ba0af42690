using HaActors.Host.Cli;
using HaActors.Host.Revisions;
using HaActors.Net.Certificates;

namespace HaActors.Host.Tests.Rollout;

/// <summary>The internal root in revisions, and its commands. The nodes share one disk, so the tests delete the original.</summary>
public sealed class SharedRootTests : IDisposable
{
    private const string Site = "ha.sites.\"app.test:8443\" { respond = 200, certificate = internal }\n";

    private readonly RolloutCluster _cluster = new();

    private RolloutCluster.Node H3 => _cluster.Nodes[2];

    private string Original => Path.Combine(_cluster.Files.Folder, "internal-ca.key");

    private string RootInUse => Assert.Single(_cluster.Nodes.Select(x => $"{x.Reloader.Current.InternalRoot?.PublicPem}\n").Distinct());

    public void Dispose() => _cluster.Dispose();

    [Fact]
    public async Task First_site_takes_the_root_to_all_nodes_including_one_that_was_away()
    {
        await _cluster.ApplyAsync(2);
        var refusal = await Assert.ThrowsAsync<RevisionException>(() => _cluster.ApplyAsync(2, Site));
        Assert.Contains("certificate create-root", refusal.Message);
        H3.IsUp = false;
        var root = await ShareAsync();

        await H3.RestartAsync();

        Assert.Equal(root, RootInUse);
        Assert.Equal(root, Run(0, "root"));
        Assert.Contains("the cluster has a root already", Run(1, "create-root"));
        Assert.DoesNotContain("PRIVATE", H3.Coordinator.Export() + string.Concat(_cluster.Progress) + root);
    }

    [Fact]
    public async Task Root_outlives_its_last_site()
    {
        var root = await ShareAsync();

        Assert.True((await _cluster.ApplyAsync(3, options: _cluster.Options with { AllowsRemoval = true }, via: 1)).Ok);
        await _cluster.ApplyAsync(4, Site, via: 2);

        Assert.Equal(root, RootInUse);
    }

    [Fact]
    public async Task Another_root_in_the_file_is_reported_and_replaces_nothing()
    {
        var root = await ShareAsync();
        Run(0, "create-root", Original);

        Assert.Contains("the cluster has another internal root", (await H3.ReloadAsync()).Warning);
        await H3.RestartAsync();
        Assert.True((await _cluster.ApplyAsync(3, Site, via: 2)).Ok);

        Assert.Equal(root, RootInUse);
    }

    [Fact]
    public async Task Naming_a_new_file_replaces_the_root_visibly_and_a_rollback_restores_it()
    {
        var root = await ShareAsync();
        var next = $"{Original}.2";
        Run(0, "create-root", next);

        await _cluster.ApplyAsync(2, $"{Site}ha.internal-ca = \"{next}\"");
        Assert.Equal(Run(0, "root", next), RootInUse);
        Assert.Contains("~ ha.internal-ca[root]", string.Concat(_cluster.Progress));

        await H3.Coordinator.RollBackAsync(null, _cluster.Options);
        Assert.Equal(root, RootInUse);
    }

    [Fact]
    public void Root_is_private_and_is_created_only_once_and_only_on_request()
    {
        Assert.Contains("found no root", Run(1, "root"));
        Assert.Contains("must be a domain", Run(1, "create-root", "--permit", "*.test"));
        Assert.Contains("repeat --permit", Run(2, "create-root", "--permit", "internal", "lan"));
        Run(2, "create-root", "--force");
        Run(0, "create-root", "--permit", "Home.arpa", "--permit", "10.0.0.0/8");

        Assert.Contains("exists already", Run(1, "create-root"));
        Assert.Equal("home.arpa, 10.0.0.0/8", $"{InternalRoot.Parse(File.ReadAllText(Original))?.Constraints}");
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Original));
    }

    private async Task<string> ShareAsync()
    {
        Run(0, "create-root");
        var root = Run(0, "root");
        var result = await _cluster.ApplyAsync(2, Site);
        Assert.True(result.Ok, result.Text);
        File.Delete(Original);
        return root;
    }

    private string Run(int status, params string[] words)
    {
        using StringWriter output = new(), errors = new();
        var actual = HostCommands.Run(["certificate", .. words, "--config", H3.OwnFile, "--state", H3.StateFolder], output, errors);
        Assert.True(status == actual, $"{actual}: {errors}");
        return $"{(status == 0 ? output : errors)}";
    }
}
