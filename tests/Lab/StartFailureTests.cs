using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>A node that cannot start reports the reason in one sentence, with a non-zero exit status and no stack trace.</summary>
public sealed class StartFailureTests
{
    private const string Host = "a";

    [Fact]
    public void Startup_error_names_the_missing_interface()
    {
        using var hosts = LabFixture.Hosts((Host, "10.77.0.11/24"));
        var error = FailToStart(NodeConfig("ha.node { name = a, interface = eth7, address = 10.77.0.11 }"));
        Assert.Contains("eth7", error);
    }

    [Fact]
    public void Startup_error_names_the_bind_address_if_the_frontend_port_is_in_use()
    {
        using var hosts = LabFixture.Hosts((Host, "10.77.0.11/24"));
        Occupy("10.77.0.11:8080");
        var error = FailToStart(NodeConfig(bind: "10.77.0.11:8080"));
        Assert.Contains("10.77.0.11:8080", error);
        Assert.Contains("in use", error);
    }

    [Fact]
    public void Startup_error_names_the_cluster_port_if_it_is_in_use()
    {
        using var hosts = LabFixture.Hosts((Host, "10.77.0.11/24"));
        Occupy("10.77.0.11:4053");
        Assert.Contains("4053", FailToStart(NodeConfig()));
    }

    [Theory]
    [InlineData("net_raw", "CAP_NET_RAW")]
    [InlineData("net_admin", "CAP_NET_ADMIN")]
    [InlineData("net_bind_service", "CAP_NET_BIND_SERVICE")]
    public void Startup_error_names_the_missing_Linux_capability(string dropped, string named)
    {
        using var hosts = LabFixture.Hosts((Host, "10.77.0.11/24"));
        var error = FailToStart(NodeConfig(), "setpriv", $"--bounding-set=-{dropped}", $"--inh-caps=-{dropped}", "--");
        Assert.Contains(named, error);
    }

    [Fact]
    public void Node_that_needs_no_CAP_NET_ADMIN_runs_without_it_and_does_not_warn()
    {
        using var hosts = LabFixture.Hosts((Host, "10.77.0.11/24"));
        using var node = new LabNode(Host, "10.77.0.11", Programs.Folder);
        new LabCluster(node).Configure("""
            ha.frontends.www { bind = "*:8080", backend = app }
            ha.backends.app.servers.s1.address = "10.77.0.11:8081"
            """);
        node.Start("setpriv", "--bounding-set=-net_admin,-net_raw", "--inh-caps=-all", "--");
        Poll.Until(() => node.ShowTable("node").Count > 0, TimeSpan.FromMinutes(2), "the node runs");
        node.Stop();

        Assert.DoesNotContain("not permitted", File.ReadAllText(node.Log));
        Assert.DoesNotContain("CAP_NET_ADMIN", File.ReadAllText(node.Log));
    }

    private static string NodeConfig(string node = "ha.node { name = a, interface = eth0, address = 10.77.0.11 }", string bind = "*:80") =>
        $$"""
            {{node}}
            ha {
              cluster { name = lab, seeds = ["10.77.0.11:4053"] }
              vips { web { id = 51, addresses = ["10.77.0.101/24"] } }
              frontends { www { bind = ["{{bind}}"], mode = tcp, backend = app } }
              backends { app { servers { s1 { address = "10.77.0.11:8081" } } } }
            }

            """;

    private static string FailToStart(string config, params string[] wrapper)
    {
        var file = Path.Combine(LabNetwork.StateFolder, "a.conf");
        File.WriteAllText(file, config);
        var (status, output, error) = Programs.RunIn(Host, [.. wrapper, Programs.Find("haactors"), "node", "--config", file]);
        Assert.NotEqual(0, status);
        Assert.DoesNotContain("   at ", output + error);
        Assert.DoesNotContain("Exception", error);
        return error;
    }

    private static void Occupy(string endpoint) => Programs.Serve(Host, "x", endpoint);
}
