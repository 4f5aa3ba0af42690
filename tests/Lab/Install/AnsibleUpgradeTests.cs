using System.Text.Json.Nodes;
using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Install;

/// <summary>The role takes over a pair of the previous release that <c>invite</c> and <c>join</c> have made, and upgrades it.</summary>
[StartsFirst]
[Trait("Tier", "Release")]
public sealed class AnsibleUpgradeTests(ITestOutputHelper output)
{
    private const string Previous = "0.13.0", Wiki = "ha.sites.\"wiki.example.com\".to = \"10.0.0.21:8080\"\n";
    private const string LocalKey = "ha.node.weight = 90\n";

    private static readonly string[] Hosts = ["lb1", "lb2"];

    [Theory]
    [InlineData(AnsibleRelease.Debian)]
    [InlineData(AnsibleRelease.Newest)]
    public void Joined_pair_is_adopted_and_upgraded_without_a_failed_request(AnsibleRelease ansible)
    {
        var program = Path.Combine(Programs.FindPreviousRelease(), "haactors");
        using var site = new AnsibleSite(debian: 12, ansible, output);
        site.Add(Hosts);
        var package = site.Renumber(Previous, program);
        Join(site, package);
        var key = site["lb1"].Run("cat /etc/haactors/cluster.key");

        site.RunWithoutLoss(RefuseAdoption, each => Adopt(each, package), Upgrade, UpgradeWithDrains);

        Assert.Equal(key, site["lb2"].Run("cat /etc/haactors/cluster.key"));
    }

    private static void Join(AnsibleSite site, string package)
    {
        foreach (var host in Hosts)
        {
            site[host].Copy(package, "/root");
            site[host].Run("apt-get install -y ./haactors_*.deb; rm haactors_*.deb");
        }

        site["lb1"].Write("/etc/haactors/node.conf", AnsibleSite.Configuration + Wiki + LocalKey);
        var invitation = site["lb1"].Run("systemctl enable --now haactors; haactors invite").Split('\n');
        site["lb2"].Run(invitation.Single(line => line.StartsWith("haactors join ", StringComparison.Ordinal)));
    }

    private static void RefuseAdoption(AnsibleSite site)
    {
        var report = site.Play(2);

        Assert.All(["site wiki.example.com", "local key ha.node.weight", "config export"], text => Assert.Contains(text, report));
        Assert.DoesNotMatch("changed=[1-9]", report);
    }

    /// <summary>The cluster keeps its release. The template is an export below a comment, and no key names the file.</summary>
    private static void Adopt(AnsibleSite site, string package)
    {
        var export = $"# Managed by Ansible\n{site["lb1"].Run("haactors config export")}";
        site.Write("cluster.conf.j2", export);
        site.Variables["haactors_local_config"] = LocalKey;
        site.Variables["haactors_package"] = package;
        site.Variables["haactors_files"] = new JsonArray(new JsonObject { ["dest"] = "/srv/unused", ["content"] = "text" });
        site.Play();

        site.Write("cluster.conf.j2", export + Wiki.Replace("wiki", "shop"));
        site.Play();
        Assert.Contains("shop.example.com", site["lb2"].Run("haactors site show"));
        site.PlayWithoutChange();
    }

    private static void Upgrade(AnsibleSite site)
    {
        // The previous release does not know this key.
        const string NewKey = "ha.check-defaults.max-loss = 5s\n";
        site.Variables["haactors_package"] = site.Package;
        site.Write("cluster.conf.j2", $"{AnsibleSite.Configuration}{NewKey}ha.site-defaults.timeot = 5s");
        var refusal = site.Play(2, "--check");
        Assert.Contains("timeot: unknown key", refusal);
        Assert.DoesNotContain("max-loss", refusal);
        site.Write("cluster.conf.j2", AnsibleSite.Configuration + Wiki + NewKey);
        var processes = Hosts.Select(site.ProcessOf).ToList();
        Assert.Contains($"haactors {Previous} -> ", site.Play(0, "--check"));

        site.Play();

        Assert.Equal(processes, Hosts.Select(site.ProcessOf));
        Assert.All(Hosts, host => Assert.Equal(VersionOf(site.Package), site.RunningVersionOf(host)));
        Assert.False((bool)JsonNode.Parse(site["lb1"].Run("haactors upgrade --all --dry-run -o json"))!["differs"]!);
        site.ExpectCluster(Hosts);
    }

    private static void UpgradeWithDrains(AnsibleSite site)
    {
        site["lb1"].Run("(haactors config export; echo ha.vips.main.spread = clients) | haactors config apply -");
        var next = $"{VersionOf(site.Package)}.1";
        site.Variables["haactors_package"] = site.Renumber(next);
        site["lb1"].Run("haactors node drain lb2 --wait");
        site["lb2"].Run("systemctl stop haactors");
        Assert.Contains("down or unreachable: lb2", site.Play(2));
        Assert.DoesNotContain(next, site["lb1"].Run("dpkg-query --show haactors"));
        site["lb2"].Run("systemctl start haactors");
        site["lb1"].Run("haactors config export | haactors config apply - --dry-run --wait-for-nodes 2; haactors node undrain lb2");

        // upgrade --all refuses a VIP that all nodes serve.
        Assert.Contains("Drain the node and wait", site.Play());

        Assert.Equal([next, next], Hosts.Select(site.RunningVersionOf));
        site.ExpectCluster(Hosts);
    }

    private static string VersionOf(string package) => Shell.Run("dpkg-deb", "--field", package, "Version").Trim();
}
