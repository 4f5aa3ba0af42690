using System.Net;
using HaActors.Config.Credentials;
using HaActors.Host.Cli.Joining;
using HaActors.Host.Joining;
using HaActors.Host.Rollout;
using HaActors.Host.State;
using HaActors.Host.Tests.Rollout;
using HaActors.Tests.Shared;

namespace HaActors.Host.Tests.Joining;

public sealed class JoinFileTests : CommandTest
{
    private static readonly string[] Earlier = ["node.conf", "cluster.key", "intent.json", "config-ha/history.json", "acme/account"];

    private NodeFiles Target => new(Path.Combine(Files.Folder, "node.conf"), Files.Folder);

    private string[] AllFiles => [.. Directory.GetFiles(Files.Folder, "*", SearchOption.AllDirectories).Order()];

    [Fact]
    public void Offer_has_no_shared_keys_in_its_file_and_makes_no_revision()
    {
        using var cluster = new RolloutCluster(1);

        var offer = CreateOffer(cluster);

        Assert.Contains("watch", offer.NodeFile);
        Assert.DoesNotMatch("backends|frontends|seeds|h1", offer.NodeFile);
        Assert.Empty(cluster.Nodes[0].History.Revisions);
    }

    [Fact]
    public void Earlier_node_is_set_aside_only_by_the_commit_and_other_files_stay()
    {
        using var cluster = new RolloutCluster(1);
        var offer = CreateOffer(cluster);
        Array.ForEach([.. Earlier, "index.html"], name => Files.Write(name, name));
        var before = AllFiles;
        Files.Write(".joining/cluster.key", "of a killed join");

        Stage(offer).Dispose();
        Assert.Equal(before, AllFiles);

        using var staged = Stage(offer);
        staged.Commit(offer, cluster.Clock.GetUtcNow());
        Assert.Equal(Earlier.Order(), AllFiles.Where(file => file.Contains("before-join")).Select(File.ReadAllText).Order());
        Assert.StartsWith(TestConfig.Node, File.ReadAllText(Target.Config));
    }

    [Fact]
    public void Failed_rename_is_undone()
    {
        Array.ForEach(Earlier, name => Files.Write(name, name));
        var incomplete = Path.GetDirectoryName(Files.Write("staged/cluster.key", "new"))!;
        var before = AllFiles;

        Assert.ThrowsAny<IOException>(() => Target.ReplaceWith(new($"{incomplete}/node.conf", incomplete), DateTimeOffset.UnixEpoch));

        Assert.Equal(before, AllFiles);
    }

    private static JoinOffer CreateOffer(RolloutCluster cluster)
    {
        var node = cluster.Nodes[0];
        return new InvitingNode(node.Reloader, node.Coordinator, node.Agent.Follower, node, node).CreateOffer(IPAddress.Loopback);
    }

    private StagedFiles Stage(JoinOffer offer)
    {
        var staged = new StagedFiles(Target);
        var file = $"{TestConfig.Node}{offer.NodeFile}ha.admin.apply.enabled = on";
        var read = staged.Write(offer, file, ClusterKey.GenerateFileText(), MemberList.Create("ha"), new(TestConfig.Machine, "h2"));
        Assert.Empty(read.Errors);
        Assert.Single(read.Settings!.Services.Frontends);
        return staged;
    }
}
