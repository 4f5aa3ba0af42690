using HaActors.Host.Admin.Commands;
using HaActors.Host.Admin.Rollout;
using static HaActors.Host.Tests.Admin.Rollout.RolloutCluster;

namespace HaActors.Host.Tests.Admin.Rollout.Sequences;

/// <summary>
/// Checks that after any commands on any node, <c>config apply --publish</c> succeeds, and all nodes then have exactly the deploying node's
/// files. Its dry run predicts whether anything changes, and a rollback undoes text and files together.
/// </summary>
internal sealed class PublishSequence(int seed, Action<string> log) : IDisposable
{
    private const int Rounds = 3, StepsPerRound = 3;

    private readonly Random _random = new(seed);
    private readonly FileWalk _walk = new((AccessUse)(seed % 4));

    private FileSite Site => _walk.Site;

    private string[] Paths => [Site.AccessFile, $"{Site.Folder}/blocked"];

    public async Task RunAsync()
    {
        await _walk.StartAsync();
        for (var round = 0; round < Rounds; round++)
        {
            for (var step = 0; step < StepsPerRound; step++)
                log(await _walk.ObserveAsync(OneIn(6) ? $"{PickNode().Name} block" : _walk.Generate(_random)));
            await DeployAsync(PickNode(), release: 100 + round);
        }
    }

    public void Dispose() => _walk.Dispose();

    private bool OneIn(int count) => _random.Next(count) == 0;

    private Node PickNode() => Site.Running[_random.Next(Site.Running.Length)];

    private (int Release, string Files) ReadCluster() => Assert.Single(Site.Running.Select(node =>
    {
        var copies = Paths.Select(path => node.Reloader.Loaded.Overlay!.Files.Single(file => file.Original == path).Copy);
        return (node.Weight, string.Concat(copies.Select(File.ReadAllText)));
    }).Distinct());

    private async Task DeployAsync(Node node, int release)
    {
        if (OneIn(2))
            Site.WriteAccess(node, _walk.GenerateClients(_random));
        if (OneIn(3))
            await Site.RestartAsync(node);
        var clients = Site.ReadAccess(node)!;
        var (before, head) = (ReadCluster(), node.History.Head.Number);
        var isExport = OneIn(2);
        var text = isExport ? node.Coordinator.Export() : Site.TextOf(release);
        var expected = (isExport ? before.Release : release, string.Concat(Paths.Select(File.ReadAllText)));
        var options = Site.Cluster.Options with { Published = OneIn(2) ? Paths : [Site.Folder] };

        Assert.Equal(expected != before, (await Site.ApplyAsync(node, text, options with { IsDryRun = true })).Differs);
        if (!isExport && OneIn(2))
            await FailWatchAsync(release, () => Site.ApplyAsync(node, text, options));
        Assert.Equal(before, ReadCluster());

        var other = Site.Running.Single(each => each != node);
        other.IsUp = !OneIn(4);
        var result = await Site.ApplyAsync(node, text, options with { AllowsMinority = !other.IsUp });
        if (!other.IsUp)
            await Site.RestartAsync(other);
        log($"{node.Name} {(isExport ? "export" : "apply")} --publish: admits {FilePromises.Format(Site.Admitted)}, blocks {Site.Blocked}");
        Assert.True(result.Ok, result.Text);
        Assert.Equal(expected, ReadCluster());
        Assert.True(clients.SetEquals(Site.Admitted));
        Assert.Equal(expected == before ? head : head + 1, node.History.Head.Number);
        Assert.Empty(node.ProblemKinds);
        Assert.DoesNotContain("secret.", result.Text + string.Concat(node.Events));
        if (expected == before || !OneIn(3))
            return;

        await Site.RollBackAsync(PickNode(), withFiles: true);
        log($"rollback --files: admits {FilePromises.Format(Site.Admitted)}");
        Assert.Equal(before, ReadCluster());
    }

    private async Task FailWatchAsync(int release, Func<Task<CommandResult>> deploy)
    {
        Site.Cluster.StateOf = each => each.Weight == release ? ServiceState.Down : ServiceState.Served;
        Assert.Contains("Rolled back", (await deploy()).Text);
        Site.Cluster.StateOf = _ => ServiceState.Served;
    }
}
