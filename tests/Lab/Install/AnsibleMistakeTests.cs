using System.Text.Json.Nodes;
using HaActors.Tests.Shared;

namespace HaActors.Lab.Tests.Install;

/// <summary>The role and the playbooks name a mistake in their own terms, and accept what users write by habit.</summary>
[StartsFirst]
[Trait("Tier", "Release")]
public sealed class AnsibleMistakeTests(ITestOutputHelper output)
{
    private const string Typo = "ha.site-defaults.timeot = 5s\n", Blocked = "/srv/lb/blocked.list";

    [Theory]
    [InlineData(AnsibleRelease.Debian)]
    [InlineData(AnsibleRelease.Newest)]
    public void Mistakes_are_named_before_anything_changes(AnsibleRelease ansible)
    {
        using var site = new AnsibleSite(debian: 12, ansible, output);
        site.Add("lb1", "lb2");
        MistakesOnEmptyMachines(site);

        site.Write("hosts", "[lb]\nlb1 ansible_host=10.0.0.11\n");
        site.Write("cluster.conf.j2", AnsibleSite.Configuration + "ha.sites.\"new.example.com\".to = \"10.0.0.21:9\"");
        site.Variables["haactors_files"] = Files("/srv/unused");
        Assert.Contains("Warning: new.example.com has no usable server: 10.0.0.21:9", site.Play());

        site.RunWithoutLoss(MistakesInTheConfiguration, DeployOverIpv6);
    }

    private static JsonArray Files(string path) => new(new JsonObject { ["dest"] = path, ["content"] = "192.0.2.1\n" });

    private static string Play(AnsibleSite site, string settings, int status, params string[] options)
    {
        site.Write("cluster.conf.j2", AnsibleSite.Configuration + settings);
        return site.Play(status, options);
    }

    private static void MistakesOnEmptyMachines(AnsibleSite site)
    {
        var missing = site.Play(2, "-e", "haactors_package=other.deb haactors_group=other");
        Assert.Matches("haactors_group = other: .*The groups of lb1: lb.*haactors_package = other.deb: must be a file", missing);
        Assert.Contains("haactors_group matches no host", site.RunPlaybook("haactors.cluster.reboot", 2));

        var typo = Play(site, $"{Typo}# {{{{ inventory_hostname }}}}\n", 2, "--check");
        Assert.Contains("did you mean timeout? (haactors_config, line 4)", typo);
        Assert.DoesNotContain("differs", typo);
        Assert.Contains(
            "Warning: haactors_config differs between lb1 and lb2, but all nodes get the text of lb1",
            Play(site, "ha.services.app { listen = \"{{ ansible_host }}:9000\", to = \"10.0.0.21:8080\" }", 0, "--check"));
        site["lb1"].Run("test ! -e /etc/haactors -a -z \"$(find /var/cache -name 'haactors*')\"");
    }

    private static void MistakesInTheConfiguration(AnsibleSite site)
    {
        const string Rule = $"ha.sites.\":80\".rules = [\"deny 403 if {{ src -f {Blocked} }}\"]\n";
        site.Variables["haactors_files"] = Files(Blocked);
        Assert.Contains($"what the run would bring: {Blocked}", Play(site, Rule, 0, "--check"));
        Assert.Contains("did you mean timeout?", Play(site, Rule + Typo, 2, "--check"));
        Assert.Contains("40x", Play(site, Rule.Replace("403", "40x"), 2, "--check"));
        site.Variables.Remove("haactors_files");
        Assert.Contains("there is no such file", Play(site, Rule, 2, "--check"));

        const string OtherVip = "ha.vips.main.addresses = [\"10.0.0.101/24\"]";
        Assert.Contains("set haactors_allow_removal", Play(site, OtherVip, 2, "--check"));
        Assert.Contains("set haactors_allow_removal", Play(site, OtherVip, 2));
        Assert.Contains("set it in haactors_local_config", Play(site, "ha.log.level = debug", 2));
        Assert.Contains("(haactors_local_config, line 1)", Play(site, "", 2, "-e", "haactors_local_config=ha.log.levl=debug"));
        Assert.Equal(1, site.ExpectCluster("lb1"));
    }

    private static void DeployOverIpv6(AnsibleSite site)
    {
        const string Variables = "haactors_group=lb haactors_servers=web haactors_tasks=release.yml";
        var node = site["lb1"];
        node.Run("for n in 21 22; do ip address add fd00::$n dev lo nodad; done; systemd-run python3 -m http.server -b :: 8081");
        Play(site, "ha.sites.\"six.example.com\".to = [\"[fd00::21]:8081\", \"[fd00::22]:8081\"]", 0);
        Poll.Until(() => node.Run("haactors site show six.example.com -o json").Contains("\"2/2\""), "both servers are up");
        // Ansible reaches both servers at the node's machine.
        site.Write("hosts", """
            [lb]
            lb1 ansible_host=10.0.0.11
            [web]
            web1 ansible_host=10.0.0.11 haactors_server=fd00:0::21
            web2 ansible_host=10.0.0.11 haactors_server=[fd00::22]:8081
            """);
        site.Write("release.yml", "- shell: echo {{ inventory_hostname }} {{ ansible_facts.system }} >>/srv/released");
        site.Write("broken.yml", "- command: 'false'");

        Assert.Contains("haactors_tasks = typo.yml: must be a file", Deploy(2, "-e", "haactors_tasks=typo.yml"));
        Assert.Contains("haactors_group = typo: must name", Deploy(2, "-e", "haactors_group=typo"));
        Assert.Contains("haactors_servers = typo: matches no host", Deploy(2, "-e", "haactors_servers=typo"));
        site.Write("invalid.yml", "- comand: 'true'");
        string[] invalid = ["ansible-playbook", "haactors.cluster.deploy", "-e", $"{Variables} haactors_tasks=invalid.yml"];
        Assert.NotEqual(0, site.Control(invalid).Status);
        Deploy(0, "--check");
        node.Run("test ! -e /srv/released -a -z \"$(haactors lb show | grep drain)\"");

        Assert.Contains("fd00:0::21 stays drained", Deploy(2, "-e", "haactors_tasks=broken.yml"));
        Assert.Contains("[fd00::22]:8081 is the last usable server of six.example.com", Deploy(2, "--limit", "web2"));
        Assert.Contains("fd00:0::21 was drained before this play", Deploy(0));
        Assert.Equal("web1 Linux\nweb2 Linux\n", node.Run("cat /srv/released"));
        Assert.DoesNotContain("drain", node.Run("haactors lb show -o json"));

        string Deploy(int status, params string[] options) =>
            site.RunPlaybook("haactors.cluster.deploy", status, ["-e", Variables, .. options]);
    }
}
