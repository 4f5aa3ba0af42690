namespace HaActors.Lab.Tests.Install;

/// <summary>Follows the guide to Ansible with its own blocks, unchanged.</summary>
[StartsFirst]
[Trait("Tier", "Release")]
public sealed class AnsibleGuideTests(ITestOutputHelper output)
{
    [Theory]
    [InlineData(AnsibleRelease.Debian)]
    [InlineData(AnsibleRelease.Newest)]
    public void Blocks_of_the_guide_lead_to_a_page_from_the_VIP(AnsibleRelease ansible)
    {
        using var site = new AnsibleSite(debian: 12, ansible, output);
        site.Add("lb1", "lb2");
        var page = File.ReadAllText(Path.Combine(PackageBuild.Docs, "operations", "configuration-management.md"));
        var commands = TutorialPage.Blocks(page, "sh");
        site.Write("hosts.ini", TutorialPage.Blocks(page, "ini")[0]);
        site.Write("site.yml", TutorialPage.Blocks(page, "yaml")[0]);
        site.Write("cluster.conf.j2", TutorialPage.Blocks(page, "hocon")[0]);
        const string Checkout = "to=haactors/artifacts/package; mkdir -p $to; ln -s \"$1\" $to; cp -r \"$2/ansible\" haactors";
        Assert.Equal(0, site.Control("sh", "-ec", $"rm -r hosts collections; {Checkout}", "sh", site.Package, PackageBuild.Root).Status);

        var (status, report) = site.Control("bash", "-ec", commands[0]);

        Assert.True(status == 0, report);
        Assert.Matches("(?s)PLAY RECAP.*\ns[12]", report);
        Assert.DoesNotMatch("Warning:|DEPRECATION", report);
        Assert.Contains("www.example.com", site["lb2"].Run("haactors site show"));

        site.Write("release.yml", "- { shell: 'echo {{ inventory_hostname }} >>/srv/released', delegate_to: lb1 }");
        (status, report) = site.Control("bash", "-ec", commands[1].Split('\n').Single(line => line.Contains(".deploy ")));
        Assert.True(status == 0, report);
        Assert.Equal("10.0.0.21\n10.0.0.22\n", site["lb1"].Run("cat /srv/released"));
    }
}
