using HaActors.Lab.Network;

namespace HaActors.Lab.Tests.Install;

/// <summary>Installs from the folder of <c>./ha package repository</c>, which a node serves.</summary>
[StartsFirst]
[Trait("Tier", "Release")]
public sealed class RepositoryTests(ITestOutputHelper output)
{
    private const string Url = "http://10.0.0.13:8080";

    [Theory]
    [InlineData(12, AnsibleRelease.Debian)]
    [InlineData(13, AnsibleRelease.Newest)]
    public void Role_installs_from_the_repository_and_apt_finds_the_next_release_but_refuses_a_changed_one(
        int debian, AnsibleRelease ansible)
    {
        using var site = new AnsibleSite(debian, ansible, output);
        site.Add("lb3", "lb1");
        site.Write("hosts", "[lb]\nlb1 ansible_host=10.0.0.11\n");
        var folder = site["lb3"].PathOf("/srv/apt");
        var version = Shell.Run("dpkg-deb", "--field", site.Package, "Version").Trim();
        Assert.Contains("gpg has no secret key", Publish(site, site.Package).Output);
        site.Control("sh", "-c", WithAgent("gpg --batch --passphrase '' --quick-generate-key Test ed25519 sign never"));
        Assert.Equal(0, Publish(site, site.Package).Status);
        site["lb3"].Copy(site.Package, "/root");
        site["lb3"].Run("apt-get install -y --no-install-recommends ./haactors_*.deb");
        site["lb3"].Write("/etc/haactors/node.conf", "ha.sites.\":8080\".root = /srv/apt\n");
        site["lb3"].Run("systemctl start haactors");

        // The machine cannot reach Debian's mirror.
        site["lb1"].Run("apt-get install -qq nftables ca-certificates libpcap0.8 liblua5.4-0 iproute2; : >/etc/apt/sources.list");
        site.Variables.Remove("haactors_package");
        site.Variables["haactors_repository"] = Url;
        site.Variables["haactors_repository_key"] = "repository/haactors.asc";
        Assert.Contains("No error was found", site.Play(0, "--check"));
        site.Play();
        Assert.Equal((1, version), (site.ExpectCluster("lb1"), site.RunningVersionOf("lb1")));

        var next = site.Renumber($"{version}.1");
        Assert.Equal(0, Publish(site, next).Status);
        Assert.Equal(2, site["lb1"].Run("apt-get update -qq; apt-cache madison haactors").Trim().Split('\n').Length);
        using (var served = File.OpenWrite(Directory.GetFiles($"{folder}/pool/main/h/haactors", $"*{version}.1_*").Single()))
        {
            served.Position = served.Length / 2;
            served.Write("changed"u8);
        }

        Assert.Contains("Hash Sum mismatch", site["lb1"].Try("apt-get install -y haactors").Output);
        Assert.Equal(0, Publish(site, next).Status);
        site["lb1"].Run("apt-get install -y haactors");
        Assert.Equal(version, site.RunningVersionOf("lb1"));
        site.RunWithoutLoss(each => each.Play());
        Assert.Equal($"{version}.1", site.RunningVersionOf("lb1"));
    }

    private static string WithAgent(string command) => $"trap 'gpgconf --kill gpg-agent' EXIT; {command}";

    private static (int Status, string Output) Publish(AnsibleSite site, string package) => site.Control(
        "sh", "-ec", WithAgent("\"$1\"/ha package repository --into repository \"$2\"; cp -rT repository \"$3\""),
        "sh", PackageBuild.Root, package, site["lb3"].PathOf("/srv/apt"));
}
