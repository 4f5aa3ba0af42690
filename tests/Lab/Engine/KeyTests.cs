using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Engine;

/// <summary>Tests a cluster whose key was generated with the documented command.</summary>
public sealed class KeyTests
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    [Fact]
    public void Node_without_the_cluster_key_is_rejected()
    {
        using var cluster = ClusterUnderTest.Start(own: _ => KeySetting(Key("own.key")));
        var (name, address) = ClusterUnderTest.Bystander;
        using var outsider = new LabNode(name, address, Programs.Folder);
        AssertRejected(cluster, outsider, "", "the peer does not use TLS");
        AssertRejected(cluster, outsider, KeySetting(Key("foreign.key")), "its certificate does not match the cluster key");

        // With a copy of the key, the same machine joins.
        outsider.WriteConfig(Programs.SharedConfig, KeySetting(Key("own.key")));
        outsider.Start();
        cluster.AwaitMembers(cluster.Nodes, up: 4);
        outsider.Kill();
        foreach (var node in cluster.Nodes)
            Until(() => File.ReadAllText(node.Log), $"{name} has joined the cluster from {address}:4053");
        Until(Events, $"joined from {address}:4053");
        Until(Events, $"{address} closed: the peer does not use TLS");

        string Events() => cluster.Nodes[1].Pbm("events", "tail").Output;
    }

    /// <summary>Waits for a text, because logs and events appear shortly after the change that they report.</summary>
    private static void Until(Func<string> readText, string text) =>
        Poll.Until(() => readText().Contains(text, StringComparison.Ordinal), WaitTimeout, text);

    private static void AssertRejected(ClusterUnderTest cluster, LabNode outsider, string own, string cause)
    {
        outsider.WriteConfig(Programs.SharedConfig, $"ha.node.weight = 1000\n{own}");
        outsider.Start();
        try
        {
            Poll.Until(
                () => File.ReadAllText(cluster.Nodes[0].Log).Contains($"{outsider.Address} closed: {cause}", StringComparison.Ordinal),
                WaitTimeout,
                () => $"not told: {cause}");
            cluster.AwaitMembers(cluster.Nodes, up: 3);
        }
        finally
        {
            outsider.Kill();
        }
    }

    private static string KeySetting(string file) => $"ha.cluster.key = \"{file}\"";

    private static string Key(string name)
    {
        var file = Path.Combine(LabNetwork.StateFolder, name);
        if (!File.Exists(file))
            Shell.Run(Programs.Find("haactors"), "cluster-key", file);
        return file;
    }
}
