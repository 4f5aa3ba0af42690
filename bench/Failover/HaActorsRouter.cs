using System.Text.Json;
using HaActors.Lab.Network;

namespace HaActors.Bench.Failover;

/// <summary>A cluster of HaActors nodes.</summary>
internal sealed class HaActorsRouter : Router
{
    private readonly LabCluster _cluster;

    /// <param name="programs">The folder that contains haactors and pbm.</param>
    /// <param name="timing">Additional HOCON settings; empty for the defaults.</param>
    public HaActorsRouter(string name, string programs, string timing)
    {
        Name = name;
        _cluster = new LabCluster(Segment.Hosts.Select(host => new LabNode(host, Segment.AddressOf(host), programs)));
        // Disable flap detection: the benchmark fails the same node repeatedly, which the cluster would otherwise treat as flapping.
        _cluster.Configure($$"""
            ha {
              placement { flap-threshold = 0 }
              cluster { name = bench, port = {{LabCluster.Port}}, seeds = {{_cluster.Seeds}} }
              vips { web { id = 51, addresses = ["{{Segment.Address}}/24"], home = {{Segment.Hosts[0]}}, requires = [app] } }
              frontends { www { bind = ["*:{{Segment.Port}}"], mode = tcp, backend = app } }
              backends { app { check { type = tcp, inter = 1s }, servers { s1 { address = "{{Segment.ServerAddress}}:{{Segment.Port}}" } } } }
              {{timing}}
            }

            """);
    }

    public override string Name { get; }

    public override bool IsSettled => _cluster.Nodes.All(node => node.ShowTable("vip") is [var vip]
        && Segment.Hosts.All(vip["ranking"].Split(' ').Contains)
        && vip["ranking"].StartsWith(vip["owner"], StringComparison.Ordinal));

    public override string Explanation =>
        string.Concat(_cluster.Nodes.Select(node => $"\n{node.Name} says:\n{node.Pbm("vip", "explain", "-vip", "web").Output}"));

    public override void Start(string host) => _cluster.GetNode(host).Start();

    public override void Kill(string host) => _cluster.GetNode(host).Kill();

    public override void Stop(string host) => _cluster.GetNode(host).Stop();

    /// <summary>Pins the address to a host with an operator command.</summary>
    public void MoveVipTo(string host) => RunCommand("vip", "move", "-vip", "web", "-node", host);

    /// <summary>
    /// Pins the address to the host. Without a pin, the planner would not move the address back as long as the addresses are evenly
    /// distributed.
    /// </summary>
    public override void SetPreferredHost(string host) => MoveVipTo(host);

    public void Drain(string host) => RunCommand("node", "drain", "-node", host);

    public void Undrain(string host) => RunCommand("node", "undrain", "-node", host);

    public override string DescribeLastTakeover(string host)
    {
        (var status, var output, _) = _cluster.GetNode(host).Pbm("vip", "explain", "-vip", "web", "-o", "json");
        if (status != 0)
            return "";
        using var json = JsonDocument.Parse(output);
        return json.RootElement.EnumerateArray()
            .Where(row => row.GetProperty("kind").GetString() == "event" && row.GetProperty("node").GetString() == host)
            .Select(row => row.GetProperty("text").GetString()!)
            .LastOrDefault(text => text.Contains("to master", StringComparison.OrdinalIgnoreCase)) ?? "";
    }

    public override void Dispose() => _cluster.Dispose();

    // Runs a <c>pbm</c> command on the host that the benchmark never fails.
    private void RunCommand(params string[] words)
    {
        (var status, _, var error) = _cluster.Nodes[^1].Pbm(words);
        if (status != 0)
            throw new BenchException($"{string.Join(' ', words)}: {error.Trim()}");
    }
}
