using HaActors.Lab.Network;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests;

/// <summary>Tests a TLS frontend with curl.</summary>
public sealed class TlsFrontendTests
{
    private const string Host = "a";
    private const string Address = "10.77.0.11";
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(60);

    [Fact]
    public void Renewed_certificate_is_served_with_or_without_a_reload()
    {
        using var hosts = LabFixture.Hosts((Host, $"{Address}/24"), ("c", "10.77.0.3/24"));
        using var authority = new TestCa();
        var bundle = Path.Combine(authority.Folder, "site.bundle");
        Bundle(bundle, authority.Issue("first", extraNames: "www.test"));
        Programs.Serve(Host, "s1", $"{Address}:8081");
        using var node = new LabNode(Host, Address, Programs.Folder);
        Programs.Start($$"""
            ha {
              cluster { name = lab, seeds = ["{{Address}}:4053"] }
              frontends { www { bind = ["*:443"], backend = app, tls.certificates = ["{{bundle}}"] } }
              backends { app { check { inter = 200ms }, servers { s1.address = "{{Address}}:8081" } } }
            }

            """, node);
        Poll.Until(() => Curl(authority).Status == 0, WaitTimeout, () => $"not served: {Curl(authority).Error}");
        Assert.Contains("s1", Curl(authority).Output);
        Assert.Contains("CN=first", Curl(authority).Error);
        using var untrustedCa = new TestCa();
        Assert.NotEqual(0, Curl(untrustedCa).Status);

        Bundle(bundle, authority.Issue("second", extraNames: "www.test"));
        var (status, output, error) = node.Pbm("config", "reload");
        Assert.True(status == 0, output + error);
        Assert.Contains("changed: ha.frontends.www.tls.certificates", output);
        Assert.Contains("CN=second", Curl(authority).Error);

        Bundle(bundle, authority.Issue("third", extraNames: "www.test"));
        Poll.Until(() => Curl(authority).Error.Contains("CN=third"), WaitTimeout, "the changed file is served without a reload");

        File.WriteAllText(bundle, "nothing");
        Assert.NotEqual(0, node.Pbm("config", "reload").Status);
        Assert.Contains("CN=third", Curl(authority).Error);
    }

    private static void Bundle(string file, IssuedCertificate issued) =>
        File.WriteAllText(file, File.ReadAllText(issued.Certificate) + "\n" + File.ReadAllText(issued.Key) + "\n");

    private static (int Status, string Output, string Error) Curl(TestCa authority) => Programs.RunIn(
        "c", "curl", "-sSv", "--max-time", "20", "--cacert", authority.CaFile, "--resolve", $"www.test:443:{Address}", "https://www.test/");
}
