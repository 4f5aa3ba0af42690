using HaActors.Lab.Network;
using HaActors.Lab.Tests.Platforms;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Http3;

/// <summary>A node with 512 MB against the clients of unruly.py.</summary>
[Trait("Tier", "Release")]
public sealed class Http3GuardTests(ITestOutputHelper log)
{
    [Fact]
    public void Ordinary_client_is_served_after_5000_others_have_stalled() =>
        Assert.Matches("haactors_proxy_evictions_total [1-9]", Run("stall", "5000"));

    [Fact]
    public void Unusual_requests_are_served_and_violations_end_only_their_connection() => Run("odd");

    [Fact]
    public void Responses_follow_priorities_and_none_starves() => Run("order");

    /// <returns>The node's metrics.</returns>
    private string Run(params string[] arguments)
    {
        var python = Path.Combine(Platform.Artifacts, "aioquic", "bin", "python");
        Assert.SkipUnless(File.Exists(python), "needs aioquic: ./ha test release installs it");
        var node = new LabNode("a", "10.77.0.11", Programs.Folder);
        var cluster = new LabCluster(node);
        using var lab = LabFixture.Hosts(cluster);
        using var nodes = cluster;
        using var authority = new TestCa();
        var issued = authority.Issue("localhost");
        File.AppendAllText(issued.Certificate, $"\n{File.ReadAllText(issued.Key)}");
        // Small socket buffers leave the stalled data in the node rather than in the kernel.
        Programs.RunIn("a", "sysctl", "net.ipv4.tcp_rmem=4096 65536 65536", "net.ipv4.tcp_wmem=4096 65536 65536");
        cluster.Configure($$"""
            ha.frontends.www {
              bind = ["*:443"], mode = http, backend = app, http3 = on, tls.certificates = ["{{issued.Certificate}}"]
              maxconn = 100000, timeout-http-request = 10m, timeout-client = 10m, timeout-server = 10m, monitor-uri = "/up"
            }
            ha.backends.app.servers.s1.address = "127.0.0.1:8080"

            """);
        node.Start("prlimit", $"--data={512 << 20}", $"--stack={2 << 20}");
        cluster.Await(
            "HTTP/3 is served",
            () => Programs.RunIn("a", "curl", "-iks", "-m", "10", "--noproxy", "*", "https://127.0.0.1/up").Output.Contains("h3="));
        var worker = node.WorkerIds.Single();

        var output = Path.Combine(authority.Folder, "output");
        string[] script = ["timeout", "600", python, "-B", Platform.PathOf("../Http3/unruly.py"), .. arguments];
        using var clients = Shell.Start(output, "ip", ["netns", "exec", LabNetwork.NamespaceOf("a"), .. script]);
        clients.WaitForExit();

        log.WriteLine(File.ReadAllText(output) + string.Join('\n', File.ReadLines(node.Log).TakeLast(10)));
        Assert.Equal(0, clients.ExitCode);
        Assert.Equal(worker, node.WorkerIds.Single());
        var metrics = PageReader.Read("a", LabNode.PagesPort, "/metrics")!;
        log.WriteLine(File.ReadLines($"/proc/{worker}/status").Single(line => line.StartsWith("VmData:", StringComparison.Ordinal)));
        log.WriteLine(string.Join('\n', metrics.Split('\n').Where(line => line.StartsWith("haactors_proxy_", StringComparison.Ordinal))));
        Assert.Contains("haactors_proxy_internal_errors_total 0", metrics);
        return metrics;
    }
}
