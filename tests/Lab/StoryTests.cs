using HaActors.Lab.Network;
using HaActors.Lab.Scenarios;
using HaActors.Lab.Sites;

namespace HaActors.Lab.Tests;

/// <summary>Runs the scenarios of <c>./ha lab</c> and <c>./ha lab two-nodes</c> as tests.</summary>
[Collection(LabCollection.Name)]
[Trait("Tier", "Timed")]
public sealed class StoryTests
{
    [Fact]
    public void Three_node_cluster_survives_the_failure_and_return_of_each_node() =>
        AssertScenarioPasses(ThreeNodes.Run, nodes: 3, addresses: 6);

    [Fact]
    public void Two_node_cluster_survives_the_failure_of_each_node_and_a_blocked_cluster_port() =>
        AssertScenarioPasses(TwoNodes.Run, TwoNodes.Nodes, TwoNodes.Addresses);

    internal static void AssertScenarioPasses(Action<ScenarioReporter, LabSite> run, int nodes, int addresses)
    {
        using var lab = LabFixture.CreateLab();
        Programs.Find("haactors");
        var story = TimeLimits.CreateReporter();
        using var site = LabSite.Create(Programs.Folder, nodes, addresses);
        run(story, site);
        Assert.True(story.Failures.Count == 0, string.Join(Environment.NewLine, story.Failures.Concat(site.Nodes.SelectMany(LastLines))));
    }

    private static IEnumerable<string> LastLines(LabNode node) =>
        File.ReadLines(node.Log).TakeLast(40).Select(line => $"{node.Name}: {line}");
}
