using HaActors.Lab.Network;

namespace HaActors.Bench.Growth;

/// <summary>
/// Two independent nodes, the second with ten times the workload of the first. Each measurement prints a table row that compares them.
/// </summary>
internal sealed class NodePair : IDisposable
{
    private const int Factor = 10;

    private static readonly TimeSpan IdleTime = TimeSpan.FromSeconds(6);

    private readonly SizedNode _usual;
    private readonly SizedNode _large;

    /// <param name="programs">The folder that contains haactors.</param>
    /// <param name="subject">The unit of the size, such as "certificates".</param>
    /// <param name="size">The size of the larger node.</param>
    public NodePair(string programs, string subject, int size)
    {
        var pair = LabCluster.Named(programs, "usual", "large");
        pair.CreateNetwork(16);
        _usual = new SizedNode(pair.Nodes[0], size / Factor);
        _large = new SizedNode(pair.Nodes[1], size);
        GrowthTable.PrintHeader(subject, _usual.Size, _large.Size);
    }

    public IEnumerable<SizedNode> Nodes => [_usual, _large];

    /// <summary>Measures both nodes at the same time, in each of several rounds, and prints the medians.</summary>
    /// <param name="warmUps">The number of earlier rounds that are discarded.</param>
    public void Compare(string name, Func<SizedNode, double> measure, int rounds = 1, int warmUps = 0)
    {
        var results = Enumerable.Range(0, warmUps + rounds).Select(_ => Round()).ToArray()[warmUps..];
        GrowthTable.PrintRow(name, Median(result => result[0]), Median(result => result[1]));

        double[] Round() =>
            Task.WhenAll(Nodes.Select(node => Task.Factory.StartNew(() => measure(node), TaskCreationOptions.LongRunning)))
                .GetAwaiter().GetResult();

        double Median(Func<double[], double> value) => results.Select(value).Order().ElementAt(rounds / 2);
    }

    public void CompareIdle() => Compare("idle, % of a core", node =>
    {
        var meter = new CpuMeter(node.Node);
        Thread.Sleep(IdleTime);
        return meter.Percent;
    });

    public void Dispose()
    {
        _usual.Dispose();
        _large.Dispose();
    }
}
