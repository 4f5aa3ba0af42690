using Akka.Cluster;
using HaActors.Tests.Shared;

namespace HaActors.Cluster.Tests.Hosting;

/// <summary>Hosted nodes h1, h2, …, which are each other's seeds in that order.</summary>
internal sealed class HostedCluster(int size, string downAfter = "1s") : IAsyncDisposable
{
    public HostedNode[] Nodes { get; } = [.. Enumerable.Range(1, size).Select(number => new HostedNode(number))];

    public string Settings =>
        $"ha.cluster {{ down-after = {downAfter}, seeds = [{string.Join(", ", Nodes.Select(node => $"\"{node.Endpoint}\""))}] }}";

    /// <summary>Waits until exactly these nodes are up in one cluster, and each would notice the loss of any other.</summary>
    public static async Task AwaitMembersAsync(params HostedNode[] members)
    {
        try
        {
            await Poll.UntilAsync(() => AreOneCluster([.. members.Select(node => node.Cluster)]));
        }
        catch (TimeoutException)
        {
            Assert.Fail($"These nodes are not one cluster:{string.Concat(members.Select(node => $"\n--- {node.Name}\n{node.Log}"))}");
        }
    }

    /// <summary>Starts the others once h1 has formed the cluster, so that a slow start cannot lead to two.</summary>
    public async Task StartAsync()
    {
        await Nodes[0].StartAsync(Settings);
        await AwaitMembersAsync(Nodes[0]);
        await Task.WhenAll(Nodes[1..].Select(node => node.StartAsync(Settings)));
        await AwaitMembersAsync(Nodes);
    }

    public async ValueTask DisposeAsync() => await Task.WhenAll(Nodes.Select(node => node.DisposeAsync().AsTask()));

    private static bool AreOneCluster(List<Akka.Cluster.Cluster> views)
    {
        var expected = views.Select(view => view.SelfUniqueAddress).ToHashSet();
        return views.All(view => !view.IsTerminated
            && view.State is { Unreachable.Count: 0, Members: var members }
            && members.All(member => member.Status == MemberStatus.Up)
            && expected.SetEquals(members.Select(member => member.UniqueAddress))
            && views.All(other => other == view || view.FailureDetector.IsMonitoring(other.SelfAddress)));
    }
}
