using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>Two nodes with the cluster's key, and a client that resumes its TLS session at their VIP.</summary>
public sealed class TlsResumptionTests
{
    private const string Vip = "10.77.0.101";
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    [Fact]
    public void Session_is_resumed_after_a_reload_and_a_failover()
    {
        using var cluster = LabCluster.Numbered(Programs.Folder, 2);
        using var hosts = LabFixture.Hosts(cluster, ("c", "10.77.0.3/24"));
        using var authority = new TestCa();
        var issued = authority.Issue("www.test");
        File.Copy(issued.Key, issued.Certificate + ".key");
        cluster.CreateKey();
        LabNode h1 = cluster.Nodes[0], h2 = cluster.Nodes[1];
        cluster.Start($$"""
            ha {
              cluster { name = lab, seeds = {{cluster.Seeds}} }
              vips.web { id = 51, addresses = ["{{Vip}}/24"], home = h1 }
              frontends.www { mode = http, bind = ["*:443"], rules = ["return 200"], tls.certificates = ["{{issued.Certificate}}"] }
            }

            """);
        var session = Path.Combine(authority.Folder, "session");
        Await(h1.Address, $"-sess_out {session}", "New, TLSv1.3");
        Await(h2.Address, $"-sess_in {session}", "Reused, ");

        File.AppendAllText(cluster.SharedConfig, "ha.frontends.www.maxconn = 500\n");
        Assert.Equal(0, h2.Pbm("config", "reload").Status);
        h1.Kill();

        Assert.Contains("Reused, ", Await(Vip, $"-sess_in {session}", "HTTP/1.1 200"));
        h2.Kill();
    }

    private static string Await(string address, string options, string expected)
    {
        var command =
            $"printf 'GET / HTTP/1.0\\r\\n\\r\\n' | timeout 10 openssl s_client -connect {address}:443 -ign_eof {options} || sleep 0.2";
        var output = "";
        Poll.Until(
            () => (output = Programs.RunIn("c", "sh", "-c", command).Output).Contains(expected), Timeout,
            () => $"{address} never responded with \"{expected}\": {output}");
        return output;
    }
}
