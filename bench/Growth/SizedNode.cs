using HaActors.Lab.Measure;
using HaActors.Lab.Network;

namespace HaActors.Bench.Growth;

/// <summary>
/// A single node whose workload has a given size, such as a number of certificates. Its clients and servers run in its namespace and use
/// loopback addresses.
/// </summary>
internal sealed class SizedNode : IDisposable
{
    public const int Port = 80;
    public const int ServerPort = 7000;

    private readonly PageServer _servers;
    private readonly string _site;
    private int _revision;

    /// <param name="node">A node whose lab host (network namespace) has already been created.</param>
    public SizedNode(LabNode node, int size)
    {
        (Node, Size) = (node, size);
        _site = Path.Combine(LabNetwork.StateFolder, $"{node.Name}-site.conf");
        _servers = PageServer.Start(node.Name, ServerPort);
    }

    public LabNode Node { get; }

    public int Size { get; }

    /// <summary>Starts the node and waits until its frontend listens and its backends have servers.</summary>
    /// <param name="site">The configuration. It must have the frontend <c>www</c>, whose mode, port and limit are set here.</param>
    /// <returns>The CPU time of the start.</returns>
    public TimeSpan Start(int backends, IEnumerable<string> site)
    {
        File.WriteAllLines(_site, site);
        WriteNextRevision();
        Node.Start();
        var meter = new CpuMeter(Node);
        Wait.Until($"the start of {Node.Name}", () => File.Exists(Node.Log) && IsServing(File.ReadAllLines(Node.Log), backends), Node);
        return meter.Used;
    }

    /// <summary>Changes one key of the frontend and waits until the node has applied it.</summary>
    public void Reload() => Reload("");

    /// <summary>Also adds a line to the configuration.</summary>
    public void Reload(string line)
    {
        File.AppendAllLines(_site, [line]);
        WriteNextRevision();
        LabNative.Signal(Node.ProcessId, LabNative.SigHangUp);
        Wait.Until(
            $"the reload of {Node.Name}",
            () => File.ReadAllText(Node.Log).Contains($"generation {_revision} is active", StringComparison.Ordinal),
            Node);
    }

    /// <summary>Runs an action in the node's namespace and returns the CPU time that the node used meanwhile.</summary>
    public TimeSpan MeasureCpu(Action action)
    {
        var meter = new CpuMeter(Node);
        NamespaceThread.Start(Node.Name, action).Join();
        return meter.Used;
    }

    public void Dispose()
    {
        _servers.Dispose();
        Node.Dispose();
    }

    private static bool IsServing(string[] log, int backends) =>
        log.Any(line => line.Contains("Frontend www listens", StringComparison.Ordinal))
        && log.Where(line => line.Contains(" uses ", StringComparison.Ordinal))
            .Select(line => line.Split(": Backend ") is [_, var text] ? text.Split(' ')[0] : null)
            .OfType<string>().Distinct().Count() >= backends;

    private void WriteNextRevision() =>
        Node.WriteConfig(_site, $"ha.frontends.www {{ mode = http, bind = \"*:{Port}\", log = false, maxconn = {200_000 + ++_revision} }}");
}
